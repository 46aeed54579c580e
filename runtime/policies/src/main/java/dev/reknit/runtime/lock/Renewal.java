package dev.reknit.runtime.lock;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.runtime.time.Clock;
import dev.reknit.runtime.time.Daemons;
import dev.reknit.runtime.time.Scheduler.Cancellable;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Renews a lease after a third of its duration. If renewal keeps failing, the lease is declared lost shortly before it
 * expires.
 */
final class Renewal {
    private static final int RENEWALS = 3;

    /** The lease is declared lost when a tenth of its duration remains, which gives the holder time to stop. */
    private static final int GRACE_DIVISOR = 10;

    private static final String GONE = " was taken over by another process, or lost in a failover of the lock store";

    private final Lease lease;
    private final LeaseStore store;
    private final Environment environment;
    private final StoresInUse inUse;
    private final long lengthNanos;

    // The monitor guards both timers, and stopped.
    private @Nullable Cancellable renewalTimer;
    private @Nullable Cancellable expiryTimer;

    private final AtomicBoolean released = new AtomicBoolean();
    private boolean stopped;
    private volatile Hold hold = new Hold(0, 0);
    private volatile Runnable whenLost = () -> {};

    /** A minimum hold time that the store has recorded. */
    private record Hold(long sinceNanos, long nanos) {}

    Renewal(Lease lease, LeaseStore store, Environment environment) {
        this.lease = lease;
        this.store = store;
        this.environment = environment;
        this.inUse = LeaseRegistry.of(environment).storesInUse();
        this.lengthNanos = store.length().toNanos();
    }

    /** Schedules the renewals, unless the lease never expires. */
    synchronized void start() {
        inUse.acquired(store);
        if (!lease.neverExpires()) {
            renewAfter(lengthNanos / RENEWALS);
            watchExpiry();
        }
    }

    void whenLost(Runnable task) {
        whenLost = task;
    }

    /**
     * Prevents other holders from acquiring the lease for the given time from now, even if this process ends.
     *
     * @throws RuntimeException if the store has not recorded the hold time
     */
    void holdFor(long nanos) {
        if (nanos > remainingHold().toNanos()) {
            long now = environment.clock().nanoTime();
            if (!store.renew(lease.toString(), lease.number(), Duration.ofNanos(nanos))) {
                lose(lease + GONE);
                throw new IllegalStateException(lease + GONE);
            }
            hold = new Hold(now, nanos);
        }
    }

    private Duration remainingHold() {
        Hold known = hold;
        return known.nanos == 0
                ? Duration.ZERO
                : Duration.ofNanos(
                        Math.max(0, known.nanos - (environment.clock().nanoTime() - known.sinceNanos)));
    }

    /**
     * Stops renewing, and releases the lease. If the release reveals that the lease had been lost, returns the reason;
     * otherwise returns null.
     */
    @Nullable
    String release() {
        if (released.getAndSet(true)) {
            return null;
        }
        stop();
        boolean seemedHeld = lease.whyLost() == null;
        try {
            if (!store.release(lease.toString(), lease.number(), remainingHold()) && seemedHeld) {
                publish(RuntimeCode.LEASE_LOST, lease + GONE);
                return lease + GONE;
            }
        } catch (RuntimeException unreachable) {
            publish(RuntimeCode.LEASE_RELEASE_FAILED, unreachable);
        } finally {
            inUse.released(store);
        }
        return null;
    }

    private void publish(RuntimeCode code, Object value) {
        environment.publish(
                new LeaseEvent.Troubled(lease.toString(), code.with(value).text()));
    }

    private synchronized void renewAfter(long nanos) {
        if (!stopped) {
            renewalTimer = Daemons.schedule(environment.scheduler(), nanos, this::renew);
        }
    }

    /**
     * Checks whether the lease is about to expire. The check runs in its own task, because a renewal may block
     * indefinitely.
     */
    private synchronized void watchExpiry() {
        long left = lease.untilNanos()
                - lengthNanos / GRACE_DIVISOR
                - environment.clock().nanoTime();
        if (stopped) {
            return;
        }
        if (left > 0) {
            expiryTimer = Daemons.schedule(environment.scheduler(), left, this::watchExpiry);
        } else {
            lose(lease + " could not be renewed in time");
        }
    }

    private void renew() {
        Clock clock = environment.clock();
        long before = clock.nanoTime();
        try {
            if (store.renew(lease.toString(), lease.number(), remainingHold())) {
                lease.renewed(before + lengthNanos);
                renewAfter(lengthNanos / RENEWALS);
            } else {
                lose(lease + GONE);
            }
        } catch (RuntimeException unreachable) {
            publish(RuntimeCode.LEASE_RENEWAL_FAILED, unreachable);
            renewAfter(lengthNanos / GRACE_DIVISOR);
        }
    }

    private void lose(String why) {
        if (stop()) {
            lease.lose(why);
            publish(RuntimeCode.LEASE_LOST, why);
            whenLost.run();
        }
    }

    /** Cancels the renewals. Returns false if they were already cancelled. */
    private synchronized boolean stop() {
        boolean was = stopped;
        stopped = true;
        if (renewalTimer != null) {
            renewalTimer.cancel();
        }
        if (expiryTimer != null) {
            expiryTimer.cancel();
        }
        return !was;
    }
}
