package dev.reknit.runtime.durable.registry;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.checkpoint.CheckpointReason;
import dev.reknit.runtime.durable.commands.CommandJournal;
import dev.reknit.runtime.durable.commands.ReplayHazards;
import dev.reknit.runtime.durable.commit.RedoJournal;
import dev.reknit.runtime.durable.context.DurableClass;
import dev.reknit.runtime.durable.context.MovableObject;
import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.durable.lifecycle.Activation;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.durable.lifecycle.DurableStore;
import dev.reknit.runtime.durable.lifecycle.NewObject;
import dev.reknit.runtime.durable.lifecycle.NotDurableClasses;
import dev.reknit.runtime.durable.lifecycle.ObjectHome;
import dev.reknit.runtime.durable.lifecycle.StoreHome;
import dev.reknit.runtime.durable.outbox.OutboxExtension;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.durable.replica.DurableTransfer;
import dev.reknit.runtime.durable.replica.ReplicaSet;
import dev.reknit.runtime.durable.replica.StandIn;
import dev.reknit.runtime.redundancy.StateTransfer;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.store.IoThread;
import dev.reknit.runtime.store.StoreSettings;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.store.lifecycle.StoreClosings;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The durable objects of an environment. Assembles each new object, and passes it to the
 * {@linkplain dev.reknit.runtime.durable home} of its store. Thread-safe.
 *
 * <p>A construction ends in one of the {@code constructed} methods, which checks the class and asks the home to admit
 * the object. A home that keeps a journal calls back to {@link #assemble} for the {@link DurableObject}. Lookups by key
 * go through {@link #keyed}.
 */
public final class Durables {
    private final Environment environment;
    /** Checks classes for code that may behave differently in a replay. */
    private final ReplayHazards hazards;

    private final Homes homes;
    private final Map<Class<?>, KeyedObjects> keyed = new ConcurrentHashMap<>();
    /** The cache of each store, by the name of the store. */
    private final Map<String, ObjectCache> caches = new ConcurrentHashMap<>();

    /** Null until {@link #stores()} is called. Retained, since a test may switch the environment to other stores. */
    @GuardedBy("this")
    private @Nullable Stores stores;

    private volatile boolean isDetached;
    private volatile @Nullable Consumer<DurableObject> observer;

    private Durables(Environment environment) {
        this.environment = environment;
        this.hazards = new ReplayHazards(environment);
        this.homes = new Homes(environment, this::stores, this::assemble, this::stopSweeps);
    }

    public static Durables of(Environment environment) {
        return environment.part(Durables.class, Durables::new);
    }

    // ---- new objects

    /**
     * Gives an object that was just constructed its stored state, and saves its changes from now on.
     *
     * @throws IllegalStateException if another object has its identity
     */
    public void constructed(Object self, DurableClass type) {
        // A stand-in, the temporary instance that replays a replicated object's calls, joins no store.
        if (!isDetached && !StandIn.takes(self, type)) {
            hazards.check(type.type(), homes.isReplicated(type));
            admit(new NewObject(self, type, type.identityOf(self)));
        }
    }

    /** As {@link #constructed(Object, DurableClass)}, for an object with replicas in this process. */
    public void constructed(ReplicaSet replicas, DurableClass type) {
        if (homes.isReplicated(type)) {
            throw new IllegalStateException(type.type().getName() + " is @Redundant, and its store " + type.store()
                    + " keeps a replica on each machine already; remove @Redundant from the class");
        }
        hazards.check(type.type(), /* replicated= */ false);
        Object primary = replicas.primary().self();
        admit(new NewObject(primary, type, type.identityOf(primary), /* byContainer= */ false, replicas::begin));
    }

    /**
     * As {@link #constructed(Object, DurableClass)}, for an object of a subclass that a container generated. The object
     * may be the bean itself or a proxy of it. So a conflict is only reported, and as long as the object is unused, it
     * yields its identity to another object.
     */
    public void constructedByContainer(Object self, DurableClass type) {
        if (StandIn.takes(self, type)) {
            return;
        }
        Identity identity = type.identityIfAny(self);
        boolean replicated = homes.isReplicated(type);
        if (replicated) {
            hazards.check(type.type(), /* replicated= */ true);
        }
        if (identity != null) { // Null if the key is null.
            ObjectHome home = homes.of(type);
            Identity conflict =
                    home.admit(new NewObject(self, type, identity, /* byContainer= */ true, /* replicas= */ null));
            if (conflict == null) {
                return;
            }
        }
        String why = replicated ? whyNotReplicated(identity) : whyNotDurable(identity);
        NotDurableClasses.report(environment, self.getClass(), why);
        if (replicated) { // Calls would change this instance alone, so they are rejected.
            InstanceLock.of(self).refuse(self.getClass().getName() + " " + why);
        }
    }

    private void admit(NewObject object) {
        Identity conflict = homes.of(object.type()).admit(object);
        if (conflict != null) {
            throw new IllegalStateException("There is an object " + conflict + " in store "
                    + object.type().store()
                    + " already. Only one may be alive: reuse it, or give the new one another @Key. If it is no"
                    + " longer used, it has not been garbage collected yet; call Checkpoints.release with an"
                    + " object when you are done with it. If its constructor creates a durable object that refers"
                    + " back to it, make that reference final or @Ephemeral");
        }
        DurableObject durable = DurableObject.of(object.self());
        if (durable != null) {
            durable.origin().constructedByApplication(object.self());
        }
    }

    /**
     * Chooses the journal mode and the extensions of an object. An object with replicas always logs commands, since
     * replicas can only repeat commands.
     */
    private DurableObject assemble(NewObject object, DurableStore store) {
        DurableClass type = object.type();
        // An object is shared if it is in a shared store, and is being loaded as a movable object or is one already.
        // It logs effects, because otherwise every process would have to run its commands again.
        boolean isShared = store.context().isOfOneObject()
                && (Activation.isMovable(object.identity()) || MovableObject.of(object.self()) != null);
        boolean logsEffects = (type.logsEffects() || isShared) && object.replicas() == null;
        DurableObject durable = new DurableObject(
                object,
                store,
                from -> type.types().with(new References(this, from)),
                logsEffects ? RedoJournal::new : CommandJournal::new);
        Consumer<DurableObject> observing = observer;
        if (observing == null) {
            OutboxExtension.install(durable);
        } else {
            observing.accept(durable);
        }
        return durable;
    }

    private static String whyNotReplicated(@Nullable Identity identity) {
        return "was created by a container, and is not replicated because "
                + (identity == null
                        ? "its @Key is null; pass the key to its constructor"
                        : identity + " has another instance; make it a singleton, or give each its own @Key");
    }

    private static String whyNotDurable(@Nullable Identity identity) {
        return identity == null
                ? "is generated by a container, and its @Key is null; pass the key to its constructor"
                : "is generated by a container, and there is another object " + identity
                        + " already. If this one should be durable, and is not a proxy of the other, give it"
                        + " another @Key";
    }

    /** Passes each new object to an observer before its recovery, and opens no outboxes. For tests of a recovery. */
    public void observe(Consumer<DurableObject> to) {
        observer = to;
    }

    /** From now on, new objects join no store. For tools that run the static initializers of an application. */
    public void detach() {
        isDetached = true;
    }

    // ---- homes and lookups

    /** Returns the home of a class's objects, and opens it if necessary. */
    public ObjectHome home(DurableClass type) {
        return homes.of(type);
    }

    /** Notifies the home of an object that the application has released. */
    public void released(ObjectContext object) {
        StoreHome home = homes.opened(object.type().store());
        if (home != null) {
            home.released(object.identity());
        }
    }

    /** Returns the keyed objects of a class; null if no object of the class was requested by key. */
    public @Nullable KeyedObjects keyedIfUsed(Class<?> type) {
        return keyed.get(type);
    }

    /** Like {@link #keyed(DurableClass)}, for a class that has not been used, and that a function resolves. */
    public KeyedObjects keyedAtFirstUse(Class<?> type, Function<Class<?>, DurableClass> resolution) {
        if (!Thread.currentThread().isVirtual()) {
            return keyed(resolution.apply(type));
        }
        return environment.part(FirstUses.class, _ -> new FirstUses()).prepare(type, () -> {
            KeyedObjects known = keyed.get(type);
            return known != null ? known : keyed(resolution.apply(type));
        });
    }

    public KeyedObjects keyed(DurableClass type) {
        ObjectCache cache = cacheOf(type);
        boolean replicated = homes.isReplicated(type);
        return keyed.computeIfAbsent(
                type.type(), _ -> new KeyedObjects(this, type, cache, replicated, /* isCached= */ true));
    }

    /**
     * Returns keyed objects that stay in memory only while they are in use, and so displace no others. For a class of
     * the runtime that journals all its changes, and whose objects may be in several unshared stores.
     */
    public KeyedObjects uncached(DurableClass type) {
        return new KeyedObjects(this, type, cacheOf(type), /* replicated= */ false, /* isCached= */ false);
    }

    private ObjectCache cacheOf(DurableClass type) {
        StoreSettings settings = stores().settings(type.store(), type.type().getClassLoader());
        return caches.computeIfAbsent(type.store(), _ -> new ObjectCache(settings, environment));
    }

    /** Returns the live object with an identity, or null. Opens no store. */
    @Nullable
    DurableObject find(String store, Identity identity) {
        StoreHome home = homes.opened(store);
        return home == null ? null : home.find(identity);
    }

    /** Returns a local store; null if it is not open. */
    public @Nullable DurableStore known(String name) {
        return homes.ifOpen(name);
    }

    /** Returns the live objects of a store; null if it is not open. */
    public @Nullable List<DurableObject> aliveIn(String name) {
        StoreHome home = homes.opened(name);
        return home == null ? null : aliveIn(home.stores());
    }

    /** Returns the live objects of all stores. */
    public List<DurableObject> all() {
        return aliveIn(homes.openStores().stream());
    }

    private static List<DurableObject> aliveIn(Stream<DurableStore> stores) {
        return stores.flatMap(each -> each.durables().stream()).toList();
    }

    Environment environment() {
        return environment;
    }

    /**
     * Returns the environment's stores. The first call also completes the setup that only stores need: the callbacks
     * for closing them, and the {@link StateTransfer} by which pools copy the state of one durable object to another.
     */
    private synchronized Stores stores() {
        Stores all = stores;
        if (all == null) {
            all = Stores.of(environment);
            stores = all;
            StateTransfer _ = environment.part(StateTransfer.class, _ -> new DurableTransfer());
            all.beforeClosing(homes::drain);
            StoreClosings closings = StoreClosings.of(environment);
            closings.tasks().add(this::close);
            closings.setAwaited(() -> Thread.currentThread() instanceof IoThread
                    || Thread.holdsLock(homes)
                    || Activation.isActive()
                    || UndoLog.current() != null);
            all.atEnd(() -> DurableStore.end(homes.openStores()));
            closings.setEarlySave(this::saveUnlogged);
        }
        return all;
    }

    /** Requests checkpoints of the changes that exist only in memory. */
    private void saveUnlogged() {
        for (DurableObject each : all()) {
            if (each.context().saves() && each.unsaved().pending().hasUnlogged()) {
                var _ = each.checkpointer().request(CheckpointReason.SHUTDOWN, /* evenIfUnchanged= */ false);
            }
        }
    }

    private void stopSweeps(String store) {
        keyed.values().forEach(each -> each.stopSweepIn(store));
    }

    private void close() {
        homes.close();
        keyed.clear();
        caches.clear();
    }
}
