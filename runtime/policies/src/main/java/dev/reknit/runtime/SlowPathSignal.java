package dev.reknit.runtime;

import dev.reknit.runtime.metrics.Sampling;

/**
 * A control-flow exception that takes a call off the fast path. An {@link Admission} throws it and woven code catches
 * it; applications never see it. The call then passes the {@link Layer}s even before its first attempt, as timed calls
 * must.
 *
 * @hidden Internal; not part of the API.
 */
public final class SlowPathSignal extends RuntimeException {
    /**
     * The signal for a call that an admission cannot decide on. It has no stack trace, so throwing it costs only a
     * jump.
     */
    public static final SlowPathSignal TAKEN = new SlowPathSignal(0);

    private static final long serialVersionUID = 1;

    /** Indexed by the binary logarithm of the sampling weight. */
    private static final SlowPathSignal[] TIMED =
            new SlowPathSignal[Integer.numberOfTrailingZeros(Sampling.MAX_CALLS) + 1];

    static {
        for (int i = 0; i < TIMED.length; i++) {
            TIMED[i] = new SlowPathSignal(1 << i);
        }
    }

    /** The sampling weight of the call's durations; 0 if it is not timed. */
    final int timedFor;

    private SlowPathSignal(int timedFor) {
        super("the call takes the slow path", null, false, false);
        this.timedFor = timedFor;
    }

    /**
     * Returns the signal for a timed call.
     *
     * @param calls its sampling weight; a power of two
     */
    static SlowPathSignal timed(int calls) {
        return TIMED[Integer.numberOfTrailingZeros(calls)];
    }
}
