package dev.reknit.runtime.lock;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.time.Clock;
import dev.reknit.runtime.time.Daemons;
import dev.reknit.runtime.time.Scheduler.Cancellable;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The lock of one name in this process. Attempts wait in a FIFO queue, and only the first polls the {@link LeaseStore}.
 * The load on the store is therefore independent of the number of waiting threads. Each holder gets its own token.
 *
 * <p>A request is served in these steps:
 *
 * <ol>
 *   <li>{@link #enqueue} queues it. Unless the lock is {@link #busy}, {@link #serveNext} follows at once.
 *   <li>{@link #poll} asks the store on behalf of the first request. If the store refuses or is unavailable,
 *       {@link #pollLater} repeats that with a growing pause, until the request is granted, fails or is withdrawn.
 *   <li>When the lease is released, or the polling request has failed or is withdrawn, {@link #scheduleNext} continues
 *       with the next request.
 * </ol>
 *
 * <p>An event loop never calls the store: its first poll and its release run on the scheduler.
 */
final class NamedLock {
    private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long LONGEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /**
     * After a process has held the lock for consecutive attempts for this long, it pauses until every other process has
     * had time to poll.
     */
    private static final long TURN_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** The length of the pause after {@link #TURN_NANOS}. */
    private static final long GAP_NANOS = LONGEST_PAUSE_NANOS + 2 * FIRST_PAUSE_NANOS;

    private final String name;
    private final LeaseStore store;
    private final Environment environment;

    /** The waiting requests. The monitor guards this and the other fields that are neither final nor volatile. */
    private final Deque<Request> queue = new ArrayDeque<>();

    /** Whether an attempt holds the lock, or is polling for it. */
    private boolean busy;

    /** The renewal of the lease that was acquired last. */
    private volatile @Nullable Renewal currentRenewal;

    /** When this process last began to use the lock, was refused it, or paused; see {@link #TURN_NANOS}. */
    private volatile long turnBeganNanos;

    /** The request whose next poll is scheduled, if any. */
    private @Nullable Request retrying;

    private @Nullable Cancellable scheduledPoll;

    /** Why the latest poll did not get the lock, for the message of a request that times out. */
    private volatile String refusal = "it is held in this process";

    /** The latest release that was left to the scheduler; null if there is none. */
    private volatile @Nullable Runnable scheduledRelease;

    /** An attempt's request for the lock. The future completes when the lock is acquired. */
    final class Request extends CompletableFuture<@Nullable Void> {
        private final long beganNanos = environment.clock().nanoTime();
        private final long maxWaitNanos;
        private final UnaryOperator<RuntimeException> wrapMisconfiguration;
        private final BooleanSupplier isOnEventLoop;
        private @Nullable Lease lease;
        private volatile @Nullable String lostBeforeRelease;

        /** Completes when the scheduler has released the lease; null unless it is to do so. */
        private volatile @Nullable CompletableFuture<@Nullable Void> released;

        private volatile @Nullable Runnable release;

        private Request(
                long maxWaitNanos,
                UnaryOperator<RuntimeException> wrapMisconfiguration,
                BooleanSupplier isOnEventLoop) {
            this.maxWaitNanos = maxWaitNanos;
            this.wrapMisconfiguration = wrapMisconfiguration;
            this.isOnEventLoop = isOnEventLoop;
        }

        /** Returns the release that was left to the scheduler; null if there is none. */
        @Nullable
        CompletableFuture<?> scheduledRelease() {
            return released;
        }

        /** Makes the release that was left to the scheduler on this thread. */
        void releaseNow() {
            Objects.requireNonNull(release).run();
        }

        /** Returns how much longer this request may wait. Time spent in calls to the store counts as waiting. */
        long remainingNanos() {
            return Math.max(0, maxWaitNanos - (environment.clock().nanoTime() - beganNanos));
        }

        /** Returns the reason if releasing the lock revealed that it had been lost. */
        @Nullable
        String lostBeforeRelease() {
            return lostBeforeRelease;
        }

        /** Returns the lease; null until it is acquired. */
        @Nullable
        Lease lease() {
            return lease;
        }

        /** Releases the lease, or withdraws the request. Call it once. */
        void end() {
            if (cancel(false)) {
                withdrawn(this);
            } else if (lease != null && !isCompletedExceptionally()) {
                lease.release();
            }
        }

        /** Withdraws the request, and completes it with a failure. */
        void fail(Throwable failure) {
            if (completeExceptionally(failure)) {
                withdrawn(this);
            }
        }
    }

    NamedLock(String name, LeaseStore store, Environment environment) {
        this.name = name;
        this.store = store;
        this.environment = environment;
    }

    /**
     * Creates an attempt's request for the lock, for {@link #enqueue}.
     *
     * @param wrapMisconfiguration converts the exception of a misconfigured store into the failure of the request
     * @param isOnEventLoop whether the current thread must leave the release to the scheduler
     */
    Request request(
            long maxWaitNanos, UnaryOperator<RuntimeException> wrapMisconfiguration, BooleanSupplier isOnEventLoop) {
        return new Request(maxWaitNanos, wrapMisconfiguration, isOnEventLoop);
    }

    /** Queues a request. Returns true if the lock was idle; the caller must then have {@link #serveNext} called. */
    synchronized boolean enqueue(Request request) {
        queue.add(request);
        if (busy) {
            return false;
        }
        busy = true;
        turnBeganNanos = environment.clock().nanoTime();
        return true;
    }

    /**
     * Waits for the lock.
     *
     * @return false on a timeout; the caller then has to end the request
     * @throws InterruptedException if the thread was interrupted; the caller has to end the request too
     */
    boolean await(Request request) throws InterruptedException {
        Clock clock = environment.clock();
        Thread thread = Thread.currentThread();
        var _ = request.whenComplete((done, failure) -> LockSupport.unpark(thread));
        while (!request.isDone()) {
            long left = request.remainingNanos();
            if (left <= 0) {
                return false;
            }
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            clock.park(left);
        }
        try {
            request.join();
            return true;
        } catch (CompletionException e) {
            if (e.getCause() instanceof Error broken) {
                throw broken;
            }
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    /** Sets a minimum hold time for the current holder, as {@link Renewal#holdFor}. */
    void holdFor(long nanos) {
        Objects.requireNonNull(currentRenewal, "the lock store was closed during the call")
                .holdFor(nanos);
    }

    /** Returns why the lock is not available: its holder, or the store's failure. */
    String refusal() {
        return refusal;
    }

    /** Polls for the first request that still waits, or ends the busy state if there is none. */
    void serveNext() {
        Request first;
        synchronized (this) {
            while (!queue.isEmpty() && queue.peek().isDone()) {
                queue.remove();
            }
            first = queue.peek();
            busy = first != null;
        }
        if (first != null) {
            poll(first, FIRST_PAUSE_NANOS);
        }
    }

    /**
     * Polls the store once. If the lock is held or the store is unavailable, polls again after {@code pause}
     * nanoseconds.
     */
    private void poll(Request first, long pause) {
        if (first.isDone()) {
            serveNext();
            return;
        }
        long askedNanos;
        LeaseStore.Answer answer;
        try {
            // Otherwise the store would refuse the lock to the process that has just given it up.
            Runnable pending = scheduledRelease;
            if (pending != null) {
                pending.run();
            }
            askedNanos = environment.clock().nanoTime();
            answer = store.take(
                    name,
                    LeaseRegistry.of(environment).highestSeenToken(name),
                    Duration.ofNanos(first.remainingNanos()));
        } catch (IllegalArgumentException misconfigured) {
            first.completeExceptionally(first.wrapMisconfiguration.apply(misconfigured));
            scheduleNext();
            return;
        } catch (RuntimeException | VirtualMachineError unreachable) {
            refusal = "the lock store is unavailable: " + unreachable.getMessage();
            pollLater(first, pause);
            return;
        } catch (Error broken) {
            first.completeExceptionally(broken);
            scheduleNext();
            return;
        }
        if (answer.token() == 0) { // The store has refused.
            refusal = "it is held by " + answer.holder();
            turnBeganNanos = askedNanos;
            pollLater(first, pause);
            return;
        }
        refusal = "it is held in this process";
        // The lease counts from before the request to the store. A length of 0 means that it never expires.
        long length = store.length().toNanos();
        Lease lease = new Lease(name, answer.token(), environment.clock(), askedNanos + length, length == 0);
        Renewal renewal = new Renewal(lease, store, environment);
        first.lease = lease;
        currentRenewal = renewal;
        lease.whenFree(() -> release(first, renewal));
        try {
            renewal.start();
            environment.publish(new LeaseEvent.Acquired(name, answer.token()));
        } catch (Error broken) {
            first.completeExceptionally(broken);
        }
        // The request has been withdrawn or has failed meanwhile, so nobody else would release the lease.
        if (!first.complete(null)) {
            release(first, renewal);
        }
    }

    private void pollLater(Request first, long pause) {
        synchronized (this) {
            if (!first.isDone()) {
                retrying = first;
                scheduledPoll = environment.scheduler().schedule(pause, () -> pollAgain(first, pause));
                return;
            }
        }
        serveNext();
    }

    private void pollAgain(Request first, long pause) {
        synchronized (this) {
            if (retrying != first) {
                return;
            }
            retrying = null;
        }
        poll(first, Math.min(LONGEST_PAUSE_NANOS, 2 * pause));
    }

    /** Lets the next request poll, if the withdrawn one was polling. */
    private void withdrawn(Request request) {
        synchronized (this) {
            if (retrying != request) {
                return;
            }
            retrying = null;
            if (scheduledPoll != null) {
                scheduledPoll.cancel();
            }
        }
        scheduleNext();
    }

    /** Serves the next request on the scheduler, so that its poll does not delay this thread. */
    private void scheduleNext() {
        boolean hasWaiters;
        synchronized (this) {
            queue.removeIf(CompletableFuture::isDone);
            hasWaiters = !queue.isEmpty();
            busy = hasWaiters;
        }
        if (hasWaiters) {
            // Nothing else ends the busy state, so the hand-over is repeated after an error.
            Daemons.supervised(environment.scheduler(), this::handOver).run();
        }
    }

    /** Schedules {@link #serveNext}, after a gap for other processes if this one has used up its turn. */
    private void handOver() {
        long now = environment.clock().nanoTime();
        boolean yields = now - turnBeganNanos >= TURN_NANOS && !(store instanceof MemoryLeaseStore);
        if (yields) {
            turnBeganNanos = now;
        }
        var _ = environment.scheduler().schedule(yields ? GAP_NANOS : 0, this::serveNext);
    }

    private void release(Request holder, Renewal renewal) {
        if (!(store instanceof MemoryLeaseStore) && holder.isOnEventLoop.getAsBoolean()) {
            releaseLater(holder, renewal);
        } else {
            holder.lostBeforeRelease = renewal.release();
        }
        scheduleNext();
    }

    private void releaseLater(Request holder, Renewal renewal) {
        CompletableFuture<@Nullable Void> released = new CompletableFuture<>();
        Runnable release = () -> {
            synchronized (holder) {
                String lost = renewal.release(); // Only the first call has an effect.
                holder.lostBeforeRelease = lost != null ? lost : holder.lostBeforeRelease;
            }
        };
        holder.release = release;
        holder.released = released;
        scheduledRelease = release;
        var _ = environment.scheduler().schedule(0, () -> {
            try {
                release.run();
            } finally {
                released.complete(null);
            }
        });
    }
}
