package dev.reknit.runtime.internal;

/** A scheduled task that no call waits for, such as a round of probes. A test may end while such a task is pending. */
public interface BackgroundTask extends Runnable {
    /** Called instead of {@link #run} if the task is still pending when a test ends. Must not schedule a task. */
    void discard();
}
