package dev.reknit.workflow.internal.execution;

import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.history.ChildFailure;
import org.jspecify.annotations.Nullable;

/**
 * Unwinds the stack of a workflow body in order to stop its execution. A halt is never recorded as an outcome: if the
 * body catches it, each later step throws it again.
 */
public final class Halt extends Error {
    private static final long serialVersionUID = 1;

    /** The prefix of the reason for a blocked run that another version of the code may be able to continue. */
    static final String MISFIT = "its code does not fit: ";

    /** Follows {@link #MISFIT} if a call differs from the next record. Release a733de17 wrote it alone. */
    static final String MISMATCH = "its history has ";

    public final RunState state;
    public final long due;
    public final String reason;

    /** A record that has yet to be written, with the release of the run; null if there is none. */
    public final transient @Nullable StoredRecord unwritten;

    /** Creates a halt with the next state of the run. The cause, if any, is reported to the caller. */
    public Halt(RunState state, long due, String reason, @Nullable Throwable cause, @Nullable StoredRecord unwritten) {
        super("the run stops here; do not catch this error", cause, false, false);
        this.state = state;
        this.due = due;
        this.reason = reason;
        this.unwritten = unwritten;
    }

    /**
     * Returns whether a blocked run is replayed again when it is due. That is safe, because a replay has no effects.
     */
    public static boolean isRetriedAutomatically(String reason) {
        return reason.startsWith(MISFIT) || reason.startsWith(MISMATCH) || reason.startsWith(ChildFailure.PREFIX);
    }
}
