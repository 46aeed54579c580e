package dev.reknit.runtime.state;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/**
 * Counts the running atomic calls by thread, so that a read barrier outside of them costs one load, also in a scope.
 * Threads that share a counter only make each other look up their logs. Thread-safe.
 */
final class AtomicThreads {
    private static final int COUNTERS = 256;

    /** Gives each counter a cache line of its own. */
    private static final int SHIFT = 4;

    private static final int[] CALLS = new int[COUNTERS << SHIFT];
    private static final VarHandle COUNTER = MethodHandles.arrayElementVarHandle(int[].class);

    private AtomicThreads() {}

    /** Notes that this thread begins an atomic call, or ends it if the argument is false. */
    static void count(boolean begins) {
        int _ = (int) COUNTER.getAndAdd(CALLS, index(), begins ? 1 : -1);
    }

    /** Returns false if this thread is in no atomic call. A plain read suffices for the thread's own write. */
    static boolean mayIncludeCurrent() {
        return CALLS[index()] != 0;
    }

    private static int index() {
        return ((int) Thread.currentThread().threadId() & (COUNTERS - 1)) << SHIFT;
    }
}
