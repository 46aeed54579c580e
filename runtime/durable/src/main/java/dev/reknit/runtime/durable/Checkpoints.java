package dev.reknit.runtime.durable;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.checkpoint.CheckpointReason;
import dev.reknit.runtime.durable.commit.ReadSet;
import dev.reknit.runtime.durable.compaction.Compactor;
import dev.reknit.runtime.durable.context.CheckpointWriter;
import dev.reknit.runtime.durable.context.DurableClass;
import dev.reknit.runtime.durable.context.MovableObject;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.durable.lifecycle.DurableStore;
import dev.reknit.runtime.durable.lifecycle.ObjectHome;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.durable.registry.Durables;
import dev.reknit.runtime.durable.registry.KeyedObjects;
import dev.reknit.runtime.durable.replica.ReplicatedObject;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.Listener;
import dev.reknit.runtime.state.ReadLog;
import dev.reknit.runtime.time.Daemons;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Loads, checkpoints, releases and deletes durable objects, which are instances of {@link dev.reknit.Checkpointed}
 * classes. The methods throw {@link IllegalArgumentException} for any other object or class. Thread-safe.
 *
 * <pre>{@code
 * Checkpoints.checkpoint(book);                      // waits until it is durable
 * Checkpoints.request(book).thenRun(backup::start);  // without waiting
 * Checkpoints.on(book, event -> event.kind() == Kind.CIRCUIT_BREAKER_OPENED);
 * }</pre>
 */
public final class Checkpoints {
    private Checkpoints() {}

    /**
     * Returns the one live object with a key. Loads it from the store, or creates it if the store has none. Concurrent
     * callers get the same object, which is loaded once.
     *
     * <pre>{@code
     * Checkpoints.get(Cart.class, user).add(article);
     * }</pre>
     *
     * <p>Do not {@link #release} the object. A bounded cache keeps it in memory, and passivates it when it is idle. A
     * reference stays valid for as long as the application holds it. A new object is saved by its first change.
     *
     * @param type a class with a {@link dev.reknit.Key}, and either a constructor that takes only the key or a
     *     {@linkplain #register registered} factory
     * @param key the key, or its string form as {@link #keys} returns it
     * @throws IllegalArgumentException if the class or the key is not of that kind
     * @throws dev.reknit.StateRecoveryException if the saved state cannot be recovered
     * @throws dev.reknit.runtime.store.StoreException if the store cannot be opened or read
     */
    public static <T> T get(Class<T> type, Object key) {
        return type.cast(Objects.requireNonNull(
                keyed(type).get(Objects.requireNonNull(key, "key"), /* factory= */ null, /* creates= */ true)));
    }

    /**
     * As {@link #get(Class, Object)}, with a factory that constructs the object each time it has to be loaded.
     *
     * <pre>{@code
     * Checkpoints.get(Cart.class, user, key -> new Cart(key, prices)).add(article);
     * }</pre>
     *
     * @param factory constructs the object for the key that it is passed. If the class has an {@link Outbox}, it is
     *     also called for other keys, to deliver their pending messages
     * @throws IllegalStateException if the factory returns an object with another key
     */
    public static <T, K> T get(Class<T> type, K key, Function<? super K, ? extends T> factory) {
        return type.cast(Objects.requireNonNull(
                keyed(type).get(Objects.requireNonNull(key, "key"), untyped(factory), /* creates= */ true)));
    }

    /**
     * As {@link #get(Class, Object)}, for the only object of a class that has no {@link dev.reknit.Key}. It has the
     * same saved state as the object that {@code new} recovers, but all processes of a shared store can use it.
     *
     * <pre>{@code
     * Stock stock = Checkpoints.singleton(Stock.class);
     * }</pre>
     *
     * @throws IllegalArgumentException if the class has a key, or no constructor without parameters
     */
    public static <T> T singleton(Class<T> type) {
        return type.cast(Objects.requireNonNull(
                keyless(type).get(KeyedObjects.NO_KEY, /* factory= */ null, /* creates= */ true)));
    }

