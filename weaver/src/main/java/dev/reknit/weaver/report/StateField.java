package dev.reknit.weaver.report;

import org.jspecify.annotations.Nullable;

/**
 * How a field is rolled back when a checkpointed call fails, judging by its class and its declared type.
 *
 * @param reason why the field is copied (with the remedy), is unsupported, or is tracked although it is not private;
 *     otherwise null
 */
public record StateField(
        String name, Handling handling, @Nullable String reason) {
    /** The way in which a field's value is restored. */
    public enum Handling {
        /** The value never changes. */
        SHARED,
        /** Changes to the value are recorded in the undo log, which is used to roll them back. */
        TRACKED,
        /** The value is copied. */
        COPIED,
        /** The value cannot be rolled back. */
        REFUSED
    }
}
