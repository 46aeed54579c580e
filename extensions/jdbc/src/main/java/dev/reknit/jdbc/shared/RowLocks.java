package dev.reknit.jdbc.shared;

import dev.reknit.CheckpointDeadlockException;
import dev.reknit.LockTimeoutException;
import dev.reknit.jdbc.connection.Database;
import dev.reknit.jdbc.connection.OpenTransaction;
import dev.reknit.jdbc.folder.ObjectName;
import dev.reknit.jdbc.lease.Leases;
import dev.reknit.jdbc.shared.ApplicationTransactions.Joined;
import dev.reknit.jdbc.sql.Dialect;
import dev.reknit.jdbc.sql.PreparedTransactions;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.jdbc.sql.SqlAdvice;
import dev.reknit.runtime.durable.shared.VersionedStore.Subject;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The row locks of one outermost call, held in a transaction of the application or else in the store's own transaction.
 * The first lock decides which transaction is used. The store's own transaction waits for the first lock in short
 * attempts, so that the wait can survive an outage. For use by one thread.
 */
final class RowLocks implements AutoCloseable {
    /** JDBC counts the timeout of a statement in seconds. */
    private static final long ATTEMPT_MILLIS = 1_000;

    /** Limits the attempts on a server that answers queries, but fails each attempt to lock. */
    private static final int MAX_OUTAGES = 5;

    private final JdbcSharedStore store;
    private final Database database;
    private final @Nullable Joiner joiner;
    private final OpenTransaction own;
    private @Nullable Joined joined;
    private boolean hasChosen;
    private int count;
    private boolean lost;

    @FunctionalInterface
    interface Joiner {
        @Nullable
        Joined join() throws SQLException;
    }

    /**
     * A locked row.
     *
     * @param isUnlisted whether the object may have messages that {@link OutboxRows} lacks
     * @param isNew whether this transaction has inserted it
     */
    record Locked(RowVersion version, boolean isUnlisted, boolean isNew) {}

    /** @param joiner null for a call that is not atomic */
    RowLocks(JdbcSharedStore store, @Nullable Joiner joiner) {
        this.store = store;
        this.database = store.database();
        this.joiner = joiner;
        this.own = database.open(store.leaseMillis());
    }

    /** Returns null unless the locks are in the application's transaction. */
    @Nullable
    Joined joined() {
        return joined;
    }

    OpenTransaction own() {
        return own;
    }

    /** Returns whether the store's own transaction still has all locks, as far as this process knows. */
    boolean areHeld() {
        return !lost && own.isOpen();
    }

    /**
     * Locks a row.
     *
     * @param mayBeAbsent whether the row has to be created first
     */
    Locked lock(Subject subject, boolean mayBeAbsent, long limitMillis) throws IOException {
        Wait wait = new Wait(store.nameOf(subject), limitMillis);
        // On PostgreSQL, insert a missing row in this transaction. The uncommitted row locks the key, so a call that
        // only reads a new object writes nothing durable.
        wait.inserts = mayBeAbsent && joiner == null && database.dialect() == Dialect.POSTGRESQL;
        // On MySQL, create the row beforehand. Locking a missing row in the application's transaction would take a gap
        // lock, which blocks the creation of that row.
        boolean mayJoin = joiner != null && (!hasChosen || joined != null);
        boolean shared = (mayBeAbsent && !wait.inserts) || (mayJoin && database.dialect() == Dialect.MYSQL);
        if (shared) {
            store.share(subject);
        }
        while (true) {
            Locked locked = attempt(wait);
            if (locked != null) {
                count++;
                return locked;
            }
            if (wait.inserts) {
                wait.inserts = false;
                continue;
            }
            if (joined != null && shared && ++wait.misses > 1) {
                leaveSnapshot(wait.name);
            } else if (count == 0) {
                own.rollBack(); // Roll back, because the owner may need the row.
            }
            store.share(subject);
            shared = true;
        }
    }

    /**
     * Handles a row that is newer than the snapshot of the application's transaction, which therefore cannot lock the
     * row.
     */
    private void leaveSnapshot(ObjectName name) {
        if (count > 0) {
            throw new LockTimeoutException(name.text() + " was created after the surrounding transaction began, and is"
                    + " invisible at its isolation level. Retry the transaction, or use read committed");
        }
        joined = null;
    }

    /** Tries to lock the row. Returns null if the row is missing, or is owned by a process. */
    private @Nullable Locked attempt(Wait wait) throws IOException {
        while (true) {
            try {
                if (!hasChosen) {
                    joined = joiner == null ? null : joiner.join();
                    hasChosen = true;
                }
                Joined outer = joined;
                return (outer != null ? inOuter(outer, wait) : inOwn(wait)).orElse(null);
            } catch (SQLException failure) {
                wait.failed(failure, hasChosen && joined == null && count == 0);
            }
        }
    }

    private Optional<Locked> inOuter(Joined outer, Wait wait) throws SQLException {
        long millis = wait.leftMillis();
        long idleMillis = Math.max(store.leaseMillis(), database.timeoutMillis());
        return outer.run(connection -> {
            int networkTimeout = connection.getNetworkTimeout();
            connection.setNetworkTimeout(Runnable::run, (int)
                    Math.min(Integer.MAX_VALUE, millis + ATTEMPT_MILLIS + database.attemptMillis()));
            try {
                return select(connection, outer.qualify(sql(idleMillis, false, millis)), wait, millis);
            } finally {
                if (!connection.isClosed()) {
                    connection.setNetworkTimeout(Runnable::run, networkTimeout);
                }
            }
        });
    }