    /** As {@link #singleton(Class)}, with a factory that constructs the object each time it has to be loaded. */
    public static <T> T singleton(Class<T> type, Supplier<? extends T> factory) {
        Objects.requireNonNull(factory, "factory");
        return type.cast(Objects.requireNonNull(
                keyless(type).get(KeyedObjects.NO_KEY, _ -> factory.get(), /* creates= */ true)));
    }

    /**
     * As {@link #get(Class, Object)}, but creates nothing. For this method, as for {@link #keys(Class)}, an object
     * exists from its first journaled call that returns, or from its first change. A transaction also finds the new objects that it has locked.
     */
    public static <T> Optional<T> find(Class<T> type, Object key) {
        return Optional.ofNullable(type.cast(
                keyed(type).get(Objects.requireNonNull(key, "key"), /* factory= */ null, /* creates= */ false)));
    }

    /** As {@link #find(Class, Object)}, with a factory as for {@link #get(Class, Object, Function)}. */
    public static <T, K> Optional<T> find(Class<T> type, K key, Function<? super K, ? extends T> factory) {
        return Optional.ofNullable(
                type.cast(keyed(type).get(Objects.requireNonNull(key, "key"), untyped(factory), /* creates= */ false)));
    }

    /**
     * Sets the factory that constructs the objects of a class when they are loaded, until the stores are closed. Also
     * starts to deliver the pending {@link Outbox} messages of its passive objects, so call it at startup.
     *
     * <pre>{@code
     * Checkpoints.register(Cart.class, (String user) -> new Cart(user, prices));
     * }</pre>
     *
     * @param <K> the type of the {@link dev.reknit.Key} field
     */
    public static <T, K> void register(Class<T> type, Function<K, ? extends T> factory) {
        keyed(type).register(untyped(factory));
    }

    /**
     * Removes an object durably, at the cost of one log record. Compaction reclaims its space later; {@link #delete}
     * erases its bytes at once. Calls that change the removed object throw {@link IllegalStateException}, and the next
     * {@link #get} creates a new one. Its undelivered {@link Outbox} messages are discarded.
     *
     * <p>Within an {@link dev.reknit.Atomic} call, and with {@code joinTransactions} within a database transaction, the
     * removal is part of the transaction. The object is loaded as by {@link #find(Class, Object)}, and locked.
     * For the rest of the call {@code find} is empty, and {@code get} throws.
     *
     * @return whether the object existed
     * @throws IllegalStateException if called within a checkpointed call that is not atomic, or within an atomic call
     *     if the store is replicated
     * @throws dev.reknit.runtime.store.StoreException if the store cannot be written
     */
    public static boolean remove(Class<?> type, Object key) {
        return keyed(type).remove(Objects.requireNonNull(key, "key"));
    }

    /**
     * Returns one page of {@link #keys(Class)}, without loading any object. A key that exists throughout the paging is
     * returned exactly once.
     *
     * @param after the last key of the previous page; null for the first page
     * @param limit the maximum number of keys; a shorter page is the last
     * @throws IllegalArgumentException if the class has no {@code @Key}, or the limit is not positive
     */
    public static List<String> keys(Class<?> type, @Nullable String after, int limit) {
        if (limit < 1) {
            throw new IllegalArgumentException("limit = " + limit + "; allowed: 1 or more");
        }
        KeyedObjects _ = keyed(type); // Throws if the class has no key.
        DurableClass durable = DurableGate.type(type);
        return listed(durable, home -> home.keys(durable, after, limit));
    }

    /** Lists keys, and has an atomic call validate them like any other read. */
    private static <T extends Collection<String>> T listed(DurableClass type, Function<ObjectHome, T> listing) {
        ObjectHome home = home(type);
        T keys = listing.apply(home);
        if (ReadLog.current() != null && !type.isOfRuntime()) {
            List<String> read = List.copyOf(keys);
            ReadSet.listed(
                    type.name(),
                    home.hasOtherWriters(),
                    () -> home.mayChangeKeys(type)
                            || !List.copyOf(listing.apply(home)).equals(read));
        }
        return keys;
    }

