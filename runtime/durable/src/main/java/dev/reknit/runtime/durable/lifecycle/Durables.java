package dev.reknit.runtime.durable.lifecycle;

import dev.reknit.Recover;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Identity;
import dev.reknit.runtime.durable.commands.ReplayHazards;
import dev.reknit.runtime.durable.context.DurableClass;
import dev.reknit.runtime.durable.format.StoreIndex;
import dev.reknit.runtime.durable.replica.DurableTransfer;
import dev.reknit.runtime.durable.replica.ReplicaSet;
import dev.reknit.runtime.durable.replica.ReplicatedObject;
import dev.reknit.runtime.durable.replica.StandIn;
import dev.reknit.runtime.event.CheckpointEvent;
import dev.reknit.runtime.redundancy.StateTransfer;
import dev.reknit.runtime.state.HeldLocks;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.store.ReplicatedStore;
import dev.reknit.runtime.store.SharedStore;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreSettings;
import dev.reknit.runtime.store.Stores;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The durable objects of an environment, by their stores. Safe for use by several threads. */
public final class Durables {
    private final Environment environment;
    private final ReplayHazards hazards;
    private final Map<String, DurableStore> stores = new HashMap<>();

    private final Map<String, SharedObjects> shared = new ConcurrentHashMap<>();
    private final Map<Class<?>, KeyedObjects> keyed = new ConcurrentHashMap<>();
    private final Map<String, ObjectCache> caches = new ConcurrentHashMap<>();
    private boolean closesWithStores;

    private final ClassValue<AtomicBoolean> told = new ClassValue<>() {
        @Override
        protected AtomicBoolean computeValue(Class<?> type) {
            return new AtomicBoolean();
        }
    };

    private Durables(Environment environment) {
        this.environment = environment;
        hazards = new ReplayHazards(environment);
    }

    public static Durables of(Environment environment) {
        return environment.part(Durables.class, Durables::new);
    }

    Environment environment() {
        return environment;
    }

    /**
     * An object was constructed: it becomes what its store knows of it, and what is done to it from now on is saved.
     *
     * @throws IllegalStateException if another object has its identity
     */
    public void constructed(Object self, DurableClass type) {
        if (StandIn.takes(self, type)) {
            return;
        }
        ReplicatedStore replicated = replicated(type);
        hazards.check(type.type(), replicated != null);
        if (replicated != null) {
            Identity identity = type.identityOf(self);
            ReplicatedInstances.makeRoom(replicated, identity);
            replicate(self, type, identity, replicated);
            return;
        }
        constructed(self, type, null);
    }

    private void replicate(Object self, DurableClass type, Identity identity, ReplicatedStore store) {
        store.before(SharedObjects.member(identity), before -> recoverFrom(before, self, type, identity));
        store.join(ReplicatedObject.construct(self, type, identity, store, environment));
    }

    /** An instance without an identity of its own may be a proxy, so it fails only when it is changed. */
    private void replicateForContainer(
            Object self, DurableClass type, @Nullable Identity identity, ReplicatedStore store) {
        hazards.check(type.type(), true);
        if (identity != null && ReplicatedInstances.find(store, identity) == null) {
            replicate(self, type, identity, store);
            return;
        }
        String why = "was created by a container, and is not replicated because "
                + (identity == null
                        ? "its @Key is null; pass the key to its constructor"
                        : identity + " has another instance; make it a singleton, or give each its own @Key");
        tellNotDurable(self.getClass(), why);
        InstanceLock.of(self).refuse(self.getClass().getName() + " " + why);
    }

    /** The same for an object with replicas. */
    public void constructed(ReplicaSet replicas, DurableClass type) {
        if (replicated(type) != null) {
            throw new IllegalStateException(type.type().getName() + " is @Redundant, and its store " + type.store()
                    + " keeps a replica on each machine already; remove @Redundant from the class");
        }
        hazards.check(type.type(), false);
        constructed(replicas.primary().self(), type, replicas);
    }

