package dev.reknit.runtime.durable.lifecycle;

import dev.reknit.StateRecoveryException;
import dev.reknit.runtime.durable.checkpoint.CheckpointReason;
import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.durable.context.ObjectState;
import dev.reknit.runtime.durable.pack.Identity;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An {@link ObjectHome} whose live objects are {@link DurableObject}s, which write to a {@link DurableStore}. */
public abstract class StoreHome implements ObjectHome {
    /** Returns the live object with an identity, or null. */
    public abstract @Nullable DurableObject find(Identity identity);

    /** Returns the stores that are open. */
    public abstract Stream<DurableStore> stores();

    /** Notes that the application has released an object. */
    public void released(Identity identity) {}

    /** Begins to save the objects, and notes their running calls. Does not wait for those. */
    public abstract void beginDrain(GracePeriod grace);

    /** Lets the running calls end before {@link #close}. Objects can still be loaded and changed meanwhile. */
    public abstract void drain(GracePeriod grace);

    /** Saves and closes all objects, before the underlying store is closed. */
    public abstract void close();

    public abstract boolean isClosed();

    /**
     * Returns the live object for a request by key; null if there is none, it is closed for good, or it is to be
     * replaced because only a container or a recovery has constructed it (it is <i>provisional</i>).
     */
    @Override
    public @Nullable Object reusable(Identity identity, boolean replacesProvisional) {
        DurableObject alive = find(identity);
        if (alive == null) {
            return null;
        }
        ObjectContext context = alive.context();
        boolean isClosedForGood = context.state() == ObjectState.CLOSED && !context.reloads();
        if (isClosedForGood || (context.isProvisional() && replacesProvisional)) {
            return null;
        }
        return context.proxy(); // The application's object, or the proxy of its replicas.
    }

    /**
     * Completes an object's recovery, and wraps it for the cache; null if it has another identity. This home needs
     * neither the key nor the factory, since its cache entries never construct an object again.
     */
    @Override
    public @Nullable CachedObject adopt(Object object, Identity identity, Object key, Function<Object, ?> factory) {
        DurableObject durable = DurableObject.of(object);
        if (durable == null || !durable.context().identity().equals(identity)) {
            return null;
        }
        ObjectContext context = durable.context();
        durable.origin().obtainedByKey();
        context.store().checkOpen(identity); // A close may have taken the object for one of the application's own.
        try {
            if (context.state() == ObjectState.WAITING) {
                // Blocks if another thread is already recovering the object.
                durable.recover(Objects.requireNonNull(context.object()));
            }
        } finally {
            if (context.state() == ObjectState.FAILED) { // Frees the identity, so that a later request tries again.
                durable.store().liveObjects().leave(durable);
            }
        }
        if (context.state() == ObjectState.FAILED) { // An earlier recovery has failed, or that of another thread.
            throw new StateRecoveryException(identity + " cannot be used: " + context.whyNotReady(), null);
        }
        return new Cached(object, durable);
    }

    private record Cached(Object object, DurableObject durable) implements CachedObject {
        @Override
        public boolean isClosed() {
            return durable.context().state() == ObjectState.CLOSED;
        }

        @Override
        public long stateBytes() {
            return durable.unsaved().volume().estimatedStateBytes();
        }

        @Override
        public boolean isBeingSaved() {
            return durable.context().hasChangesToSave() || durable.lock().isHeldByCurrentThread();
        }

        @Override
        public boolean isRemovedByThisThread() {
            return durable.context().isRemovedInTransaction() && durable.lock().isHeldByCurrentThread();
        }

        @Override
        public void onUse(Runnable listener) {
            durable.checkpointer().onUse(listener);
        }

        @Override
        public boolean isPinned() {
            return durable.checkpointer().retainsObject();
        }

        @Override
        public boolean hasUnsavedChanges() {
            return durable.unsaved().pending().hasUnlogged();
        }

        @Override
        public void save(boolean unpins) {
            durable.checkpointer().saveEarly(unpins);
        }

        /** Compares the state for the last time, and saves the changes that exist only in memory. */
        @Override
        public void evicted() {
            if (durable.context().saves() && !durable.checkpointer().tryLogNow()) {
                var _ = durable.checkpointer().request(CheckpointReason.RELEASED, /* evenIfUnchanged= */ false);
            }
        }
    }
}
