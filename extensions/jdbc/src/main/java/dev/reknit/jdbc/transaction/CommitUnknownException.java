package dev.reknit.jdbc.transaction;

import dev.reknit.OutcomeUnknownException;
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
                && (sql.getSQLState() == null || sql.getSQLState().matches("(08|57|70|HYT|40003).*"))) {
            return true;
        }
        return (failure.getCause() != null && isUnanswered(failure.getCause()))
                || Stream.of(failure.getSuppressed()).anyMatch(CommitUnknownException::isUnanswered);
    }
}
