package dev.reknit.runtime.circuitbreaker;

import dev.reknit.runtime.Admission;

/**
 * Encodes how a breaker has admitted a call in one {@code long}. The lowest two or three bits are a tag:
 *
 * <pre>
 * ticket      tag   higher bits                   issued for
 * counted      01   generation                    a call of a closed breaker
 * timed        10   generation and start time     the same, if slow calls are detected
 * trial        11   number of the trial           a test call of a half-open breaker
 * nested      100   generation or trial number    a call within another call of the same breaker
 * frameless   000   generation                    a call that is not registered on its thread
 * </pre>
 *
 * <p>A <i>generation</i> identifies the windows of one closed state. Generations and trial numbers come from one
 * counter and are positive, so all tickets but {@link #UNWATCHED} are positive.
 */
final class Ticket {
    /** The ticket of a breaker that is forced closed or disabled. The success of such a call is not reported. */
    static final long UNWATCHED = Admission.QUIET;

    /** The {@link #kind} of a counted ticket. */
    static final int COUNTED = 1;

    /** The kind of a timed ticket. It has 19 bits of the generation above 42 bits of the start in {@link #steps}. */
    static final int TIMED = 2;

    /** The kind of a trial's ticket. */
    static final int TRIAL = 3;

    private static final int FRAMELESS = 0b000;
    private static final int NESTED = 0b100;

    private static final int KIND_BITS = 2;
    private static final int KIND_MASK = 0b11;
    private static final int LONG_TAG_BITS = 3;
    private static final int LONG_TAG_MASK = 0b111;

    private static final int STEP_BITS = 42;
    private static final long STEP_MASK = (1L << STEP_BITS) - 1;
    private static final int GENERATION_SHIFT = STEP_BITS + KIND_BITS;
    private static final long GENERATION_MASK = (1L << 19) - 1;
    private static final int NANOS_TO_STEPS = 10;

    private Ticket() {}

    /** Returns the lowest two bits, which are 0 for a nested or frameless ticket. */
    static int kind(long ticket) {
        return (int) ticket & KIND_MASK;
    }

    static long counted(long generation) {
        return (generation << KIND_BITS) | COUNTED;
    }

    static long trial(long number) {
        return (number << KIND_BITS) | TRIAL;
    }

    static boolean isTrial(long ticket) {
        return kind(ticket) == TRIAL;
    }

    /**
     * Converts a counted ticket to a frameless one. While a success would not change the window, such a ticket saves
     * the call from pushing a <i>frame</i>, the entry on its thread by which nested calls would find it.
     */
    static long frameless(long counted) {
        return ((counted >>> KIND_BITS) << LONG_TAG_BITS) | FRAMELESS;
    }

    /** Returns whether a ticket other than {@link #UNWATCHED} is {@link #frameless}. */
    static boolean isFrameless(long ticket) {
        return (ticket & LONG_TAG_MASK) == FRAMELESS;
    }

    /** Returns the ticket of an inner call, given the generation of the closed state or the number of the trial. */
    static long nested(long number) {
        return (number << LONG_TAG_BITS) | NESTED;
    }

    static boolean isNested(long ticket) {
        return (ticket & LONG_TAG_MASK) == NESTED;
    }

    /** Returns the generation or the number of the trial. Not for {@link #TIMED} tickets. */
    static long number(long ticket) {
        return ticket >>> (kind(ticket) == 0 ? LONG_TAG_BITS : KIND_BITS);
    }

    /**
     * Converts a nested ticket to that of the trial that it shares, and returns other tickets unchanged. If a closed
     * breaker has issued the nested ticket, the result matches no trial, because no trial has a generation's number.
     */
    static long trialOf(long ticket) {
        return isNested(ticket) ? trial(number(ticket)) : ticket;
    }

    static long timed(long generation, long step) {
        return ((generation & GENERATION_MASK) << GENERATION_SHIFT) | ((step & STEP_MASK) << KIND_BITS) | TIMED;
    }

    /** Returns whether a generation issued a {@link #TIMED} ticket. */
    static boolean isOf(long ticket, long generation) {
        return (ticket >>> GENERATION_SHIFT) == (generation & GENERATION_MASK);
    }

    /** Returns the step at which a {@link #TIMED} call began, given a step that is at most 52 days later. */
    static long began(long ticket, long step) {
        // The ticket has only the lowest bits of the start, so the difference is taken modulo their range.
        long elapsedSteps = (step - (ticket >>> KIND_BITS)) & STEP_MASK;
        return step - elapsedSteps;
    }

    /** Converts a duration to time steps of 1,024 ns. */
    static long steps(long nanos) {
        return nanos >> NANOS_TO_STEPS;
    }
}
