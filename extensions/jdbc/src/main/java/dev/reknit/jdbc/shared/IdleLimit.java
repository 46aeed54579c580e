package dev.reknit.jdbc.shared;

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
        String waited = "cast(extract(epoch from clock_timestamp() - statement_timestamp()) * 1000 as bigint)";
        String left =
                "greatest(" + Math.max(SHORTEST_MILLIS, leaseMillis / 20) + ", " + millis() + " - " + waited + ")";
        return "select *, set_config('idle_in_transaction_session_timeout', cast(" + left + " as text), true) from ("
                + query + ") locked";
    }

    /** Returns whether a wait has left too little time for the next keep-alive query, which comes after a third. */
    boolean needsRestoring(long waitedMillis) {
        return waitedMillis > millis() / 6;
    }

    String restoring() {
        return "set local idle_in_transaction_session_timeout = " + millis();
    }
}
