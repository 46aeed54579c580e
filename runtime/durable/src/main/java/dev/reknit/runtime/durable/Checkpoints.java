package dev.reknit.runtime.durable;

import dev.reknit.RefusedCallException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.checkpoint.CheckpointReason;
import dev.reknit.runtime.durable.checkpoint.CheckpointWriter;
import dev.reknit.runtime.durable.lifecycle.DurableClass;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.durable.lifecycle.Durables;
import dev.reknit.runtime.durable.lifecycle.Handover;
import dev.reknit.runtime.durable.lifecycle.KeyedObjects;
import dev.reknit.runtime.durable.replica.ReplicatedObject;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.Listener;
import dev.reknit.runtime.state.UndoLog;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What a program does with its durable objects besides using them. All methods are about objects of classes that are {@link
 * dev.reknit.Checkpointed} as a whole, and throw {@link IllegalArgumentException} for others. Safe for use by several threads.
 *
 * <pre>{@code
 * Checkpoints.checkpoint(book);                      // now, and waits for it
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
     * @param key the key, or its text as {@link #keys} returns it
     * @throws IllegalArgumentException if the class or the key is not of that kind
     * @throws dev.reknit.StateRecoveryException if the saved state cannot be recovered
     * @throws dev.reknit.runtime.store.StoreException if the store cannot be opened or read
     */
    public static <T> T get(Class<T> type, Object key) {
        return type.cast(Objects.requireNonNull(keyed(type).get(Objects.requireNonNull(key, "key"), null, true)));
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
        return type.cast(
                Objects.requireNonNull(keyed(type).get(Objects.requireNonNull(key, "key"), untyped(factory), true)));
    }

    /** As {@link #get(Class, Object)}, but creates nothing: the result is empty unless the object is saved or live. */
    public static <T> Optional<T> find(Class<T> type, Object key) {
        return Optional.ofNullable(type.cast(keyed(type).get(Objects.requireNonNull(key, "key"), null, false)));
    }

    /** As {@link #find(Class, Object)}, with a factory as for {@link #get(Class, Object, Function)}. */
    public static <T, K> Optional<T> find(Class<T> type, K key, Function<? super K, ? extends T> factory) {
        return Optional.ofNullable(
                type.cast(keyed(type).get(Objects.requireNonNull(key, "key"), untyped(factory), false)));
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
     * @return whether the object existed
     * @throws IllegalStateException if called within a checkpointed call
     * @throws dev.reknit.runtime.store.StoreException if the store cannot be written
     */
    public static boolean remove(Class<?> type, Object key) {
        checkApart();
        Identity identity = keyed(type).identity(Objects.requireNonNull(key, "key"));
        return Durables.of(Environment.current()).remove(DurableGate.type(type), identity);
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
        KeyedObjects unused = keyed(type);
        return Durables.of(Environment.current()).keys(DurableGate.type(type), after, limit);
    }

    private static KeyedObjects keyed(Class<?> type) {
        Durables durables = Durables.of(Environment.current());
        KeyedObjects known = durables.keyedIfUsed(type);
        return known != null ? known : durables.keyed(DurableGate.type(type));
    }

    @SuppressWarnings("unchecked") // It is passed the caller's key, or one of the type of the @Key field.
    private static Function<Object, ?> untyped(Function<?, ?> factory) {
        return (Function<Object, ?>) Objects.requireNonNull(factory, "factory");
    }

    /**
     * Writes a checkpoint and waits until it is safe. An interrupt does not end the waiting, and is kept.
     *
     * @throws IllegalStateException if it is called within a checkpointed call, which would have to wait for itself; or the object's saved state was
     *     not recovered
     * @throws dev.reknit.CheckpointDeadlockException if it would wait for a call that needs a lock which this thread holds
     * @throws dev.reknit.StateCaptureException if there is something that cannot be saved
     * @throws dev.reknit.runtime.store.StoreException if it cannot be written; the checkpoints before are as they were, the journal
     *     goes on, and the object can be used as before
     */
    public static void checkpoint(Object object) {
        checkApart();
        join(request(object));
    }

    /**
     * Has a checkpoint written by another thread.
     *
     * @return completes when it is safe, or with what {@link #checkpoint} would throw
     */
    public static CompletableFuture<@Nullable Void> request(Object object) {
        ReplicatedObject replicated = ReplicatedObject.of(object);
        if (replicated != null) {
            return CompletableFuture.runAsync(replicated.store()::save);
        }
        return Handover.whileHere(object, () -> durable(object).request(CheckpointReason.ASKED, true));
    }

    /**
     * Writes a checkpoint of each durable object of the environment that was changed since its last one, and waits for them.
     *
     * @return how many objects there are
     * @throws IllegalStateException if it is called within a checkpointed call
     * @throws dev.reknit.FaultToleranceException what the first that could not be written threw, with the others suppressed; all others are
     *     written
     */
    public static int checkpointAll() {
        checkApart();
        return checkpointAll(Durables.of(Environment.current()).all());
    }

    /**
     * As {@link #checkpointAll()}, for the objects of one store.
     *
     * @throws IllegalArgumentException if no store of that name is open
     */
    public static int checkpointAll(String store) {
        checkApart();
        List<DurableObject> known = Durables.of(Environment.current()).aliveIn(store);
        if (known == null) {
            throw new IllegalArgumentException("No store " + store + " is open");
        }
        return checkpointAll(known);
    }

    /** @hidden Internal; not part of the API. */
    public static int checkpointAll(List<DurableObject> durables) {
        List<CompletableFuture<@Nullable Void>> under = new ArrayList<>();
        for (DurableObject each : durables) {
            if (each.state() == DurableObject.State.READY) {
                under.add(each.request(CheckpointReason.ASKED, false));
            }
        }
        RuntimeException failure = null;
        for (CompletableFuture<@Nullable Void> each : under) {
            try {
                join(each);
            } catch (RuntimeException one) {
                failure = failure == null ? one : failure;
                if (failure != one) {
                    failure.addSuppressed(one);
                }
            }
        }
        if (failure != null) {
            throw failure;
        }
        return under.size();
    }

    /**
     * Has a checkpoint written each time when Reknit tells of an event, if the object was changed since the last one; as long as the object
     * is alive.
     *
     * @param when is asked for each event of the environment, on the thread that it happens on, so it should be quick
     */
    public static void on(Object object, EventTest when) {
        WeakReference<Object> reference = new WeakReference<>(object);
        Environment environment = durable(object).store().environment();
        environment.add(new Listener() {
            @Override
            public void on(Event event) {
                Object alive = reference.get();
                DurableObject durable = alive == null ? null : DurableObject.of(alive); // A reload replaces it.
                if (durable == null || durable.isGone()) {
                    environment.remove(this);
                } else if (when.test(event)) {
                    var unused = durable.request(CheckpointReason.EVENT, false);
                }
            }
        });
    }

    /** Which events are meant. */
    @FunctionalInterface
    public interface EventTest {
        /** Whether an event is. */
        boolean test(Event event);
    }

    /**
     * Gives an object of a class with {@link dev.reknit.Recover#MANUAL} its saved state; does nothing if it has it.
     *
     * @throws dev.reknit.StateRecoveryException if that cannot be done; nothing of the object is saved then
     * @throws dev.reknit.runtime.store.StoreException if the store cannot be read; the same
     */
    public static void recover(Object object) {
        DurableObject durable = durable(object);
        durable.recover(Objects.requireNonNull(durable.object()));
    }

    /**
     * Gives up an object: what it has is saved, and another object may be constructed with its name and key, which goes on from there. For objects that
     * a program makes for a moment, such as one for each request; for others there is no need, since what nobody refers to is saved and collected. Does
     * nothing for an object that was given up before.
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
     * <p>From then on, calls that change the object are taken back and throw {@link IllegalStateException}, also those of other threads.
     * Before, it waits until each {@link Outbox} of the object is empty, its handler throws, or 30 seconds have passed.
     *
     * @throws IllegalStateException if it is called within a checkpointed call
     * @throws dev.reknit.StateCaptureException if there is something that cannot be saved; nothing has changed
     * @throws dev.reknit.runtime.store.StoreException if it cannot be saved; nothing has changed
     */
    public static void release(Object object) {
        ReplicatedObject replicated = ReplicatedObject.of(object);
        if (replicated != null) {
            checkApart();
            replicated.release();
            return;
        }
        DurableObject durable = durable(object);
        checkApart();
        boolean unused = Handover.whileHere(object, () -> {
            durable(object).release(object);
            return true;
        });
        Durables.of(durable.store().environment()).letGo(durable.type(), durable.identity());
    }

    /**
     * The keys of the objects of a class that the store has something of, whether they are alive or not, sorted as texts. As {@code
     * toString} of the {@link dev.reknit.Key} gives them, or {@code name} of an enum.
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
                    + " has no @Key, so that there is one object of it at most; allowed: a class with a @Key");
        }
        return Durables.of(Environment.current()).keys(durable);
    }

    /**
     * Deletes objects for good, whether they are alive or not: when it returns, nothing of them is in any file of their store, neither in checkpoints nor in
     * the journal, their keys included, and nothing comes back after a crash. Other objects go on meanwhile. An object that is constructed with such a key
     * later begins anew. Calls that change a deleted one are taken back and throw {@link IllegalStateException}.
     *
     * <p>It reads the whole log and writes anew what has something of them, so many keys at once are better than one after the other. What other
     * objects, copies of the folder, and the free space of the disk have of it stays.
     *
     * <pre>{@code
     * Checkpoints.delete(Cart.class, "ann");
     * }</pre>
     *
     * @param keys of the objects, or as {@link #keys} gives them; none for a class without {@link dev.reknit.Key}
     * @throws IllegalArgumentException if the class is not durable, or has a key and none is given, or the other way round
     * @throws IllegalStateException if it is called within a checkpointed call
     * @throws dev.reknit.runtime.store.StoreException if it cannot be done. If it was begun, the objects are gone, and the next start, or another call, goes on with it
     */
    public static void delete(Class<?> type, Object... keys) {
        DurableClass durable = DurableGate.type(type);
        if ((durable.key() == null) != (keys.length == 0)) {
            throw new IllegalArgumentException(type.getName()
                    + (durable.key() == null
                            ? " has no @Key; allowed: no key"
                            : " has a @Key; allowed: one key or more"));
        }
        checkApart();
        List<@Nullable String> texts = new ArrayList<>();
        for (Object each : keys) {
            texts.add(durable.text(each));
        }
        if (keys.length == 0) {
            texts.add(null);
        }
        Durables.of(Environment.current()).delete(durable, texts);
    }

    /** How things stand. */
    public static CheckpointStatus status(Object object) {
        return CheckpointStatus.of(durable(object));
    }

    /** How things stand with each durable object of the environment that is alive. */
    public static List<CheckpointStatus> statuses() {
        return Durables.of(Environment.current()).all().stream()
                .map(CheckpointStatus::of)
                .toList();
    }

    private static DurableObject durable(Object object) {
        DurableObject durable = DurableObject.of(object);
        if (ReplicatedObject.of(object) != null) {
            throw new IllegalArgumentException(
                    object.getClass().getName()
                            + " is on several machines, and has no status or trigger of its own; its store saves all objects at a time");
        }
        if (durable == null) {
            throw new IllegalArgumentException(
                    object.getClass().getName() + " is not durable; allowed: objects of woven"
                            + " classes that are annotated with @Checkpointed, from the end of their constructors on");
        }
        return durable;
    }

    private static void checkApart() {
        if (UndoLog.current() != null) {
            throw new RefusedCallException(
                    "Within a checkpointed call one cannot wait for a checkpoint, which waits for the"
                            + " call, nor release or delete an object. Do that after the call; Checkpoints.request has a checkpoint written without waiting");
        }
    }

    /** @hidden Internal; not part of the API. */
    public static void join(CompletableFuture<@Nullable Void> future) {
        CheckpointWriter.await(future);
        try {
            future.join();
        } catch (CompletionException thrown) {
            if (thrown.getCause() instanceof RuntimeException failure) {
                throw failure;
            }
            throw thrown;
        }
    }
}
