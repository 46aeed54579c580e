package dev.reknit.workflow;

/** The state of a run. */
public enum RunState {
    /** The body is executing, or will resume after a crash. */
    RUNNING,
    /** The run waits for its start, a message, the end of a sleep or its next attempt. */
    WAITING,
    /** The run needs an operator or a different version of the code. Nothing executes, and nothing is compensated. */
    BLOCKED,
    /** Steps are being compensated. */
    UNDOING,
    /** The body has returned. */
    DONE,
    /** The body has thrown, and the steps are compensated. */
    FAILED,
    /** The run was cancelled or abandoned. */
    CANCELLED;

    /** Returns whether the run is done, failed or cancelled. */
    public boolean hasEnded() {
        return this == DONE || this == FAILED || this == CANCELLED;
    }
}
