package dev.reknit.runtime.durable.checkpoint;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Queues checkpoints of one object for the store's checkpoint writer. Thread-safe. */
public interface CheckpointRequests {
    /**
     * Queues a checkpoint.
     *
     * @param needed whether to write one even if nothing has changed since the last
     */
    CompletableFuture<@Nullable Void> request(CheckpointReason reason, boolean needed);

    /** Returns whether another thread is still to write a checkpoint, and keeps the object reachable until then. */
    boolean isRequested();
}