    private Optional<Locked> inOwn(Wait wait) throws SQLException {
        if (!own.awaitPermit(TimeUnit.MILLISECONDS.toNanos(wait.leftMillis()))) {
            throw new LockTimeoutException("A call on " + wait.name.text() + " has waited " + wait.limitMillis
                    + " ms for a connection, because running calls hold all that the store may use."
                    + " Shorten those calls, or give the store a larger pool");
        }
        boolean begins = !own.isOpen();
        lost |= begins && count > 0;
        long millis = count == 0 ? Math.min(ATTEMPT_MILLIS, wait.leftMillis()) : wait.leftMillis();
        String sql = (begins && database.dialect() == Dialect.POSTGRESQL ? OpenTransaction.READ_COMMITTED + "; " : "")
                + (wait.inserts ? insert() : sql(store.leaseMillis(), true, millis));
        return own.run(begins, millis + ATTEMPT_MILLIS, (connection, again) -> select(connection, sql, wait, millis));
    }

    private String sql(long idleMillis, boolean isKeptAlive, long waitMillis) {
        return "select id, version, since, outbox from reknit_object where name = ? and owner = '"
                + ObjectRows.EVERYBODY
                + "' and " + database.dialect().lockingFor(idleMillis, isKeptAlive) + " is not null for update"
                + (database.dialect() == Dialect.H2 ? " wait " + Math.min(waitMillis, Integer.MAX_VALUE) / 1e3 : "");
    }

    private String insert() {
        return "with lease as (insert into reknit_lease (name, token, holder, process, expires) select ?, 1, '', '', "
                + Leases.FENCED + " where " + database.dialect().lockingFor(store.leaseMillis(), true) + " is not null"
                + " and not exists (select 1 from reknit_object where name = ?) on conflict do nothing returning id)"
                + " insert into reknit_object (id, name, version, owner, movable, outbox) select id, ?, 0, '"
                + ObjectRows.EVERYBODY + "', false, false from lease returning id, version, since, outbox";
    }

    private Optional<Locked> select(Connection connection, String sql, Wait wait, long waitMillis) throws SQLException {
        try (PreparedStatement select = connection.prepareStatement(sql)) {
            if (database.dialect() != Dialect.H2) {
                select.setQueryTimeout((int) Math.min(Integer.MAX_VALUE / 1_000, (waitMillis + 999) / 1_000));
            }
            byte[] name = wait.name.bytes();
            Sql.bind(select, wait.inserts ? new Object[] {wait.name.ofLease(), name, name} : new Object[] {name});
            if (!select.execute()) {
                select.getMoreResults();
            }
            try (ResultSet row = select.getResultSet()) {
                return row.next()
                        ? Optional.of(new Locked(
                                new RowVersion(row.getLong(1), row.getLong(2), row.getLong(3)),
                                row.getBoolean(4),
                                wait.inserts))
                        : Optional.empty();
            }
        }
    }

    @Override
    public void close() {
        own.close();
    }

    /** One wait for a row. Time that passes in an outage counts against the store's timeout, not the call's. */
    private final class Wait {
        private final ObjectName name;
        private final long limitMillis;
        private long waitedMillis;
        private long beganNanos = System.nanoTime();
        private boolean inserts;
        private int misses;
        private int outages;

        Wait(ObjectName name, long limitMillis) {
            this.name = name;
            this.limitMillis = Math.min(limitMillis, TimeUnit.DAYS.toMillis(20));
        }

        long leftMillis() {
            return Math.max(1, limitMillis - waitedMillis);
        }

        /** Handles a failed attempt. Returns normally if another attempt may follow, and throws otherwise. */
        void failed(SQLException failure, boolean canRetry) throws IOException {
            if (SqlAdvice.isDeadlock(failure, database.dialect())) {
                throw new CheckpointDeadlockException(
                        "A call waits for " + name.text() + ", whose holder waits for an object"
                                + " or row of this call. This is a deadlock, so the call is rejected. Pass both objects to an"
                                + " @Atomic method, which locks them in one order, or put @Retry on the outer call");
            }
            if (SqlAdvice.isLockTimeout(failure)) {
                waitedMillis += Math.max(1, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNanos));
                if (!canRetry || waitedMillis >= limitMillis) {
                    throw timedOut();
                }
            } else if (!canRetry || !SqlAdvice.isPassing(failure) || ++outages > MAX_OUTAGES) {
                throw new IOException(SqlAdvice.on(failure), failure);
            } else {
                database.execute((connection, again) -> Sql.number(connection, "select 1")); // Waits for the server.
            }
            beganNanos = System.nanoTime();
        }

        private List<String> prepared() {
            try {
                return database.once(database.attemptMillis())
                        .execute((connection, again) -> PreparedTransactions.on(connection, "reknit_object"));
            } catch (IOException unknown) {
                return List.of();
            }
        }

        private LockTimeoutException timedOut() {
            List<String> prepared = prepared();
            if (!prepared.isEmpty()) {
                return new LockTimeoutException("A call has waited " + waitedMillis + " ms for " + name.text() + " in "
                        + database + ". Possibly " + PreparedTransactions.advice(prepared));
            }
            return new LockTimeoutException("A call has waited " + waitedMillis + " ms for " + name.text()
                    + ", which another call has locked in " + database + ". The call is rejected. Retry it, or raise"
                    + " @Atomic(lockTimeout) for an atomic method and reknit.store.<name>.timeout for others");
        }
    }
}
