package dev.reknit.jdbc.sql;

import dev.reknit.runtime.internal.Redaction;
import dev.reknit.runtime.internal.SqlCondition;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLRecoverableException;
import java.sql.SQLTransientException;
import java.util.Set;

/** Classifies database errors, and describes them with a remedy. */
public final class SqlAdvice {
    /** Too many connections of the server, which drivers report with the state of any rejected connection. */
    private static final int SERVER_FULL_IN_MYSQL = 1040;

    private static final int DUPLICATE_KEY_IN_MYSQL = 1062;
    private static final int PACKET_TOO_LARGE_IN_MYSQL = 1153;
    private static final int LOCK_TIMEOUT_IN_MYSQL = 1205;

    /**
     * MySQL's errors that roll back the transaction: a row has changed since the snapshot, or the lock table is full.
     */
    private static final Set<Integer> ROLLBACKS_IN_MYSQL = Set.of(1020, 1206);

    private static final String RIGHTS = ". Grant the user select, insert, update and delete on the reknit_ tables."
            + " If they are missing, create them with the DDL in the reknit-jdbc jar, or grant create on the schema";

    private static final String UNREACHABLE = ". Start the server, or correct the url";

    private SqlAdvice() {}

    /** Returns the meaning of a failure, regardless of its causes. */
    public static SqlCondition condition(SQLException failure) {
        return SqlCondition.of(failure.getSQLState(), failure.getErrorCode());
    }

    /** Returns whether a failure is transient, so that the same operation may succeed later. */
    public static boolean isPassing(SQLException failure) {
        for (Throwable each = failure; each != null; each = each.getCause()) {
            if (each instanceof SQLTransientException || each instanceof SQLRecoverableException) {
                return true;
            }
            if (each instanceof SQLException sql && (condition(sql).isTemporary() || isLostRace(sql))) {
                return true;
            }
        }
        return failure.getNextException() != null && isPassing(failure.getNextException());
    }

    /**
     * Returns whether an insert failed on a duplicate key, caused by a concurrent insert or by an earlier attempt that
     * did commit.
     */
    public static boolean isDuplicateKey(SQLException failure) {
        return state(failure).equals("23505") || failure.getErrorCode() == DUPLICATE_KEY_IN_MYSQL;
    }

    /** Returns whether the server has rejected a connection because it, the database or the user has too many. */
    public static boolean isConnectionLimit(SQLException failure) {
        return condition(failure) == SqlCondition.CONNECTION_LIMIT || failure.getErrorCode() == SERVER_FULL_IN_MYSQL;
    }

    /** Returns whether another session has just created the same row or table, which is no fault. */
    public static boolean isLostRace(SQLException failure) {
        return isDuplicateKey(failure)
                || state(failure).equals("42710")
                || state(failure).equals("42P07");
    }

    /** Returns whether the database has ended a statement that waited for a lock, as its timeout demands. */
    public static boolean isLockTimeout(SQLException failure) {
        return Set.of("55P03", "57014", "70100", "HYT00").contains(state(failure))
                || failure.getErrorCode() == LOCK_TIMEOUT_IN_MYSQL
                || failure.getClass().getSimpleName().equals("MySQLTimeoutException");
    }

    /** Returns whether PostgreSQL's {@code lock_timeout} has ended a statement. */
    public static boolean isLockUnavailable(SQLException failure) {
        return condition(failure) == SqlCondition.LOCK_UNAVAILABLE;
    }

    /** Returns whether the database has chosen this transaction as the victim of a deadlock. */
    public static boolean isDeadlock(SQLException failure, Dialect dialect) {
        return state(failure).equals(dialect.sql().deadlockState()) && !isLockTimeout(failure);
    }

    /** Returns whether only the statement failed, so that the connection and its server are still usable. */
    public static boolean leavesConnectionUsable(SQLException failure) {
        return isDuplicateKey(failure)
                || isLockUnavailable(failure)
                || state(failure).startsWith("40")
                || (state(failure).startsWith("42") && !state(failure).equals("42P05"));
    }

