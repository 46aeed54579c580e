package dev.reknit.jdbc.transaction;

import dev.reknit.jdbc.connection.Database;
import dev.reknit.jdbc.connection.StorePool;
import dev.reknit.jdbc.shared.ApplicationTransactions;
import dev.reknit.jdbc.shared.JdbcSharedStore;
import dev.reknit.jdbc.sql.Dialect;
import dev.reknit.jdbc.sql.PiggybackedQuery;
import dev.reknit.jdbc.sql.PostgresSql;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.jdbc.sql.SqlAdvice;
import dev.reknit.jdbc.sql.SqlTexts;
import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.atomic.OuterTransaction;
import dev.reknit.runtime.store.StoreException;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Lets a shared store lock and write its rows in the database transaction of an atomic call. If the object transaction
 * has no transaction yet and the application has one primary data source, this class begins the transaction, so that
 * rows which the method writes later commit with the objects. Thread-safe.
 */
public final class SharedStoreTransactions implements ApplicationTransactions {
    /**
     * A database in which the store was not found is checked again after this time, because the lease may have been
     * missing temporarily.
     */
    private static final long RECHECK_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final JdbcSharedStore store;
    private final Database database;
    private final String schema;
    private final @Nullable TransactionSource own;
    private final SqlTexts<String> qualified = new SqlTexts<>(this::qualify);

    /** The databases that contain the store, by URL and user. */
    private final Set<String> reaching = ConcurrentHashMap.newKeySet();

    /** The time at which the store was not found in a database, or in the last database that a source led to. */
    private final Map<Object, Long> missed = new ConcurrentHashMap<>();

    /**
     * Whether a source's transactions are above read committed by default. PostgreSQL then fails the lock of any row
     * that was changed or created after the first statement, so contended calls would fail instead of waiting.
     */
    private final Map<TransactionSource, Boolean> usesSnapshots = new ConcurrentHashMap<>();

    private SharedStoreTransactions(JdbcSharedStore store) throws IOException {
        this.store = store;
        this.database = store.database();
        String query = database.dialect().sql().schemaOf("reknit_object");
        this.schema = database.execute(
                (connection, again) -> Sql.run(connection, query).get(0));
        StorePool pool = database.dialect() == Dialect.POSTGRESQL ? database.ownPool() : null; // Only it has runs.
        this.own = pool == null ? null : TransactionSource.ofStore(pool, database.environment());
    }

    /** Connects a store to the application's transactions, or closes it and throws. */
    public static JdbcSharedStore install(JdbcSharedStore store) {
        try {
            return store.joining(new SharedStoreTransactions(store));
        } catch (IOException e) {
            store.close();
            throw new StoreException("Cannot open the store in " + store + ": " + e.getMessage() + ".", e);
        }
    }

    @Override
    public @Nullable Joined join(AtomicUnit unit) throws SQLException {
        List<TransactionSource> sources = TransactionSource.all(database.environment());
        List<TransactionSource> primary =
                sources.stream().filter(TransactionSource::isPrimary).toList();
        boolean begins = unit.outer() == null && primary.size() == 1 && !wasMissed(primary.get(0));
        if (begins && (primary.get(0).isolatingMethods().contains(unit.site()) || !begin(primary.get(0)))) {
            return null;
        }
        for (TransactionSource each : sources) {
            DecidingTransaction transaction = DecidingTransaction.find(unit, each);
            if (transaction != null
                    && !transaction.isRolledBack()
                    && transaction.onConnection(connection -> canJoin(each, connection))) {
                transaction.statements++; // A failed nested call must not roll back the whole transaction.
                if (begins) {
                    transaction.markBegunByStore();
                } else {
                    transaction.markUsed();
                }
                return new JoinedCall(transaction);
            }
        }
        return null;
    }

    @Override
    public void close() {
        if (own != null) {
            own.retire();
        }
    }

