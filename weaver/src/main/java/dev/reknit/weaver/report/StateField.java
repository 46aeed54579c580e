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
        /** It never changes. */
        SHARED,
        /** Its changes are recorded in the undo log, and rolled back from there. */
        TRACKED,
        /** Its value is copied. */
        COPIED,
        /** It cannot be rolled back. */
        REFUSED
    }
}
