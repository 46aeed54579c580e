package dev.reknit.runtime.durable.checkpoint;

/** A final checkpoint has waited for a running call in vain. Unlike other failures, it ends with that call. */
public final class CallStillRunningException extends IllegalStateException {
    /** How long each step of a shutdown waits for running calls. */
    public static final long WAIT_SECONDS = 5;

    private static final long serialVersionUID = 1;

    CallStillRunningException(Object object) {
        super("No checkpoint of " + object + " is written at shutdown: a call on it is still running after "
                + WAIT_SECONDS + " s. Journaled calls are durable");
    }
}