    private static ObjectHome home(DurableClass type) {
        return Durables.of(Environment.current()).home(type);
    }

    private static KeyedObjects keyed(Class<?> type) {
        KeyedObjects objects = objects(type);
        if (!objects.hasKey()) {
            throw new IllegalArgumentException(
                    type.getName() + " has no @Key. Add one, or get its only object with Checkpoints.singleton");
        }
        return objects;
    }

    private static KeyedObjects keyless(Class<?> type) {
        KeyedObjects objects = objects(type);
        if (objects.hasKey()) {
            throw new IllegalArgumentException(type.getName() + " has a @Key. Pass a key to Checkpoints.get");
        }
        return objects;
    }

    private static KeyedObjects objects(Class<?> type) {
        Durables durables = Durables.of(Environment.current());
        KeyedObjects known = durables.keyedIfUsed(type);
        return known != null ? known : durables.keyedAtFirstUse(type, DurableGate::type);
    }

    @SuppressWarnings("unchecked") // The factory is passed the caller's key, or a key of the type of the @Key field.
    private static Function<Object, ?> untyped(Function<?, ?> factory) {
        return (Function<Object, ?>) Objects.requireNonNull(factory, "factory");
    }

    /**
     * Writes a checkpoint and waits until it is durable. An interrupt does not end the wait; the interrupt flag is
     * preserved.
     *
     * @throws IllegalStateException if called within a checkpointed call, or if the object has not been recovered
     * @throws dev.reknit.CheckpointDeadlockException if it would wait for a call that needs a lock held by this thread
     * @throws dev.reknit.StateCaptureException if the state contains a value that cannot be saved
     * @throws dev.reknit.runtime.store.StoreException if the checkpoint cannot be written; earlier checkpoints and the
     *     journal stay intact, and the object remains usable
     */
    public static void checkpoint(Object object) {
        CheckpointWriter.checkOutsideCalls();
        join(request(object));
    }

    /**
     * Requests a checkpoint, which is written in the background.
     *
     * @return a future that completes when the checkpoint is durable, or fails with the exception that
     *     {@link #checkpoint} would throw
     */
    public static CompletableFuture<@Nullable Void> request(Object object) {
        ReplicatedObject replicated = ReplicatedObject.of(object);
        if (replicated != null) {
            return CompletableFuture.runAsync(
                    replicated.store()::save,
                    task -> Daemons.create("reknit-checkpoint", task).start());
        }
        return durable(object).checkpointer().request(CheckpointReason.ASKED, /* evenIfUnchanged= */ true);
    }

    /**
     * Checkpoints every live durable object that has changed since its last checkpoint, and waits until the checkpoints
     * are durable.
     *
     * @return the number of objects examined, including unchanged ones
     * @throws IllegalStateException if called within a checkpointed call
     * @throws dev.reknit.FaultToleranceException the first failure, with further ones suppressed; the remaining objects
     *     are still checkpointed
     */
    public static int checkpointAll() {
        CheckpointWriter.checkOutsideCalls();
        return checkpointAll(Durables.of(Environment.current()).all());
    }

    /**
     * As {@link #checkpointAll()}, for the objects of one store.
     *
     * @throws IllegalArgumentException if no store of that name is open
     */
    public static int checkpointAll(String store) {
        CheckpointWriter.checkOutsideCalls();
        List<DurableObject> known = Durables.of(Environment.current()).aliveIn(store);
        if (known == null) {
            throw new IllegalArgumentException(
                    "Store \"" + store + "\" is not open. Check the name, or construct one of its objects first");
        }
        return checkpointAll(known);
    }

