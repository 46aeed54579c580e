package dev.reknit.runtime.durable.shared;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Identity;
import dev.reknit.runtime.durable.context.CheckpointWriter;
import dev.reknit.runtime.durable.context.DurableClass;
import dev.reknit.runtime.durable.context.MovableObject;
import dev.reknit.runtime.durable.context.ObjectExtension;
import dev.reknit.runtime.durable.context.SerialExecutor;
import dev.reknit.runtime.durable.context.StoreContext;
import dev.reknit.runtime.durable.lifecycle.Activation;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.durable.lifecycle.DurableStore;
import dev.reknit.runtime.durable.lifecycle.NewObject;
import dev.reknit.runtime.durable.lifecycle.ObjectAssembly;
import dev.reknit.runtime.durable.lifecycle.OtherStores;
import dev.reknit.runtime.durable.lifecycle.StoreHome;
import dev.reknit.runtime.durable.monitor.StoreBean;
import dev.reknit.runtime.durable.outbox.OutboxFields;
import dev.reknit.runtime.metrics.StoreMeters;
import dev.reknit.runtime.store.IoThread;
import dev.reknit.runtime.store.SharedStore;
import dev.reknit.runtime.store.SharedStore.Ownership;
import dev.reknit.runtime.store.SharedStore.Request;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.Clock;
import dev.reknit.runtime.view.StoreView;
import dev.reknit.runtime.view.Viewed;
import java.lang.ref.Cleaner;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The objects that this process has of one shared store. Each has a {@link DurableStore} of its own, from its acquisition
 * until it is released, handed over or collected. They share threads, meters and one view. Thread-safe.
 */
public final class SharedHome extends StoreHome implements Viewed {
    private static final int THREADS = 16;
    private static final Cleaner COLLECTED = Cleaner.create(task -> IoThread.create("reknit-shared-objects", task));

    private static final Executor CHECKPOINTS = IoThread.pool("reknit-checkpoints", THREADS);

    /** Handovers wait for checkpoints, and must not queue behind the releases after a garbage collection. */
    static final Executor HANDOVERS = IoThread.pool("reknit-handovers", THREADS);

    private static final Executor RELEASES = IoThread.pool("reknit-releases", THREADS / 2);

    private final OtherStores others;
    private final ObjectAssembly assembly;
    private final String name;
    private final SharedStore store;
    private final Environment environment;
    private final StoreContext.Monitoring monitoring;
    private final Map<Identity, Held> held = new ConcurrentHashMap<>();
    private final HandoverDeadlocks deadlocks = new HandoverDeadlocks();

    /** Held while an object is acquired or released, and taken after the object's own lock. */
    private final Cache<Identity, ReentrantLock> locks =
            Caffeine.newBuilder().weakValues().executor(Runnable::run).build();

    /** Includes the objects that are away, for as long as the application refers to them. */
    private final Cache<Identity, Handover> movable =
            Caffeine.newBuilder().weakValues().executor(Runnable::run).build();

    private volatile boolean closed;

    /** An acquired object. It must not keep that reachable. */
    private static final class Held {
        final DurableStore store;
        final Ownership ownership;
        final DurableClass type;
        volatile @Nullable WeakReference<Object> recovered;

        Held(DurableStore store, Ownership ownership, DurableClass type) {
            this.store = store;
            this.ownership = ownership;
            this.type = type;
        }

        /** An object with messages is not collected. */
        boolean isDrained() {
            WeakReference<Object> reference = recovered;
            Object self = reference == null ? null : reference.get();
            return reference != null
                    && store.index().units().inDoubt().isEmpty()
                    && (self == null || !OutboxFields.of(type).hasMessages(self));
        }
    }

    public SharedHome(
            String name, SharedStore store, Environment environment, OtherStores others, ObjectAssembly assembly) {
        this.others = others;
        this.assembly = assembly;
        this.name = name;
        this.store = store;
        this.environment = environment;
        this.monitoring = new StoreContext.Monitoring(new StoreMeters(
                environment.metrics(),
                name,
                () -> hasFailed() ? 1 : 0,
                () -> Math.min(1, sum(each -> each.getOutage() != null ? 1 : 0)),
                held::size,
                () -> sum(StoreBean::getUnsaved)));
        environment.states().replaceNamed(name, SharedHome.class, this);
        environment.shown(SharedHome.class);
    }

    @Override
    public @Nullable Identity admit(NewObject object) {
        Identity identity = object.identity();
        boolean isMovable = object.replicas() == null && Activation.isMovable(identity);
        DurableStore own = enter(object.type(), identity, isMovable);
        try {
            return own.admit(assemble(object, own), object, durable -> {
                Identity other = admits(durable) ? own.claims().claim(durable) : identity;
                if (other == null) {
                    constructed(durable, object.self(), isMovable);
                }
                return other;
            });
        } finally {
            leave(own, identity);
        }
    }

