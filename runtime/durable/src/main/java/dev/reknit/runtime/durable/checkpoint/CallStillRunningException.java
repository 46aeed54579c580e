package dev.reknit.runtime.durable.checkpoint;

import dev.reknit.runtime.durable.context.ObjectContext;

/** A final checkpoint has waited for a running call in vain. Unlike other failures, it ends with that call. */
public final class CallStillRunningException extends IllegalStateException {
    /** How long a stop waits for the running calls, in total. */
    public static final long WAIT_SECONDS = 5;

    private static final long serialVersionUID = 1;

    CallStillRunningException(ObjectContext object) {
        super("No checkpoint of " + object + " is written at shutdown: a call on it is still running after "
                + WAIT_SECONDS + " s: " + object.lock().runningCall() + ". Journaled calls are durable");
    }
}
