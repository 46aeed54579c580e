package dev.reknit.runtime.durable.checkpoint;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Queues checkpoints of one object for the store's checkpoint writer. Thread-safe. */
public interface CheckpointRequests {
    /**
     * Queues a checkpoint.
     *
     * @param evenIfUnchanged whether to write one even if nothing has changed since the last
     */
    CompletableFuture<@Nullable Void> request(CheckpointReason reason, boolean evenIfUnchanged);

    /**
     * Returns whether a checkpoint is pending on another thread, which keeps the object reachable until the checkpoint
     * is written.
     */
    boolean isRequested();
}
