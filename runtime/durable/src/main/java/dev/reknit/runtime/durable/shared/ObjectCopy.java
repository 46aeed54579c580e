package dev.reknit.runtime.durable.shared;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Identity;
import dev.reknit.runtime.durable.changes.UnsavedState;
import dev.reknit.runtime.durable.context.ObjectExtension;
import dev.reknit.runtime.durable.context.ObjectState;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.durable.lifecycle.DurableStore;
import dev.reknit.runtime.durable.lifecycle.NewObject;
import dev.reknit.runtime.durable.shared.VersionedStore.Image;
import dev.reknit.runtime.encoding.Settling;
import dev.reknit.runtime.encoding.StateImage;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.UndoLog;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The in-memory state of a {@link SharedObject}, and the image that it was recovered from. A reload keeps the Java
 * object, and recovers it under a new {@link DurableObject}.
 *
 * <p>{@code Checkpoints.get} returns a cached object without querying the database, so a reload may find that the
 * object was removed. If the object has been requested since it was last seen in the database, it then starts again
 * with a new state from its factory. Otherwise it is closed permanently.
 *
 * <p>Any thread may read this copy. Changes need the object's lock.
 */
final class ObjectCopy {
    private final SharedHome home;
    private final Object self;
    private final ObjectExtension extension;
    private final ConstructedState constructed;
    private final AtomicLong requests = new AtomicLong();

    /** The value that {@link #requests} had before the latest SQL statement that found the state up to date. */
    private final AtomicLong confirmedRequests = new AtomicLong();

    private volatile DurableObject durable;
    private volatile Image image;

    /** The image that is being loaded. Not null from the beginning of a reload until a reload has succeeded. */
    private volatile @Nullable Image loading;

    private volatile @Nullable Object key;
    private volatile @Nullable Function<Object, ?> factory;
    private volatile boolean ended;

    /** Whether the state in memory is still that of the constructor. */
    private boolean pristine;

    private boolean wasSaved;

    ObjectCopy(SharedHome home, DurableObject durable, Image image, ObjectExtension extension) {
        this.home = home;
        this.self = Objects.requireNonNull(durable.object());
        this.extension = extension;
        this.constructed = new ConstructedState(durable, self);
        this.durable = durable;
        this.image = image;
        this.wasSaved = isSaved(durable);
        this.pristine = !wasSaved;
        durable.context().extend(extension);
    }

    /** Replaces the state. If that fails, the next use of the object tries again. */
    void reload(Image next) {
        try (Environment.Binding here = home.environment().bind()) {
            UndoLog.apart(() -> replace(next));
        }
    }

    private void replace(Image next) {
        DurableObject former = durable;
        DurableStore store = home.open(former.type(), former.identity(), next);
        leave(former, next);
        DurableObject successor = home.assemble(new NewObject(self, former.type(), former.identity()), store);
        try {
            List<String> past = store.contents()
                    .resolver()
                    .begin(former.identity(), former.type().formerNames());
            boolean isSaved = isSaved(successor);
            StateImage initial = isSaved || pristine ? null : constructAgain();
            if (!isSaved && !pristine && initial == null) {
                end(removed(former.identity()));
                return;
            }

            successor.context().extend(extension);
            successor.origin().succeed(former.origin());
            store.claims().claim(successor);
            durable = successor;
            pristine = false;
            successor.listen(past);
            former.unsaved().table().keeper().retireAndRefill(() -> {
                constructed.restore();
                if (initial != null) {
                    initial.fill(self);
                    Settling.recovered(self);
                }
                successor.recover(self);
            });
            pristine = !isSaved;
            wasSaved = isSaved;
            image = next;
            loading = null;
        } catch (Throwable failure) {
            successor.end("it could not be reloaded");
            throw failure;
        }
    }

