package dev.reknit.runtime.circuitbreaker;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/**
 * A lock-free sliding window of outcomes, each of which may be <i>marked</i>. One window marks failed calls, and
 * another marks slow calls. Every kind of window keeps a word whose sign shows whether another unmarked outcome would
 * change anything. That test takes one read and no virtual call, so healthy calls write nothing.
 */
abstract class Window {
    private static final VarHandle WORD;

    static {
        try {
            WORD = MethodHandles.lookup().findVarHandle(Window.class, "word", long.class);
        } catch (ReflectiveOperationException impossible) {
            throw new ExceptionInInitializerError(impossible);
        }
    }

    /** The sign bit, which is set unless the window is {@linkplain #isClean clean}. */
    static final long NOT_CLEAN = Long.MIN_VALUE;

    private volatile long word;

    Window(long word) {
        this.word = word;
    }

    /** Returns whether recording an unmarked outcome would change nothing. */
    final boolean isClean() {
        return word >= 0;
    }

    final long word() {
        return word;
    }

    final boolean replace(long expected, long next) {
        return WORD.compareAndSet(this, expected, next);
    }

    /**
     * Records an outcome.
     *
     * @param now used only by time-based windows
     * @return the {@link PackedCounts}, including the new outcome
     */
    abstract long record(boolean marked, long now);

    /** Returns the {@link PackedCounts} as if a number of further marked outcomes, 0 or more, had been recorded. */
    abstract long tally(int more, long now);
}
