package dev.reknit.weaver.model;

import dev.reknit.runtime.state.CapturableTypes;

/**
 * The classes that count as application code, rather than library code, for a durable class. They share its first two
 * package segments, such as {@code com.acme}, or its first three under common prefixes, as in {@code io.github.acme}
 * and {@code uk.co.acme}.
 *
 * @param prefix the common prefix of their internal names; empty for the unnamed package
 */
public record Application(String prefix) {

    private static final String RUNTIME = "dev/reknit/runtime/";

    /** Returns the application of the class with this internal name. */
    public static Application of(String type) {
        return new Application(CapturableTypes.packagesOf(type, '/'));
    }

    /** Whether the class with this internal name belongs to the application. */
    public boolean has(String type) {
        return prefix.isEmpty() ? type.indexOf('/') < 0 : type.startsWith(prefix) && !type.startsWith(RUNTIME);
    }
}