    private void constructed(Object self, DurableClass type, @Nullable ReplicaSet replicas) {
        Identity other = begin(self, type, type.identityOf(self), false, replicas);
        if (other != null) {
            throw new IllegalStateException("There is an object " + other + " in store " + type.store()
                    + " already. Only one may be alive: reuse it, or give the new one another @Key. If it is no"
                    + " longer used, it has not been garbage collected yet; call Checkpoints.release with an"
                    + " object when you are done with it");
        }
        DurableObject durable = DurableObject.of(self);
        if (durable != null) {
            durable.origin().takePlace();
            UndoLog log = UndoLog.current();
            HeldLocks unit = log == null ? null : log.unit();
            if (log != null && unit != null) {
                durable.origin().constructedIn(log, unit, self);
            }
        }
    }

    /**
     * The same for an object of a subclass that a container made, which may be the very thing or stand for another: it takes no place that is
     * taken, and {@linkplain ObjectOrigin#givesWay gives way} for as long as it was not used.
     */
    public void constructedByContainer(Object self, DurableClass type) {
        if (StandIn.takes(self, type)) {
            return;
        }
        Identity identity = type.identityIfAny(self);
        ReplicatedStore replicated = replicated(type);
        if (replicated != null) {
            replicateForContainer(self, type, identity, replicated);
        } else if (identity == null) {
            tellNotDurable(
                    self.getClass(),
                    "is generated by a container, and its @Key is null; pass the key to its constructor");
        } else if (begin(self, type, identity, true, null) != null) {
            tellNotDurable(
                    self.getClass(),
                    "is generated by a container, and there is another object " + identity
                            + " already. If this one should be durable, and is not a proxy of the other, give it"
                            + " another @Key");
        }
    }

    /**
     * The way of each durable object: its store is found, it gets its identity there, the state that was saved, and an open journal.
     *
     * @param made whether a container made its class
     * @return the identity of the object that keeps this one from being durable; null if it is
     */
    private @Nullable Identity begin(
            Object self, DurableClass type, Identity identity, boolean made, @Nullable ReplicaSet replicas) {
        SharedObjects all = shared(type);
        if (all == null) {
            return begin(
                    self,
                    type,
                    identity,
                    made,
                    replicas,
                    store(type.store(), type.type().getClassLoader()));
        }
        DurableStore store = all.enter(type, identity, replicas == null && Activation.isMovable(identity));
        try {
            return begin(self, type, identity, made, replicas, store);
        } finally {
            all.leave(store, identity);
        }
    }

    private @Nullable Identity begin(
            Object self,
            DurableClass type,
            Identity identity,
            boolean made,
            @Nullable ReplicaSet replicas,
            DurableStore store) {
        store.compactor().throttle(Activation.outermostLog());
        DurableObject durable = new DurableObject(self, type, identity, store, made);
        durable.lock().lock(); // First, so that a thread which finds the claim can wait for the recovery.
        try {
            SharedObjects all = store.shared();
            Identity other = all == null || all.admits(durable) ? store.claims().claim(durable) : identity;
            if (other != null) {
                return other;
            }
            if (all != null) {
                all.constructed(durable, self, replicas == null && Activation.isMovable(identity));
            }
            store.writer().awaitClosedObjects();
            durable.listen(store.resolver().begin(identity, type.formerNames()));
            store.unclaimed().claim(type, identity);
            if (replicas != null) {
                replicas.begin(durable);
            }
            if (type.recover() == Recover.AUTO || !store.hasAnythingOf(durable)) {
                NestedRecoveries.recover(durable, self);
            } else {
                durable.waitForRecovery();
            }
            durable.origin().constructorReturned();
            return null;
        } catch (Throwable failure) {
            store.claims().leave(durable);
            throw failure;
        } finally {
            durable.lock().unlock();
        }
    }

