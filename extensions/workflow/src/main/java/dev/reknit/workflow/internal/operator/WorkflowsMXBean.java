package dev.reknit.workflow.internal.operator;

import dev.reknit.workflow.internal.store.RunReader;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Operates the runs of a store. An action that a run's state does not allow throws {@link IllegalStateException}.
 *
 * @hidden Internal; not part of the API.
 */
public interface WorkflowsMXBean extends RunReader {
    /** Resumes a run that waits for an attempt, is blocked, or has failed without compensating a step. */
    void retry(String name, String key);

    /** Retries a run even if it may have been compensated. */
    void forceRetry(String name, String key);

    /** Returns the runs that match a query, and that only {@link #forceRetry} resumes. */
    List<Run> needingForce(Query query);

    /** Returns why a retry of a run would not resume the child that has stopped it; otherwise an empty string. */
    String whyChildIsNotRetried(String name, String key, boolean force);

    /** Ends a run after compensating its steps. */
    void cancel(String name, String key);

    /** Ends a run without compensation. */
    void abandon(String name, String key);

    /** Deletes an ended run, which frees its key. */
    void delete(String name, String key);

    /** Sends an encoded value to an unfinished run. Returns false if the run already has a message with that id. */
    boolean send(String name, String key, String message, byte[] value, String id);

    /** Deletes the unread message with an id of {@link #pending}. The key need not have a run. */
    void discard(String name, String key, String id);

    /** Records an encoded result for the step at which a run is stuck. Null stands for a step without a result. */
    void complete(String name, String key, String step, byte @Nullable [] result, boolean force);

    /** Stops or allows the resumption of runs. */
    void setPaused(boolean paused);

    /** Applies an action to each run that matches a query, and skips those whose state does not allow it. */
    Changes applyToAll(Action action, Query query);

    /** The actions on a run. */
    enum Action {
        RETRY,
        CANCEL,
        ABANDON,
        DELETE
    }

    /** The numbers of runs that an action has changed and skipped. */
    record Changes(long changed, long skipped) {}
}
