package dev.reknit.runtime.durable;

import dev.reknit.RefusedCallException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.checkpoint.CheckpointReason;
import dev.reknit.runtime.durable.checkpoint.CheckpointWriter;
import dev.reknit.runtime.durable.lifecycle.DurableClass;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.durable.lifecycle.DurableStore;
import dev.reknit.runtime.durable.lifecycle.Durables;
import dev.reknit.runtime.durable.replica.ReplicatedObject;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.Listener;
import dev.reknit.runtime.state.UndoLog;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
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
        return durable(object).request(CheckpointReason.ASKED, true);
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
        DurableStore known = Durables.of(Environment.current()).known(store);
        if (known == null) {
            throw new IllegalArgumentException("No store " + store + " is open");
        }
        return checkpointAll(known.durables());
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
        WeakReference<DurableObject> reference = new WeakReference<>(durable(object));
        Environment environment = durable(object).store().environment();
        environment.add(new Listener() {
            @Override
            public void on(Event event) {
                DurableObject durable = reference.get();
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
        durable.release(object);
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