    DurableObject assemble(NewObject object, DurableStore own) {
        DurableObject durable = assembly.assemble(object, own);
        durable.context().extend(new ObjectExtension() {
            @Override
            public void recovered(boolean foundAny) {
                SharedHome.this.recovered(durable);
            }
        });
        return durable;
    }

    /** Fetches a movable object from another process first. That shows whether it was removed there. */
    @Override
    public @Nullable Object reusable(Identity identity, boolean replacesProvisional) {
        DurableObject alive = find(identity);
        return alive != null && alive.lock().residence() instanceof Handover handover
                ? MovableObject.whileHere(
                                handover.self(),
                                () -> Optional.ofNullable(super.reusable(identity, replacesProvisional)))
                        .orElse(null)
                : super.reusable(identity, replacesProvisional);
    }

    /** Returns an object's store, after acquiring it if necessary. It stays open until {@link #leave}. */
    DurableStore enter(DurableClass type, Identity identity, boolean isMovable) {
        if (isMovable) {
            MovableClasses.guard(type.type());
        }
        return locked(identity, () -> {
            Held known = held.get(identity);
            return (known != null ? known : acquire(type, identity, isMovable)).store.enter();
        });
    }

    private Held acquire(DurableClass type, Identity identity, boolean isMovable) {
        checkOpen(identity);
        Runnable detector = deadlocks.detector(identity);
        Ownership ownership = store.acquire(
                identity.member(),
                new Request(
                        type.formerNames(), isMovable, !OutboxFields.of(type).isEmpty(), () -> wanted(identity), () -> {
                            checkOpen(identity);
                            detector.run();
                        }));
        String own = name + "/" + identity;
        ClassLoader loader = type.type().getClassLoader();
        Stores stores = Stores.of(environment);
        try {
            Store named = isMovable
                    ? stores.addMovable(own, ownership.store())
                    : stores.add(name, own, ownership.store(), loader);
            CheckpointWriter writer = new CheckpointWriter(new SerialExecutor(CHECKPOINTS));
            StoreContext context = new StoreContext(own, named, environment, writer, monitoring, true);
            Held acquired = new Held(DurableStore.openForOneObject(context, others), ownership, type);
            acquired.store.resolveInDoubt(loader);
            held.put(identity, acquired);
            checkOpen(identity);
            return acquired;
        } catch (Throwable failure) {
            held.remove(identity);
            stores.close(own);
            ownership.store().close();
            throw failure;
        }
    }

    private void checkOpen(Identity identity) {
        if (closed) {
            throw new IllegalStateException(
                    identity + " cannot be loaded: store " + name + " was closed. Get the object again");
        }
    }

    /** Undoes {@link #enter}, and releases the object unless it is alive now. */
    void leave(DurableStore entered, Identity identity) {
        entered.leave();
        releaseIfUnused(identity);
    }

    /** Returns whether a new object may claim its identity, which an object keeps while it is away. */
    private boolean admits(DurableObject durable) {
        Handover other = handover(durable.identity());
        if (other == null || !other.isAway()) {
            return true;
        }
        Activation activation = Activation.of(durable.identity());
        if ((activation == null || activation.replacesProvisional()) && other.givesWay(durable)) {
            return true;
        }
        if (activation != null) {
            activation.lostTo(other.self());
        }
        return false;
    }

    /** Registers a new object that has claimed its identity, before it is recovered. */
    private void constructed(DurableObject durable, Object self, boolean isMovable) {
        Identity identity = durable.identity();
        if (isMovable) {
            movable.put(identity, new Handover(this, durable, self));
        }
        var unused = COLLECTED.register(self, () -> releaseLater(identity));
    }

    private void recovered(DurableObject durable) {
        Held known = held.get(durable.identity());
        if (known != null && !durable.context().hasReplicas()) {
            known.recovered = new WeakReference<>(durable.object());
            known.ownership.recovered();
        }
    }

    Ownership ownership(Identity entered) {
        return Objects.requireNonNull(held.get(entered)).ownership;
    }

    private void wanted(Identity identity) {
        Handover handover = handover(identity);
        if (handover != null) {
            handover.wanted();
        } else {
            releaseLater(identity);
        }
    }

    private void releaseLater(Identity identity) {
        if (isUnused(identity)) {
            RELEASES.execute(() -> releaseIfUnused(identity));
        }
    }

