package dev.reknit.runtime.durable.lifecycle;

import dev.reknit.runtime.durable.checkpoint.CallStillRunningException;
import dev.reknit.runtime.durable.checkpoint.CheckpointReason;
import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.durable.context.StoreContext;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Saves the objects of a store that stops while other threads use them. All stores {@link #begin} before any waits, so
 * that a hanging call delays no idle object. The exit of the JVM then only runs {@link #finish}. A close also
 * {@linkplain #drain awaits} the running calls, stops admitting objects, and ends with {@link #close}. Not thread-safe.
 */
final class FinalSaves {
    /** How often an object is checkpointed while other threads keep changing it. */
    private static final int MAX_ROUNDS = 3;

    /** The last checkpoint of each object. */
    private final Map<DurableObject, CompletableFuture<Ending>> requested = new HashMap<>();

    private final StoreContext store;
    private final GracePeriod grace;

    /** The objects of the current round of checkpoints. */
    private List<DurableObject> round = List.of();

    private boolean isDrained;

    private record Ending(long changesBefore, @Nullable Throwable failure) {}

    FinalSaves(StoreContext store, GracePeriod grace) {
        this.store = store;
        this.grace = grace;
    }

    /** Requests the checkpoints of the changed objects, without waiting. */
    void begin(List<DurableObject> objects) {
        objects.forEach(each -> grace.begin(each.context()));
        request(objects);
    }

    private void request(List<DurableObject> objects) {
        store.setStopDeadline(grace.end());
        round = objects.stream().filter(each -> each.context().isReady()).toList();
        for (DurableObject each : round) {
            long changes = each.context().metrics().changes();
            var written = each.checkpointer().request(CheckpointReason.SHUTDOWN, /* evenIfUnchanged= */ false);
            requested.put(each, written.handle((done, failure) -> new Ending(changes, failure)));
        }
    }

    /** Waits for the checkpoints, and repeats them for the objects that other threads have changed again meanwhile. */
    void finish() {
        for (int rounds = 1; !round.isEmpty(); rounds++) {
            requested.values().forEach(CompletableFuture::join);
            boolean repeats = rounds < MAX_ROUNDS && !store.isPastStopDeadline();
            request(repeats ? round.stream().filter(this::needsSave).toList() : List.of());
        }
    }

    /** A failure was reported, and would only recur, unless its cause is a call that has ended since. */
    private boolean needsSave(DurableObject object) {
        CompletableFuture<Ending> last = requested.get(object);
        long changes = object.context().metrics().changes();
        if (last != null
                && last.join().failure instanceof CompletionException wrapper
                && wrapper.getCause() instanceof CallStillRunningException) {
            return !object.context().lock().isLocked() || changes != last.join().changesBefore;
        }
        return last == null || (last.join().failure == null && changes > 0);
    }

    /** Finishes the checkpoints, and lets the running calls and deliveries end. Only the first call has an effect. */
    void drain(Supplier<List<DurableObject>> objects) {
        if (!isDrained) {
            isDrained = true;
            finish();
            objects.get().forEach(each -> grace.awaitWork(each.context()));
        }
    }

    /** Rejects further changes, saves the changes that were made until then, and closes the objects. */
    void close(List<DurableObject> objects) {
        Queue<ObjectContext> fenced = new ConcurrentLinkedQueue<>();
        grace.afterCalls(objects, DurableObject::context, each -> {
            if (each.context().saves()) {
                each.context().fenceForClosedStore();
                fenced.add(each.context());
            }
        });
        request(objects.stream().filter(this::needsSave).toList());
        finish();
        objects.forEach(DurableObject::close);
        fenced.forEach(FinalSaves::allowChangesInMemory);
    }

    /**
     * Lets an object that the application has constructed accept calls that are not journaled, which are then reported
     * as lost. Such an object may outlive its store, as in a static field of a test.
     */
    private static void allowChangesInMemory(ObjectContext object) {
        if (!object.isObtainedByKey() && !object.lock().isLocked()) {
            object.lock().refuse(null);
        }
    }
}