    /** Null if the store of a class belongs to one process. */
    @Nullable
    SharedObjects shared(DurableClass type) {
        SharedStore store = allStores().shared(type.store(), type.type().getClassLoader());
        return store == null
                ? null
                : shared.compute(
                        type.store(),
                        (name, known) -> known != null && known.isOf(store)
                                ? known
                                : new SharedObjects(this, name, store, environment));
    }

    /** Gives an object the state that it has in a store which is not its own any more, if there is any. */
    private void recoverFrom(Store before, Object self, DurableClass type, Identity identity) {
        DurableStore store = DurableStore.open(type.store() + " before", before, environment);
        try {
            DurableObject durable = new DurableObject(self, type, identity, store, false);
            List<String> past = store.resolver().begin(identity, type.formerNames());
            if (store.hasAnythingOf(durable)) {
                durable.listen(past);
                durable.recover(self);
                durable.close();
                durable.unsaved().table().keeper().retire();
            }
        } finally {
            store.close();
        }
    }

    /** Null if one process at a time has the objects of a class. */
    @Nullable
    ReplicatedStore replicated(DurableClass type) {
        return allStores().replicated(type.store(), type.type().getClassLoader());
    }

    /** If several processes share the store of an object, and nobody uses the object here, the next one may have it. */
    public void letGo(DurableClass type, Identity identity) {
        SharedObjects all = shared.get(type.store());
        if (all != null) {
            all.releaseIfUnused(identity);
        }
    }

    /** Returns the live objects of a store; null if it is not open. */
    public @Nullable List<DurableObject> aliveIn(String name) {
        DurableStore known = known(name);
        if (known != null) {
            return known.durables();
        }
        SharedObjects all = shared.get(name);
        return all == null || all.isClosed()
                ? null
                : all.stores().flatMap(each -> each.durables().stream()).toList();
    }

    /** A store that durable objects use; null if none does. */
    public synchronized @Nullable DurableStore known(String name) {
        return stores.get(name);
    }

    /** Tells, once for each class, that an object is not durable though a superclass says so. */
    public void tellNotDurable(Class<?> type, String reason) {
        if (!told.get(type).getAndSet(true)) {
            environment.publish(new CheckpointEvent.Impossible(type, reason));
        }
    }

    private synchronized Stores allStores() {
        Stores all = Stores.of(environment);
        if (!closesWithStores) {
            closesWithStores = true;
            StateTransfer unused = environment.part(StateTransfer.class, any -> new DurableTransfer());
            all.beforeClosing(this::close);
            all.atEnd(() -> stores().forEach(DurableStore::end));
        }
        return all;
    }

    synchronized DurableStore store(String name, @Nullable ClassLoader loader) {
        Store store = allStores().named(name, loader);
        DurableStore known = stores.get(name);
        if (known == null || known.store() != store) {
            known = DurableStore.open(name, store, environment);
            known.unclaimed().reportUnwoven(loader);
            known.show();
            stores.put(name, known);
            settle(name, known, loader);
        }
        return known;
    }

    /** A store that is asked may have to ask this one, so this is known by then. */
    private void settle(String name, DurableStore opened, @Nullable ClassLoader loader) {
        if (opened.store().isStandby()) {
            return; // Asking what became of a unit would decide it, while the first place is at it.
        }
        try {
            opened.units().settle(other -> store(other, loader));
            opened.scheduleBackups(loader);
            opened.compactor().start(allStores().settings(name, loader));
        } catch (Throwable failure) {
            stores.remove(name);
            throw failure;
        }
    }

    /** Returns the keys of all saved objects of a class. */
    public SortedSet<String> keys(DurableClass type) {
        ReplicatedStore replicated = replicated(type);
        if (replicated == null) {
            return new TreeSet<>(keys(type, null, Integer.MAX_VALUE));
        }
        SortedSet<String> keys = new TreeSet<>();
        for (var each : replicated.objects()) {
            if (each.key() != null
                    && (each.name().equals(type.name()) || type.formerNames().contains(each.name()))) {
                keys.add(each.key());
            }
        }
        return keys;
    }

