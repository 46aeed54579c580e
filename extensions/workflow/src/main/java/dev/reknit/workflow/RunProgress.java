package dev.reknit.workflow;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Where a run is.
 *
 * @param name the awaited message, or the step that is executing or retried, or that has blocked or failed the run;
 *     in a map, a count such as {@code 2 of 3 items}; otherwise empty. A step that executes in another process appears here only once it has run for a second
 * @param until the end of the sleep, the timeout of the wait for a message, or the time of the next attempt. In
 *     {@link ChildRun#await}, which has no timeout, it is about a thousand years ahead
 * @param completedSteps the names of the steps that have returned, in their order
 * @param unreadMessages the name of each message that the run has not received, oldest first
 */
public record RunProgress(
        Activity activity,
        String name,
        Optional<Instant> until,
        List<String> completedSteps,
        List<String> unreadMessages) {
    /** Copies the lists. */
    public RunProgress {
        completedSteps = List.copyOf(completedSteps);
        unreadMessages = List.copyOf(unreadMessages);
    }

    /** What a run is doing. */
    public enum Activity {
        /** The run can continue, and waits for a thread or a process. */
        QUEUED,
        /** The body or a step is executing. */
        EXECUTING,
        /** The run is in {@link Workflows#sleep}. */
        SLEEPING,
        /** The run waits for a message or, if the name is empty, for a child. */
        RECEIVING,
        /** An attempt of a step has failed, and another follows. */
        RETRYING,
        /** The run is blocked or has ended; see {@link WorkflowRun#state}. */
        STOPPED
    }
}
