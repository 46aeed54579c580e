package dev.reknit.jdbc.transaction;

import dev.reknit.jdbc.sql.SqlAdvice;
import java.sql.Connection;
import java.sql.SQLException;

/** Detects whether a connection takes part in a transaction of a manager, by the rules of JDBC for such connections. */
final class Enlistment {
    private Enlistment() {}

    /** Returns whether a connection commits each statement. Some pools enlist only at the first statement. */
    static boolean isAutoCommit(Connection connection) throws SQLException {
        if (connection.getAutoCommit()) {
            connection.createStatement().close();
        }
        return connection.getAutoCommit();
    }

    /**
     * Returns whether a newly borrowed connection is enlisted: it then rejects {@code setAutoCommit(true)}. The pool
     * may discard the connection after its transaction.
     */
    static boolean isEnlisted(Connection borrowed) throws SQLException {
        if (isAutoCommit(borrowed)) {
            return false;
        }
        try {
            borrowed.setAutoCommit(true);
        } catch (SQLException rejected) {
            if (SqlAdvice.condition(rejected).isConnectionFailure()) {
                throw rejected;
            }
            return true;
        }
        borrowed.setAutoCommit(false);
        return false;
    }
}
