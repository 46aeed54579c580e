package dev.reknit.runtime.durable;

import dev.reknit.RefusedCallException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.StoreBackups.Moment;
import dev.reknit.runtime.durable.checkpoint.StoredCheckpoint;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.durable.lifecycle.Handover;
import dev.reknit.runtime.durable.restore.LiveRestore;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.store.StoreException;
import java.lang.ref.Reference;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Takes durable objects back to earlier states while the program runs. Safe for use by several threads.
 *
 * <pre>{@code
 * RestorePoint good = RestorePoints.create(prices);
 * prices.importAll(feed);
 * RestorePoints.Restored restored = RestorePoints.restore(prices, good);
 * RestorePoints.restore(prices, restored.undo());       // the import was right after all
 * }</pre>
 *
 * <p>The object stays the same and gets its old values; parts of its state that others still refer to are no longer its parts, unless they are in final
 * fields. Calls wait meanwhile. Methods with {@link dev.reknit.AfterRecovery} are called. An {@link Outbox} keeps the messages that it has now.
 *
 * <p>Each object that has taken part in an atomic unit with it since goes back to what was saved of it just before that unit, and so on. These have to be
 * alive, in the same store, and to have a checkpoint before. All is written to the log as one unit, and is safe when the call returns.
 *
 * <p>A state can be had as long as the store has it, for which see {@link dev.reknit.Checkpointed#keep}, or its scheduled backups do.
 *
 * <p>All methods throw {@link IllegalArgumentException} for objects that are not durable, or replicated; those that write throw {@link
 * IllegalStateException} within a checkpointed call.
 */
public final class RestorePoints {
    private RestorePoints() {}

    /**
     * What a restore has done.
     *
     * @param objects the object, and behind it the partners that went back with it
     * @param undo the object just before; restoring that brings the partners along
     */
    public record Restored(List<Identity> objects, RestorePoint undo) {}

    /** Writes a checkpoint, as {@link Checkpoints#checkpoint} does. */
    public static RestorePoint create(Object object) {
        return Handover.whileHere(object, () -> {
            DurableObject durable = durable(object);
            Checkpoints.checkpoint(object);
            return point(
                    durable.store().checkpointIndex().of(durable.identity()).get(0));
        });
    }

    /** The checkpoints that the store has of an object, newest first. */
    public static List<RestorePoint> of(Object object) {
        return Handover.whileHere(object, () -> {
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
     * Takes an object back to one of its checkpoints.
     *
     * @throws StoreException if that is gone, or a partner cannot go back; nothing has changed. Also if the store ends, as for a journaled call
     */
    public static Restored restore(Object object, RestorePoint point) {
        return Handover.whileHere(object, () -> restore(object, new Moment(point.time(), point.position())));
    }

    /**
     * Takes an object back to what was saved of it at the end of a millisecond: the checkpoint before, and the log up to then.
     *
     * @throws StoreException as {@link #restore(Object, RestorePoint)}
     */
    public static Restored restore(Object object, Instant time) {
        return Handover.whileHere(object, () -> restore(object, new Moment(time, Long.MAX_VALUE)));
    }

    private static Restored restore(Object object, Moment moment) {
        DurableObject durable = durable(object);
        if (UndoLog.current() != null) {
            throw new RefusedCallException(
                    durable + " cannot be restored within a checkpointed call; do it after the call");
        }
        AtomicReference<Restored> restored = new AtomicReference<>();
        Checkpoints.join(durable.store().submit(() -> {
            try (Environment.Binding ignored = durable.store().environment().bind()) {
                restored.set(new LiveRestore(durable, moment).run());
            }
        }));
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
