package dev.reknit.jdbc.sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/**
 * The statements that every database needs, but not in the same form. The defaults serve more than one database.
 * Statements that only one database needs are static members of its class.
 */
public sealed interface DialectSql permits PostgresSql, MySqlSql, H2Sql {
    // ---- the server and its tables

    /** Returns an expression for the server's time in ms since 1970. It may be that of the transaction's start. */
    String now();

    /** Returns whether the server must not be written. */
    boolean isStandby(Connection connection) throws SQLException;

    /** Returns an expression that has another value on a standby, if the database can tell within a query. */
    default String unlessStandby(int value, int onStandby) {
        return Integer.toString(value);
    }

    /** Returns whether a connection sees a table. Does not abort its transaction. */
    default boolean hasTable(Connection connection, String table) throws SQLException {
        try {
            Sql.execute(connection, "select 1 from " + table + " where 1 = 0");
            return true;
        } catch (SQLException e) {
            if (SqlAdvice.isTableMissing(e)) {
                return false;
            }
            throw e;
        }
    }

    /** Returns a query for the schema in which a connection sees a table. */
    default String schemaOf(String table) {
        return "select schema()";
    }

    default String quote(String identifier) {
        return '"' + identifier.replace("\"", "\"\"") + '"';
    }

    /** Returns a whole-number expression in the type that {@code substring} accepts. */
    default String asInteger(String expression) {
        return "cast(" + expression + " as integer)";
    }

    // ---- transactions

    /** Returns the lowest JDBC isolation level at which a transaction reads all tables as of one moment. */
    default int snapshotIsolation() {
        return Connection.TRANSACTION_REPEATABLE_READ;
    }

    /** Begins a transaction at read committed or at the {@link #snapshotIsolation}. */
    default void begin(Connection connection, int isolation) throws SQLException {
        connection.setTransactionIsolation(isolation);
        connection.setAutoCommit(false);
    }

    /** Returns a non-null expression that every writing transaction evaluates. */
    default String locking() {
        return "0";
    }

    /** As {@link #locking}, for a transaction that stays open while the application runs. */
    default String lockingFor(long idleMillis, boolean isKeptAlive) {
        return "0";
    }

    /** Returns the clause that ends an insert into the table of decisions. */
    default String afterDecision() {
        return "";
    }

    /**
     * Returns the names of the prepared transactions that have used a table, or of all if the database cannot tell. May
     * be called inside a transaction.
     */
    List<String> preparedTransactions(Connection connection, String table) throws SQLException;

    // ---- row locks

    /** Returns the clause by which a query blocks updates of its rows until the transaction ends. */
    String share();

    /** Adds a time limit to a locking query, unless the database obeys the query timeout of JDBC. */
    default String waitingAtMost(String query, long millis) {
        return query;
    }

    /** Returns the table of an update that must lock only the rows whose primary keys it names. */
    default String byKey(String table) {
        return table;
    }

    /** As {@link #byKey}, but returns the start of a delete. */
    default String deleteByKey(String table) {
        return "delete from " + table;
    }

    /** Returns the SQL state that the victim of a deadlock receives. */
    default String deadlockState() {
        return "40001";
    }
}