    /**
     * Begins the database transaction; returns false if the store has to use its own. A data source that is
     * down must not stop the calls of a store in another database.
     */
    private boolean begin(TransactionSource source) throws SQLException {
        if (usesSnapshots.getOrDefault(source, false)) {
            return false;
        }
        try (Connection connection = source.getConnection()) {
            connection.clearWarnings(); // The first use joins the object transaction.
            if (database.dialect() == Dialect.POSTGRESQL && !usesSnapshots.containsKey(source)) {
                usesSnapshots.put(source, connection.getTransactionIsolation() > Connection.TRANSACTION_READ_COMMITTED);
            }
            return !usesSnapshots.getOrDefault(source, false);
        } catch (SQLException failure) {
            if (!reaching.isEmpty() || !isStoreAvailable()) {
                throw failure;
            }
            missed.put(source, System.nanoTime());
            return false;
        }
    }

    private boolean isStoreAvailable() {
        try {
            return database.once(database.attemptMillis())
                    .execute((connection, again) -> Sql.number(connection, "select 1") == 1);
        } catch (IOException down) {
            return false;
        }
    }

    private boolean wasMissed(Object subject) {
        Long when = missed.get(subject);
        return when != null && System.nanoTime() - when < RECHECK_NANOS;
    }

    private boolean canJoin(TransactionSource source, Connection connection) throws SQLException {
        DatabaseMetaData about = connection.getMetaData();
        String key = about.getURL() + " " + (Dialect.of(connection) == Dialect.MYSQL ? "" : about.getUserName());
        if (!reaching.contains(key)) {
            if (wasMissed(key) || !seesThisProcess(connection)) {
                missed.merge(key, System.nanoTime(), (first, now) -> now - first < RECHECK_NANOS ? first : now);
                missed.put(source, System.nanoTime());
                return false;
            }
            reaching.add(key);
        }
        return !connection.isReadOnly();
    }

    /**
     * Returns whether a connection sees the lease of this process, which a copy of the database lacks. Avoids any error
     * that would abort the transaction.
     */
    private boolean seesThisProcess(Connection connection) throws SQLException {
        Dialect dialect = Dialect.of(connection);
        if (dialect != database.dialect()
                || (dialect == Dialect.POSTGRESQL
                        && !Sql.list(connection, PostgresSql.MAY_USE_STORE, row -> row.getBoolean(1), schema)
                                .get(0))) {
            return false;
        }
        try {
            store.lease().renewedTerm(); // Another process may have deleted the lease while this process was paused.
            return Sql.number(
                            connection,
                            qualify("select count(*) from reknit_lease where name = ?"),
                            store.lease().name())
                    > 0;
        } catch (IOException unavailable) {
            throw new SQLException(unavailable.getMessage(), unavailable);
        } catch (SQLException e) {
            if (dialect == Dialect.POSTGRESQL || SqlAdvice.isPassing(e)) {
                throw e;
            }
            return false;
        }
    }

    private String qualify(String sql) {
        return sql.replace(" reknit_", " " + database.dialect().sql().quote(schema) + ".reknit_");
    }

    private final class JoinedCall implements Joined {
        private final DecidingTransaction transaction;

        JoinedCall(DecidingTransaction transaction) {
            this.transaction = transaction;
        }

        @Override
        public OuterTransaction transaction() {
            return transaction;
        }

        @Override
        public <T> T run(Sql.Work<T> work) throws SQLException {
            transaction.checkNotRolledBack();
            try {
                transaction.statements++;
                return transaction.onConnection(work);
            } catch (SQLException failure) {
                transaction.failed(failure);
                throw failure;
            }
        }

        @Override
        public String qualify(String sql) {
            return qualified.get(sql);
        }

        @Override
        public @Nullable PiggybackedQuery withLock() {
            boolean isUnused = transaction.hasOnlyLocks() && database.dialect() == Dialect.POSTGRESQL;
            return isUnused ? transaction.savepoints.preset() : null;
        }

        @Override
        public @Nullable PiggybackedQuery withWrites() {
            return transaction.savepoints.confirmation();
        }

        @Override
        public void willWrite() {
            if (transaction instanceof JoinedTransaction joined) { // A manager's transaction always counts as a writer.
                joined.hasStoreWrites = true;
            }
        }

        @Override
        public void onLostLocks(Runnable check) {
            transaction.lockChecks.add(check);
        }
    }
}
