package dev.reknit.runtime.circuitbreaker;

import dev.reknit.runtime.Admission;

/**
 * Encodes the admission of a call in one {@code long}: its kind, and a number that identifies it. All tickets but
 * {@link #UNWATCHED} are positive.
 */
final class Ticket {
    /** The ticket of a call whose success is not recorded: the breaker is forced, or the call is nested. */
    static final long UNWATCHED = Admission.QUIET;

    /** Issued by a closed breaker; the number is the generation of its state. */
    static final int COUNTED = 1;

    /**
     * Like {@link #COUNTED}, for a call that is timed. The number holds 19 bits of the generation, followed by 42 bits
     * of the call's start time in time steps.
     */
    static final int TIMED = 2;

    /** Issued for a trial call; the number identifies the trial. */
    static final int TRIAL = 3;

    private static final int STEP_BITS = 42;
    private static final long STEP_MASK = (1L << STEP_BITS) - 1;
    private static final long GENERATION_MASK = (1L << 61 - STEP_BITS) - 1;
    private static final int NANOS_TO_STEPS = 10;

    private Ticket() {}

    static int kind(long ticket) {
        return (int) ticket & 3;
    }

    static long counted(long generation) {
        return generation << 2 | COUNTED;
    }

    static long trial(long number) {
        return number << 2 | TRIAL;
    }

    static long timed(long generation, long step) {
        return (generation & GENERATION_MASK) << STEP_BITS + 2 | (step & STEP_MASK) << 2 | TIMED;
    }

    /** Returns whether a generation issued a {@link #TIMED} ticket. */
    static boolean isOf(long ticket, long generation) {
        return ticket >>> STEP_BITS + 2 == (generation & GENERATION_MASK);
    }

    /** Returns the step at which a {@link #TIMED} call began, given a step that is at most 52 days later. */
    static long began(long ticket, long step) {
        return step - (step - (ticket >>> 2) & STEP_MASK);
    }

    /** Converts a duration to time steps of 1,024 ns. */
    static long steps(long nanos) {
        return nanos >> NANOS_TO_STEPS;
    }
}