    private boolean isUnused(Identity identity) {
        Held known = held.get(identity);
        return known != null && known.store.isUnused();
    }

    void releaseIfUnused(Identity identity) {
        if (isUnused(identity)) {
            locked(identity, () -> isUnused(identity) && release(identity));
        }
    }

    private boolean release(Identity identity) {
        Held known = held.remove(identity);
        if (known != null) {
            try (Environment.Binding here = environment.bind()) {
                known.store.close();
                if (known.isDrained()) {
                    known.ownership.drained();
                }
                Stores.of(environment).close(known.store.toString());
            }
        }
        return known != null;
    }

    /** Lets the next process have the object. */
    @Override
    public void released(Identity identity) {
        releaseIfUnused(identity);
    }

    @Override
    public boolean remove(DurableClass type, Identity identity) {
        boolean existed = exists(type, identity);
        delete(type.identities(identity.key()));
        return existed;
    }

    @Override
    public void delete(List<Identity> identities) {
        identities.forEach(this::delete);
    }

    /** Closes the object here, has another holder hand it over, and deletes its rows. */
    private void delete(Identity identity) {
        do {
            Handover handover = handover(identity);
            if (handover != null) {
                handover.end(Handover.removed(identity));
            }
            Held known = held.get(identity);
            for (DurableObject each : known == null ? List.<DurableObject>of() : known.store.durables()) {
                each.delete();
                each.store().claims().leave(each);
            }
        } while (!locked(identity, () -> deleteIfUnused(identity)));
    }

    private boolean deleteIfUnused(Identity identity) {
        releaseIfUnused(identity);
        if (held.containsKey(identity)) {
            return false; // Another thread is constructing it.
        }
        store.delete(identity.member());
        return true;
    }

    private <T> T locked(Identity identity, Supplier<T> task) {
        ReentrantLock lock = locks.get(identity, any -> new ReentrantLock());
        lock.lock();
        try {
            return task.get();
        } finally {
            lock.unlock();
        }
    }

    private @Nullable Handover handover(Identity identity) {
        Handover handover = movable.getIfPresent(identity);
        return handover == null || handover.hasEnded() ? null : handover;
    }

    /** Returns the live object with an identity, which may be away; null if there is none. */
    @Override
    public @Nullable DurableObject find(Identity identity) {
        Held known = held.get(identity);
        DurableObject alive = known == null ? null : known.store.claims().alive(identity);
        Handover handover = alive == null ? handover(identity) : null;
        return handover == null ? alive : handover.durable();
    }

    @Override
    public boolean exists(DurableClass type, Identity identity) {
        return type.identities(identity.key()).stream().anyMatch(each -> store.contains(each.member()));
    }

    @Override
    public List<String> keys(DurableClass type, @Nullable String after, int limit) {
        return type.page(after, limit, from -> store.keys(from.name(), after, limit));
    }

    @Override
    public List<String> undelivered(DurableClass type, @Nullable String after, int limit) {
        return type.page(after, limit, from -> store.undelivered(from.name(), after, limit));
    }

    @Override
    public boolean hasOtherWriters() {
        return true;
    }

    @Override
    public List<StoreView> views(String called, Clock clock) {
        return List.of(new StoreView(
                name,
                store.toString(),
                hasFailed(),
                held.keySet().stream().map(Identity::toString).sorted().toList(),
                sum(StoreBean::getUnsaved),
                sum(StoreBean::getCheckpoints),
                sum(StoreBean::getFailedCheckpoints),
                stores().map(StoreBean::new)
                        .mapToLong(StoreBean::getLongestPauseNanos)
                        .max()
                        .orElse(0),
                0));
    }

    /** A movable object that was lost does not count, since its next call reloads it. */
    private boolean hasFailed() {
        return held.entrySet().stream()
                .anyMatch(each -> each.getValue().store.store().failure() != null && handover(each.getKey()) == null);
    }

    private long sum(ToLongFunction<StoreBean> value) {
        return stores().map(StoreBean::new).mapToLong(value).sum();
    }

    @Override
    public Stream<DurableStore> stores() {
        return held.values().stream().map(each -> each.store);
    }

    HandoverDeadlocks deadlocks() {
        return deadlocks;
    }

    Environment environment() {
        return environment;
    }

    public boolean isOf(SharedStore opened) {
        return store == opened;
    }

    @Override
    public boolean isClosed() {
        return closed;
    }

    /** Saves and releases all objects, before the store is closed. */
    @Override
    public void close() {
        closed = true;
        environment.states().removeNamed(name, SharedHome.class, this);
        store.beginClosing();
        held.keySet().forEach(this::release);
    }

    @Override
    public String toString() {
        return name;
    }
}
