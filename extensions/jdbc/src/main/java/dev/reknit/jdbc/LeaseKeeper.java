package dev.reknit.jdbc;

import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.event.StoreEvent;
import dev.reknit.runtime.internal.ExitHook;
import dev.reknit.runtime.time.Scheduler.Cancellable;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Renews the leases of this process in a database, all at once, at a third of their length. Safe for use by several threads. */
final class LeaseKeeper {
    private static final int RENEWALS = 3;

    /** How long the next process waits for one that has ended in good order, though its stores were open to the last. */
    private static final long LAST_MILLIS = 1_500;

    private final Leases leases;
    private volatile long millis;
    private final Map<Long, HeldLease> held = new LinkedHashMap<>();
    private @Nullable Cancellable next;

    /** Is there as long as there are leases, so that an application that closes its stores can be unloaded. */
    private @Nullable ExitHook atEnd;

    /**
     * Creates the keeper of no lease.
     *
     * @param millis how long leases last
     */
    LeaseKeeper(Leases leases, long millis) {
        this.leases = leases;
        this.millis = millis;
    }

    Leases leases() {
        return leases;
    }

    long millis() {
        return millis;
    }

    synchronized void add(HeldLease lease) {
        held.put(lease.id(), lease);
        beTold();
        if (next == null) {
            renewLater();
        }
    }

    /** Waits for a renewal that goes on, and lets the next one have the lease. */
    synchronized void release(HeldLease lease) throws IOException {
        if (held.remove(lease.id(), lease)) {
            if (held.isEmpty()) {
                stop();
                beToldNoMore();
            }
            leases.release(lease.id(), lease.token());
        }
    }

    private void beTold() {
        if (atEnd == null) {
            atEnd = ExitHook.add("reknit-leases-end", this::end);
        }
    }

    private void beToldNoMore() {
        if (atEnd != null) {
            atEnd.remove();
            atEnd = null;
        }
    }

    private void stop() {
        if (next != null) {
            next.cancel();
            next = null;
        }
    }

    /** The program ends. It may write until it is gone, and then the next one shall not wait long. */
    synchronized void end() {
        stop();
        millis = Math.min(millis, LAST_MILLIS);
        renew();
    }

    private void renewLater() {
        long third = TimeUnit.MILLISECONDS.toNanos(millis) / RENEWALS;
        next = leases.database().environment().scheduler().schedule(third, this::renew);
    }

    /** What does not work now may work the next time, and as long as nobody else wants a lease, nothing is lost. */
    private synchronized void renew() {
        next = null;
        try {
            Set<Long> lost = leases.renew(held.values(), millis);
            for (long each : lost) {
                HeldLease lease = held.remove(each);
                if (lease != null) {
                    publish(StoreCode.DATABASE_LEASE_LOST.at(lease.place(), leases.holder(each)));
                }
            }
        } catch (IOException | RuntimeException e) {
            held.values().stream()
                    .findFirst()
                    .ifPresent(each -> publish(StoreCode.DATABASE_LEASE_RENEWAL_FAILED.at(each.place(), e)));
        }
        if (!held.isEmpty()) {
            renewLater();
        }
    }

    private void publish(StoreEvent event) {
        leases.database().environment().publish(event);
    }
}
