package dev.reknit.jdbc.folder;

import dev.reknit.jdbc.connection.Database;
import dev.reknit.jdbc.lease.Leases;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.event.StoreEvent;
import dev.reknit.runtime.internal.ExitHook;
import dev.reknit.runtime.time.Daemons;
import dev.reknit.runtime.time.Scheduler.Cancellable;
import java.io.IOException;
import java.sql.PreparedStatement;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Renews all leases that this process holds in a database together, at intervals of a third of the lease duration.
 * Thread-safe.
 */
public final class LeaseKeeper {
    private final Leases leases;
    private volatile long millis;
    private final Map<Long, HeldLease> held = new LinkedHashMap<>();
    private @Nullable Cancellable next;

    /**
     * The exit hook. It is registered only while leases are held, so that an application that closes its stores can be
     * unloaded.
     */
    private @Nullable ExitHook atEnd;

    /**
     * Creates a keeper that initially holds no lease.
     *
     * @param millis the duration of a lease
     */
    public LeaseKeeper(Leases leases, long millis) {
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
        subscribe();
        if (next == null) {
            renewLater();
        }
    }

    /** Stops renewing a lease, and frees it. */
    void release(HeldLease lease) throws IOException {
        if (remove(lease)) {
            new Leases(leases.database().within(Leases.RELEASE_MILLIS))
                    .release(lease.chain().last().lease());
        }
    }

    private synchronized boolean remove(HeldLease lease) {
        boolean removed = held.remove(lease.id(), lease);
        if (held.isEmpty()) {
            stop();
            unsubscribe();
        }
        return removed;
    }

    private void subscribe() {
        if (atEnd == null) {
            atEnd = ExitHook.add("reknit-leases-end", this::end);
        }
    }

    private void unsubscribe() {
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

    /** Shortens the lease at shutdown. The process may write until it exits, but its successor should not wait long. */
    void end() {
        millis = Math.min(millis, Leases.LAST_MILLIS);
        try {
            renew(new Leases(leases.database().within(Leases.LAST_MILLIS)), working(), millis);
        } catch (IOException unreachable) {
            // The leases expire by themselves.
        }
        renewLater();
    }

    private synchronized List<HeldLease> working() {
        return held.values().stream().filter(each -> !each.chain().hasFailed()).toList();
    }

    private synchronized void renewLater() {
        if (working().isEmpty()) {
            stop();
        } else {
            long third = TimeUnit.MILLISECONDS.toNanos(millis) / Leases.RENEWALS;
            next = Daemons.reschedule(next, leases.database().environment().scheduler(), third, this::renew);
        }
    }

    /**
     * Renews all leases. This also detects an outage or a failover while no store is writing. An expired lease is still
     * valid if no other process has taken it.
     */
    private void renew() {
        List<HeldLease> all = working();
        try {
            renew(leases, all, millis);
        } catch (IOException | RuntimeException e) {
            all.stream()
                    .findFirst()
                    .ifPresent(each -> publish(StoreCode.DATABASE_LEASE_RENEWAL_FAILED.at(each.place(), e)));
            all.forEach(each -> each.chain().suspend(e));
        }
        renewLater();
    }

    /**
     * Renews the leases of stores. Marks a store as failed if it has lost its lease, or if the server has lost its
     * writes.
     */
    private static void renew(Leases leases, List<HeldLease> held, long millis) throws IOException {
        Database database = leases.database();
        String expires = "expires = " + database.now() + " + " + millis;
        int[] counts = database.transact((connection, again) -> {
            try (PreparedStatement update = connection.prepareStatement("update reknit_lease set " + expires
                    + " where expires > 0 and " + LastWrite.CONDITION + " and " + leases.durably())) {
                for (HeldLease each : held) {
                    Sql.bind(update, each.chain().last().parameters());
                    update.addBatch();
                }
                return update.executeBatch();
            }
        });
        for (int i = 0; i < counts.length; i++) {
            WriteChain chain = held.get(i).chain();
            if (counts[i] != 1) { // The usual cause is a concurrent write that has advanced the chain.
                database.execute((connection, again) -> chain.verify(connection, chain.last())
                        && leases.set(connection, chain.last().lease(), expires));
            }
        }
    }

    private void publish(StoreEvent event) {
        leases.database().environment().publish(event);
    }
}
