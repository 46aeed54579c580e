package dev.reknit.runtime.encoding.stored;

import org.jspecify.annotations.Nullable;

/**
 * Thrown by a serializer for a value that cannot be saved. The encoder catches it, and reports the failure with the
 * path of fields that leads to the value.
 */
public final class Refusal extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final @Nullable Class<?> type;

    /**
     * Creates a refusal.
     *
     * @param found the value's description and the reason, worded to follow "which refers to"
     */
    public Refusal(String found, @Nullable Class<?> type) {
        super(found, null, false, false);
        this.type = type;
    }

    /** Returns the class of which no object can be saved; null if the refusal is about one object. */
    public @Nullable Class<?> type() {
        return type;
    }
}
