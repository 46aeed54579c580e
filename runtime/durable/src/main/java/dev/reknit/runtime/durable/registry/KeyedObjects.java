package dev.reknit.runtime.durable.registry;

import dev.reknit.RefusedCallException;
import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.durable.commit.OuterTransactionScope;
import dev.reknit.runtime.durable.commit.ReadSet;
import dev.reknit.runtime.durable.context.CheckpointWriter;
import dev.reknit.runtime.durable.context.DurableClass;
import dev.reknit.runtime.durable.context.KeyConstructors;
import dev.reknit.runtime.durable.lifecycle.Activation;
import dev.reknit.runtime.durable.lifecycle.CachedObject;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.durable.lifecycle.ObjectHome;
import dev.reknit.runtime.durable.outbox.OutboxFields;
import dev.reknit.runtime.durable.outbox.OutboxSweep;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.journal.commands.JournalOwner;
import dev.reknit.runtime.state.CheckpointGate;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.ReadLog;
import dev.reknit.runtime.state.UndoLog;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Constructor;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds the one live object for each key of a class, and loads it if there is none. A class without a key has the
 * single key {@link #NO_KEY}. Thread-safe.
 *
 * <p>After a cache miss, the thread that first puts an {@code Activation} into {@link #loading} loads the object; other
 * threads wait for it, and then try the cache again. Loading reuses an instance that is still alive, such as an evicted
 * one that the application refers to. Otherwise it constructs one, and the constructor recovers it.
 *
 * <p>{@code creates} is true for {@code Checkpoints.get}, and false for {@code Checkpoints.find}. A new object is saved
 * only by its first change, so being cached does not prove that it exists. {@code find} therefore asks the store, and
 * remembers a positive answer unless another process could remove the object.
 */
public final class KeyedObjects {
    /** Stands for the key of the only object of a class that has no {@code @Key}. */
    public static final String NO_KEY = "";

    private final Durables durables;
    private final DurableClass type;
    private final ObjectCache cache;
    /** Whether other processes can remove an object while it is cached here. */
    private final boolean replicated;

    /** Whether loaded objects enter the cache. */
    private final boolean isCached;

    private final Class<?> keyType;
    /** The constructor that takes the key, or no argument if the class has no key; null if there is none. */
    private final @Nullable Constructor<?> constructor;

    /**
     * The cached objects, indexed by the keys as callers pass them, so that a hit needs no conversion or allocation.
     */
    private final Map<Object, ObjectCache.Entry> entries = new ConcurrentHashMap<>();

    private final Map<Identity, Activation> loading = new ConcurrentHashMap<>();
    /** The search for unloaded objects with undelivered messages; null until it is started. */
    private final AtomicReference<@Nullable OutboxSweep> sweep = new AtomicReference<>();

    /** The factory for callers that pass none; null unless one was registered. */
    private volatile @Nullable Function<Object, ?> registeredFactory;

    /** Created by the first removal that joins a transaction. A race only creates a second one. */
    private volatile @Nullable CheckpointGate removalGate;

    KeyedObjects(Durables durables, DurableClass type, ObjectCache cache, boolean replicated, boolean isCached) {
        Class<?> declared = DurableClass.keyType(type.type());
        this.durables = durables;
        this.type = type;
        this.cache = cache;
        this.replicated = replicated;
        this.isCached = isCached;
        this.keyType = declared == null ? String.class : declared;
        this.constructor = KeyConstructors.of(type.type());
    }

    /** Sets the factory for callers that pass none. */
    public void register(Function<Object, ?> factory) {
        registeredFactory = factory;
        startOutboxSweep(factory);
    }

    public boolean hasKey() {
        return type.key() != null;
    }

    boolean hasFactory() {
        return registeredFactory != null;
    }

    // ---- finding and loading

    /**
     * Returns the object with a key. If {@code creates} is false, returns null for an object that was never changed.
     */
    public @Nullable Object get(Object key, @Nullable Function<Object, ?> factory, boolean creates) {
        if (replicated && !creates) { // Another member may have removed a cached object.
            return durables.home(type).exists(type, identity(key)) ? get(key, factory, /* creates= */ true) : null;
        }
        Object object = findOrLoad(key, factory, creates);
        if (object == null && ReadLog.current() != null && !type.isOfRuntime()) {
            ObjectCache.Entry entry = entries.get(key);
            if (entry == null || !entry.cached().isRemovedByThisThread()) {
                ReadSet.notFound(identity(key), () -> isCreatedByAnotherCall(key));
            }
        }
        return object;
    }

    /** Returns whether an object is stored, or another transaction of this process may be about to store it. */
    private boolean isCreatedByAnotherCall(Object key) {
        ObjectCache.Entry entry = entries.get(key);
        InstanceLock lock =
                entry == null ? null : InstanceLock.of(entry.cached().object());
        return (lock != null && lock.isHeldByTransaction() && !lock.isHeldByCurrentThread())
                || durables.home(type).exists(type, identity(key));
    }

    private @Nullable Object findOrLoad(Object key, @Nullable Function<Object, ?> factory, boolean creates) {
        while (true) {
            ObjectCache.Entry entry = findEntryOrDropClosed(key);
            if (entry != null) {
                cache.touch(entry);
                if (factory != null) {
                    entry.cached().requested(key, factory);
                }
                return objectIfVisible(entry, key, creates);
            }
            // A cache miss: load the object, or wait for the thread that is loading it.
            Identity identity = identity(key);
            // A factory takes precedence over a provisional object, which a container or a recovery has constructed.
            boolean replacesProvisional = factory != null || registeredFactory != null;
            Activation activation = new Activation(identity, replacesProvisional, /* movable= */ true);
            Activation other = loading.putIfAbsent(identity, activation);
            if (other == null) {
                try {
                    entry = load(activation, identity, key, factory, creates);
                } finally {
                    loading.remove(identity);
                    activation.end();
                }
                cache.maintainIfDue();
                return entry == null ? null : objectIfVisible(entry, key, creates);
            }
            if (other.isOfThisThread()) {
                return beingLoaded(identity);
            }
            other.await();
        }
    }

    /** Returns the cached entry of a key, or null. Removes the entry if its object has been closed. */
    private ObjectCache.@Nullable Entry findEntryOrDropClosed(Object key) {
        ObjectCache.Entry entry = entries.get(key);
        if (entry != null && entry.cached().isClosed()) {
            cache.remove(entry);
            return null;
        }
        return entry;
    }

    /** Returns a cached object. Unless {@code creates}, returns null if it is removed or was never changed. */
    private @Nullable Object objectIfVisible(ObjectCache.Entry entry, Object key, boolean creates) {
        CachedObject object = entry.cached();
        if (object.isRemovedByThisThread()) {
            if (creates) {
                throw new RefusedCallException(identity(key) + " was removed by the running transaction."
                        + " Get it again after the commit, or reset its fields instead of removing it");
            }
            return null;
        }
        if (creates) {
            object.obtained();
            return object.object();
        }
        boolean isKnownToExist = (entry.isStored() && !object.isRemovableElsewhere()) || object.isBeingSaved();
        if (!isKnownToExist) {
            if (!durables.home(type).exists(type, identity(key))) {
                return null;
            }
            entry.stored();
        }
        return object.object();
    }

    /**
     * Reuses or constructs an object, and caches it. Unless {@code creates}, returns null if it is neither alive nor
     * stored.
     */
    private ObjectCache.@Nullable Entry load(
            Activation activation,
            Identity identity,
            Object key,
            @Nullable Function<Object, ?> factory,
            boolean creates) {
        startOutboxSweep(factory);
        ObjectHome home = durables.home(type);
        Object object = home.reusable(identity, activation.replacesProvisional());
        if (object == null) {
            if (!creates && durables.find(type.store(), identity) == null && !home.exists(type, identity)) {
                return null;
            }
            object = activation.run(() -> factory != null ? factory.apply(key) : construct(toKeyType(key)));
        }
        CachedObject adopted =
                home.adopt(object, identity, key, factory != null ? factory : any -> construct(toKeyType(any)));
        if (adopted == null) {
            throw new IllegalStateException(identity + " was requested, but the factory or constructor returned "
                    + Objects.toString(JournalOwner.of(object), "an object that is not durable")
                    + ". Construct that class, and assign the key to its @Key field unchanged");
        }
        ObjectCache.Entry entry = new ObjectCache.Entry(entries, key, adopted);
        if (isCached) {
            cache.add(entry);
        }
        return entry;
    }

    /** Constructs an object with the registered factory, or else with the constructor that takes the key. */
    Object construct(Object key) {
        Function<Object, ?> factory = registeredFactory;
        if (factory != null) {
            return factory.apply(key);
        }
        if (constructor == null) {
            throw new IllegalArgumentException(type.type().getName()
                    + (hasKey()
                            ? " " + KeyConstructors.missing(type.type())
                                    + ". Pass a factory, or set one with Checkpoints.register"
                            : " has no constructor without parameters. Pass a factory"));
        }
        try {
            return hasKey() ? constructor.newInstance(key) : constructor.newInstance();
        } catch (ReflectiveOperationException e) {
            Throwable cause = e.getCause();
            if (cause instanceof Error error) {
                throw error;
            }
            if (cause instanceof RuntimeException unchecked) {
                throw unchecked;
            }
            throw new IllegalStateException(
                    "The constructor of " + identity(key) + " failed", cause == null ? e : cause);
        }
    }

    /**
     * Returns an object that is requested during its own loading, as by an {@code @AfterRecovery} method. Waiting would
     * block this thread forever.
     */
    private Object beingLoaded(Identity identity) {
        DurableObject durable = durables.find(type.store(), identity);
        Object object = durable == null ? null : durable.context().proxy();
        if (object == null) {
            throw new IllegalStateException(
                    identity + " is requested by its own factory or constructor. Use new in the factory");
        }
        return object;
    }

    // ---- removing

    /** Removes an object, at once or with the transaction of this thread; returns whether it existed. */
    public boolean remove(Object key) {
        ObjectHome home = durables.home(type);
        if (runningTransaction() == null) {
            CheckpointWriter.checkOutsideCalls();
            // As with calls, a removal by a factory belongs to the construction, which no rollback undoes.
            if (CheckpointGate.expectsTransactions()
                    && type.joinsTransactions(durables.environment())
                    && !Activation.isActive()) {
                OuterTransactionScope.join(removalGate());
            }
        }
        AtomicUnit unit = runningTransaction(); // Joining a database transaction has begun one, if there was none.
        return unit == null
                ? home.remove(type, identity(key))
                : home.removeInTransaction(identity(key), unit, () -> get(key, null, /* creates= */ false));
    }

    private static @Nullable AtomicUnit runningTransaction() {
        return UndoLog.current() == null ? null : AtomicUnit.current();
    }

    /** Returns a gate for {@link #remove}. Joining a transaction needs a gate, and this class is not woven. */
    private CheckpointGate removalGate() {
        CheckpointGate gate = removalGate;
        if (gate == null) {
            gate = CheckpointGate.ofAttempts(
                    MethodHandles.lookup(), "remove", "(Ljava/lang/Object;)Z", /* withArguments= */ false);
            removalGate = gate;
        }
        return gate;
    }

    // ---- keys

    /** Returns the first stored keys that follow a given one. */
    public List<String> keys(String after, int limit) {
        return durables.home(type).keys(type, after, limit);
    }

    /** Returns the identity for a key or its text. */
    public Identity identity(Object key) {
        return new Identity(type.name(), hasKey() ? type.text(toKeyType(key)) : null);
    }

    /** Converts a key, which may be given as text or as another kind of number, to the type of the key field. */
    private Object toKeyType(Object key) {
        if (keyType.isInstance(key)) {
            return key;
        }
        try {
            if (key instanceof String
                    || (keyType != String.class && (key instanceof Number || key instanceof Character))) {
                return KeyConstructors.parse(keyType, key.toString());
            }
        } catch (IllegalArgumentException | IndexOutOfBoundsException unparsable) {
            // Fall through to the exception below.
        }
        throw new IllegalArgumentException("The @Key of " + type.type().getName() + " is a " + keyType.getSimpleName()
                + ", but the " + key.getClass().getSimpleName() + " " + key
                + " was passed. Pass a key of that type, or its text");
    }

    // ---- the outboxes of unloaded objects

    /** Starts delivering the outbox messages of unloaded objects, as soon as it is known how to construct them. */
    private void startOutboxSweep(@Nullable Function<Object, ?> factory) {
        boolean canConstruct = factory != null || constructor != null;
        if (replicated || OutboxFields.of(type).isEmpty() || sweep.get() != null || !canConstruct) {
            return;
        }
        // A factory that is passed to get takes precedence, so the sweep passes none once one is registered.
        OutboxSweep created = new OutboxSweep(
                durables.home(type),
                durables.environment(),
                type,
                key -> get(toKeyType(key), registeredFactory != null ? null : factory, /* creates= */ false));
        if (sweep.compareAndSet(null, created)) {
            created.start();
        }
    }

    /** Stops the sweep if the objects are in the given store. The next load starts another one. */
    void stopSweepIn(String store) {
        OutboxSweep running = type.store().equals(store) ? sweep.getAndSet(null) : null;
        if (running != null) {
            running.stop();
        }
    }
}
