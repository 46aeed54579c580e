package dev.reknit.runtime.durable;

import dev.reknit.RefusedCallException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.context.MovableObject;
import dev.reknit.runtime.durable.format.StoredCheckpoint;
import dev.reknit.runtime.durable.history.Moment;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.durable.restore.LiveRestore;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.store.StoreException;
import java.lang.ref.Reference;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Restores durable objects to earlier states while the application runs. Thread-safe.
 *
 * <pre>{@code
 * RestorePoint good = RestorePoints.create(prices);
 * prices.importAll(feed);
 * RestorePoints.Restored restored = RestorePoints.restore(prices, good);
 * RestorePoints.restore(prices, restored.undo());       // the import was right after all
 * }</pre>
 *
 * <p>The object is restored in place. Objects within its state are replaced unless they are in final fields, so outside
 * references to them become stale. Calls wait meanwhile. Methods with {@link dev.reknit.AfterRecovery} are called. An
 * {@link Outbox} keeps the messages that it has now.
 *
 * <p>Every object that took part in a later transaction with it is restored to just before that transaction,
 * transitively. These partners must be alive, be in the same store, and have an earlier checkpoint. The restore is one
 * transaction, and is durable when the call returns.
 *
 * <p>A state is available while the store retains it ({@link dev.reknit.Checkpointed#keep}), or its scheduled backups
 * do. Compaction discards the states between checkpoints, and may replace the checkpoints of small passive objects.
 *
 * <p>All methods throw {@link IllegalArgumentException} for objects that are not durable, or replicated; those that
 * write throw {@link IllegalStateException} within a checkpointed call.
 */
public final class RestorePoints {
    private RestorePoints() {}

    /**
     * The result of a restore.
     *
     * @param objects the object, followed by the partners restored with it
     * @param undo the object's state just before the restore; restoring that state restores the partners too
     */
    public record Restored(List<Identity> objects, RestorePoint undo) {}

    /** Writes a checkpoint, as {@link Checkpoints#checkpoint} does. */
    public static RestorePoint create(Object object) {
        // In a shared store, whileLocked holds the object's row. Otherwise it only runs the task.
        return MovableObject.whileLocked(object, () -> {
            DurableObject durable = durable(object);
            Checkpoints.checkpoint(object);
            return point(
                    durable.store().checkpointIndex().of(durable.identity()).get(0));
        });
    }

    /** Returns the retained checkpoints of an object, newest first. */
    public static List<RestorePoint> of(Object object) {
        return MovableObject.whileLocked(object, () -> {
            DurableObject durable = durable(object);
            return durable.store().checkpointIndex().of(durable.identity()).stream()
                    .map(RestorePoints::point)
                    .toList();
        });
    }

    private static RestorePoint point(StoredCheckpoint checkpoint) {
        return new RestorePoint(checkpoint.snapshot().created(), checkpoint.position());
    }

    /**
     * Restores an object to one of its checkpoints.
     *
     * @throws StoreException if the checkpoint is gone or a partner cannot be restored, in which case nothing has
     *     changed; or if the store fails, as for a journaled call
     */
    public static Restored restore(Object object, RestorePoint point) {
        return MovableObject.whileLocked(object, () -> restore(object, new Moment(point.time(), point.position())));
    }

    /**
     * Restores an object to its saved state at the end of a millisecond, from the preceding checkpoint and the journal.
     *
     * @throws StoreException as {@link #restore(Object, RestorePoint)}
     */
    public static Restored restore(Object object, Instant time) {
        return MovableObject.whileLocked(object, () -> restore(object, new Moment(time, Long.MAX_VALUE)));
    }

    private static Restored restore(Object object, Moment moment) {
        DurableObject durable = durable(object);
        if (UndoLog.current() != null) {
            throw new RefusedCallException(
                    durable + " cannot be restored within a checkpointed call; do it after the call");
        }
        LiveRestore restore = new LiveRestore(durable, moment);
        AtomicReference<@Nullable Restored> restored = new AtomicReference<>();
        while (restored.get() == null) {
            Checkpoints.join(durable.store().submit(() -> {
                try (Environment.Binding _ = durable.store().environment().bind()) {
                    restored.set(restore.run());
                }
            }));
        }
        Reference.reachabilityFence(object);
        return Objects.requireNonNull(restored.get());
    }

    private static DurableObject durable(Object object) {
        DurableObject durable = DurableObject.of(object);
        if (durable == null) {
            throw new IllegalArgumentException(
                    object.getClass().getName()
                            + " has no restore points; allowed: objects of woven classes that are @Checkpointed, and not replicated");
        }
        return durable;
    }
}
