package dev.reknit.runtime.bulkhead;

/**
 * Finds how many attempts a server can answer before they time out. An overloaded server keeps working on requests
 * whose callers have given up, so once its queue is too long, it answers nobody. Here a <i>timeout</i> is the event,
 * and the <i>period</i> is how long an attempt takes to time out.
 *
 * <p>There is no limit until {@value #CONSECUTIVE} attempts in a row time out while others are running. The retries of
 * one slow request therefore set none. From then on:
 *
 * <ul>
 *   <li>A timeout lowers the limit by one, because its request probably still occupies the server. The limit thus falls
 *       to one within a period, and the server's queue drains.
 *   <li>An answer raises the limit: by one at the lowest latency seen, which doubles it in a round trip, and by less as
 *       latency rises. From a quarter of the way to the period, it grows only enough to discover new capacity.
 *   <li>The limit is lifted when no more than half of it has been used for {@value #QUIET_PERIODS} periods, and at
 *       least ten seconds.
 * </ul>
 *
 * <p>A timeout does not count if an attempt that began later has been answered: the request was then lost or slow, and
 * not stuck in a queue. TCP likewise shrinks its window to one segment only if nothing later was acknowledged, and then
 * doubles it in each round trip [1].
 *
 * <p>An attempt's <i>start</i> is the time at which it began. While there is no limit, only the order of attempts
 * matters, so the start may be a sequence number, which saves reading the clock. Both kinds compare by subtraction.
 *
 * <p>Not thread-safe, except where stated.
 *
 * <ol>
 *   <li>M. Allman, V. Paxson, E. Blanton: TCP Congestion Control. RFC 5681, section 3.
 * </ol>
 */
final class TimeoutLimit {
    static final int CONSECUTIVE = 5;
    static final int QUIET_PERIODS = 10;

    // The least waits of admitted() and exhausted(). Both wait some periods, but the period is 0 until it is measured.
    private static final long MIN_QUIET_NANOS = 10_000_000_000L;
    private static final long MIN_BLOCKED_NANOS = 1_000_000_000L;

    /** The growth for each slow answer, and so the share of attempts that time out under steady overload. */
    private static final double MIN_GROWTH = 0.02;

    /** The number of periods after a timeout by which the rise of {@link #minGrowth} is delayed. */
    private static final int CAUTIOUS_PERIODS = 3;

    private volatile boolean limiting;
    private double limit;

    /** The number of timeouts in a row that suggest a queue, while there is no limit. */
    private int consecutive;

    /**
     * The latest start of an attempt that was answered. {@link #impose} resets it to just before {@link #imposedNanos}.
     */
    private long latestAnsweredStart;

    /** When the limit was imposed. */
    private long imposedNanos;

    /** The latest time at which the limit was imposed, admitted an attempt, or was raised by {@link #exhausted}. */
    private long admittedNanos;

    /** When a timeout last lowered the limit. */
    private long loweredNanos;

    /** When the limit was last needed. */
    private long neededNanos;

    /** The period. It is measured at each timeout, because the client may have a time limit of its own. */
    private long periodNanos;

    /** The lowest latency since the limit was imposed. */
    private long fastestNanos;

    TimeoutLimit(long now) {
        latestAnsweredStart = now - 1;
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
     */
    void answered(long start) {
        consecutive = 0;
        if (start - latestAnsweredStart > 0) {
            latestAnsweredStart = start;
        }
    }

    /**
     * Records an answer while there is a limit.
     *
     * @param startIsTime false if {@code start} is a sequence number
     * @param running the number of running attempts, including this one
     */
    void answered(long start, boolean startIsTime, long now, int running) {
        double growth = 1;
        boolean beganUnderLimit = startIsTime && start - imposedNanos >= 0;
        if (beganUnderLimit) {
            answered(start);
            long took = now - start;
            fastestNanos = Math.min(fastestNanos, took);
            if (took < periodNanos) {
                // 0 at the lowest latency, and 1 at a quarter of the way from there to the period.
                double slowness = 4.0 * (took - fastestNanos) / (periodNanos - fastestNanos);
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
        double periodsSinceLowered = (double) (now - loweredNanos) / periodNanos;
        return Math.min(1, MIN_GROWTH * Math.max(1, periodsSinceLowered - CAUTIOUS_PERIODS));
    }

    /** Records a timeout; the parameters are those of an answer. */
    void timedOut(long start, boolean startIsTime, long now, int running) {
        if (!limiting) {
            // Only a timeout that suggests a queue counts: others are running, and no later attempt was answered.
            boolean suggestsQueue = running > 1 && latestAnsweredStart - start < 0;
            if (!suggestsQueue) {
                return;
            }
            consecutive++;
            if (consecutive < CONSECUTIVE) {
                return;
            }
            impose(now, running);
        }
        // An attempt without a start time began before the limit did.
        periodNanos = startIsTime ? now - start : Math.max(periodNanos, now - imposedNanos);
        if (!isOvertaken(start, startIsTime)) {
            limit = Math.max(1, Math.min(limit, running) - 1);
            loweredNanos = now;
            neededNanos = now;
        }
    }

    /** Returns whether an attempt that began under the limit, and clearly later than a given one, has been answered. */
    private boolean isOvertaken(long start, boolean startIsTime) {
        boolean hasAnswerUnderLimit = latestAnsweredStart - imposedNanos >= 0;
        if (!hasAnswerUnderLimit) {
            return false;
        }
        // An attempt without a start time began before the limit, and so before the answered one. Otherwise there is a
        // margin, because parallel workers reorder the requests of a queue a little.
        return !startIsTime || latestAnsweredStart - start > periodNanos / 4;
    }

    /** Begins to limit, at the current concurrency. */
    private void impose(long now, int running) {
        limit = running;
        imposedNanos = now;
        admittedNanos = now;
        latestAnsweredStart = now - 1;
        fastestNanos = Long.MAX_VALUE;
        limiting = true;
    }

    /** Records the start of an attempt while there is a limit, and lifts a limit that has long been unneeded. */
    void admitted(long now) {
        admittedNanos = now;
        if (now - neededNanos > Math.max(MIN_QUIET_NANOS, QUIET_PERIODS * periodNanos)) {
            consecutive = 0;
            limiting = false;
        }
    }

    /**
     * Records that no permit is free. Adds one if all have been held for longer than two periods, and returns whether
     * it did. Open streams, lost replies and threads that ignore interrupts could otherwise keep the limit from rising.
     */
    boolean exhausted(long now, int running) {
        neededNanos = now;
        if (now - admittedNanos <= Math.max(MIN_BLOCKED_NANOS, 2 * periodNanos)) {
            return false;
        }
        admittedNanos = now;
        limit = Math.max(limit, running + 1);
        return true;
    }
}
