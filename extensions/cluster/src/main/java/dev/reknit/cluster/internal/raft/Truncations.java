package dev.reknit.cluster.internal.raft;

import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;

/**
 * The truncations of the Raft log that have not reached the disk. Ratis 3.3.0 truncates its cache at once, and lowers its
 * flush index only when its log writer has truncated the files. In between, that index counts entries of a former leader
 * as if they were their replacements.
 *
 * <p>A low flush index does not show that a truncation is done, since the entries that it removes may still be queued
 * before it. Instead, the writer awaits the state machine's future after it has truncated the files, and lowers the
 * index before it reports its next fsync. Thread-safe.
 */
final class Truncations {
    private final Queue<Truncation> pending = new ConcurrentLinkedQueue<>();

    /** Notes a truncation that removes an entry and all after it. Returns the future for the log writer. */
    CompletableFuture<Void> queued(long index) {
        Truncation truncation = new Truncation(index);
        boolean unused = truncation.complete(null);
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

    /** Returns whether the flush index may count a replaced entry in the place of this one. */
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
