package dev.reknit.runtime.event;

import dev.reknit.runtime.internal.UrlSecrets;
import org.jspecify.annotations.Nullable;

/** Receives the named values of an event, in log order. */
@FunctionalInterface
public interface Fields {
    /** Takes one value; names are lowerCamelCase and carry the unit, such as {@code delayMs}. */
    void put(String name, @Nullable Object value);

    /** Takes a value that only repeats other fields. Structured output includes it, and text lines omit it. */
    default void putAlias(String name, @Nullable Object value) {
        put(name, value);
    }

    /** Returns the class and message of a failure on one line, without the secrets of its URLs. */
    static String describe(@Nullable Throwable failure) {
        return failure == null
                ? "none"
                : UrlSecrets.mask(failure.toString()).replace('\n', ' ').replace('\r', ' ');
    }
}
