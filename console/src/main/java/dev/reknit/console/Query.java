package dev.reknit.console;

import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of a request.
 *
 * @hidden Internal; not part of the API.
 */
public record Query(Map<String, String> parameters) {
    static Query of(URI uri) {
        Map<String, String> parameters = new HashMap<>();
        for (String each : Objects.toString(uri.getRawQuery(), "").split("&", -1)) {
            String[] pair = each.split("=", 2);
            if (pair.length == 2) {
                parameters.put(pair[0], URLDecoder.decode(pair[1], StandardCharsets.UTF_8));
            }
        }
        return new Query(parameters);
    }

    /** Returns a parameter; null if it is absent. */
    public @Nullable String optional(String name) {
        return parameters.get(name);
    }

    /** Returns a parameter; empty if it is absent. */
    public String text(String name) {
        return parameters.getOrDefault(name, "");
    }

    /** Returns a parameter that must be a non-negative integer. */
    public long number(String name, long ifAbsent) {
        String text = text(name);
        if (!text.matches("\\d{0,18}")) {
            throw new RequestException(name + " is " + text + "; it must be an integer, 0 or more.");
        }
        return text.isEmpty() ? ifAbsent : Long.parseLong(text);
    }
}
