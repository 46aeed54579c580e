package dev.reknit.runtime.circuitbreaker;

import dev.reknit.runtime.internal.AdmittedAttempt;

/**
 * Encodes the outcomes of an attempt's inner calls in one {@code long}, so that nested calls allocate nothing. The
 * lower half has flags and the number of held successes. The upper half has the method of the latest held success.
 */
final class InnerTally {
    /** An inner call counts by itself. */
    static final long COUNTED = 1;

    /** An inner call has failed, at any depth. */
    static final long FAILED = 2;

    /** A success has been held since the latest failure. */
    private static final long RESUMED = 4;

    /** The attempt itself has failed, which accounts for the inner calls that are still running. */
    private static final long ENDED_IN_FAILURE = 8;

    private static final long ONE_HELD = 16;
    private static final long HELD = ((1L << 20) - 1) * ONE_HELD;
    private static final long METHOD = -1L << 32;

    /** The attempt had no frame, so it may be within other such attempts. */
    static final long QUIET = HELD + ONE_HELD;

    private InnerTally() {}

    static long success(int method) {
        return (long) method << 32 | ONE_HELD;
    }

    static long failure(int method) {
        return (long) method << 32 | FAILED;
    }

    /** Returns the flags of an attempt that ends. */
    static long end(boolean failed) {
        return AdmittedAttempt.ENDED | (failed ? ENDED_IN_FAILURE : 0);
    }

    /** Returns a tally after a {@link #success}, a {@link #failure} or {@link #COUNTED}. */
    static long add(long tally, long outcome) {
        if (hasEnded(tally)) {
            return tally;
        }
        if (outcome == COUNTED) {
            return tally | COUNTED;
        }
        if (hasFailure(outcome)) {
            return ((tally - releasedByFailure(tally, method(outcome)) * ONE_HELD) & ~RESUMED) | FAILED;
        }
        long more = (tally & HELD) == HELD ? tally : tally + ONE_HELD;
        return (more & ~METHOD) | (outcome & METHOD) | RESUMED;
    }

    /**
     * Returns the held successes that count before a further failure. They stay held during a series of failures of a
     * method that has not succeeded, such as its retries, because the attempt may still fail as a whole.
     */
    static int releasedByFailure(long tally, int method) {
        boolean survives = hasFailure(tally) && ((tally & RESUMED) != 0 || method(tally) == method);
        return survives && !hasEnded(tally) ? held(tally) : 0;
    }

    /** Returns whether the inner calls count in place of the attempt's success. */
    static boolean replacesSuccess(long tally) {
        return hasFailure(tally) || (tally & (COUNTED | HELD)) == COUNTED;
    }

    static int held(long tally) {
        return (int) ((tally & HELD) / ONE_HELD);
    }

    static boolean hasFailure(long tally) {
        return (tally & FAILED) != 0;
    }

    static boolean hasEnded(long tally) {
        return (tally & AdmittedAttempt.ENDED) != 0;
    }

    static boolean hasEndedInFailure(long tally) {
        return (tally & ENDED_IN_FAILURE) != 0;
    }

    private static int method(long tally) {
        return (int) (tally >>> 32);
    }
}
