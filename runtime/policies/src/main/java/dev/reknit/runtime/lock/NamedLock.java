package dev.reknit.runtime.lock;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.time.Clock;
import dev.reknit.runtime.time.Scheduler.Cancellable;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The lock of a name in this program. Attempts stand in line; the first one asks the {@link LeaseStore}, again and again while another program has the lease.
 * So a program asks with one voice, however many of its threads wait, and each holder has a token of its own.
 */
final class NamedLock {
    private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long LONGEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** A program whose attempts follow each other for so long leaves a gap in which each other one asks. */
    private static final long TURN_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long GAP_NANOS = LONGEST_PAUSE_NANOS + 2 * FIRST_PAUSE_NANOS;

    private final String name;
    private final LeaseStore store;
    private final Environment environment;
    private final Deque<Request> line = new ArrayDeque<>();

    /** Whether somebody holds the lock, or the first in line asks for it. */
    private boolean busy;

    private volatile @Nullable Renewal current;
    private volatile long turnBeganNanos;

    /** Who is to ask again; null if nobody is. */
    private @Nullable Request retrying;

    private @Nullable Cancellable retry;

    private volatile String refusal = "it is held in this process";

    /** An attempt that waits for the lock; completes when it has it. */
    final class Request extends CompletableFuture<@Nullable Void> {
        private final long beganNanos = environment.clock().nanoTime();
        private final long maxWaitNanos;
        private final UnaryOperator<RuntimeException> unusable;
        private @Nullable Lease lease;
        private volatile @Nullable String lostBeforeRelease;

        private Request(long maxWaitNanos, UnaryOperator<RuntimeException> unusable) {
            this.maxWaitNanos = maxWaitNanos;
            this.unusable = unusable;
        }

        /** Returns how much longer it may wait. Requests to the store count as waiting. */
        long remainingNanos() {
            return Math.max(0, maxWaitNanos - (environment.clock().nanoTime() - beganNanos));
        }

        /** Returns the reason if releasing the lock revealed that it had been lost. */
        @Nullable
        String lostBeforeRelease() {
            return lostBeforeRelease;
        }

        /** What it has got; null as long as it has nothing. */
        @Nullable
        Lease lease() {
            return lease;
        }

        /** Gives back what it has, or gives up. To be called once. */
        void end() {
            if (cancel(false)) {
                withdrawn(this);
            } else if (lease != null && !isCompletedExceptionally()) {
                lease.release();
            }
        }

        /** Gives up, and has those who wait be told. */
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
     * Queues an attempt, which may have the lock when this returns.
     *
     * @param unusable converts the exception of a misconfigured store into that of the request
     */
    Request request(long maxWaitNanos, UnaryOperator<RuntimeException> unusable) {
        Request request = new Request(maxWaitNanos, unusable);
        synchronized (this) {
            line.add(request);
            if (busy) {
                return request;
            }
            busy = true;
            turnBeganNanos = environment.clock().nanoTime();
        }
        next();
        return request;
    }

    /**
     * Waits for the lock.
     *
     * @return false if it did not come in time; the request is to be ended then
     * @throws InterruptedException if the thread was interrupted; the same
     */
    boolean await(Request request) throws InterruptedException {
        Clock clock = environment.clock();
        Thread thread = Thread.currentThread();
        var unused = request.whenComplete((done, failure) -> LockSupport.unpark(thread));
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
            throw e.getCause() instanceof RuntimeException unusable ? unusable : e;
        }
    }

    /** Sets a minimum hold time for the current holder, as {@link Renewal#holdFor}. */
    void holdFor(long nanos) {
        Objects.requireNonNull(current, "the lock store was closed during the call")
                .holdFor(nanos);
    }

    /** Why somebody who waits has not got it: who has it, or what is wrong. */
    String refusal() {
        return refusal;
    }

    private void next() {
        Request first;
        synchronized (this) {
            while (!line.isEmpty() && line.peek().isDone()) {
                line.remove();
            }
            first = line.peek();
            busy = first != null;
        }
        if (first != null) {
            ask(first, FIRST_PAUSE_NANOS);
        }
    }

    private void ask(Request first, long pause) {
        if (first.isDone()) {
            next();
            return;
        }
        long before = environment.clock().nanoTime();
        LeaseStore.Answer answer;
        try {
            answer = store.take(
                    name, LeaseRegistry.of(environment).seen(name), Duration.ofNanos(first.remainingNanos()));
        } catch (IllegalArgumentException misconfigured) {
            first.completeExceptionally(first.unusable.apply(misconfigured));
            goOn();
            return;
        } catch (RuntimeException unreachable) {
            refusal = "the lock store is unavailable: " + unreachable.getMessage();
            askLater(first, pause);
            return;
        }
        if (answer.token() == 0) {
            refusal = "it is held by " + answer.holder();
            turnBeganNanos = before;
            askLater(first, pause);
            return;
        }
        refusal = "it is held in this process";
        long length = store.length().toNanos();
        Lease lease = new Lease(name, answer.token(), environment.clock(), before + length, length == 0);
        Renewal renewal = new Renewal(lease, store, environment);
        first.lease = lease;
        current = renewal;
        lease.whenFree(() -> release(first, renewal));
        renewal.start();
        environment.publish(new LeaseEvent.Acquired(name, answer.token()));
        if (!first.complete(null)) {
            release(first, renewal);
        }
    }

    private void askLater(Request first, long pause) {
        synchronized (this) {
            if (!first.isDone()) {
                retrying = first;
                retry = environment.scheduler().schedule(pause, () -> askAgain(first, pause));
                return;
            }
        }
        next();
    }

    private void askAgain(Request first, long pause) {
        synchronized (this) {
            if (retrying != first) {
                return;
            }
            retrying = null;
        }
        ask(first, Math.min(LONGEST_PAUSE_NANOS, 2 * pause));
    }

    /** Somebody gave up, who may have been the one to ask. */
    private void withdrawn(Request request) {
        synchronized (this) {
            if (retrying != request) {
                return;
            }
            retrying = null;
            if (retry != null) {
                retry.cancel();
            }
        }
        goOn();
    }

    /** The next one in line does not run on this thread, which has other things to do. */
    private void goOn() {
        boolean waited;
        synchronized (this) {
            line.removeIf(CompletableFuture::isDone);
            waited = !line.isEmpty();
            busy = waited;
        }
        if (waited) {
            long now = environment.clock().nanoTime();
            boolean yields = now - turnBeganNanos >= TURN_NANOS && !(store instanceof MemoryLeaseStore);
            if (yields) {
                turnBeganNanos = now;
            }
            var unused = environment.scheduler().schedule(yields ? GAP_NANOS : 0, this::next);
        }
    }

    private void release(Request holder, Renewal renewal) {
        holder.lostBeforeRelease = renewal.release();
        goOn();
    }
}
