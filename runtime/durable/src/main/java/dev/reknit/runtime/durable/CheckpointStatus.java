package dev.reknit.runtime.durable;

import dev.reknit.runtime.durable.context.ObjectMetrics;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The checkpoint status of a durable object.
 *
 * @param object its identity, such as {@code OrderBook "main"}
 * @param store the name of its store
 * @param state {@code READY} if its changes are saved; {@code WAITING} before a manual recovery; {@code FAILED} if
 *     recovery failed; {@code CLOSED} after its store was closed
 * @param unsaved the number of calls that have changed something since the last checkpoint; journaled calls are durable
 *     even without a checkpoint
 * @param checkpoints the number of checkpoints written since the object was constructed
 * @param failed the number of checkpoints that could not be written since the object was constructed
 * @param last the last checkpoint since the object was constructed; null if there was none
 * @param longestPauseNanos the longest time, in nanoseconds, that calls had to wait for a checkpoint
 * @param position the position of the object's last record in the journal; 0 if there is none
 */
public record CheckpointStatus(
        String object,
        String store,
        String state,
        long unsaved,
        long checkpoints,
        long failed,
        @Nullable Written last,
        long longestPauseNanos,
        long position) {

    /**
     * A checkpoint that was written.
     *
     * @param number the number of its file in the store
     * @param time the time at which it was written
     * @param full whether it is full rather than incremental
     * @param bytes its size
     * @param pauseNanos how long calls on the object had to wait for it, in nanoseconds
     * @param tookNanos how long it took to write, in nanoseconds
     * @param position the last journal record that it covers
     */
    public record Written(
            long number, Instant time, boolean full, long bytes, long pauseNanos, long tookNanos, long position) {}

    /** @hidden Internal; not part of the API. */
    public static CheckpointStatus of(DurableObject durable) {
        ObjectMetrics metrics = durable.context().metrics();
        return new CheckpointStatus(
                durable.toString(),
                durable.store().toString(),
                durable.context().state().name(),
                metrics.changes(),
                metrics.checkpoints(),
                metrics.failures(),
                metrics.last(),
                metrics.longestPauseNanos(),
                durable.log().last());
    }
}
