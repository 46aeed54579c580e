package dev.reknit.runtime.durable.lifecycle;

import dev.reknit.runtime.durable.checkpoint.CallStillRunningException;
import dev.reknit.runtime.durable.checkpoint.CheckpointReason;
import dev.reknit.runtime.durable.context.ObjectContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * Saves the objects of a store that stops while other threads use them. The exit of the JVM only runs {@link
 * #saveChanged}. A close also {@linkplain #awaitWork awaits} the running calls, stops admitting objects, and ends with
 * {@link #close}. Not thread-safe.
 */
final class FinalSaves {
    /** How often an object is checkpointed while other threads keep changing it. */
    private static final int MAX_ROUNDS = 3;

    /** The last checkpoint of each object. */
    private final Map<DurableObject, CompletableFuture<Ending>> requested = new HashMap<>();

    /** The objects whose calls have outlasted one grace period, and get no second one. */
    private final Set<DurableObject> overdue = new HashSet<>();

    private record Ending(long changesBefore, @Nullable Throwable failure) {}

    void saveChanged(List<DurableObject> objects) {
        List<DurableObject> changed = objects;
        for (int round = 0; round < MAX_ROUNDS && !changed.isEmpty(); round++) {
            changed = saveRound(changed);
        }
    }

    /** Checkpoints the changed objects, and returns those that other threads have changed again meanwhile. */
    private List<DurableObject> saveRound(List<DurableObject> objects) {
        List<DurableObject> ready =
                objects.stream().filter(each -> each.context().isReady()).toList();
        for (DurableObject each : ready) {
            long changes = each.context().measures().changes();
            var written = each.checkpointer().request(CheckpointReason.SHUTDOWN, /* evenIfUnchanged= */ false);
            requested.put(each, written.handle((done, failure) -> new Ending(changes, failure)));
        }
        requested.values().forEach(CompletableFuture::join);
        return ready.stream().filter(this::needsSave).toList();
    }

    /** A failure was reported, and would only recur, unless its cause is a call that has ended since. */
    private boolean needsSave(DurableObject object) {
        CompletableFuture<Ending> last = requested.get(object);
        long changes = object.context().measures().changes();
        if (last != null
                && last.join().failure instanceof CompletionException wrapper
                && wrapper.getCause() instanceof CallStillRunningException) {
            return !object.context().lock().isLocked() || changes != last.join().changesBefore;
        }
        return last == null || (last.join().failure == null && changes > 0);
    }

    void awaitWork(List<DurableObject> objects, GracePeriod grace) {
        objects.stream().filter(each -> !grace.awaitWork(each.context())).forEach(overdue::add);
    }

    /** Rejects further changes, saves the changes that were made until then, and closes the objects. */
    void close(List<DurableObject> objects) {
        GracePeriod grace = new GracePeriod();
        List<ObjectContext> fenced = new ArrayList<>();
        for (DurableObject each : objects) {
            Runnable fence = () -> {
                if (each.context().saves()) {
                    each.context().fenceForClosedStore();
                    fenced.add(each.context());
                }
            };
            if (overdue.contains(each)) {
                fence.run();
            } else {
                grace.afterCall(each.context(), fence);
            }
        }
        saveChanged(objects.stream().filter(this::needsSave).toList());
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
