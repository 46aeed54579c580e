package dev.reknit.cluster.internal.raft;

import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;

/**
 * The truncations of the Raft log that have not reached the disk. Ratis 3.3.0 truncates its cache at once, and lowers
 * its flush index only when its log writer has truncated the files. In between, the flush index counts entries of a
 * former leader as if they were the entries that replace them.
 *
 * <p>A low flush index does not prove that a truncation is done, since the entries to be removed may still be queued
 * ahead of the truncation. This class relies on the order of the writer's steps instead: the writer awaits the state
 * machine's future after it has truncated the files, and lowers the flush index before it reports its next fsync.
 * Thread-safe.
 */
final class Truncations {
    private final Queue<Truncation> pending = new ConcurrentLinkedQueue<>();

    /** Notes a truncation that removes an entry and all after it. Returns the future for the log writer. */
    CompletableFuture<Void> queued(long index) {
        Truncation truncation = new Truncation(index);
        boolean _ = truncation.complete(null);
        pending.add(truncation);
        return truncation;
    }

    /** Called by the log writer before each fsync. */
    void beforeFsync() {
        pending.removeIf(each -> each.executed || each.discarded);
    }

    /** Called before a snapshot replaces the log, which discards the writer's queue and resets the flush index. */
    void discarded() {
        pending.forEach(each -> each.discarded = true);
    }

    /**
     * Returns whether a pending truncation affects an index, so that the flush index may still count the replaced entry
     * at that index.
     */
    boolean affect(long index) {
        return !pending.isEmpty() && pending.stream().anyMatch(each -> each.index <= index);
    }

    /** Returns whether the log writer has yet to lower the flush index, and to start the fsync that follows. */
    boolean needWriter() {
        return pending.stream().anyMatch(each -> !each.discarded);
    }

    private static final class Truncation extends CompletableFuture<Void> {
        private final long index;
        private volatile boolean executed;
        private volatile boolean discarded;

        Truncation(long index) {
            this.index = index;
        }

        @Override
        public Void get() throws InterruptedException, ExecutionException {
            executed = true;
            return super.get();
        }
    }
}
