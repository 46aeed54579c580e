package dev.reknit.cluster.internal.state;

import dev.reknit.StateCaptureException;
import dev.reknit.cluster.internal.protocol.Protocol;
import dev.reknit.runtime.store.ReplicatedStore.Replica;
import dev.reknit.runtime.time.Daemons;
import dev.reknit.runtime.time.SystemTime;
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
 * Manages an instance that the application has constructed. The state machine never blocks on the instance's lock:
 * while a reader holds the lock, tasks are queued here, and a worker thread runs them in order. The lock order is the
 * instance's lock, then the monitor of the {@link ReplicatedState}, which guards this class.
 *
 * <p>The worker also runs <i>proposals</i>, which execute calls tentatively and keep the instance's lock while they
 * wait for the log. Proposals run without the monitor, and the lock is released between them so that readers get their
 * turn.
 *
 * <p>A keyed instance is held weakly unless it has unsaved calls, so it is passivated once nothing refers to it.
 */
public final class LiveReplica {
    /**
     * How long to wait for the instance's lock. The time is long enough for an ordinary read to finish, because waiting
     * is cheaper than handing the task to a worker.
     */
    private static final long LOCK_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /** How long the calls of other members wait for a worker that a method of the application keeps from the lock. */
    private static final long BLOCKED_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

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
    private @Nullable Consumer<Replica> proposal;

    /** Whether a worker holds the instance's lock. */
    private volatile boolean working;

    /** The time at which the last worker was started. */
    private volatile long startedNanos;

    /** The call that a proposal is executing; null if there is none. */
    private volatile @Nullable Execution execution;

    /** The state that the constructor left; null until it is needed, or if it cannot be encoded. */
    private volatile byte @Nullable [] initial;

    /** Whether the instance holds a state from the cluster rather than its initial state. */
    private volatile boolean loaded;

    /** The log index at which the application first used the instance as an existing object. */
    private volatile long usedAt = Long.MAX_VALUE;

    private record Execution(long place, long sinceNanos) {}

    LiveReplica(Replica replica, Object monitor) {
        this.monitor = monitor;
        this.reference = new WeakReference<>(replica);
        this.pinned = replica;
        unpin();
    }

    /** Returns the instance, or null if it was garbage-collected. */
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

    Object monitor() {
        return monitor;
    }

    /** Runs a task under the instance's lock: immediately if the lock is free, otherwise on a worker. */
    void submit(Consumer<Replica> task) {
        Replica replica = get();
        if (replica != null && (isBusy() || !replica.tryExclusively(LOCK_NANOS, () -> task.accept(replica)))) {
            backlog.add(task);
            startWorker(replica);
        }
    }

    /**
     * Runs a proposal on a worker, after the queued tasks. The proposal replaces any earlier proposal that has not
     * started.
     */
    void propose(Consumer<Replica> task) {
        Replica replica = get();
        if (replica != null) {
            proposal = task;
            startWorker(replica);
        }
    }

    private void startWorker(Replica replica) {
        if (!isBusy()) {
            // Once the instance is busy, only a worker ends that. So both its start and its work are repeated.
            Runnable worker = Daemons.supervised(() -> replica.exclusively(() -> work(replica)));
            Runnable start = Daemons.supervised(SystemTime.INSTANCE, () -> WORKERS.execute(worker));
            startedNanos = System.nanoTime();
            drained = new CompletableFuture<>();
            start.run();
        }
    }

    private void work(Replica replica) {
        working = true;
        try {
            Consumer<Replica> task;
            synchronized (monitor) {
                runBacklog(replica);
                task = proposal;
                proposal = null;
            }
            if (task != null) {
                task.accept(replica);
            }
        } finally {
            execution = null;
            try {
                drain(replica);
            } finally {
                working = false;
            }
        }
    }

    /** Runs the queued tasks, and leaves a proposal to a worker. The caller holds the instance's lock. */
    void drain(Replica replica) {
        synchronized (monitor) {
            runBacklog(replica);
            drained.complete(true);
            if (proposal != null) {
                startWorker(replica);
            }
        }
    }

    private void runBacklog(Replica replica) {
        while (!backlog.isEmpty()) {
            backlog.remove().accept(replica);
        }
    }

    boolean isBusy() {
        return !drained.isDone();
    }

    /** Returns whether a worker holds the instance's lock. Needs no lock. */
    public boolean isWorking() {
        return working;
    }

    /** Returns whether a worker holds the instance's lock, or was started a moment ago. Needs no lock. */
    public boolean isAdvancing() {
        return working || (isBusy() && System.nanoTime() - startedNanos < BLOCKED_NANOS);
    }

    /** Returns whether tasks wait for a method of the application to release the instance's lock. Needs no lock. */
    public boolean isBlocked() {
        return isBusy() && !working;
    }

    /**
     * Records the place of the call that a proposal is about to execute; the place is {@link Decisions#NONE} after the
     * last call.
     */
    void executing(long place) {
        execution = place == Decisions.NONE ? null : new Execution(place, System.nanoTime());
    }

    /** Returns the call that a proposal has been executing for longer than a limit, or {@link Decisions#NONE}. */
    long hangingCall(long limitNanos) {
        Execution current = execution;
        return current != null && System.nanoTime() - current.sinceNanos > limitNanos ? current.place : Decisions.NONE;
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
                // The initial state is needed only by reset(), which reports the failure.
            }
        }
        loaded = true;
        replica.load(state);
    }

    /** Returns the initial state if the instance is known to hold it, otherwise null. Needs no lock. */
    public byte @Nullable [] initialIfHeld(Replica replica) {
        return loaded || isBusy() || replica.isSpoiled() ? null : initial;
    }

    /** Returns whether the instance holds a state from the cluster, or may be about to load one. Needs no lock. */
    public boolean mayBeLoaded() {
        return isBusy() || loaded;
    }

    /**
     * Restores and returns the initial state. The caller holds the instance's lock.
     *
     * @param successor replaces the initial state of an object that was removed; null to keep the original initial
     *     state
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

    /**
     * Returns whether the instance existed at the time of a call. If not, the instance is only catching up on the call,
     * possibly with newer code than the caller had.
     */
    boolean existedAt(long millis) {
        return millis >= constructedMillis - Protocol.CLOCK_TOLERANCE_MILLIS;
    }

    public void used(long index) {
        if (index < usedAt) {
            usedAt = index;
        }
    }

    /**
     * Returns whether the application used the instance before a log entry. A lagging member may apply a removal that
     * had already returned before the instance was constructed.
     */
    boolean wasUsedBefore(long index) {
        return usedAt < index;
    }
}
