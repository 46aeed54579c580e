package dev.reknit.jdbc.lease;

import dev.reknit.jdbc.connection.Database;
import dev.reknit.jdbc.sql.SqlAdvice;
import dev.reknit.jdbc.sql.Table;
import dev.reknit.runtime.lock.IdleSweep;
import dev.reknit.runtime.lock.LeaseStore;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** Keeps locks and leaderships as rows of a database. Connects, and creates its table, at the first request. */
public final class JdbcLeaseStore implements LeaseStore {
    /** The minimum timeout of a request, which applies even if the caller does not want to wait for the lock. */
    private static final long MIN_TIMEOUT_MILLIS = 1_000;

    /** The timeout until the first success, which may have to load the driver and create the table. */
    private static final long FIRST_TIMEOUT_MILLIS = 10_000;

    private static final long MAX_TIMEOUT_MILLIS = 5_000;

    private final Database database;
    private final Leases leases;
    private final Duration length;
    private final long timeoutMillis;
    private final IdleSweep sweep = new IdleSweep(this::deleteIdle);
    private final Map<Grant, Leases.Row> held = new ConcurrentHashMap<>();
    private final AtomicLong highest = new AtomicLong();

    /**
     * The highest token seen before the last failure. A failover may have lost that token, so later tokens must exceed
     * it.
     */
    private volatile long floor;

    private record Grant(String name, long token) {}

    /** Creates a store, which takes over the database and closes it when the store is closed. */
    public JdbcLeaseStore(Database database, Duration length) {
        this.timeoutMillis = Math.max(MIN_TIMEOUT_MILLIS, Math.min(MAX_TIMEOUT_MILLIS, length.toMillis() / 2));
        this.database = database.forLease(length.toMillis());
        this.leases = new Leases(this.database);
        this.length = length;
    }

    @Override
    public Duration length() {
        return length;
    }

    @Override
    public Answer take(String name) {
        return take(name, 0);
    }

    @Override
    public Answer take(String name, long above) {
        return take(name, above, highest.get() == 0 ? FIRST_TIMEOUT_MILLIS : timeoutMillis);
    }

    @Override
    public Answer take(String name, long above, Duration timeout) {
        long millis = timeout.toMillis();
        return highest.get() == 0 && millis < MIN_TIMEOUT_MILLIS / 2
                ? take(name, above)
                : take(name, above, Math.max(MIN_TIMEOUT_MILLIS, Math.min(millis, timeoutMillis)));
    }

    private Answer take(String name, long above, long millis) {
        Holder self = Holder.ofThisProcess();
        Leases.Row row = run(millis, (connection, again) -> {
            database.require(connection, Table.LEASE);
            long least = Math.max(above, floor);
            Leases.Row found = leases.take(connection, name, self, length.toMillis(), -1, least);
            return !found.holder().isHere() && found.holder().isGone()
                    ? leases.take(connection, name, self, length.toMillis(), found.token(), least)
                    : found;
        });
        highest.accumulateAndGet(row.token(), Math::max);
        if (!row.holder().is(self)) {
            return new Answer(0, row.holder().words());
        }
        held.put(new Grant(name, row.token()), row);
        return new Answer(row.token(), self.words());
    }

    @Override
    public boolean renew(String name, long token) {
        return renew(name, token, Duration.ZERO);
    }

    @Override
    public boolean renew(String name, long token, Duration minHold) {
        Leases.Row row = held.get(new Grant(name, token));
        return row != null
                && run(
                        timeoutMillis,
                        (connection, again) -> leases.set(
                                connection,
                                row,
                                "process = ?, expires = greatest(expires, " + database.now() + " + ?)",
                                (minHold.isZero() ? row.holder() : row.holder().lasting()).process(),
                                Math.max(length.toMillis(), minHold.toMillis())));
    }

    @Override
    public void release(String name, long token) {
        boolean _ = release(name, token, Duration.ZERO);
    }

    @Override
    public boolean release(String name, long token, Duration minHold) {
        Leases.Row row = held.remove(new Grant(name, token));
        sweep.nameReleased();
        return row != null
                && run(timeoutMillis, (connection, again) -> {
                    boolean released = minHold.isZero()
                            ? leases.set(connection, row, "expires = 0")
                            : leases.set(
                                    connection,
                                    row,
                                    "process = ?, expires = " + database.now() + " + ?",
                                    row.holder().lasting().process(),
                                    minHold.toMillis());
                    return released || (again && wasReleased(connection, row));
                });
    }

    /**
     * Returns whether an earlier attempt has released the lease. A later holder is taken as evidence of the release.
     */
    private boolean wasReleased(Connection connection, Leases.Row lease) throws SQLException {
        Leases.Row current = leases.find(connection, lease.id());
        return current != null && (current.holder().is(lease.holder()) || current.token() > lease.token());
    }

    /** Deletes the rows of idle locks. */
    void deleteIdle() throws IOException {
        leases.deleteIdleLocks(IdleSweep.IDLE_MILLIS);
    }

    private <T> T run(long millis, Database.Work<T> work) {
        try {
            return database.within(millis).execute((connection, again) -> {
                if (again) {
                    floor = highest.get();
                }
                return work.run(connection, again);
            });
        } catch (IOException e) {
            floor = highest.get();
            if (highest.get() == 0 && e.getCause() instanceof SQLException sql && !SqlAdvice.isPassing(sql)) {
                throw new IllegalArgumentException(
                        "the locks in " + database + " cannot be used: " + e.getMessage(), e);
            }
            throw new IllegalStateException("the locks in " + database + " cannot be reached: " + e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        sweep.close();
        database.close();
    }

    @Override
    public String toString() {
        return database.toString();
    }
}
