package dev.reknit.jdbc.shared;

import dev.reknit.jdbc.connection.Database;
import dev.reknit.jdbc.folder.ObjectName;
import dev.reknit.jdbc.lease.Leases;
import dev.reknit.jdbc.lease.ProcessLease;
import dev.reknit.runtime.store.SharedStore.Request;
import dev.reknit.runtime.store.StoreLockedException;
import dev.reknit.runtime.time.Clock;
import java.io.IOException;
import java.sql.SQLException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Assigns one object of a shared store to this process, or to {@link ObjectRows#EVERYBODY}: creates the object's row,
 * takes the row if no process owns it, or waits for its owner. Not thread-safe.
 */
final class Acquisition {
    private static final long SHORTEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long LONGEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final String STOP_OLDER = "Stop that process, which runs an older version of Reknit";
    private static final String RELEASE_THERE =
            "Release it there, or obtain it there by Checkpoints.get or singleton, so that all processes can use it";

    private final Database database;
    private final ObjectRows rows;
    private final ProcessLease lease;
    private final SharedMigration migration;
    private final ObjectName name;
    private final Request request;
    private final String owner;
    private final BooleanSupplier isOwnedHere;
    private final Clock clock;
    private final long beganNanos;

    /** The holder's lease as it was last read. */
    private Leases.@Nullable Row seen;

    private boolean holderIsAlive;

    /** An object's row as it was acquired, in a term of the lease. */
    record Acquired(long id, long version, long term) {}

    /**
     * Creates an acquisition. If the request is {@linkplain Request#movable movable}, the new owner is
     * {@code ObjectRows.EVERYBODY} instead of this process.
     *
     * @param isOwnedHere whether a row that names this process is still in use, rather than left behind by a failure
     */
    Acquisition(ObjectRows rows, ProcessLease lease, ObjectName name, Request request, BooleanSupplier isOwnedHere) {
        this.owner = request.movable() ? ObjectRows.EVERYBODY : lease.name();
        this.isOwnedHere = isOwnedHere;
        this.database = rows.database();
        this.rows = rows;
        this.lease = lease;
        this.migration = new SharedMigration(database, name.store());
        this.name = name;
        this.request = request;
        this.clock = database.environment().clock();
        this.beganNanos = clock.nanoTime();
    }

    /** @throws StoreLockedException if a live process keeps the object */
    Acquired run() throws IOException {
        Acquired acquired = null;
        while (acquired == null) {
            acquired = attempt();
        }
        return acquired;
    }

    private @Nullable Acquired attempt() throws IOException {
        lease.checkAvailable();
        long term = lease.renewedTerm();
        ObjectRows.Row row = database.execute((connection, again) -> Optional.ofNullable(rows.find(connection, name)))
                .orElse(null);
        if (row == null) {
            return create(term).orElse(null);
        }
        Leases.Row holder = row.lease();
        if (row.owner().equals(SharedMigration.UNMIGRATED)) {
            migration.fence(name, row.id()).ifPresent(older -> await(older, false, STOP_OLDER));
        } else if (row.owner().equals(ObjectRows.EVERYBODY)) {
            return request.movable() ? new Acquired(row.id(), row.version(), term) : take(row, term);
        } else if (holder == null || (row.owner().equals(lease.name()) && !isOwnedHere.getAsBoolean())) {
            return take(row, term);
        } else if (!revoke(row, holder)) {
            await(holder, request.movable() && !row.movable(), row.movable() ? STOP_OLDER : RELEASE_THERE);
        }
        return null;
    }

    /**
     * Takes the row. Waits in the queue for the row lock as a call does, so that the calls on a busy object cannot
     * starve the acquisition.
     */
    private @Nullable Acquired take(ObjectRows.Row seenRow, long term) throws IOException {
        return database.<Optional<Acquired>>transact((connection, again) -> {
                    ObjectRows.Row row = rows.lock(connection, name);
                    boolean isFree = row != null
                            && row.owner().equals(seenRow.owner())
                            && (row.version() == seenRow.version()
                                    || row.owner().equals(ObjectRows.EVERYBODY));
                    return row != null && isFree && rows.take(connection, row, owner, listsNoOutbox())
                            ? Optional.of(new Acquired(row.id(), row.version() + 1, term))
                            : Optional.empty();
                })
                .orElse(null);
    }

    /**
     * Returns whether the object may have messages that {@code reknit_outbox} does not list. An owning process delivers
     * its messages without listing them, so other processes have to search for any that it leaves behind.
     */
    private boolean listsNoOutbox() {
        return request.hasOutbox() && !request.movable();
    }

    private Optional<Acquired> create(long term) throws IOException {
        return database.transact((connection, again) -> {
            if (migration.list(connection, name)) {
                // The row may just have been deleted; SQL state 40001 marks the exception as transient.
                if (rows.find(connection, name) == null) {
                    throw new SQLException(
                            "its row in reknit_object is missing. Restore all reknit_ tables together", "40001");
                }
                return Optional.empty();
            }
            long id = migration.reserve(connection, name);
            if (id == 0) {
                return Optional.empty();
            }
            ObjectRows.insert(connection, id, name, owner, listsNoOutbox());
            return Optional.of(new Acquired(id, 0, term));
        });
    }

    private boolean revoke(ObjectRows.Row row, Leases.Row holder) throws IOException {
        return !row.owner().equals(lease.name())
                && database.<Boolean>execute((connection, again) -> lease.revoke(connection, row.owner(), holder));
    }

    /**
     * Waits for the holder. Gives up only if the holder has proved to be alive, because a dead holder's lease may last
     * longer than the timeout.
     *
     * @param waitsForRelease whether a live holder gets the timeout to release the object
     */
    private void await(Leases.Row holder, boolean waitsForRelease, String remedy) {
        holderIsAlive = holder.holder().isHere()
                || (seen != null && seen.id() == holder.id() && (holderIsAlive || holder.expires() > seen.expires()));
        seen = holder;
        long waited = clock.nanoTime() - beganNanos;
        long limit = waitsForRelease ? TimeUnit.MILLISECONDS.toNanos(database.timeoutMillis()) : 0;
        String place = database + "#" + name.text();
        String who = (holder.holder().isHere() ? "this process, " : "")
                + holder.holder().words();
        if (holderIsAlive && waited >= limit) {
            throw new StoreLockedException(place, who, remedy);
        }
        request.whileWaiting().run();
        try {
            clock.sleep(Math.max(SHORTEST_PAUSE_NANOS, Math.min(LONGEST_PAUSE_NANOS, waited / 8)));
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            throw new StoreLockedException(place, who, "This thread was interrupted while it waited");
        }
    }
}
