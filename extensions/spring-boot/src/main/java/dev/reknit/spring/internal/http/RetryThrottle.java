package dev.reknit.spring.internal.http;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Limits the retries to each server by its answers. A retry adds to the server's debt, and each answer repays one
 * retry. A dead server therefore gets {@value #MAX_DEBT} retries in all, and no more callers than that wait for one.
 * First attempts are never limited, so they detect the recovery. Thread-safe.
 */
final class RetryThrottle {
    private static final int MAX_DEBT = 24;

    /** A timeout may mean an overload, to which retries then add at most one request for this many answers. */
    private static final int COST_AFTER_TIMEOUT = 20;

    private static final int MAX_SERVERS = 10_000;

    /** Has no entry for a server without debt. */
    private final Map<String, Integer> debts = new ConcurrentHashMap<>();

    /** Returns whether a retry may be made, and counts it if so. */
    synchronized boolean tryRetry(String server, boolean timedOut) {
        int cost = timedOut ? COST_AFTER_TIMEOUT : 1;
        if (debts.getOrDefault(server, 0) + cost > MAX_DEBT) {
            return false;
        }
        if (debts.size() >= MAX_SERVERS) {
            debts.clear();
        }
        debts.merge(server, cost, Integer::sum);
        return true;
    }

    boolean hasDebt(String server) {
        return debts.containsKey(server);
    }

    void answered(String server) {
        debts.computeIfPresent(server, (_, debt) -> debt == 1 ? null : debt - 1);
    }
}