    /**
     * Returns whether a failure has rolled back the whole transaction, so that the next statement silently begins
     * another. This happens after a deadlock, or a reconnect by the driver. PostgreSQL rejects further statements
     * instead.
     */
    public static boolean restartsTransaction(Connection connection, SQLException failure) throws SQLException {
        if (Dialect.of(connection) == Dialect.POSTGRESQL) {
            return false;
        }
        for (Throwable each : failure) {
            if (each instanceof SQLException sql && isRollback(connection, sql)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isRollback(Connection connection, SQLException failure) throws SQLException {
        // MySQL's driver reports a lock timeout with the SQL state of a deadlock.
        if (failure.getErrorCode() == LOCK_TIMEOUT_IN_MYSQL) {
            return Sql.number(connection, MySqlSql.ROLLS_BACK_ON_TIMEOUT) != 0;
        }
        return state(failure).startsWith("40")
                || condition(failure).isConnectionFailure()
                || ROLLBACKS_IN_MYSQL.contains(failure.getErrorCode());
    }

    /**
     * Returns whether the server has rejected the statement itself, even if the state is that of a connection failure.
     * MySQL and MariaDB end the session over an oversized request. PostgreSQL keeps it after a malformed request, or
     * the failure of a foreign table. Its connection cannot be asked, because pools close it after such a state. But
     * its driver reads on after an error, and adds an I/O error to the chain if the session has ended.
     */
    public static boolean isRejectedStatement(SQLException failure) {
        boolean isFromPostgres = false;
        for (Throwable each : failure) {
            if (each instanceof SQLException sql && sql.getErrorCode() == PACKET_TOO_LARGE_IN_MYSQL) {
                return true;
            }
            if (each instanceof IOException) {
                return false;
            }
            isFromPostgres |= isReportOfPostgres(each);
        }
        return isFromPostgres;
    }

    private static boolean isReportOfPostgres(Throwable failure) {
        try {
            return failure.getClass().getName().equals("org.postgresql.util.PSQLException")
                    && failure.getClass().getMethod("getServerErrorMessage").invoke(failure) != null;
        } catch (ReflectiveOperationException otherVersion) {
            return false;
        }
    }

    /** Returns whether a failure reports a missing table. */
    public static boolean isTableMissing(SQLException failure) {
        return state(failure).equals("42P01") || state(failure).startsWith("42S0");
    }

    private static String state(SQLException failure) {
        String state = failure.getSQLState();
        return state == null ? "" : state;
    }

    /** Describes a failure and its remedy in one or two sentences, without the final full stop. */
    public static String on(SQLException failure) {
        return Redaction.of(summary(failure)) + remedy(state(failure));
    }

    private static String remedy(String state) {
        return switch (state) {
            case "42501", "90096" -> RIGHTS;
            case "53300" -> ". Close connections of others, or raise max_connections of the server";
            case "55P03" -> ". Find the session that holds the lock in pg_locks";
            case "25006" -> ". Connect to the primary";
            case "26000", "42P05" -> ". Behind PgBouncer, add prepareThreshold=0 to the url";
            case "90067" -> UNREACHABLE;
            default ->
                switch (state.substring(0, Math.min(2, state.length()))) {
                    case "08" -> UNREACHABLE;
                    case "28" -> ". Set the right user and password";
                    case "3D" -> ". Create the database, or correct the url";
                    case "53" -> ". The server is out of disk space or memory: see its log";
                    default -> "";
                };
        };
    }

    /**
     * Returns the message without the position in the statement, since the statement is Reknit's and not the user's.
     */
    private static String summary(SQLException failure) {
        String message = failure.getMessage();
        String first = message == null
                ? failure.toString()
                : message.lines().findFirst().orElse("");
        return first.replaceFirst("; SQL statement:$", "")
                .replaceFirst("^(FATAL|ERROR): ", "")
                .replaceFirst("\\.$", "");
    }
}
