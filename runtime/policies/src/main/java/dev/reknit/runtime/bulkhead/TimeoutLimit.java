package dev.reknit.runtime.bulkhead;

/**
 * Finds how many attempts a server can answer before they time out. An overloaded server keeps working on requests
 * whose callers have given up, so once its queue is longer than the timeout, it answers nobody.
 *
 * <p>There is no limit until {@value #CONSECUTIVE} attempts in a row time out while others are running. The retries
 * of one slow request therefore set none. From then on:
 *
 * <ul>
 *   <li>A timeout lowers the limit by one, because its request probably still occupies the server. The limit thus
 *       falls to one within a timeout, and the server's queue drains.
 *   <li>An answer raises the limit: by one at the lowest latency seen, which doubles it in a round trip, and by less as
 *       latency rises. From a quarter of the way to the timeout, it grows only enough to discover new capacity.
 *   <li>The limit is lifted when no more than half of it has been used for {@value #QUIET_TIMEOUTS} timeouts,
 *       and at least ten seconds.
 * </ul>
 *
 * <p>A timeout does not count if an attempt that began later has been answered: the request was then lost or slow, and
 * not stuck in a queue. TCP likewise shrinks its window to one segment only if nothing later was acknowledged, and
 * then doubles it in each round trip [1].
 *
 * <p>Not thread-safe, except where stated.
 *
 * <ol>
 *   <li>M. Allman, V. Paxson, E. Blanton: TCP Congestion Control. RFC 5681, section 3.
 * </ol>
 */
final class TimeoutLimit {
    static final int CONSECUTIVE = 5;
    static final int QUIET_TIMEOUTS = 10;

    // Lower bounds for the time in which the timeout has not been measured.
    private static final long MIN_QUIET_NANOS = 10_000_000_000L;
    private static final long MIN_BLOCKED_NANOS = 1_000_000_000L;

    /** The growth for each slow answer, and so the share of attempts that time out under steady overload. */
    private static final double MIN_GROWTH = 0.02;

    /** Delays the rise of {@link #minGrowth} after a timeout; in multiples of {@link #timeoutNanos}. */
    private static final int CAUTIOUS_TIMEOUTS = 3;

    private volatile boolean limiting;
    private double limit;

    /** The number of timeouts in a row that suggest a queue, while there is no limit. */
    private int consecutive;

    /** The latest start of an attempt that was answered. */
    private long answeredStart;

    /** When the limit was imposed. */
    private long sinceNanos;

    /** The latest time at which the limit was imposed, admitted an attempt, or was raised by {@link #exhausted}. */
    private long admittedNanos;

    /** When a timeout last lowered the limit. */
    private long loweredNanos;

    /** When the limit was last needed. */
    private long neededNanos;

    /** How long an attempt takes to time out. It is measured, because the client may have a timeout of its own. */
    private long timeoutNanos;

    /** The lowest latency since the limit was imposed. */
    private long fastestNanos;

    TimeoutLimit(long now) {
        answeredStart = now - 1;
    }

    /** Returns whether there is a limit. Thread-safe. */
    boolean isLimiting() {
        return limiting;
    }

    /** Returns how many attempts may run at a time; 1 or more. */
    int limit() {
        return limiting ? (int) limit : Integer.MAX_VALUE;
    }

    /**
     * Records an answer while there is no limit. May be called without a lock: the next answer makes up for a lost
     * update.
     *
     * @param start the start time of the attempt, or any number that orders the attempts in the same way
     */
    void answered(long start) {
        consecutive = 0;
        if (start - answeredStart > 0) {
            answeredStart = start;
        }
    }

    /**
     * Records an answer while there is a limit.
     *
     * @param timed whether {@code start} is a time
     * @param running the number of running attempts, including this one
     */
    void answered(long start, boolean timed, long now, int running) {
        double growth = 1;
        if (timed && start - sinceNanos >= 0) {
            answered(start);
            long took = now - start;
            fastestNanos = Math.min(fastestNanos, took);
            if (took < timeoutNanos) {
                // 0 at the lowest latency, and 1 at a quarter of the way from there to the timeout.
                double slowness = 4.0 * (took - fastestNanos) / (timeoutNanos - fastestNanos);
                growth = Math.max(minGrowth(now), 1 - slowness);
            }
        }
        boolean isHalfUsed = 2 * running > limit;
        if (isHalfUsed) {
            limit += growth;
            neededNanos = now;
        }
    }

    /** Rises with the time since the last timeout, because slow answers without timeouts do not come from a queue. */
    private double minGrowth(long now) {
        return Math.min(1, MIN_GROWTH * Math.max(1, (double) (now - loweredNanos) / timeoutNanos - CAUTIOUS_TIMEOUTS));
    }

    /** Records a timeout; the parameters are those of an answer. */
    void timedOut(long start, boolean timed, long now, int running) {
        if (!limiting) {
            // Only a timeout that suggests a queue counts: others are running, and no later attempt was answered.
            boolean suggestsQueue = running > 1 && answeredStart - start < 0;
            if (!suggestsQueue || ++consecutive < CONSECUTIVE) {
                return;
            }
            impose(now, running);
        }
        // An attempt without a start time began before the limit did.
        timeoutNanos = timed ? now - start : Math.max(timeoutNanos, now - sinceNanos);
        // Parallel workers reorder the requests of a queue a little, hence the margin.
        boolean overtaken = answeredStart - sinceNanos >= 0 && (!timed || answeredStart - start > timeoutNanos / 4);
        if (!overtaken) {
            limit = Math.max(1, Math.min(limit, running) - 1);
            loweredNanos = now;
            neededNanos = now;
        }
    }

    /** Begins to limit, at the current concurrency. */
    private void impose(long now, int running) {
        limit = running;
        sinceNanos = now;
        admittedNanos = now;
        answeredStart = now - 1;
        fastestNanos = Long.MAX_VALUE;
        limiting = true;
    }

    /** Records the start of an attempt while there is a limit, and lifts the limit if it has not been needed for long. */
    void admitted(long now) {
        admittedNanos = now;
        if (now - neededNanos > Math.max(MIN_QUIET_NANOS, QUIET_TIMEOUTS * timeoutNanos)) {
            consecutive = 0;
            limiting = false;
        }
    }

    /**
     * Records that no permit is free. Adds one if all have been held for longer than two timeouts, and returns whether
     * it did. Open streams, lost replies and threads that ignore interrupts could otherwise keep the limit from rising.
     */
    boolean exhausted(long now, int running) {
        neededNanos = now;
        if (now - admittedNanos <= Math.max(MIN_BLOCKED_NANOS, 2 * timeoutNanos)) {
            return false;
        }
        admittedNanos = now;
        limit = Math.max(limit, running + 1);
        return true;
    }
}
