package dev.reknit.workflow.internal.store;

import dev.reknit.CheckpointDeadlockException;
import dev.reknit.LockTimeoutException;
import dev.reknit.OutcomeUnknownException;
import dev.reknit.runtime.internal.SqlCondition;
import dev.reknit.runtime.internal.TransactionFailures;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.workflow.internal.FencedException;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Classifies the failures of an atomic step: a failure is either the step's outcome, or makes its run wait.
 *
 * @hidden Internal; not part of the API.
 */
public final class CommitFailures {
    /**
     * The SQL state with which PostgreSQL rejects any statement that follows a failed statement in the same
     * transaction.
     */
    private static final String ABORTED = "25P02";

    /** The errors by which a working database rejects a statement: a conflict, a missing right or table, a limit. */
    private static final List<SqlCondition> NO_OUTAGES =
            List.of(SqlCondition.CONFLICT, SqlCondition.INVALID_STATEMENT, SqlCondition.TOO_COMPLEX);

    private static final int MAX_CAUSES = 20;

    private CommitFailures() {}

    /** Returns whether the step was rolled back because an object was busy. */
    public static boolean isContention(Throwable failure) {
        return failure instanceof LockTimeoutException || failure instanceof CheckpointDeadlockException;
    }

    /** Returns whether the step has caught the failure of a statement that aborted its transaction. */
    public static boolean isAborted(Throwable failure) {
        return sqlState(failure).equals(ABORTED);
    }

    /** Returns whether a commit has failed because of the store, and not because of the step's changes. */
    public static boolean isOfStore(Throwable failure) {
        return causes(failure)
                .anyMatch(each -> each instanceof OutcomeUnknownException
                        || each instanceof FencedException
                        || (each instanceof StoreException
                                && !isAborted(each)
                                && !condition(each).rejectsChanges()));
    }

    /** Returns whether an exception of a store means that the store is unavailable, whatever it is asked. */
    public static boolean isOutage(Throwable failure) {
        return !(failure instanceof FencedException) && isOfStore(failure) && !NO_OUTAGES.contains(condition(failure));
    }

    /**
     * Returns where an atomic call's own transaction has met the conflicts and outages that have caused an exception.
     * If Spring's rollback has failed, only the exception that it has replaced counts.
     */
    public static Stream<TransactionFailures.Origin> ofOwnTransaction(Throwable failure) {
        Throwable replaced = causes(failure)
                .map(CommitFailures::replacedBy)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(failure);
        return causes(replaced).map(TransactionFailures::originOf).filter(Objects::nonNull);
    }

    private static SqlCondition condition(Throwable failure) {
        return SqlCondition.of(sqlState(failure), 0);
    }

    private static String sqlState(Throwable failure) {
        return causes(failure)
                .map(each -> each instanceof SQLException sql ? Objects.toString(sql.getSQLState(), "") : "")
                .filter(each -> !each.isEmpty())
                .findFirst()
                .orElse("");
    }

    /** Returns an exception with its causes, and with those that a failed rollback of Spring has replaced. */
    public static Stream<Throwable> origins(Throwable failure) {
        return causes(failure).flatMap(each -> Stream.concat(Stream.of(each), causes(replacedBy(each))));
    }

    private static @Nullable Throwable replacedBy(Throwable failure) {
        try {
            return failure.getClass().getName().equals("org.springframework.transaction.TransactionSystemException")
                    ? (Throwable) failure.getClass()
                            .getMethod("getApplicationException")
                            .invoke(failure)
                    : null;
        } catch (ReflectiveOperationException otherVersion) {
            return null;
        }
    }

    private static Stream<Throwable> causes(@Nullable Throwable failure) {
        return Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES);
    }
}
