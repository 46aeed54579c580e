package dev.reknit.workflow;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** A handle of one run. Each method reads the store. Thread-safe. */
public interface WorkflowRun {
    /** Returns the name of the workflow. */
    String name();

    /** Returns the key, which is random if the workflow has no key parameter. */
    String key();

    /** Returns the current state. */
    RunState state();

    /** Returns why the run is blocked, failed or cancelled; otherwise an empty string. */
    String reason();

    /**
     * Waits for the end, and returns the result or throws the exception of the workflow method, even a checked one.
     *
     * @throws WorkflowException if the run is blocked or cancelled, or has not ended in time
     */
    @Nullable
    Object await(Duration timeout);

    /** Requests cancellation: the current step finishes, and then all steps are compensated. */
    void cancel();
}
