package dev.reknit.runtime.durable.shared;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.durable.checkpoint.CheckpointReason;
import dev.reknit.runtime.durable.context.CheckpointWriter;
import dev.reknit.runtime.durable.context.DurableClass;
import dev.reknit.runtime.durable.context.MovableObject;
import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.durable.context.ObjectExtension;
import dev.reknit.runtime.durable.context.SerialExecutor;
import dev.reknit.runtime.durable.context.StoreContext;
import dev.reknit.runtime.durable.lifecycle.Activation;
import dev.reknit.runtime.durable.lifecycle.CachedObject;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.durable.lifecycle.DurableStore;
import dev.reknit.runtime.durable.lifecycle.GracePeriod;
import dev.reknit.runtime.durable.lifecycle.NewObject;
import dev.reknit.runtime.durable.lifecycle.ObjectAssembly;
import dev.reknit.runtime.durable.lifecycle.OtherStores;
import dev.reknit.runtime.durable.lifecycle.RemovalUndo;
import dev.reknit.runtime.durable.lifecycle.StoreHome;
import dev.reknit.runtime.durable.lifecycle.UnclaimedNames;
import dev.reknit.runtime.durable.monitor.StoreBean;
import dev.reknit.runtime.durable.outbox.OutboxFields;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.durable.shared.VersionedStore.Image;
import dev.reknit.runtime.durable.shared.VersionedStore.Subject;
import dev.reknit.runtime.durable.shared.VersionedStore.Transaction;
import dev.reknit.runtime.durable.shared.VersionedStore.Version;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.metrics.StoreMeters;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.store.IoThread;
import dev.reknit.runtime.store.SharedStore;
import dev.reknit.runtime.store.SharedStore.Ownership;
import dev.reknit.runtime.store.SharedStore.Request;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreSettings;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.Clock;
import dev.reknit.runtime.view.StoreView;
import dev.reknit.runtime.view.ViewContributor;
import java.lang.ref.Cleaner;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * This process's objects of one shared store, each with a {@link DurableStore} of its own. An object from
 * {@code Checkpoints.get} is a {@link SharedObject}, of which every process may have a copy. Any other object is owned
 * by this process, from its construction until it is released or collected. All these objects share threads, meters and
 * one view. Thread-safe.
 *
 * <p>{@link #admit} chooses between the two life cycles. In both, {@link DurableStore#admit} calls back to claim the
 * identity, and then recovers the object. All these steps return the <i>conflict</i>: the identity of a live object
 * that is in the way, or null on success.
 *
 * <ul>
 *   <li>A copy is recovered from the latest committed version, and entered in {@link #copies}. It holds nothing in the
 *       database between calls, so it can simply be collected.
 *   <li>For an owned object, {@link #acquire} first excludes the other processes, and opens its store.
 *       {@link #releaseIfUnused} closes that store, which ends the ownership, once no instance is alive or being
 *       constructed. It is tried after a release, a garbage collection, and each construction, which may have failed.
 * </ul>
 *
 * <p>Each store knows only its own claim, so this class ensures that an identity does not have two copies, or both a
 * copy and an owned object. It checks that under the identity's lock in {@link #identityLocks}.
 */
public final class SharedHome extends StoreHome implements ViewContributor {
    private static final int THREADS = 16;

    /** Uses a thread of the JDK, which does not retain the runtime's class loader. */
    private static final Cleaner COLLECTED = Cleaner.create();

    private static final Executor CHECKPOINTS = IoThread.pool("reknit-checkpoints", THREADS);

    private static final Executor RELEASES = IoThread.pool("reknit-releases", THREADS / 2);

    /** The identity of the object that this thread is constructing only to obtain its initial state. */
    private static final ThreadLocal<@Nullable Identity> DETACHED = new ThreadLocal<>();

    private final OtherStores others;
    private final ObjectAssembly assembly;
    private final String name;
    private final SharedStore store;
    private final Environment environment;
    private final StoreContext.Monitoring monitoring;
    private final Map<Identity, Owned> ownedObjects = new ConcurrentHashMap<>();

    /** Held while an object is acquired or released, and taken after the object's own lock. */
    private final Cache<Identity, ReentrantLock> identityLocks =
            Caffeine.newBuilder().weakValues().executor(Runnable::run).build();

    /**
     * The copies of shared objects. Each copy stays for as long as the application or the cache refers to its object.
     */
    private final Cache<Identity, SharedObject> copies =
            Caffeine.newBuilder().weakValues().executor(Runnable::run).build();

    /** The classes whose construction with {@code new} has been logged. */
    private final Set<String> reportedAsOwned = ConcurrentHashMap.newKeySet();

    /** The names of the classes that were checked for transient fields that are never reset. */
    private final Set<String> checkedForCaches = ConcurrentHashMap.newKeySet();

    /** Null if the store cannot read the objects of other processes. */
    private final @Nullable UnclaimedNames unclaimed;

    private volatile boolean closed;

    /** The period of the stop that has drained this home. */
    private volatile GracePeriod grace = new GracePeriod();

    /** An object that this process owns. This entry must not keep the object reachable. */
    private static final class Owned {
        final DurableStore store;
        final Ownership ownership;
        final DurableClass type;
        /** The registrations that release the object once an instance is garbage collected. */
        final Queue<Cleaner.Cleanable> cleanups = new ConcurrentLinkedQueue<>();

        /** The object; null until its recovery has succeeded, and for an object with replicas. */
        volatile @Nullable WeakReference<Object> recovered;

        Owned(DurableStore store, Ownership ownership, DurableClass type) {
            this.store = store;
            this.ownership = ownership;
            this.type = type;
        }

        /**
         * Returns whether the object was recovered, and has neither in-doubt transactions nor outbox messages. A
         * collected object has no messages, since an object with messages is never garbage collected.
         */
        boolean isDrained() {
            WeakReference<Object> reference = recovered;
            Object self = reference == null ? null : reference.get();
            return reference != null
                    && store.index().transactions().inDoubt().isEmpty()
                    && (self == null || !OutboxFields.of(type).hasMessages(self));
        }
    }

    public SharedHome(
            StoreSettings settings,
            SharedStore store,
            Environment environment,
            OtherStores others,
            ObjectAssembly assembly) {
        this.others = others;
        this.assembly = assembly;
        this.name = settings.name();
        this.store = store;
        this.environment = environment;
        this.unclaimed = store instanceof VersionedStore versioned
                ? new UnclaimedNames(environment, store, new SharedClasses(versioned), others)
                : null;
        this.monitoring = new StoreContext.Monitoring(new StoreMeters(
                environment.metrics(),
                name,
                () -> hasFailed() ? 1 : 0,
                () -> Math.min(1, sum(each -> each.getOutage() != null ? 1 : 0)),
                () -> stores().count(),
                () -> sum(StoreBean::getUnsaved)));
        environment.states().replaceNamed(name, SharedHome.class, this);
        environment.shown(SharedHome.class);
    }

    /** Recovers a new object as a copy or as an owned object. Returns a conflicting identity, or null on success. */
    @Override
    public @Nullable Identity admit(NewObject object) {
        Identity identity = object.identity();
        if (identity.equals(DETACHED.get())) {
            return null; // See constructDetached.
        }
        if (unclaimed != null) {
            checkOpen(identity);
            unclaimed.claim(object.type());
        }
        // An earlier owned instance may be gone before its release has run. Its entry would prevent a copy.
        releaseIfUnused(identity);
        // An object is "movable" if Checkpoints.get constructs it, or the recovery of a copy that refers to it.
        if (object.replicas() == null
                && Activation.isMovable(identity)
                && !ownedObjects.containsKey(identity)
                && store instanceof VersionedStore versioned) {
            return admitCopy(object, versioned);
        }
        return admitOwned(object);
    }

    // ---- objects from Checkpoints.get

    private @Nullable Identity admitCopy(NewObject object, VersionedStore versioned) {
        DurableClass type = object.type();
        MovableClasses.guard(type.type());
        if (!checkedForCaches.contains(object.identity().name())) {
            ConstructedState.checkCaches(object.self());
            checkedForCaches.add(object.identity().name());
        }
        checkOpen(object.identity());
        Subject subject = new Subject(
                object.identity().member(),
                type.formerNames(),
                !OutboxFields.of(type).isEmpty());
        Version version = versioned.read(subject, /* known= */ null, /* running= */ null);
        if (version.isReadable()) {
            return recoverCopy(object, versioned, subject, version.open());
        }
        // The files are too large to fetch at once, and must not change while they are read.
        try (Transaction transaction = versioned.begin(/* unit= */ null)) {
            Version locked = transaction.lock(subject, /* known= */ null, versioned.timeoutNanos());
            Image image = locked.open();
            transaction.add(locked, image);
            return recoverCopy(object, versioned, subject, image);
        }
    }

    /** Recovers a copy from an image, and registers it. Returns the conflict, or null on success. */
    private @Nullable Identity recoverCopy(NewObject object, VersionedStore versioned, Subject subject, Image image) {
        Identity identity = object.identity();
        DurableStore objectStore = open(object.type(), identity, image);
        return objectStore.admit(assemble(object, objectStore), object, durable -> {
            boolean isRegistered = withIdentityLock(identity, () -> {
                checkOpen(identity);
                if (!makeWayFor(durable) || ownedObjects.containsKey(identity)) {
                    return false;
                }
                objectStore.liveObjects().claim(durable); // Succeeds at once, since this store is new.
                copies.put(identity, new SharedObject(this, versioned, subject, durable, image));
                checkOpen(identity); // A concurrent close() may have missed the new entry.
                return true;
            });
            return isRegistered ? null : identity;
        });
    }

    /** Opens the store of an image: one object's files in memory. The holder of the row lock writes checkpoints. */
    DurableStore open(DurableClass type, Identity identity, Image image) {
        checkOpen(identity);
        String storeName = name + "/" + identity;
        Store named = Stores.of(environment).movable(storeName, image.store());
        StoreContext context = new StoreContext(
                storeName,
                named,
                environment,
                new CheckpointWriter(Runnable::run),
                monitoring,
                /* ofOneObject= */ true);
        DurableStore opened = DurableStore.openForOneObject(context, others);
        opened.resolveInDoubtInMemory(type.type().getClassLoader());
        return opened;
    }

    DurableObject assemble(NewObject object, DurableStore objectStore) {
        return assembly.assemble(object, objectStore);
    }

    /** Runs a factory, whose object does not become durable. */
    Object constructDetached(Identity identity, Supplier<?> factory) {
        Identity outer = DETACHED.get();
        DETACHED.set(identity);
        try {
            return Objects.requireNonNull(factory.get(), () -> "The factory returned null for " + identity);
        } finally {
            DETACHED.set(outer);
        }
    }

    /** Returns the cache entry for an object that {@code Checkpoints.get} has constructed or found. */
    @Override
    public @Nullable CachedObject adopt(Object object, Identity identity, Object key, Function<Object, ?> factory) {
        SharedObject shared = copies.getIfPresent(identity);
        if (shared == null || shared.object() != object) {
            return super.adopt(object, identity, key, factory);
        }
        if (!shared.copy().durable().context().isObtainedByKey()) {
            // At the first lookup, the superclass marks the object as obtained by key, and completes a recovery that is
            // still waiting. Its cache entry is dropped, since it would refer to a DurableObject that the next reload
            // replaces.
            shared.copy().betweenReloads(() -> super.adopt(object, identity, key, factory));
        }
        shared.requested(key, factory);
        return shared;
    }

    // ---- objects that this process owns

    /** Acquires an object unless this process owns it already, and recovers it. Returns the conflict, or null. */
    private @Nullable Identity admitOwned(NewObject object) {
        Identity identity = object.identity();
        if (object.replicas() == null && !Activation.isMovable(identity) && reportedAsOwned.add(identity.name())) {
            environment.publish(StoreCode.SHARED_OBJECT_OWNED.at(store, identity));
        }
        // Between enter() and leave() the store counts as used, so it is not released during the construction.
        DurableStore objectStore = withIdentityLock(identity, () -> {
            Owned known = ownedObjects.get(identity);
            Owned entry = known != null ? known : acquire(object.type(), identity);
            return entry.store.enter();
        });
        try {
            DurableObject owned = assemble(object, objectStore);
            owned.context().extend(new ObjectExtension() {
                @Override
                public void recovered(boolean foundAny) {
                    noteRecovered(owned);
                }
            });
            return objectStore.admit(owned, object, durable -> claimOwned(object, durable, objectStore));
        } finally {
            objectStore.leave();
            releaseIfUnused(identity);
        }
    }

    /** Excludes the other processes from an object, and opens its store. Requires the identity's lock. */
    private Owned acquire(DurableClass type, Identity identity) {
        checkOpen(identity);
        Ownership ownership = store.acquire(
                identity.member(),
                new Request(
                        type.formerNames(),
                        /* movable= */ false,
                        !OutboxFields.of(type).isEmpty(),
                        releaseTask(identity),
                        () -> checkOpen(identity)));
        String storeName = name + "/" + identity;
        ClassLoader loader = type.type().getClassLoader();
        Stores stores = Stores.of(environment);
        try {
            Store named = stores.add(name, storeName, ownership.store(), loader);
            CheckpointWriter writer = new CheckpointWriter(new SerialExecutor(CHECKPOINTS));
            StoreContext context =
                    new StoreContext(storeName, named, environment, writer, monitoring, /* ofOneObject= */ true);
            Owned acquired = new Owned(DurableStore.openForOneObject(context, others), ownership, type);
            acquired.store.resolveInDoubt(loader);
            ownedObjects.put(identity, acquired);
            checkOpen(identity); // A concurrent close() may have missed the new entry.
            return acquired;
        } catch (Throwable failure) {
            ownedObjects.remove(identity);
            stores.close(storeName);
            ownership.store().close(); // Ends the ownership.
            throw failure;
        }
    }

    /**
     * Gives an owned object its identity, and arranges its release for when it is garbage collected. Returns a
     * conflicting identity, or null on success.
     */
    private @Nullable Identity claimOwned(NewObject object, DurableObject durable, DurableStore objectStore) {
        Identity identity = object.identity();
        boolean isFree = withIdentityLock(identity, () -> makeWayFor(durable));
        // The claim may wait until an earlier instance is saved or deleted, so it is made outside of the identity's
        // lock. The entry in ownedObjects keeps copies out meanwhile.
        Identity conflict = isFree ? objectStore.liveObjects().claim(durable) : identity;
        Owned current = ownedObjects.get(identity);
        if (conflict == null && current != null) {
            current.cleanups.add(COLLECTED.register(object.self(), releaseTask(identity)));
        }
        return conflict;
    }

    /**
     * Returns whether a new object may take its identity, as far as copies are concerned. A <i>provisional</i> copy,
     * one that a container or a recovery has constructed and that is still unused, may be closed to make way.
     *
     * <p>Any other copy stays, and the new object's constructor throws. If the runtime has started that construction,
     * as for {@code Checkpoints.get}, the {@link Activation} learns of the copy, and returns it instead.
     */
    private boolean makeWayFor(DurableObject durable) {
        SharedObject other = liveCopy(durable.identity());
        if (other == null) {
            return true;
        }
        Activation activation = Activation.of(durable.identity());
        boolean mayReplace = activation == null || activation.replacesProvisional();
        if (mayReplace && other.copy().givesWay(durable)) {
            return true;
        }
        if (activation != null) {
            activation.lostTo(other.object());
        }
        return false;
    }

    private void noteRecovered(DurableObject durable) {
        Owned known = ownedObjects.get(durable.identity());
        if (known != null && !durable.context().hasReplicas()) {
            known.recovered = new WeakReference<>(durable.object());
            known.ownership.recovered();
        }
    }

    // ---- releasing owned objects

    /** Returns a task that releases an object if it is unused. The task holds no reference to the object. */
    private Runnable releaseTask(Identity identity) {
        return () -> {
            if (isUnused(identity)) {
                RELEASES.execute(() -> releaseIfUnused(identity));
            }
        };
    }

    private boolean isUnused(Identity identity) {
        Owned known = ownedObjects.get(identity);
        return known != null && known.store.isUnused();
    }

    private void releaseIfUnused(Identity identity) {
        if (isUnused(identity)) {
            withIdentityLock(identity, () -> isUnused(identity) && release(identity)); // Tests again under the lock.
        }
    }

    /**
     * Closes the store of an owned object, and gives up the ownership. Returns whether this process owned the object.
     */
    private boolean release(Identity identity) {
        Owned known = ownedObjects.remove(identity);
        if (known != null) {
            known.cleanups.forEach(Cleaner.Cleanable::clean);
            try (Environment.Binding here = environment.bind()) {
                known.store.close();
                if (known.isDrained()) {
                    known.ownership.drained(); // Notes that its outboxes are empty.
                }
                Stores.of(environment).close(known.store.toString()); // Ends the ownership.
            }
        }
        return known != null;
    }

    /** Releases this process's ownership of an unused object, so that another process can acquire it. */
    @Override
    public void released(Identity identity) {
        releaseIfUnused(identity);
    }

    // ---- removal

    @Override
    public boolean remove(DurableClass type, Identity identity) {
        boolean existed = exists(type, identity);
        delete(type.identities(identity.key()));
        return existed;
    }

    /** Marks an object for removal by the commit of an atomic call. Returns whether the object exists. */
    @Override
    public boolean removeInTransaction(Identity identity, AtomicUnit unit, Supplier<@Nullable Object> find) {
        for (Object object = find.get(); object != null; object = find.get()) {
            if (!(MovableObject.of(object) instanceof SharedObject shared)) {
                return super.removeInTransaction(identity, unit, find);
            }
            boolean wasLockedByTransaction = shared.isRetained();
            unit.lock(object, unit.site());
            // Another call may have removed the object before it was locked. Then the copy is either closed, and the
            // loop looks the object up again, or it has a new initial state, of which the store has nothing.
            if (!shared.isClosed()) {
                ObjectContext context = shared.copy().durable().context();
                // An object that this transaction has used counts as existing, even before its first commit.
                boolean exists = wasLockedByTransaction || context.store().hasAnythingOf(identity);
                if (exists) {
                    RemovalUndo.mark(Objects.requireNonNull(UndoLog.current()), context);
                }
                return exists;
            }
        }
        return false;
    }

    @Override
    public void delete(List<Identity> identities) {
        identities.forEach(this::delete);
    }

    /** Closes the object in this process, waits for the calls of other processes, and deletes the object's rows. */
    private void delete(Identity identity) {
        do {
            SharedObject shared = liveCopy(identity);
            if (shared != null) {
                shared.copy().end(ObjectCopy.removed(identity));
            }
            Owned known = ownedObjects.get(identity);
            for (DurableObject each : known == null ? List.<DurableObject>of() : known.store.durables()) {
                each.delete();
                each.store().liveObjects().leave(each);
            }
        } while (!withIdentityLock(identity, () -> deleteIfUnused(identity)));
    }

    private boolean deleteIfUnused(Identity identity) {
        releaseIfUnused(identity);
        if (ownedObjects.containsKey(identity)) {
            return false; // Another thread is constructing the object.
        }
        store.delete(identity.member());
        return true;
    }

    // ---- locks and lookups

    private <T> T withIdentityLock(Identity identity, Supplier<T> task) {
        ReentrantLock lock = identityLocks.get(identity, _ -> new ReentrantLock());
        lock.lock();
        try {
            return task.get();
        } finally {
            lock.unlock();
        }
    }

    private void checkOpen(Identity identity) {
        if (closed) {
            throw new IllegalStateException(identity + " cannot be loaded: store " + name
                    + " was closed, for example by Reknit.shutdown(). Get the object again");
        }
    }

    private @Nullable SharedObject liveCopy(Identity identity) {
        SharedObject shared = copies.getIfPresent(identity);
        return shared == null || shared.isClosed() ? null : shared;
    }

    private Stream<SharedObject> liveCopies() {
        return copies.asMap().values().stream().filter(each -> !each.isClosed());
    }

    @Override
    public @Nullable DurableObject find(Identity identity) {
        Owned known = ownedObjects.get(identity);
        DurableObject alive = known == null ? null : known.store.liveObjects().alive(identity);
        SharedObject shared = alive == null ? liveCopy(identity) : null;
        return shared == null ? alive : shared.copy().durable();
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

    // ---- monitoring and closing

    @Override
    public List<StoreView> views(String called, Clock clock) {
        return List.of(new StoreView(
                name,
                store.toString(),
                hasFailed(),
                Stream.concat(
                                ownedObjects.keySet().stream(),
                                liveCopies().map(each -> each.copy().durable().identity()))
                        .map(Identity::toString)
                        .sorted()
                        .toList(),
                sum(StoreBean::getUnsaved),
                sum(StoreBean::getCheckpoints),
                sum(StoreBean::getFailedCheckpoints),
                stores().map(StoreBean::new)
                        .mapToLong(StoreBean::getLongestPauseNanos)
                        .max()
                        .orElse(0),
                /* safePosition= */ 0));
    }

    /**
     * Returns whether the store of an owned object has failed. Copies do not count, since the next call on a copy
     * reloads it.
     */
    private boolean hasFailed() {
        return ownedObjects.values().stream()
                .anyMatch(each -> each.store.storage().failure() != null);
    }

    private long sum(ToLongFunction<StoreBean> value) {
        return stores().map(StoreBean::new).mapToLong(value).sum();
    }

    @Override
    public Stream<DurableStore> stores() {
        return Stream.concat(
                ownedObjects.values().stream().map(each -> each.store),
                liveCopies().map(each -> each.copy().durable().store()));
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

    @Override
    public void beginDrain(GracePeriod grace) {
        this.grace = grace;
        ownedObjects.values().forEach(each -> each.store.beginDrain(grace));
        liveCopies().forEach(each -> grace.begin(each.copy().durable().context()));
    }

    @Override
    public void drain(GracePeriod grace) {
        if (liveCopies().anyMatch(this::isStillInCall)) {
            saveEdits(); // Those of the idle objects come first.
        }
        ownedObjects.values().forEach(each -> each.store.drain(grace));
        liveCopies().forEach(each -> grace.awaitCall(each.copy().durable().context()));
        saveEdits();
    }

    private boolean isStillInCall(SharedObject object) {
        return grace.isStillRunning(object.copy().durable().context());
    }

    private void saveEdits() {
        liveCopies()
                .filter(each -> !isStillInCall(each))
                .map(each -> each.request(CheckpointReason.SHUTDOWN, /* evenIfUnchanged= */ false)
                        .handle((done, reported) -> true))
                .toList()
                .forEach(CompletableFuture::join);
    }

    /** Closes and releases all objects, after {@link #drain}. */
    @Override
    public void close() {
        saveEdits(); // Those that were made while other stores were drained.
        closed = true;
        List<ObjectCopy> open = liveCopies().map(SharedObject::copy).toList();
        open.forEach(ObjectCopy::beginClosing);
        grace.afterCalls(open, each -> each.durable().context(), ObjectCopy::closeIfClosing);
        environment.states().removeNamed(name, SharedHome.class, this);
        store.beginClosing();
        ownedObjects.keySet().forEach(this::release);
    }

    @Override
    public String toString() {
        return name;
    }
}
