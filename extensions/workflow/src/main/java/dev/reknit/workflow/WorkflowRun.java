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

    /**
     * Sends the run a message, and waits until it answers by {@link Workflows#reply}, or ends. A repetition with the
     * same name and id sends nothing, and gets the same reply, also after a crash and in another process. If the run
     * fails without a reply, this method throws its exception, as {@link #await} does.
     *
     * @param payload a value of any type that a step can return
     * @param id such as the idempotency key of a request
     * @param type of the reply
     * @return the reply; empty if the run is done without one
     * @throws WorkflowException if the run is blocked or cancelled without a reply, or the reply has another type; and
     *     after the timeout, in which case the run still gets the message
     * @throws dev.reknit.RefusedCallException in a transaction, a checkpointed call or the body of a workflow
     */
    default <T> Optional<T> ask(String name, Object payload, String id, Class<T> type, Duration timeout) {
        throw new UnsupportedOperationException("ask");
    }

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
     * example by steps that a {@code catch} block has called after the failed step or child. If the run is blocked
     * because a replay cannot repeat a step's change to an argument, this method lets it continue without that change.
     */
    default void forceRetry() {
        throw new UnsupportedOperationException("forceRetry");
    }

    /**
     * Records a result for the step or undo method that blocks the run, because its work was done by other means. The
     * run continues without executing it, and a later compensation gets that result. Also applies to a step whose run
     * has freed its thread until the next attempt.
     *
     * <p>The run checks the result again before it uses it, including the elements of collections. If it rejects the
     * result, it is blocked again, and a further call corrects the result.
     *
     * @param step the name of the step or undo method
     * @param result null for a {@code void} step and for an undo method
     * @throws IllegalStateException unless the run is stuck at that step; and if it needs {@link #forceComplete}
     * @throws IllegalArgumentException if the result cannot be saved, or is not of the class that the step returned when
     *     it blocked the run; nothing is changed
     */
    default void complete(String step, @Nullable Object result) {
        throw new UnsupportedOperationException("complete");
    }

    /**
     * Like {@link #complete}, with the confirmation of {@link #forceRetry}. Leaves the check of the result to the run,
     * so it also serves a step whose return type has changed.
     */
    default void forceComplete(String step, @Nullable Object result) {
        throw new UnsupportedOperationException("forceComplete");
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
