package dev.reknit.console;

import dev.reknit.runtime.view.Json;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The status and body of an answer. */
record Response(int status, String type, byte[] body) {
    private static final Pattern FILE = Pattern.compile("(?:lib/\\w+/)?[\\w.]+\\.(html|css|js|svg)");
    private static final Map<String, String> TYPES =
            Map.of("html", "text/html", "css", "text/css", "js", "text/javascript", "svg", "image/svg+xml");

    static Response text(int status, String text) {
        return new Response(status, "text/plain", text.getBytes(StandardCharsets.UTF_8));
    }

    static Response json(Object value) {
        return new Response(200, "application/json", Json.of(value).getBytes(StandardCharsets.UTF_8));
    }

    /** Returns a static file of the web pages. The name cannot select any other class path resource. */
    static Response file(String name) throws IOException {
        Matcher file = FILE.matcher(name);
        try (InputStream in = file.matches() ? Response.class.getResourceAsStream("web/" + name) : null) {
            return in == null
                    ? text(404, "There is no such page.")
                    : new Response(200, Objects.requireNonNull(TYPES.get(file.group(1))), in.readAllBytes());
        }
    }
}
