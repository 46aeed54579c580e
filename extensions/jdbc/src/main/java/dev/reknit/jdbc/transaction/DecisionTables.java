package dev.reknit.jdbc.transaction;

import dev.reknit.jdbc.connection.NetworkDeadline;
import dev.reknit.jdbc.sql.Dialect;
import dev.reknit.jdbc.sql.Table;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.StoreCode;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLTransactionRollbackException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Finds or creates the {@link DecisionTable} of each database that a data source routes to, when atomic methods first
 * use that database. The setup needs a commit of its own. It uses the caller's connection if no statement has run on it
 * yet, and otherwise a second connection. It always runs on the caller's thread, because that thread may select the
 * tenant. Thread-safe.
 */
public final class DecisionTables {
    /**
     * Callers that have waited this long for the setup fail, and so return their connections, which the setup may be
     * waiting for.
     */
    private static final int SETUP_WAIT_SECONDS = 5;

    private final TransactionSource source;
    private final boolean mayCreate;
    private final Map<String, DecisionTable> byUrl = new ConcurrentHashMap<>();

    /** Databases in which the setup has failed, such as read-only ones. It is repeated only on demand. */
    private final Set<String> failed = ConcurrentHashMap.newKeySet();

    /** Databases in which a transaction has needed the table and not found it. */
    private final Set<String> wanted = ConcurrentHashMap.newKeySet();

    private final ReentrantLock secondConnection = new ReentrantLock();

    DecisionTables(TransactionSource source, boolean mayCreate) {
        this.source = source;
        this.mayCreate = mayCreate;
    }

    /** Attempts the setup on a connection whose transaction is empty. */
    void prepare(Connection idle) throws SQLException {
        String key = key(idle);
        if (!byUrl.containsKey(key) && !failed.contains(key)) {
            try {
                setUp(idle);
            } catch (SQLException failure) {
                failed.add(key); // Reported by require, if the transaction needs the table.
            }
        }
    }

    /** As {@link #prepare}, for a further database of a manager. It needs the table only for a counter's row. */
    void prepareForCounter(Connection idle) throws SQLException {
        try {
            if (Dialect.of(idle) != Dialect.POSTGRESQL) {
                prepare(idle);
            }
        } catch (SQLFeatureNotSupportedException unsupported) {
            // Such a database can be a resource of the manager, but gets no counter.
        }
    }

    /** As {@link #prepare}, but only if an earlier transaction could not get a second connection for the setup. */
    void prepareIfWanted(Connection idle) throws SQLException {
        if (!wanted.isEmpty() && wanted.remove(key(idle))) {
            failed.remove(key(idle));
            prepare(idle);
        }
    }

    /** As {@link #prepare}, before a manager's first transaction, whose connections cannot commit by themselves. */
    public void prepareOnce() {
        if ((byUrl.isEmpty() && failed.isEmpty()) || !wanted.isEmpty()) {
            try (Connection idle = source.borrow()) {
                prepareIfWanted(idle);
                prepare(idle);
            } catch (SQLException unreachable) {
                // The transaction reports the failure.
            }
        }
    }

    /** As {@link #require}, but does not repeat a setup that has failed. */
    DecisionTable ifPossible(Connection running) throws SQLException {
        String key = key(running);
        if (!byUrl.containsKey(key) && failed.contains(key) && !Table.DECISION.exists(running)) {
            throw new SQLException(
                    "the table reknit_decision is missing. Create it with the DDL in the reknit-jdbc jar");
        }
        return require(running);
    }

    /** Returns the table for a running transaction. */
    DecisionTable require(Connection running) throws SQLException {
        String key = key(running);
        DecisionTable known = byUrl.get(key);
        if (known != null) {
            return known;
        }
        DecisionTable visible = DecisionTable.find(running);
        if (visible != null) {
            return byUrl.computeIfAbsent(key, absent -> visible);
        }
        wanted.add(key);
        try {
            setUpBeside(key);
        } catch (SQLException failure) {
            if (!byUrl.containsKey(key)) {
                Environment.current()
                        .publish(StoreCode.DATABASE_DECISION_TABLE_MISSING.at(source, "reknit_decision", failure));
                throw new SQLException(
                        "the table reknit_decision cannot be set up: " + failure.getMessage()
                                + ". Create it with the DDL in the reknit-jdbc jar; if Jakarta's manager owns the pool,"
                                + " also use JakartaTransactions",
                        failure.getSQLState(),
                        failure);
            }
        }
        known = byUrl.get(key);
        if (known == null) {
            throw new SQLTransactionRollbackException(
                    "the table reknit_decision is not set up yet, and the data source"
                            + " has no second connection to this database for it. Retry the transaction",
                    "40000");
        }
        wanted.remove(key);
        return known;
    }

    private void setUpBeside(String key) throws SQLException {
        try {
            if (secondConnection.tryLock(SETUP_WAIT_SECONDS, TimeUnit.SECONDS)) {
                try {
                    if (!byUrl.containsKey(key)) {
                        source.outside(this::setUp);
                    }
                } finally {
                    secondConnection.unlock();
                }
            }
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
        }
    }

    private DecisionTable setUp(Connection idle) throws SQLException {
        boolean autoCommit = idle.getAutoCommit();
        try (NetworkDeadline deadline = source.deadline(idle)) {
            idle.setAutoCommit(true);
            DecisionTable table = DecisionTable.setUp(idle, mayCreate);
            table.sweep(idle);
            return byUrl.computeIfAbsent(key(idle), absent -> table);
        } finally {
            idle.setAutoCommit(autoCommit);
        }
    }

    /** Forgets all tables, because one was dropped. */
    void clear() {
        byUrl.clear();
    }

    /**
     * Returns the key of a connection's database: the URL and the user, because PostgreSQL's default schema depends on
     * the user. MySQL uses the catalog instead, since its driver would need a round trip to name the user.
     */
    private static String key(Connection connection) throws SQLException {
        DatabaseMetaData about = connection.getMetaData();
        return about.getURL() + " "
                + (Dialect.of(connection) == Dialect.MYSQL ? connection.getCatalog() : about.getUserName());
    }
}
