package dev.reknit.jdbc.transaction;

import dev.reknit.OutcomeUnknownException;
import dev.reknit.jdbc.sql.Dialect;
import dev.reknit.jdbc.sql.SqlAdvice;
import dev.reknit.runtime.internal.SqlCondition;
import dev.reknit.runtime.store.StoreException;
import java.io.IOException;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.util.stream.Stream;

/**
 * Signals that the database did not answer a commit. The cause of this exception is an {@link OutcomeUnknownException},
 * so that no policy repeats the call.
 */
final class CommitUnknownException extends StoreException {
    private static final long serialVersionUID = 1;

    CommitUnknownException(String message, Exception failure) {
        super(message, new OutcomeUnknownException("Atomic", "The commit got no answer", failure));
    }

    /** Returns whether a failure, or one of its causes, leaves it unknown whether the server executed the request. */
    static boolean isUnanswered(Throwable failure) {
        if (failure instanceof IOException || failure instanceof SQLTimeoutException) {
            return true;
        }
        if (failure instanceof SQLException sql
                && (sql.getSQLState() == null || isUnanswered(SqlAdvice.condition(sql)))) {
            return true;
        }
        return (failure.getCause() != null && isUnanswered(failure.getCause()))
                || Stream.of(failure.getSuppressed()).anyMatch(CommitUnknownException::isUnanswered);
    }

    private static boolean isUnanswered(SqlCondition condition) {
        return condition.isConnectionFailure() || condition == SqlCondition.CANCELLED;
    }

    /**
     * Returns whether a failure of a commit can only be the answer of the session that was asked to commit, given that
     * the connection still works. PostgreSQL's driver never reconnects, and a deferred trigger may raise any state.
     * Other drivers may report an error of a new session, so only errors that no login causes count.
     */
    static boolean isRefusal(SQLException failure, Dialect dialect) {
        SqlCondition condition = SqlAdvice.condition(failure);
        return !isUnanswered(failure)
                && (dialect == Dialect.POSTGRESQL
                        || condition.rejectsChanges()
                        || condition == SqlCondition.CONFLICT
                        || condition == SqlCondition.TEMPORARILY_REJECTED);
    }
}