    /**
     * Compacts a store now, and waits until the compaction has finished; calls continue meanwhile. This frees the disk
     * space of removed objects, and of the journal as far as backups and shipping no longer need it. Compaction
     * rewrites all packs, and needs disk space for one more copy of them.
     *
     * @param store the store's name, such as {@code "default"}
     * @return the number of bytes by which the store's files have shrunk; 0 if they have not
     * @throws IllegalArgumentException if no single-process store of that name is open; shared and replicated stores
     *     have no packs
     * @throws IllegalStateException if called within a checkpointed call, if the store is read-only, or if long calls
     *     prevent the compaction
     * @throws dev.reknit.runtime.store.StoreException if a file cannot be read or written; no data is lost
     */
    public static long compact(String store) {
        CheckpointWriter.checkOutsideCalls();
        DurableStore known = Durables.of(Environment.current()).known(store);
        if (known == null) {
            throw new IllegalArgumentException(
                    "Store \"" + store
                            + "\" is not open, or is shared or replicated. Check the name, or construct one of its objects first");
        }
        return Compactor.of(known).compactFully();
    }

    /** @hidden Internal; not part of the API. */
    public static int checkpointAll(List<DurableObject> durables) {
        return DurableStore.checkpointAll(durables);
    }

    /**
     * Requests a checkpoint whenever a matching event is published, if the object has changed since its last one. The
     * trigger lasts as long as the object, and does not keep it alive.
     *
     * @param when called for every event on the publishing thread, so it must be quick
     */
    public static void on(Object object, EventTest when) {
        WeakReference<Object> reference = new WeakReference<>(object);
        Environment environment = durable(object).store().environment();
        environment.add(new Listener() {
            @Override
            public void on(Event event) {
                Object alive = reference.get();
                // Look up the DurableObject each time, because a reload replaces it.
                DurableObject durable = alive == null ? null : DurableObject.of(alive);
                if (durable == null || durable.context().isGone()) {
                    environment.remove(this);
                } else if (when.test(event)) {
                    var _ = durable.checkpointer().request(CheckpointReason.EVENT, /* evenIfUnchanged= */ false);
                }
            }
        });
    }

    /** Selects the events that trigger a checkpoint. */
    @FunctionalInterface
    public interface EventTest {
        /** Returns whether the event triggers a checkpoint. */
        boolean test(Event event);
    }

    /**
     * Loads the saved state into an object whose class uses {@link dev.reknit.Recover#MANUAL}. Does nothing if the
     * object is already recovered. After a failure the object is not saved, which protects its stored state.
     *
     * @throws dev.reknit.StateRecoveryException if the saved state cannot be recovered
     * @throws dev.reknit.runtime.store.StoreException if the store cannot be read
     */
    public static void recover(Object object) {
        DurableObject durable = durable(object);
        durable.recover(Objects.requireNonNull(durable.object()));
    }

    /**
     * Saves an object and frees its name and key, so that a new instance can recover its state. Use it for short-lived
     * objects, such as one per request. Without it, an unreachable object is still saved and collected, but later. Does
     * nothing if the object is already released.
     *
     * <pre>{@code
     * Cart cart = new Cart(user);
     * try {
     *     cart.add(article);
     * } finally {
     *     Checkpoints.release(cart);
     * }
     * }</pre>
     *
     * <p>First waits until each {@link Outbox} of the object is empty, its handler throws, or 30 seconds have passed.
     * After the release, calls from any thread that change the object are rolled back and throw
     * {@link IllegalStateException}.
     *
     * @throws IllegalStateException if called within a checkpointed call
     * @throws dev.reknit.StateCaptureException if the state contains a value that cannot be saved; the object is not
     *     released
     * @throws dev.reknit.runtime.store.StoreException if the store cannot be written; the object is not released
     */
    public static void release(Object object) {
        ReplicatedObject replicated = ReplicatedObject.of(object);
        if (replicated != null) {
            CheckpointWriter.checkOutsideCalls();
            replicated.release();
            return;
        }
        DurableObject durable = durable(object);
        CheckpointWriter.checkOutsideCalls();
        MovableObject movable = MovableObject.of(object); // Null unless several processes share it.
        if (movable != null) {
            movable.release();
        } else {
            durable.release(object);
        }
        Durables.of(durable.store().environment()).released(durable.context());
    }

