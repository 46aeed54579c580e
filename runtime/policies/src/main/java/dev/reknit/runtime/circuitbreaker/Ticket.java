package dev.reknit.runtime.circuitbreaker;

import dev.reknit.runtime.Admission;

/**
 * Encodes the admission of a call in one {@code long}: its kind, and a number that identifies it. All tickets but
 * {@link #UNWATCHED} are positive.
 */
final class Ticket {
    /** The ticket of a call whose success is not recorded: the breaker is forced. */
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

    /** The lowest three bits of a {@link #nested} ticket. They are 0 in a {@link #quiet} one. */
    private static final int NESTED = 4;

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

    static boolean isTrial(long ticket) {
        return kind(ticket) == TRIAL;
    }

    /** Returns the ticket of a call that was admitted while the window was clean, instead of its counted ticket. */
    static long quiet(long counted) {
        return counted >>> 2 << 3;
    }

    /** Returns whether a ticket other than {@link #UNWATCHED} is {@link #quiet}. */
    static boolean isQuiet(long ticket) {
        return (ticket & 7) == 0;
    }

    /** Returns the ticket of an inner call, given the generation of the closed state or the number of the trial. */
    static long nested(long number) {
        return number << 3 | NESTED;
    }

    static boolean isNested(long ticket) {
        return (ticket & 7) == NESTED;
    }

    /** Returns the generation or the number of the trial. Not for {@link #TIMED} tickets. */
    static long number(long ticket) {
        return ticket >>> (kind(ticket) == 0 ? 3 : 2);
    }

    /** Returns the ticket of the trial that a call is or shares. If there is no such trial, no state holds the result. */
    static long trialOf(long ticket) {
        return isNested(ticket) ? trial(number(ticket)) : ticket;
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