    /** Returns the first keys after one, or from the beginning for null. */
    public List<String> keys(DurableClass type, @Nullable String after, int limit) {
        ReplicatedStore replicated = replicated(type);
        if (replicated != null) {
            return replicated.keys(type.name(), after, limit);
        }
        SharedObjects all = shared(type);
        if (all != null) {
            return all.keys(type, after, limit);
        }
        StoreIndex index = ownStore(type).contents();
        return type.page(after, limit, from -> index.keysAfter(from, limit));
    }

    /** Returns whether the store has a state of an object. */
    boolean exists(DurableClass type, Identity identity) {
        ReplicatedStore replicated = replicated(type);
        if (replicated != null) {
            return replicated.exists(SharedObjects.member(identity));
        }
        SharedObjects all = shared(type);
        if (all != null) {
            return all.exists(type, identity);
        }
        return type.identities(identity.key()).stream().anyMatch(ownStore(type).contents()::has);
    }

    /** Removes an object; returns whether there was one. */
    public boolean remove(DurableClass type, Identity identity) {
        ReplicatedStore replicated = replicated(type);
        if (replicated != null) {
            return replicated.remove(List.of(SharedObjects.member(identity)), false);
        }
        if (shared(type) == null) {
            return new Removal(ownStore(type), type.identities(identity.key())).run();
        }
        boolean existed = exists(type, identity);
        delete(type, Collections.singletonList(identity.key()));
        return existed;
    }

    /** Returns the store of a class that is neither shared nor replicated. */
    DurableStore ownStore(DurableClass type) {
        return store(type.store(), type.type().getClassLoader());
    }

    /** Returns null unless objects of a class were requested by key. */
    public @Nullable KeyedObjects keyedIfUsed(Class<?> type) {
        return keyed.get(type);
    }

    public KeyedObjects keyed(DurableClass type) {
        StoreSettings settings = allStores().settings(type.store(), type.type().getClassLoader());
        ObjectCache cache = caches.computeIfAbsent(type.store(), any -> new ObjectCache(settings, environment));
        ReplicatedStore replicated = replicated(type);
        return keyed.computeIfAbsent(type.type(), any -> new KeyedObjects(this, type, cache, replicated));
    }

    /**
     * Deletes objects of a class for good.
     *
     * @param keys null for the one of a class without any
     */
    public void delete(DurableClass type, List<@Nullable String> keys) {
        List<Identity> identities = new ArrayList<>();
        for (String key : keys) {
            Identity own = new Identity(type.name(), key);
            identities.add(own);
            type.formerNames().forEach(each -> identities.add(own.named(each)));
        }
        ReplicatedStore replicated = replicated(type);
        if (replicated != null) {
            boolean unused = replicated.remove(
                    identities.stream().map(SharedObjects::member).toList(), true);
            return;
        }
        SharedObjects all = shared(type);
        if (all == null) {
            store(type.store(), type.type().getClassLoader()).delete(identities);
        } else {
            identities.forEach(all::delete);
        }
    }

    /** The one that is alive; null if there is none. */
    @Nullable
    DurableObject find(String store, Identity identity) {
        DurableStore known = known(store);
        if (known != null) {
            return known.claims().alive(identity);
        }
        SharedObjects all = shared.get(store);
        return all == null || all.isClosed() ? null : all.find(identity);
    }

    /** Those that are alive. */
    public List<DurableObject> all() {
        List<DurableObject> all = new ArrayList<>();
        for (DurableStore each : stores()) {
            all.addAll(each.durables());
        }
        return all;
    }

    private synchronized List<DurableStore> stores() {
        return Stream.concat(stores.values().stream(), shared.values().stream().flatMap(SharedObjects::stores))
                .toList();
    }

    private void close() {
        keyed.values().forEach(KeyedObjects::close);
        shared.values().forEach(SharedObjects::close);
        List<DurableStore> closing;
        synchronized (this) {
            closing = new ArrayList<>(stores.values());
            stores.clear();
        }
        closing.forEach(DurableStore::close);
        keyed.clear();
        caches.clear();
    }
}
