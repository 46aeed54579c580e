package dev.reknit.workflow.internal.engine;

import dev.reknit.workflow.RunSelection;
import dev.reknit.workflow.RunState;
import dev.reknit.workflow.WorkflowRun;
import dev.reknit.workflow.internal.Misuse;
import dev.reknit.workflow.internal.execution.BodyRefusals;
import dev.reknit.workflow.internal.operator.Operations;
import dev.reknit.workflow.internal.operator.RunViews;
import dev.reknit.workflow.internal.operator.WorkflowsMXBean.Action;
import dev.reknit.workflow.internal.store.RunReader.Query;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Implements {@code Workflows.runs}: finds the runs that match a filter in all open stores, and acts on them. */
public record Selection(
        List<Engine> engines, String name, @Nullable RunState state, String keyPart, long since, String tenant)
        implements RunSelection {
    @Override
    public RunSelection named(String workflow) {
        if (workflow.isEmpty()) {
            throw Misuse.wrongArgument("The name of the workflow is empty. Omit named() to select all");
        }
        return new Selection(engines, workflow, state, keyPart, since, tenant);
    }

    @Override
    public RunSelection inState(RunState wanted) {
        return new Selection(engines, name, Objects.requireNonNull(wanted), keyPart, since, tenant);
    }

    @Override
    public RunSelection keyContaining(String part) {
        return new Selection(engines, name, state, part, since, tenant);
    }

    @Override
    public RunSelection changedSince(Instant time) {
        return new Selection(engines, name, state, keyPart, time.toEpochMilli(), tenant);
    }

    @Override
    public RunSelection ofTenant(String other) {
        if (other.isEmpty()) {
            throw Misuse.wrongArgument("The tenant is empty. Omit ofTenant(), and bind no tenant, to select all");
        }
        return new Selection(engines, name, state, keyPart, since, other);
    }

    private Query query(boolean newestFirst) {
        return new Query(name, state, keyPart, since, /* retrying= */ false, newestFirst, /* after= */ null)
                .ofTenant(tenant);
    }

    @Override
    public List<WorkflowRun> list(int limit) {
        BodyRefusals.check("RunSelection.list");
        if (limit < 0) {
            throw Misuse.wrongArgument("The limit is " + limit + ". Pass 0 or more");
        }
        Query query = query(/* newestFirst= */ true);
        return engines.stream()
                .flatMap(engine ->
                        engine.store.index().search(query, limit).stream().map(row -> Map.entry(engine, row.run())))
                .sorted(Comparator.comparing(each -> RunViews.of(each.getValue()), query.order()))
                .limit(limit)
                .<WorkflowRun>map(each -> new RunHandle(each.getKey(), each.getValue()))
                .toList();
    }

    @Override
    public long retry() {
        BodyRefusals.check("RunSelection.retry");
        return apply(Action.RETRY);
    }

    @Override
    public long cancel() {
        BodyRefusals.check("RunSelection.cancel");
        return apply(Action.CANCEL);
    }

    @Override
    public long abandon() {
        BodyRefusals.check("RunSelection.abandon");
        return apply(Action.ABANDON);
    }

    @Override
    public long delete() {
        BodyRefusals.check("RunSelection.delete");
        return apply(Action.DELETE);
    }

    private long apply(Action action) {
        long changed = 0;
        for (Engine each : engines) {
            changed += new Operations(each.store)
                    .applyToAll(action, query(/* newestFirst= */ false))
                    .changed();
            each.wakeAll();
        }
        return changed;
    }
}
