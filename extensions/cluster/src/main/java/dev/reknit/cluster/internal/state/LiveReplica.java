package dev.reknit.cluster.internal.state;

import dev.reknit.StateCaptureException;
import dev.reknit.cluster.internal.protocol.Protocol;
import dev.reknit.runtime.store.ReplicatedStore.Replica;
import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An instance that the application has constructed. The state machine never waits for its lock: while a reader holds
 * it, tasks queue up here, and a worker runs them in order. The lock order is the instance's lock, then the monitor of
 * the {@link ReplicatedState}, which guards this class.
 *
 * <p>A keyed instance is held weakly unless it has unsaved calls, so it is passivated once nothing refers to it.
 */
public final class LiveReplica {
    /** Outlasts an ordinary read, which is cheaper than a hand-over to a worker. */
    private static final long LOCK_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private static final CompletableFuture<Boolean> IDLE = CompletableFuture.completedFuture(true);
    private static final Executor WORKERS = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "reknit-cluster-backlog");
        thread.setDaemon(true);
        return thread;
    });

    private final Object monitor;
    private final WeakReference<Replica> reference;
    private final Deque<Consumer<Replica>> backlog = new ArrayDeque<>(0);
    private final long constructedMillis = System.currentTimeMillis();
    private @Nullable Replica pinned;
    private volatile CompletableFuture<Boolean> drained = IDLE;

    /** The state that the constructor left; null until it is needed, or if it cannot be encoded. */
    private volatile byte @Nullable [] initial;

    /** Whether it holds a state of the cluster rather than the initial one. */
    private volatile boolean loaded;

    /** The log index at which the application first used it as an existing object. */
    private volatile long usedAt = Long.MAX_VALUE;

    LiveReplica(Replica replica, Object monitor) {
        this.monitor = monitor;
        this.reference = new WeakReference<>(replica);
        this.pinned = replica;
        unpin();
    }

    /** Returns null if the instance was collected. */
    @Nullable
    public Replica get() {
        return reference.get();
    }

    void pin() {
        pinned = get();
    }

    void unpin() {
        if (pinned != null && pinned.member().key() != null) {
            pinned = null;
        }
    }

    /** Runs a task with the instance's lock: now if that is free, otherwise later. */
    void submit(Consumer<Replica> task) {
        Replica replica = get();
        if (replica != null && (isBusy() || !replica.tryExclusively(LOCK_NANOS, () -> task.accept(replica)))) {
            boolean unused = defer(task);
        }
    }

    /** Runs a task with the instance's lock on a worker. Returns false if the instance was collected. */
    boolean defer(Consumer<Replica> task) {
        Replica replica = get();
        if (replica == null) {
            return false;
        }
        backlog.add(task);
        if (!isBusy()) {
            drained = new CompletableFuture<>();
            WORKERS.execute(() -> replica.exclusively(() -> drain(replica)));
        }
        return true;
    }

    /** Runs the queued tasks. The caller holds the instance's lock. */
    void drain(Replica replica) {
        synchronized (monitor) {
            while (!backlog.isEmpty()) {
                backlog.remove().accept(replica);
            }
            drained.complete(true);
        }
    }

    boolean isBusy() {
        return !drained.isDone();
    }

    /** Waits for the tasks queued so far. Returns false on a timeout or interrupt. Needs no lock. */
    public boolean awaitBacklog(long nanos) {
        try {
            return drained.get(nanos, TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException stillBusy) {
            return false;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Loads a state of the cluster, and keeps the initial one in case the object is removed. */
    void load(Replica replica, byte[] state) {
        if (!loaded && initial == null) {
            try {
                initial = replica.save();
            } catch (StateCaptureException onlyNeededAfterRemoval) {
                // reset() reports it.
            }
        }
        loaded = true;
        replica.load(state);
    }

    /** Returns the initial state if the instance is known to hold it, otherwise null. Needs no lock. */
    public byte @Nullable [] initialIfHeld(Replica replica) {
        return loaded || isBusy() || replica.isSpoiled() ? null : initial;
    }

    /** Returns whether it holds a state of the cluster, or may be about to. Needs no lock. */
    public boolean mayBeLoaded() {
        return isBusy() || loaded;
    }

    /**
     * Restores and returns the initial state. The caller holds the instance's lock.
     *
     * @param successor replaces the initial state of an object that was removed; null to keep that
     */
    public byte[] reset(Replica replica, byte @Nullable [] successor) {
        drain(replica);
        byte[] state = loaded && successor != null ? successor : initial;
        if (state != null) {
            replica.load(state);
        } else if (loaded) {
            throw new IllegalStateException(replica + " was removed, and the state that its constructor creates cannot"
                    + " be saved. Release it and construct it again");
        } else {
            state = replica.save();
        }
        initial = state;
        loaded = false;
        return state;
    }

    /** Returns false for a call that it only catches up on, possibly with newer code than the caller had. */
    boolean existedAt(long millis) {
        return millis >= constructedMillis - Protocol.CLOCK_TOLERANCE_MILLIS;
    }

    public void used(long index) {
        if (index < usedAt) {
            usedAt = index;
        }
    }

    /** A member that lags may apply a removal that had returned before the instance was constructed. */
    boolean wasUsedBefore(long index) {
        return usedAt < index;
    }
}
