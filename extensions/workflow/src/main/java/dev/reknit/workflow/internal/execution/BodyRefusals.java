package dev.reknit.workflow.internal.execution;

import dev.reknit.RefusedCallException;
import dev.reknit.runtime.journal.commands.BodyCalls;

/** Applies the table of {@link BodyCalls} at run time, alike for each kind of store. */
public final class BodyRefusals {
    private BodyRefusals() {}

    /** Throws if this thread is in the body of a workflow, which must not call the named method. */
    public static void check(String method) {
        if (Execution.isInBody() && BodyCalls.isRefused(method)) {
            throw new RefusedCallException(method + " is called by the body of a workflow, so each replay would repeat"
                    + " it; " + BodyCalls.remedy(method));
        }
    }
}
