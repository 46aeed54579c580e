package dev.reknit.jdbc.shared;

import dev.reknit.CheckpointDeadlockException;
import dev.reknit.LockTimeoutException;
import dev.reknit.jdbc.connection.Database;
import dev.reknit.jdbc.connection.KeepAlive;
import dev.reknit.jdbc.connection.OpenTransaction;
import dev.reknit.jdbc.folder.ObjectName;
import dev.reknit.jdbc.shared.ApplicationTransactions.Joined;
import dev.reknit.jdbc.sql.Dialect;
import dev.reknit.jdbc.sql.PiggybackedQuery;
import dev.reknit.jdbc.sql.PreparedTransactions;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.jdbc.sql.SqlAdvice;
import dev.reknit.jdbc.sql.SqlTexts;
import dev.reknit.runtime.durable.shared.VersionedStore.Subject;
import dev.reknit.runtime.state.HeldLocks;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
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
    private final IdleLimit idle;
    private final OpenTransaction own;
    private @Nullable Joined joined;
    private @Nullable KeepAlive keepAlive;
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
     * @param changes the query that has run once the row was locked, if any
     */
    record Locked(
            RowVersion version,
            boolean isUnlisted,
            boolean isNew,
            @Nullable FileQuery changes) {}

    /**
     * A row to lock.
     *
     * @param changes a query to run in the same round trip, once the row is locked; only for PostgreSQL
     */
    record Wanted(ObjectName name, @Nullable FileQuery changes) {}

    /** @param joiner null for a call that is not atomic */
    RowLocks(JdbcSharedStore store, @Nullable Joiner joiner) {
        this.store = store;
        this.database = store.database();
        this.joiner = joiner;
        this.idle = new IdleLimit(store.leaseMillis());
        this.own = database.open(idle.millis());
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
     * Locks several rows in the given order, by one statement of PostgreSQL. Returns an empty list if one of them is
     * missing, or is owned by a process. No row is locked then, so the caller can lock them in the same order.
     */
    List<Locked> lockAll(List<Wanted> rows, long limitMillis) throws IOException {
        List<Locked> locked = attempt(new Wait(rows, limitMillis));
        if (locked.size() == rows.size()) {
            count += rows.size();
            return locked;
        }
        return List.of();
    }

    /**
     * Locks a row.
     *
     * @param mayBeAbsent whether the row has to be created first
     */
    Locked lock(Subject subject, Wanted row, boolean mayBeAbsent, long limitMillis) throws IOException {
        Wait wait = new Wait(List.of(row), limitMillis);
        // On PostgreSQL, insert a missing row in this transaction. The uncommitted row locks the key, so a call that
        // only reads a new object writes nothing durable.
        wait.inserts = mayBeAbsent && joiner == null && database.dialect() == Dialect.POSTGRESQL;
        // On MySQL, create the row beforehand. Locking a missing row in the application's transaction would take a gap
        // lock, which blocks the creation of that row.
        boolean mayJoin = joiner != null && (!hasChosen || joined != null);
        boolean shared = (mayBeAbsent && !wait.inserts) || (mayJoin && database.dialect() == Dialect.MYSQL);
        if (shared) {
            wait.id = store.share(subject);
        }
        while (true) {
            List<Locked> locked = attempt(wait);
            if (!locked.isEmpty()) {
                count++;
                return locked.get(0);
            }
            if (wait.inserts) {
                wait.inserts = false;
                continue;
            }
            if (joined != null && shared && ++wait.misses > 1) {
                leaveSnapshot(row.name);
            } else if (count == 0) {
                own.rollBack(); // Roll back, because the owner may need the row.
            }
            wait.id = store.share(subject);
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

    /** Tries to lock the rows. The result lacks any row that is missing, or is owned by a process. */
    private List<Locked> attempt(Wait wait) throws IOException {
        while (true) {
            try {
                if (!hasChosen) {
                    joined = joiner == null ? null : joiner.join();
                    hasChosen = true;
                }
                Joined outer = joined;
                return outer != null ? inOuter(outer, wait) : inOwn(wait);
            } catch (SQLException failure) {
                wait.failed(failure, hasChosen && joined == null && count == 0);
            }
        }
    }

    private List<Locked> inOuter(Joined outer, Wait wait) throws SQLException {
        long millis = wait.leftMillis();
        return outer.run(connection -> {
            if (keepAlive == null && database.dialect() == Dialect.POSTGRESQL) {
                keepAlive = KeepAlive.start(connection, database.environment().scheduler(), idle.millis());
            }
            int networkTimeout = connection.getNetworkTimeout();
            connection.setNetworkTimeout(Runnable::run, (int)
                    Math.min(Integer.MAX_VALUE, millis + ATTEMPT_MILLIS + database.attemptMillis()));
            try {
                return select(
                        connection,
                        outer.qualify(
                                database.dialect() == Dialect.MYSQL
                                        ? LockStatements.byId(wait.id)
                                        : sql(wait.rows, keepAlive != null, millis)),
                        wait,
                        millis,
                        outer.withLock());
            } finally {
                if (!connection.isClosed()) {
                    connection.setNetworkTimeout(Runnable::run, networkTimeout);
                }
            }
        });
    }

    private List<Locked> inOwn(Wait wait) throws SQLException {
        if (!own.awaitPermit(TimeUnit.MILLISECONDS.toNanos(wait.leftMillis()))) {
            throw new LockTimeoutException("A call on " + wait.names() + " has waited " + wait.limitMillis
                    + " ms for a connection, because running calls hold all that the store may use."
                    + " Shorten those calls, or give the store a larger pool");
        }
        boolean begins = !own.isOpen();
        lost |= begins && count > 0;
        long millis = count == 0 ? Math.min(ATTEMPT_MILLIS, wait.leftMillis()) : wait.leftMillis();
        String locking = wait.inserts ? store.lockStatements().insert() : sql(wait.rows, true, millis);
        String sql = begins && database.dialect() == Dialect.POSTGRESQL
                ? SqlTexts.joined(List.of(OpenTransaction.READ_COMMITTED, locking))
                : locking;
        return own.run(
                begins, millis + ATTEMPT_MILLIS, (connection, again) -> select(connection, sql, wait, millis, null));
    }

    /**
     * Returns the locking statement, followed by the queries for changes. Those are separate statements, because the
     * snapshot of the locking statement lacks the commits that it has waited for.
     */
    private String sql(List<Wanted> rows, boolean isKeptAlive, long waitMillis) {
        List<String> all = new ArrayList<>(rows.size() + 1);
        all.add(store.lockStatements().byName(rows.size(), isKeptAlive, waitMillis));
        for (Wanted each : rows) {
            if (each.changes != null) {
                all.add(each.changes.sql());
            }
        }
        return SqlTexts.joined(all);
    }

    private static Object[] parameters(Wait wait, @Nullable PiggybackedQuery piggybackedQuery) {
        List<byte[]> names = new ArrayList<>(wait.rows.size());
        for (Wanted each : wait.rows) {
            names.add(each.name.bytes());
        }
        if (wait.inserts) {
            return new Object[] {wait.rows.get(0).name.ofLease(), names.get(0), names.get(0)};
        }
        List<Object> all = new ArrayList<>(names);
        if (names.size() > 1) {
            all.addAll(names);
            all.addAll(names);
        }
        for (Wanted each : wait.rows) {
            if (each.changes != null) {
                all.addAll(each.changes.parameters());
            }
        }
        if (piggybackedQuery != null) {
            all.addAll(piggybackedQuery.parameters());
        }
        return all.toArray();
    }

    private List<Locked> select(
            Connection connection, String sql, Wait wait, long waitMillis, @Nullable PiggybackedQuery piggybackedQuery)
            throws SQLException {
        try (PreparedStatement select =
                connection.prepareStatement(piggybackedQuery == null ? sql : piggybackedQuery.after(sql))) {
            if (database.dialect() != Dialect.H2) {
                select.setQueryTimeout((int) Math.min(Integer.MAX_VALUE / 1_000, (waitMillis + 999) / 1_000));
            }
            Sql.bind(select, parameters(wait, piggybackedQuery));
            long began = System.nanoTime();
            if (!select.execute()) {
                select.getMoreResults();
            }
            if (database.dialect() == Dialect.POSTGRESQL
                    && (joined == null || keepAlive != null)
                    && idle.needsRestoring(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began))) {
                Sql.execute(connection, idle.restoring());
            }

            List<Locked> locked = new ArrayList<>(wait.rows.size());
            try (ResultSet row = select.getResultSet()) {
                while (row.next()) {
                    RowVersion version = new RowVersion(row.getLong(1), row.getLong(2), row.getLong(3));
                    FileQuery changes = wait.inserts ? null : wait.rows.get(locked.size()).changes;
                    locked.add(new Locked(version, row.getBoolean(4), wait.inserts, changes));
                }
            }
            for (Wanted each : wait.rows) {
                if (each.changes != null && !wait.inserts) {
                    select.getMoreResults();
                    read(select, each.changes);
                }
            }
            if (piggybackedQuery != null) {
                piggybackedQuery.read(select);
            }
            return locked;
        }
    }

    private static void read(PreparedStatement select, FileQuery changes) throws SQLException {
        changes.clear();
        try (ResultSet row = select.getResultSet()) {
            while (row.next()) {
                boolean _ = changes.add(row);
            }
        }
    }

    @Override
    public void close() {
        if (keepAlive != null) {
            keepAlive.stop();
        }
        own.close();
    }

    /** One wait for rows. Time that passes in an outage counts against the store's timeout, not the call's. */
    private final class Wait {
        private final List<Wanted> rows;
        private final long limitMillis;
        private long waitedMillis;
        private long beganNanos = System.nanoTime();
        private boolean inserts;

        /** The id of the row, once {@link JdbcSharedStore#share} has returned it. */
        private long id;

        private int misses;
        private int outages;

        Wait(List<Wanted> rows, long limitMillis) {
            this.rows = rows;
            this.limitMillis = Math.min(limitMillis, TimeUnit.DAYS.toMillis(20));
        }

        String names() {
            return rows.stream().map(each -> each.name.text()).collect(Collectors.joining(" and "));
        }

        long leftMillis() {
            return Math.max(1, limitMillis - waitedMillis);
        }

        /** Handles a failed attempt. Returns normally if another attempt may follow, and throws otherwise. */
        void failed(SQLException failure, boolean canRetry) throws IOException {
            boolean isDeadlock = SqlAdvice.isDeadlock(failure, database.dialect());
            // In MySQL, a call that waits by name holds the index entry, which a holder by id needs to delete the row.
            if (isDeadlock && !(canRetry && database.dialect() == Dialect.MYSQL)) {
                throw new CheckpointDeadlockException(
                        "A call waits for " + names() + ", whose holder waits for an object"
                                + " or row of this call. This is a deadlock, so the call is rejected. Pass both objects to an"
                                + " @Atomic method, which locks them in one order, or put @Retry on the outer call"
                                + HeldLocks.joinAdvice(HeldLocks.current()));
            }
            if (isDeadlock || SqlAdvice.isLockTimeout(failure)) {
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
                return new LockTimeoutException("A call has waited " + waitedMillis + " ms for " + names() + " in "
                        + database + ". Possibly " + PreparedTransactions.advice(prepared));
            }
            return new LockTimeoutException("A call has waited " + waitedMillis + " ms for " + names()
                    + ", which another call has locked in " + database + ". The call is rejected. Retry it, or raise"
                    + " @Atomic(lockTimeout) for an atomic method and reknit.store.<name>.timeout for others"
                    + HeldLocks.joinAdvice(HeldLocks.current()));
        }
    }
}
