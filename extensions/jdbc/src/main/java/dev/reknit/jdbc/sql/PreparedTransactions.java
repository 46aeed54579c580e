package dev.reknit.jdbc.sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/** Finds the prepared XA branches of a database. They keep their locks until their transaction manager ends them. */
public final class PreparedTransactions {
    private static final int MAX_NAMED = 5;

    private PreparedTransactions() {}

    /**
     * Returns the names of the prepared transactions that have used a table. On databases other than PostgreSQL,
     * returns the names of all prepared transactions. May be called inside a transaction.
     *
     * @return an empty list if the user may not list them
     */
    public static List<String> on(Connection connection, String table) throws SQLException {
        return Dialect.of(connection).sql().preparedTransactions(connection, table);
    }

    /** Returns the reason and the remedy for a wait on the named transactions, without the final full stop. */
    public static String advice(List<String> names) {
        String listed = String.join(", ", names.subList(0, Math.min(MAX_NAMED, names.size())));
        return "it waits for " + (names.size() == 1 ? "the prepared transaction " : "one of the prepared transactions ")
                + listed + (names.size() > MAX_NAMED ? " and " + (names.size() - MAX_NAMED) + " more" : "")
                + ". Run the recovery of the transaction manager first, with its log and all of its resources";
    }
}
