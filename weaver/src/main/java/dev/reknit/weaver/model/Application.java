package dev.reknit.weaver.model;

import dev.reknit.runtime.state.CapturableTypes;

/**
 * The classes that are taken to be written by the same people as a durable one, and not to be a library: those within the same two top packages, such as
 * {@code com.acme}, or three where many share the two, as in {@code io.github.acme} and {@code uk.co.acme}.
 *
 * @param prefix what their internal names begin with; empty for the unnamed package
 */
public record Application(String prefix) {

    private static final String RUNTIME = "dev/reknit/runtime/";

    /** That of a class, by its internal name. */
    public static Application of(String type) {
        return new Application(CapturableTypes.packagesOf(type, '/'));
    }

    /** Whether a class is one of them, by its internal name. */
    public boolean has(String type) {
        return prefix.isEmpty() ? type.indexOf('/') < 0 : type.startsWith(prefix) && !type.startsWith(RUNTIME);
    }
}