    private void leave(DurableObject former, Image next) {
        boolean isIntact = !image.isDiscarded();
        boolean hasUnlogged = former.unsaved().pending().hasUnlogged();
        pristine &= !former.checkpointer().isUsed() && !hasUnlogged && isIntact;
        wasSaved |= isIntact && isSaved(former);
        boolean losesChanges = isIntact && wasSaved && hasUnlogged && findChanges(false);
        loading = next;
        image.discard();
        former.end("another process has changed it, so it was reloaded. Change it only through its methods");
        former.store().claims().leave(former);
        if (losesChanges) {
            former.context().store().reportLateChange(former.context());
        }
    }

    private static boolean isSaved(DurableObject object) {
        return object.context().store().hasAnythingOf(object.identity());
    }

    /** Returns the state of a newly constructed object; null if this object must be closed permanently instead. */
    private @Nullable StateImage constructAgain() {
        Function<Object, ?> known = factory;
        if (known == null || (wasSaved && requests.get() == confirmedRequests.get())) {
            return null;
        }
        Object fresh = home.constructDetached(durable.identity(), () -> known.apply(Objects.requireNonNull(key)));
        return StateImage.of(fresh, durable.context().types());
    }

    /**
     * Runs a task on the current {@link DurableObject}, under its lock. Skips the task if the last reload has failed;
     * the next use of the object retries that reload.
     */
    void betweenReloads(Runnable task) {
        InstanceLock lock = durable.lock();
        boolean isLocked = lock.await();
        try {
            if (loading == null) {
                task.run();
            }
        } finally {
            if (isLocked) {
                lock.unlock();
            }
        }
    }

    /** Notes that a recovery has succeeded. */
    void recovered(Set<String> outboxesWithMessages) {
        Objects.requireNonNullElse(loading, image).recovered(outboxesWithMessages);
    }

    /**
     * Searches for changes that the journal lacks.
     *
     * @param isThorough whether to run the audits that precede the release of an object
     */
    boolean findChanges(boolean isThorough) {
        UnsavedState unsaved = durable.unsaved();
        return durable.context().isReady()
                && unsaved.watchList()
                        .suspend(() -> unsaved.findChanges(isThorough, true)
                                && unsaved.pending().mayHaveNewParts());
    }

    // ---- requests by key

    void constructedBy(Object requestedKey, Function<Object, ?> requestedFactory) {
        key = requestedKey;
        factory = requestedFactory;
    }

    void requested() {
        requests.incrementAndGet();
    }

    long requests() {
        return requests.get();
    }

    void confirmed(long earlierRequests) {
        if (earlierRequests > confirmedRequests.get()) {
            confirmedRequests.accumulateAndGet(earlierRequests, Math::max);
        }
    }

    // ---- the end

    /** As {@link ObjectOrigin#givesWay}. */
    boolean givesWay(DurableObject to) {
        if (durable.lock().tryLock()) {
            try {
                ended |= durable.origin().givesWay(to);
            } finally {
                durable.lock().unlock();
            }
        }
        return ended;
    }

    /** Rejects changes from now on, and never reloads the object again. Waits for a running call. */
    void end(String why) {
        InstanceLock lock = durable.lock();
        lock.refuse(why); // Called before lock(), because refuse() detects a deadlock while it waits.
        lock.lock();
        try {
            ended = true;
            durable.context().fenceAndClose(why);
            durable.store().claims().leave(durable);
        } finally {
            lock.unlock();
        }
    }

    /** Called when the store is closed. Does not wait for a running call. */
    void close() {
        ended = true;
        durable.close();
    }

    static String removed(Identity identity) {
        return identity + " is no longer in its store. Checkpoints.get creates a new object";
    }

    /** Returns whether the object was closed permanently, or its first recovery has failed. */
    boolean hasEnded() {
        DurableObject current = durable;
        ObjectState state = current.context().state();
        boolean isClosed = state == ObjectState.CLOSED || state == ObjectState.FAILED;
        return ended || (isClosed && loading == null && current == durable);
    }

    DurableObject durable() {
        return durable;
    }

    Image image() {
        return image;
    }

    ConstructedState constructed() {
        return constructed;
    }
}
