package dev.reknit.workflow.internal.execution;

import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.execution.ChildRuns.Child;
import dev.reknit.workflow.internal.history.ChildFailure;
import dev.reknit.workflow.internal.history.Replay;
import dev.reknit.workflow.internal.history.RetryRules;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Remembers which child has thrown each exception that {@code ChildRun.await} has passed to the body of one execution.
 * If the body ends with such an exception, or with one that it has caused, that child is the one to report and retry.
 */
final class ChildExceptions {
    private final Execution execution;
    private final Map<Throwable, Child<?>> thrown = new IdentityHashMap<>(2);

    ChildExceptions(Execution execution) {
        this.execution = execution;
    }

    /** Notes that {@code await} is about to throw the exception of a child into the body. */
    void delivered(Throwable failure, Child<?> child) {
        thrown.put(failure, child);
    }

    /** Describes the child that has thrown an exception or one of its causes; null if no child has. */
    @Nullable
    ChildFailure describe(@Nullable Throwable failure) {
        Child<?> child = childThatThrew(failure);
        return child == null ? null : toChildFailure(child);
    }

    /**
     * Returns the text by which the last record of a failed run names the child to retry. It is empty if the code that
     * caught the child's exception has ended with a failed step or a timeout, because a retry repeats that instead.
     */
    String textOfEnd(@Nullable Throwable failure) {
        Child<?> child = childThatThrew(failure);
        return child == null || RetryRules.finalFailure(recordsAfterException(child)) >= 0
                ? ""
                : toChildFailure(child).text();
    }

    /** Returns the child that has thrown an exception or one of its causes; null if no child has. */
    @Nullable
    Child<?> childThatThrew(@Nullable Throwable failure) {
        return BugClassifier.chain(failure)
                .map(thrown::get)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    ChildFailure toChildFailure(Child<?> child) {
        return new ChildFailure(
                child.workflow.name(), child.key, String.join(", ", Replay.stepsIn(recordsAfterException(child))));
    }

    /** Returns the records that have followed the exception of a child. */
    List<StoredRecord> recordsAfterException(Child<?> child) {
        return execution.history().since(child.recordsBeforeException);
    }
}
