package dev.reknit.weaver.model;

import java.util.Set;

/**
 * The classes that are taken to be written by the same people as a durable one, and not to be a library: those within the same two top packages, such as
 * {@code com.acme}, or three where many share the two, as in {@code io.github.acme} and {@code uk.co.acme}.
 *
 * @param prefix what their internal names begin with; empty for the unnamed package
 */
public record Application(String prefix) {
    private static final Set<String> SHARED = Set.of(
            "ac",
            "apache",
            "bitbucket",
            "co",
            "com",
            "eclipse",
            "edu",
            "github",
            "gitlab",
            "google",
            "gov",
            "net",
            "org",
            "reknit");

    private static final String RUNTIME = "dev/reknit/runtime/";

    /** That of a class, by its internal name. */
    public static Application of(String type) {
        int first = type.indexOf('/');
        int second = type.indexOf('/', first + 1);
        int third =
                second >= 0 && SHARED.contains(type.substring(first + 1, second)) ? type.indexOf('/', second + 1) : -1;
        return new Application(type.substring(0, Math.max(first, Math.max(second, third)) + 1));
    }

    /** Whether a class is one of them, by its internal name. */
    public boolean has(String type) {
        return prefix.isEmpty() ? type.indexOf('/') < 0 : type.startsWith(prefix) && !type.startsWith(RUNTIME);
    }
}
