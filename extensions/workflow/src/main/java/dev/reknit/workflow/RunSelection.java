package dev.reknit.workflow;

import java.time.Instant;
import java.util.List;

/**
 * Some runs of the stores whose workflows this process serves. Each condition returns a narrower selection. Immutable.
 *
 * <pre>{@code
 * long retried = Workflows.runs().named("Shop.place").inState(RunState.FAILED).retry();
 * }</pre>
 *
 * <p>An action changes one run at a time, skips those whose state does not allow it, and returns how many it changed.
 */
public interface RunSelection {
    /** Selects the runs of one workflow, in all its versions. */
    RunSelection named(String workflow);

    /** Selects the runs in one state. */
    RunSelection inState(RunState state);

    /** Selects the runs whose key contains a string. */
    RunSelection keyContaining(String part);

    /** Selects the runs whose latest record is not older than a time. */
    RunSelection changedSince(Instant time);

    /**
     * Selects the runs of a {@linkplain dev.reknit.Tenant tenant}. Without this call, a caller that has a tenant selects
     * only the runs of that tenant.
     */
    default RunSelection ofTenant(String tenant) {
        throw new UnsupportedOperationException("ofTenant");
    }

    /** Returns the most recently started runs, newest first. */
    List<WorkflowRun> list(int limit);

    /** Applies {@link WorkflowRun#retry}. Logs {@code WORKFLOW_RETRY_SKIPPED} for each run that needs to be forced. */
    long retry();

    /** Applies {@link WorkflowRun#cancel}. */
    long cancel();

    /** Applies {@link WorkflowRun#abandon}. */
    long abandon();

    /** Applies {@link WorkflowRun#delete}. */
    long delete();
}
