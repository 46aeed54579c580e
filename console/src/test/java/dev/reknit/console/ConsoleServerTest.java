package dev.reknit.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The console's server answers only GET requests that name its own host and have its token, or the cookie for which the
 * token was exchanged.
 */
@Timeout(120)
@Tag("integration")
class ConsoleServerTest {
    private static final AtomicInteger CALLS = new AtomicInteger();
    private static ConsoleServer server;
    private static URI address;
    private static String host;

    /**
     * The response to the first request, which has the token. It redirects to {@link #root}, and sets {@link #cookie}.
     */
    private static String welcome;

    private static String root;
    private static String cookie;

    @BeforeAll
    static void start() throws IOException {
        server = new ConsoleServer(
                0,
                Map.of(
                        "echo",
                                query -> {
                                    CALLS.incrementAndGet();
                                    return List.of(query.text("text"), query.number("n", 7));
                                },
                        "broken",
                                query -> {
                                    throw new IllegalStateException("password=s3cr3t");
                                }));
        address = URI.create(server.address());
        host = "Host: " + address.getAuthority();
        welcome = send("GET /?" + address.getQuery(), host);
        root = welcome.replaceAll("(?s).*Location: (\\S+).*", "$1");
        cookie = welcome.replaceAll("(?s).*Set-cookie: ([^;]+).*", "Cookie: other=1; $1");
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    /** HTTP clients do not let their callers set {@code Host}. */
    private static String send(String request, String... headers) throws IOException {
        try (Socket socket = new Socket(address.getHost(), address.getPort())) {
            String text = request + " HTTP/1.1\r\nConnection: close\r\n" + String.join("\r\n", headers) + "\r\n\r\n";
            socket.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static String get(String path) throws IOException {
        return send("GET " + root + path, host, cookie);
    }

    private static void assertRejected(int status, String request, String... headers) throws IOException {
        int before = CALLS.get();
        assertThat(send(request, headers)).startsWith("HTTP/1.1 " + status).doesNotContain("Set-cookie", root);
        assertThat(CALLS).hasValue(before);
    }

    @Test
    void token_isExchangedForACookieOfARandomPath() throws IOException {
        assertThat(root).matches("/\\p{XDigit}{24}/");
        assertThat(welcome).startsWith("HTTP/1.1 303").contains("; Path=" + root + "; HttpOnly; SameSite=Strict");
        assertThat(get("api/echo?text=%3Cb%3E+%C3%A4"))
                .contains("application/json")
                .endsWith("[\"<b> \u00e4\",7]");
        assertThat(send("GET " + root, "Host: localhost:" + address.getPort(), cookie))
                .contains("<!doctype html>");
    }

    @Test
    void missingOrWrongToken_isRejected() throws IOException {
        String ofAnother = URI.create(new Access(1024).address()).getQuery();
        for (String path : List.of("/", "/?token=", "/?" + ofAnother, root, root + "app.js", root + "api/echo")) {
            assertRejected(403, "GET " + path, host);
            assertRejected(403, "GET " + path, host, "Cookie: reknit=");
            assertRejected(403, "GET " + path, host, cookie + "0");
        }
    }

    @Test
    void foreignHost_isRejectedDespiteTheToken() throws IOException {
        int port = address.getPort();
        for (String other : List.of(
                "Host: other.invalid:" + port,
                "Host: localhost.other.invalid:" + port,
                "Host: 127.0.0.1",
                host + "0",
                "Accept: */*",
                host + "\r\nHost: other.invalid")) {
            assertRejected(421, "GET " + root + "api/echo", other, cookie);
            assertRejected(421, "GET /?" + address.getQuery(), other);
        }
    }

    @Test
    void otherMethods_areRejected() throws IOException {
        for (String method : List.of("POST", "PUT", "DELETE", "OPTIONS", "HEAD")) {
            assertRejected(405, method + " " + root + "api/echo", host, cookie);
        }
    }

    @Test
    void onlyThePages_areServed() throws IOException {
        for (String path : List.of("../Access.class", "../web/app.js", "%2e%2e/web/app.js", "lib/", "api/none")) {
            assertRejected(404, "GET " + root + path, host, cookie);
        }
        List<String> linked = Pattern.compile("(?:src|href)=\"(.*?)\"")
                .matcher(get(""))
                .results()
                .map(each -> each.group(1))
                .toList();
        assertThat(linked).contains("app.js");
        for (String each : linked) {
            assertThat(get(each)).startsWith("HTTP/1.1 200").contains("default-src 'self'", "nosniff", "no-store");
        }
    }

    @Test
    void failures_arePlainTextWithoutSecrets() throws IOException {
        assertThat(get("api/echo?n=-1")).startsWith("HTTP/1.1 422").contains("text/plain", "n is -1");
        assertThat(get("api/broken")).startsWith("HTTP/1.1 500").endsWith("password=***");
    }
}
