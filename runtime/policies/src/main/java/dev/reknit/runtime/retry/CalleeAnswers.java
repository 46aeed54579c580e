package dev.reknit.runtime.retry;

import java.util.concurrent.atomic.AtomicIntegerArray;

/**
 * Counts the answers that one method gets from each of its callees. A call that keeps failing while this number rises
 * has a problem of its own; otherwise the callee may be down. Thread-safe.
 */
final class CalleeAnswers {
    /** Callees whose hashes collide share a counter, so that a call may give up after its ordinary retries. */
    private final AtomicIntegerArray counters = new AtomicIntegerArray(1_021);

    void add(int calleeHash) {
        counters.incrementAndGet(Math.floorMod(calleeHash, counters.length()));
    }

    int count(int calleeHash) {
        return counters.get(Math.floorMod(calleeHash, counters.length()));
    }
}
