package dev.reknit.runtime;

import dev.reknit.runtime.metrics.Sampling;

/**
 * Sends a call round the short way in: thrown by an {@link Admission}, caught by woven code, never seen by an
 * application. The call then goes through the {@link Layer}s before its first attempt, too. That is the way of calls that
 * are timed.
 *
 * @hidden Internal; not part of the API.
 */
public final class Detour extends RuntimeException {
    /** For a call that an admission cannot decide on. It has no stack trace, so that throwing it costs a jump. */
    public static final Detour TAKEN = new Detour(0);

    private static final long serialVersionUID = 1;

    /** By the logarithm of how many calls are passed over for each. */
    private static final Detour[] TIMED = new Detour[Integer.numberOfTrailingZeros(Sampling.MOST_CALLS) + 1];

    static {
        for (int i = 0; i < TIMED.length; i++) {
            TIMED[i] = new Detour(1 << i);
        }
    }

    /** How many calls the durations of this one stand for; 0 if they are not measured. */
    final int timedFor;

    private Detour(int timedFor) {
        super("a detour within Reknit", null, false, false);
        this.timedFor = timedFor;
    }

    /**
     * For a call that is timed.
     *
     * @param calls how many its durations stand for; a power of two
     */
    static Detour timed(int calls) {
        return TIMED[Integer.numberOfTrailingZeros(calls)];
    }
}
