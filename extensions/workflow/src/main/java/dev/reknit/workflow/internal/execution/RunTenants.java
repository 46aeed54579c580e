package dev.reknit.workflow.internal.execution;

import dev.reknit.RefusedCallException;
import dev.reknit.runtime.context.Contexts;
import dev.reknit.runtime.context.Tenants;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.values.TraceContexts;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps each run with the tenant that has started it. All tenants share the keys of a workflow, so that a caller without
 * a tenant, such as a webhook or an operator, can address any run.
 */
public final class RunTenants {
    private RunTenants() {}

    /** Returns the rejection of a call for the key of another tenant's run. The message does not name that tenant. */
    public static RefusedCallException keyInUse(StoredRun holder) {
        return new RefusedCallException("The key " + holder.key() + " of " + holder.name()
                + " belongs to a run of another tenant. Use keys that are unique among tenants, such as the tenant"
                + " and the order's number");
    }

    /**
     * Calls a task with the tenant of a run, if that can be bound. Otherwise its execution is {@linkplain #block blocked}.
     *
     * @param start returns the first record, which names the class that has declared the tenant
     */
    static <T extends @Nullable Object> T call(
            WorkflowVersion served, StoredRun run, Supplier<@Nullable StoredRecord> start, Supplier<T> task) {
        StoredRecord first = run.tenant().isEmpty() || served.hasInitializedTenant ? null : start.get();
        if (first != null) {
            Tenants.initialize(TraceContexts.tenantClassIn(first.payload()), served.operation.values.loader);
            served.hasInitializedTenant = Contexts.hasTenants();
        }
        return Contexts.hasTenants() ? Tenants.call(run.tenant(), task::get) : task.get();
    }

    /** Blocks a run before its body sees another tenant than its own. */
    static Halt block(Execution execution) {
        return execution.blockUntilReplayed(
                "its tenant cannot be bound; annotate the field of the tenant with @Tenant, and read that field at"
                        + " start-up",
                null);
    }
}
