package dev.reknit;

/** Determines whether a {@link Journaled} call waits for the fsync of its journal entry. */
public enum Durability {
    /**
     * Returns after the entry is fsynced. Concurrent calls share one fsync. If the previous fsync served several calls,
     * the next fsync is delayed until the same number of calls is waiting. The delay is at most half the duration of an
     * fsync, and at most 0.2 ms.
     */
    SYNC,

    /**
     * Like {@link #SYNC}, but waits up to a millisecond for other calls (group commit). This trades latency for
     * throughput on a disk with slow fsyncs. A single thread does not wait.
     */
    GROUP,

    /**
     * Returns before the entry is fsynced. A crash can lose the most recent calls, but never leaves a gap in the
     * journal.
     */
    ASYNC
}