    /**
     * Returns the keys of all stored objects of a class, loaded or not, in string order. Each is the {@code toString()}
     * of the {@link dev.reknit.Key} field, or the {@code name()} of an enum constant.
     *
     * <pre>{@code
     * for (String user : Checkpoints.keys(Cart.class)) {
     *     carts.put(user, new Cart(user));
     * }
     * }</pre>
     *
     * @throws IllegalArgumentException if the class is not durable, or has no {@code @Key}
     * @throws dev.reknit.runtime.store.StoreException if the store cannot be opened
     */
    public static SortedSet<String> keys(Class<?> type) {
        DurableClass durable = DurableGate.type(type);
        if (durable.key() == null) {
            throw new IllegalArgumentException(type.getName()
                    + " has no @Key, so there are no keys to list. Add one, or construct its only object with new");
        }
        return listed(durable, home -> home.keys(durable));
    }

    /**
     * Permanently erases objects, loaded or not. When this method returns, no checkpoint or journal file of the store
     * contains their state or keys, even after a crash. Other objects remain usable meanwhile. An object that is later
     * constructed with a deleted key starts empty. Calls that change a deleted object are rolled back and throw
     * {@link IllegalStateException}.
     *
     * <p>Scans the whole journal and rewrites the affected files, so pass many keys in one call. Data in other objects,
     * backups, copies of the folder and free disk space is not erased.
     *
     * <pre>{@code
     * Checkpoints.delete(Cart.class, "ann");
     * }</pre>
     *
     * @param keys the keys, or their strings as {@link #keys} returns them; none for a class without a
     *     {@link dev.reknit.Key}
     * @throws IllegalArgumentException if the class is not durable, if it has a {@code @Key} and no key is passed, or
     *     if it has none and a key is passed
     * @throws IllegalStateException if called within a checkpointed call
     * @throws dev.reknit.runtime.store.StoreException if the store cannot be written. If erasure has begun, the objects
     *     stay deleted, and the next start or another call completes it
     */
    public static void delete(Class<?> type, Object... keys) {
        DurableClass durable = DurableGate.type(type);
        if ((durable.key() == null) != (keys.length == 0)) {
            throw new IllegalArgumentException(type.getName()
                    + (durable.key() == null
                            ? " has no @Key. Call delete without keys"
                            : " has a @Key. Pass at least one key to delete"));
        }
        CheckpointWriter.checkOutsideCalls();
        List<Identity> identities = new ArrayList<>(keys.length == 0 ? durable.identities(null) : List.of());
        for (Object each : keys) {
            identities.addAll(durable.identities(durable.text(each)));
        }
        home(durable).delete(identities);
    }

    /** Returns the checkpoint status of a durable object. */
    public static CheckpointStatus status(Object object) {
        return CheckpointStatus.of(durable(object));
    }

    /** Returns the checkpoint status of every live durable object. */
    public static List<CheckpointStatus> statuses() {
        return Durables.of(Environment.current()).all().stream()
                .map(CheckpointStatus::of)
                .toList();
    }

    private static DurableObject durable(Object object) {
        DurableObject durable = DurableObject.of(object);
        if (ReplicatedObject.of(object) != null) {
            throw new IllegalArgumentException(object.getClass().getName()
                    + " is replicated, so it has no status, trigger or manual recovery of its own."
                    + " Use Checkpoints.checkpoint to snapshot its store, or Cluster for the status");
        }
        if (durable == null) {
            throw new IllegalArgumentException(
                    object.getClass().getName() + " is not durable. Annotate the class with @Checkpointed,"
                            + " weave it, and pass the object only after its constructor has returned");
        }
        return durable;
    }

    /** @hidden Internal; not part of the API. */
    public static void join(CompletableFuture<@Nullable Void> future) {
        CheckpointWriter.join(future);
    }
}
