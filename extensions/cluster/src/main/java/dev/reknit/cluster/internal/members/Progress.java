package dev.reknit.cluster.internal.members;

import java.time.Duration;

/**
 * Decides from periodic samples whether a member has caught up, and whether it has stalled. Under load, a member is
 * always a few entries behind. It therefore counts as caught up when it has applied all entries that the leader had
 * applied at the previous sample. One thread takes samples; any thread may read.
 */
final class Progress {
    /** The placeholder for the leader's index while there is no leader. */
    static final long UNKNOWN = Long.MAX_VALUE;

    private final long toleranceNanos;
    private long previousApplied = Long.MIN_VALUE;
    private long previousLeader = UNKNOWN;
    private long advancedNanos;
    private long currentNanos;
    private volatile boolean caughtUp;
    private volatile boolean stalled;

    /** Creates a tracker that tolerates lag, or a standstill, for the given time. */
    Progress(Duration tolerance) {
        toleranceNanos = tolerance.toNanos();
    }

    /**
     * Takes a sample of log indexes.
     *
     * @param applied the last entry that this member has applied
     * @param committed the last entry that this member is known to have to apply
     * @param leader the last entry that the leader has applied, or {@link #UNKNOWN}
     */
    void sample(long applied, long committed, long leader, long nowNanos) {
        if (applied != previousApplied || applied >= committed) {
            advancedNanos = nowNanos;
        }
        stalled = nowNanos - advancedNanos > toleranceNanos;
        if (leader != UNKNOWN && applied >= Math.min(leader, previousLeader)) {
            currentNanos = nowNanos;
            caughtUp = true;
        } else if (leader == UNKNOWN || nowNanos - currentNanos > toleranceNanos) {
            caughtUp = false;
        }
        previousApplied = applied;
        previousLeader = leader;
    }

    boolean isCaughtUp() {
        return caughtUp;
    }

    boolean isStalled() {
        return stalled;
    }
}
