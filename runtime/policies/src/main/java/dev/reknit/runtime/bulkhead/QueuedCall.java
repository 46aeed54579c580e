package dev.reknit.runtime.bulkhead;

import dev.reknit.runtime.time.Clock;
import dev.reknit.runtime.time.Scheduler;
import dev.reknit.runtime.time.Scheduler.Cancellable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An asynchronous attempt that waits for a permit, and completes when it has one. The attempt continues on a thread of
 * the scheduler rather than on the releasing thread, because that thread has its own work, and a whole queue could pile
 * up on its stack.
 */
final class QueuedCall extends CompletableFuture<Void> implements Waiter {
    private final Permits permits;
    private final Scheduler scheduler;
    private final Clock clock;
    private int cell = StripedPermits.NONE;
    private @Nullable Cancellable expiry;

    /** The ticket of the granted permit. Written before this future completes, and read afterwards. */
    private long ticket;

    private long grantedNanos;

    /** The action that gives back a borrowed permit; null if none was borrowed. Published like the ticket. */
    private @Nullable Runnable loan;

    QueuedCall(Permits permits, Scheduler scheduler, Clock clock) {
        this.permits = permits;
        this.clock = clock;
        this.scheduler = scheduler;
    }

    /** Schedules the failure and removal of this attempt, unless it gets a permit in time. Call it at most once. */
    synchronized void expireAfter(long nanos, Supplier<? extends Throwable> failure) {
        if (cell == StripedPermits.NONE && !isDone()) {
            expiry = scheduler.schedule(nanos, () -> {
                if (permits.withdraw(this)) {
                    try {
                        completeExceptionally(failure.get());
                    } catch (Error broken) {
                        completeExceptionally(broken); // It has left the queue, so no permit would complete it.
                    }
                }
            });
        }
    }

    @Override
    public void granted(int where) {
        synchronized (this) {
            cell = where;
        }
        stopExpiry();
        scheduler.schedule(0, () -> proceed(where));
    }

    private void proceed(int where) {
        ticket = permits.ticket(where);
        grantedNanos = clock.nanoTime();
        if (!complete(null)) {
            permits.give(where);
        }
    }

    /**
     * Leaves the queue, and continues with the permit of an enclosing attempt. Returns false if it no longer waits.
     *
     * @param lender lends the permit, and supplies the action that returns it
     */
    boolean borrow(Supplier<Runnable> lender) {
        if (!permits.withdraw(this)) {
            return false;
        }
        stopExpiry();
        Runnable giveBack = lender.get();
        scheduler.schedule(0, () -> {
            loan = giveBack;
            grantedNanos = clock.nanoTime();
            if (!complete(null)) {
                giveBack.run();
            }
        });
        return true;
    }

    /** Returns the action that returns a borrowed permit; null if the permit is its own. Valid after completion. */
    @Nullable
    Runnable loan() {
        return loan;
    }

    /** Stops waiting. Returns false if a permit was already granted, which the caller must then release. */
    boolean leave() {
        return cancel(false) || isCompletedExceptionally();
    }

    /** Returns the ticket of the permit; valid after completion. */
    long ticket() {
        return ticket;
    }

    /** Returns when the permit was granted; valid after completion. */
    long grantedNanos() {
        return grantedNanos;
    }

    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
        boolean cancelled = super.cancel(mayInterruptIfRunning);
        if (cancelled && permits.withdraw(this)) {
            stopExpiry();
        }
        return cancelled;
    }

    private void stopExpiry() {
        Cancellable pending;
        synchronized (this) {
            pending = expiry;
            expiry = null;
        }
        if (pending != null) {
            pending.cancel();
        }
    }
}
