package dev.reknit.workflow.internal.execution;

import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.StoredRecord;
import org.jspecify.annotations.Nullable;

/**
 * Unwinds the stack of a workflow body in order to stop its execution. A halt is never recorded as an outcome: if the
 * body catches it, each later step throws it again.
 */
public final class Halt extends Error {
    private static final long serialVersionUID = 1;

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
}
