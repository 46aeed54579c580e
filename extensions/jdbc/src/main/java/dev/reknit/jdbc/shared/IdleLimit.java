package dev.reknit.jdbc.shared;

import dev.reknit.jdbc.sql.PostgresSql;

/**
 * How long the server lets a transaction with row locks be idle, so that a paused process delays the others by less
 * than its lease. The limit is half the lease.
 *
 * <p>A paused process may also have transactions that wait for a row. The server still grants each of them its lock in
 * turn, and each would then be idle for the whole limit. So the time that a statement has waited is deducted from its
 * limit, and a running process restores the limit after a long wait. Immutable.
 */
record IdleLimit(long leaseMillis) {
    /** Leaves a busy machine the time to answer. */
    private static final long SHORTEST_MILLIS = 200;

    long millis() {
        return leaseMillis / 2;
    }

    /** Wraps a locking query of PostgreSQL, so that the limit is reduced once a row is locked. */
    String deductingWait(String query) {
        return PostgresSql.deductingWait(query, millis(), Math.max(SHORTEST_MILLIS, leaseMillis / 20));
    }

    /** Returns whether a wait has left too little time for the next keep-alive query, which comes after a third. */
    boolean needsRestoring(long waitedMillis) {
        return waitedMillis > millis() / 6;
    }

    String restoring() {
        return PostgresSql.limitIdleTime(millis());
    }
}
