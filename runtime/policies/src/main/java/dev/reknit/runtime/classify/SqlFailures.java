package dev.reknit.runtime.classify;

import dev.reknit.Classifier;
import dev.reknit.Verdict;
import dev.reknit.Verdict.Repeat;
import dev.reknit.runtime.client.Getter;
import dev.reknit.runtime.internal.Reconnections;
import dev.reknit.runtime.internal.SqlCondition;
import org.jspecify.annotations.Nullable;

/**
 * Classifies a {@code SQLException} by its SQL state, also as the cause of a Spring or JPA exception.
 *
 * <p>A failure to get a connection, also at a connection limit, is {@linkplain Verdict#NOT_EXECUTED not executed}. A
 * lost connection or transaction, a failed reconnection on an open connection, and a timeout are {@linkplain
 * Verdict#TRANSIENT transient}. A deadlock or serialization failure is a {@linkplain Verdict#CONFLICT conflict}.
 * Constraint violations, invalid data and syntax errors are answers. Where MySQL and MariaDB report only a general
 * state, their error code decides.
 *
 * <p>A transaction may have committed although its connection was lost, so declare whether the method is
 * {@link dev.reknit.Idempotent}. The build rejects a repeated method that is undeclared. One that is not
 * idempotent is retried only if {@code Classify.connectsOnce} declares that it has one transaction on one connection.
 */
public final class SqlFailures implements Classifier {
    private static final Getter STATE = Getter.of("getSQLState", "java.sql.SQLException");
    private static final Getter CODE = Getter.of("getErrorCode", "java.sql.SQLException");
    private static final Getter TRANSIENT_CONNECTION =
            Getter.of("getMessage", "java.sql.SQLTransientConnectionException");
    private static final Verdict IN_DOUBT = Verdict.TRANSIENT.with(Repeat.IF_DECLARED_IDEMPOTENT);

    /** Creates the classifier. */
    public SqlFailures() {}

    @Override
    public @Nullable Verdict classify(Throwable failure) {
        // Recognize a HikariCP pool timeout by its message. It has no SQL state, and drivers use the same exception
        // class for broken connections.
        if (TRANSIENT_CONNECTION.read(failure) instanceof String message
                && message.contains("Connection is not available")) {
            return Verdict.NOT_EXECUTED;
        }
        if (!(STATE.read(failure) instanceof String state)) {
            return null;
        }
        return switch (SqlCondition.of(state, CODE.readInt(failure))) {
            case NOT_CONNECTED, CONNECTION_LIMIT ->
                Reconnections.haveCaused(failure) ? Verdict.TRANSIENT : Verdict.NOT_EXECUTED;
            case READ_ONLY -> Verdict.NOT_EXECUTED;
            case CONNECTION_FAILED, SESSION_LOST, TRANSACTION_EXPIRED, CANCELLED, RESOURCE_FAILURE -> Verdict.TRANSIENT;
            case OUTCOME_UNKNOWN -> IN_DOUBT;
            case CONFLICT -> Verdict.CONFLICT;
            case LOCK_UNAVAILABLE -> Verdict.CONFLICT.with(Repeat.IF_IDEMPOTENT);
            case LOGIN_DENIED, INTERNAL_ERROR -> Verdict.PERMANENT;
            case INVALID_DATA, INVALID_STATEMENT -> Verdict.ANSWER;
            case TEMPORARILY_REJECTED, ROUTINE_FAILED, TOO_COMPLEX, OTHER -> null;
        };
    }
}
