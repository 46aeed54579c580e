package dev.reknit.jdbc.sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/** Finds the prepared XA branches of a database. They keep their locks until their transaction manager ends them. */
public final class PreparedTransactions {
    private static final int MAX_NAMED = 5;

    /** The locks of a prepared transaction have no process, and share a virtual id with the lock on its own id. */
    private static final String ON_TABLE_IN_POSTGRESQL = "select gid from pg_prepared_xacts p"
            + " where database = current_database() and exists (select 1 from pg_locks own"
            + " join pg_locks other on other.virtualtransaction = own.virtualtransaction"
            + " where own.transactionid = p.transaction and own.pid is null and other.relation = to_regclass(?))"
            + " order by prepared";

    private PreparedTransactions() {}

    /**
     * Returns the names of the prepared transactions that have used a table. On databases other than PostgreSQL,
     * returns the names of all prepared transactions. May be called inside a transaction.
     *
     * @return an empty list if the user may not list them
     */
    public static List<String> on(Connection connection, String table) throws SQLException {
        Dialect dialect = Dialect.of(connection);
        if (dialect == Dialect.POSTGRESQL) {
            return Sql.run(connection, ON_TABLE_IN_POSTGRESQL, table);
        }
        try {
            return Sql.run(
                    connection,
                    dialect == Dialect.H2
                            ? "select transaction_name from information_schema.in_doubt"
                            : "xa recover convert xid");
        } catch (SQLException notMySql) {
            return dialect == Dialect.H2 ? List.of() : inMariaDb(connection);
        }
    }

    private static List<String> inMariaDb(Connection connection) {
        try {
            return Sql.run(connection, "xa recover format = 'SQL'");
        } catch (SQLException notAllowed) {
            return List.of();
        }
    }

    /** Returns the reason and the remedy for a wait on the named transactions, without the final full stop. */
    public static String advice(List<String> names) {
        String listed = String.join(", ", names.subList(0, Math.min(MAX_NAMED, names.size())));
        return "it waits for " + (names.size() == 1 ? "the prepared transaction " : "one of the prepared transactions ")
                + listed + (names.size() > MAX_NAMED ? " and " + (names.size() - MAX_NAMED) + " more" : "")
                + ". Run the recovery of the transaction manager first, with its log and all of its resources";
    }
}
