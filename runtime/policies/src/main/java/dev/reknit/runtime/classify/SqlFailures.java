package dev.reknit.runtime.classify;

import dev.reknit.Classifier;
import dev.reknit.Verdict;
import dev.reknit.Verdict.Repeat;
import dev.reknit.runtime.client.Getter;
import org.jspecify.annotations.Nullable;

/**
 * Classifies a {@code SQLException} by its SQL state, also as the cause of a Spring or JPA exception. The guarded
 * method must contain the whole transaction.
 *
 * <p>A failure to get a connection is {@linkplain Verdict#NOT_EXECUTED not executed}, a lost connection or a timeout
 * {@linkplain Verdict#TRANSIENT transient}, and a deadlock or serialization failure a {@linkplain Verdict#CONFLICT
 * conflict}. Constraint violations, invalid data and syntax errors are answers.
 *
 * <p>A transaction may have committed although its connection was lost, so declare whether the method is
 * {@link dev.reknit.Idempotent}. An undeclared method is retried, and the build warns of it.
 */
public final class SqlFailures implements Classifier {
    private static final Getter STATE = Getter.of("getSQLState", "java.sql.SQLException");
    private static final Getter TRANSIENT_CONNECTION =
            Getter.of("getMessage", "java.sql.SQLTransientConnectionException");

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
        if (!(STATE.read(failure) instanceof String state) || state.length() < 2) {
            return null;
        }
        return switch (state) {
            case "08001", "08004", "25006", "53300", "57P03" -> Verdict.NOT_EXECUTED;
            case "08007", "40003" -> Verdict.TRANSIENT.with(Repeat.IF_DECLARED_IDEMPOTENT);
            case "40001", "40P01" -> Verdict.CONFLICT;
            case "55P03" -> Verdict.CONFLICT.with(Repeat.IF_IDEMPOTENT);
            case "HYT00", "HYT01" -> Verdict.TRANSIENT;
            case "40002" -> Verdict.ANSWER;
            default -> ofClass(state.substring(0, 2));
        };
    }

    private static @Nullable Verdict ofClass(String stateClass) {
        return switch (stateClass) {
            case "08", "53", "57", "58" -> Verdict.TRANSIENT;
            case "28", "XX" -> Verdict.PERMANENT;
            case "02", "0A", "21", "22", "23", "25", "42", "44", "45", "P0" -> Verdict.ANSWER;
            default -> null;
        };
    }
}
