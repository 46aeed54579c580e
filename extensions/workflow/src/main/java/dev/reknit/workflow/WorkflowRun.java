package dev.reknit.workflow;

import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A handle of one run. Each method reads the store. Thread-safe. */
public interface WorkflowRun {
    /** Returns the name of the workflow. */
    String name();

    /** Returns the key, which is random if the workflow has no key parameter. */
    String key();

    /** Returns the current state. */
    RunState state();

    /** Returns why the run is blocked, failed or cancelled, with the exception's message; otherwise an empty string. */
    String reason();

    /** Returns where the run is. Reads its whole history. */
    default RunProgress progress() {
        throw new UnsupportedOperationException("progress");
    }

    /**
     * Returns the value that the run has last passed to {@link Workflows#publish}, also after its end; empty if there
     * is none. Reads its whole history.
     *
     * @throws WorkflowException if the value has another type
     */
    default <T> Optional<T> published(Class<T> type) {
        throw new UnsupportedOperationException("published");
    }

    /**
     * Waits for the end, and returns the result or throws the exception of the workflow method, even a checked one. In a
     * test, the timeout passes in virtual time.
     *
     * @throws WorkflowException if the run is blocked or cancelled, or has not ended in time
     */
    @Nullable
    Object await(Duration timeout);

    /** Requests cancellation: the current step finishes, and then all steps are compensated. */
    void cancel();

    /**
     * Resumes the run now. This skips a retry delay, but not a sleep or a wait for a message.
     *
     * <p>If the failure of a child has ended the body, that child repeats its failed step, and so does each other
     * failed child that the body has not awaited yet.
     *
     * <p>The child is not resumed if it was compensated or no longer exists, or if the body has called a step since it
     * got the child's exception. The body is then only replayed, and logs {@code WORKFLOW_CHILD_NOT_RETRIED} unless it
     * now catches the exception.
     *
     * @throws IllegalStateException unless the run is waiting, is blocked, or has failed without compensating a step;
     *     and if it needs {@link #forceRetry}
     */
    default void retry() {
        throw new UnsupportedOperationException("retry");
    }

    /**
     * Like {@link #retry}, and confirms that the run may continue although some of its work may have been reversed, for
     * example by steps that a {@code catch} block has called after the failed step or child.
     */
    default void forceRetry() {
        throw new UnsupportedOperationException("forceRetry");
    }

    /**
     * Ends the run without compensation. Its key stays in use.
     *
     * @throws IllegalStateException if it has ended
     */
    default void abandon() {
        throw new UnsupportedOperationException("abandon");
    }

    /**
     * Deletes the run with its records and messages, which frees its key.
     *
     * @throws IllegalStateException unless it has ended
     */
    default void delete() {
        throw new UnsupportedOperationException("delete");
    }
}
