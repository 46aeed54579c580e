package dev.reknit.runtime.encoding;

import org.jspecify.annotations.Nullable;

/** Something was found that cannot be saved; the path to it is not known yet. */
final class Refusal extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final @Nullable Class<?> type;

    /**
     * Creates it.
     *
     * @param found what it is and why; to follow the words "which refers to"
     */
    Refusal(String found, @Nullable Class<?> type) {
        super(found, null, false, false);
        this.type = type;
    }

    /** Returns the class of which no object can be saved; null if the refusal is about one object. */
    @Nullable
    Class<?> type() {
        return type;
    }
}
