package dev.reknit.runtime.lock;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.runtime.time.Clock;
import dev.reknit.runtime.time.Scheduler.Cancellable;
import org.jspecify.annotations.Nullable;

/** Renews a lease at a third of its length, and has it lost shortly before it ends if that does not work. */
final class Renewal {
    private static final int RENEWALS = 3;

    /** The part of the length that those who rely on the lease have to stop in. */
    private static final int LAST = 10;

    private final Lease lease;
    private final LeaseStore store;
    private final Environment environment;
    private final long lengthNanos;
    private @Nullable Cancellable next;
    private @Nullable Cancellable end;
    private boolean stopped;

    Renewal(Lease lease, LeaseStore store, Environment environment) {
        this.lease = lease;
        this.store = store;
        this.environment = environment;
        this.lengthNanos = store.length().toNanos();
    }

    /** Begins, unless the lease lasts for good. */
    synchronized void start() {
        if (!lease.isForGood()) {
            renewAfter(lengthNanos / RENEWALS);
            watch();
        }
    }

    private synchronized void renewAfter(long nanos) {
        if (!stopped) {
            next = environment.scheduler().schedule(nanos, this::renew);
        }
    }

    /** A renewal may take as long as it likes; this does not wait for it. */
    private synchronized void watch() {
        long left =
                lease.untilNanos() - lengthNanos / LAST - environment.clock().nanoTime();
        if (stopped) {
            return;
        }
        if (left > 0) {
            end = environment.scheduler().schedule(left, this::watch);
        } else {
            lose(lease + " could not be renewed in time");
        }
    }

    private void renew() {
        Clock clock = environment.clock();
        long before = clock.nanoTime();
        try {
            if (store.renew(lease.toString(), lease.number())) {
                lease.renewed(before + lengthNanos);
                renewAfter(lengthNanos / RENEWALS);
            } else {
                lose(lease + " was not renewed in time, and another program has it now");
            }
        } catch (RuntimeException unreachable) {
            environment.publish(new LeaseEvent.Troubled(
                    lease.toString(),
                    RuntimeCode.LEASE_RENEWAL_FAILED.with(unreachable).text()));
            renewAfter(lengthNanos / LAST);
        }
    }

    private void lose(String why) {
        if (stop()) {
            lease.lose(why);
            environment.publish(new LeaseEvent.Troubled(
                    lease.toString(), RuntimeCode.LEASE_LOST.with(why).text()));
        }
    }

    /** Ends it; false if that was done before. */
    synchronized boolean stop() {
        boolean was = stopped;
        stopped = true;
        if (next != null) {
            next.cancel();
        }
        if (end != null) {
            end.cancel();
        }
        return !was;
    }
}
