package dev.reknit.console;

import com.sun.net.httpserver.Headers;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/**
 * Decides which requests are served. Listening only on the loopback interface is not enough: it would admit other users
 * of the machine, and web sites that rebind their DNS name to the loopback address.
 *
 * <p>The token in the printed address is exchanged for a cookie. Browsers send cookies to every port of a host, so the
 * pages and the cookie have a random path, which other local servers do not know.
 */
final class Access {
    private static final String COOKIE = "reknit=";

    private final String token = random(24);
    private final String root = "/" + random(12) + "/";
    private final int port;

    Access(int port) {
        this.port = port;
    }

    private static String random(int length) {
        byte[] bytes = new byte[length];
        new SecureRandom().nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    String address() {
        return "http://127.0.0.1:" + port + "/?token=" + token;
    }

    String root() {
        return root;
    }

    String cookie() {
        return COOKIE + token + "; Path=" + root + "; HttpOnly; SameSite=Strict";
    }

    void checkHost(Headers request) {
        List<String> given = request.getOrDefault("Host", List.of());
        if (given.size() != 1
                || Stream.of("127.0.0.1:", "localhost:", "[::1]:")
                        .noneMatch(each -> given.get(0).equalsIgnoreCase(each + port))) {
            throw new RequestException(
                    421, "The console answers only at 127.0.0.1:" + port + ". A tunnel must use the same port.");
        }
    }

    boolean isToken(String given) {
        return MessageDigest.isEqual(token.getBytes(StandardCharsets.UTF_8), given.getBytes(StandardCharsets.UTF_8));
    }

    /** Checks the cookie, and returns the path relative to the root. */
    String admit(Headers request, String path) {
        boolean hasToken = request.getOrDefault("Cookie", List.of()).stream()
                .flatMap(each -> Stream.of(each.split("; *")))
                .anyMatch(each -> each.startsWith(COOKIE) && isToken(each.substring(COOKIE.length())));
        if (!hasToken || !path.startsWith(root)) {
            throw new RequestException(
                    403, "The token is missing or wrong. Paste the address that reknit console printed.");
        }
        return path.substring(root.length());
    }
}
