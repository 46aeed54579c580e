package dev.reknit.runtime.circuitbreaker;

import dev.reknit.runtime.internal.AdmittedAttempt;

/**
 * Encodes a <i>tally</i>: the outcomes of the <i>inner</i> calls, those made within one attempt on the same breaker. It
 * is one {@code long}, so that nested calls allocate nothing.
 *
 * <p>An attempt and its inner calls count as one call, unless the attempt survives an inner failure; then the inner
 * calls count instead. Until that is known, their successes are <i>held</i>: counted here, but not in the breaker.
 *
 * <pre>
 * bits 63 to 32   the number of the method that had the latest held success
 * bit  31         {@link AdmittedAttempt#ENDED}
 * bit  24         FRAMELESS
 * bits 23 to 4    the number of held successes, which stops at its maximum
 * bits 3 to 0     ENDED_IN_FAILURE, RESUMED, FAILED, COUNTED
 * </pre>
 *
 * <p>An <i>outcome</i>, the argument of {@link #add}, has the same layout but describes a single inner call.
 */
final class InnerTally {
    /** The success of an inner call is recorded in the breaker directly, instead of being held. */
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

    /** The attempt was not registered on its thread, so it may be within other such attempts without knowing. */
    static final long FRAMELESS = 1L << 24;

    private InnerTally() {}

    /** Returns the outcome of an inner call whose success is to be held. */
    static long success(int method) {
        return (long) method << 32 | ONE_HELD;
    }

    /** Returns the outcome of an inner call that has failed, or within which a call has failed. */
    static long failure(int method) {
        return (long) method << 32 | FAILED;
    }

    /** Returns the flags of an attempt that ends. */
    static long end(boolean failed) {
        return AdmittedAttempt.ENDED | (failed ? ENDED_IN_FAILURE : 0);
    }

    /** Adds an outcome to a tally: a {@link #success}, a {@link #failure} or {@link #COUNTED}. */
    static long add(long tally, long outcome) {
        if (hasEnded(tally)) {
            return tally;
        }
        if (outcome == COUNTED) {
            return tally | COUNTED;
        }
        if (hasFailure(outcome)) {
            long withoutReleased = tally - releasedByFailure(tally, method(outcome)) * ONE_HELD;
            return (withoutReleased & ~RESUMED) | FAILED;
        }
        long withOneMoreHeld = (tally & HELD) == HELD ? tally : tally + ONE_HELD;
        return (withOneMoreHeld & ~METHOD) | (outcome & METHOD) | RESUMED;
    }

    /**
     * Returns how many held successes the breaker must record now, because an inner call of a method has failed.
     *
     * <p>All are released if the attempt has evidently survived an earlier failure: a success has followed that
     * failure, or the failing method is the one that succeeded last, as in a loop over items. Otherwise the failures
     * may be the retries of one call, after which the attempt fails as a whole, so none are released.
     */
    static int releasedByFailure(long tally, int method) {
        boolean hasSurvivedFailure = hasFailure(tally) && ((tally & RESUMED) != 0 || method(tally) == method);
        return hasSurvivedFailure && !hasEnded(tally) ? held(tally) : 0;
    }

    /**
     * Returns whether the inner calls count in place of the attempt's success. They do after an inner failure, and if
     * all their successes are recorded directly. If one is held, the attempt's own success has to stand for it.
     */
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
