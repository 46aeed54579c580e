package dev.reknit.workflow.internal.execution;

import dev.reknit.runtime.context.Contexts;
import dev.reknit.runtime.journal.commands.WorkflowBody;
import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRecord.Kind;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.history.PatchMarks;
import dev.reknit.workflow.internal.store.RunReason;
import dev.reknit.workflow.internal.values.Misuses;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One version of a workflow method, with the object on which its runs execute. Thread-safe. */
public abstract class WorkflowVersion {
    /**
     * The number of parts of a start record: the seed, the arguments, and a flag that the run records the clock.
     * Release a733de17 wrote no flag.
     */
    static final int START_PARTS = 3;

    final RunOwner owner;
    public final Operation operation;
    public final Object receiver;
    final LogContext logContext;
    protected final long keep;
    final long keepFailed;

    /** The names that this code passes to {@code Workflows.patched}, as encoded by {@link PatchMarks}. */
    public final String patchMark;

    final Function<Execution, TestSupport.Mocks> mocks;

    private volatile boolean hasQueues;

    /** Whether the class that declares the tenant of the stored runs is known to be initialized. */
    volatile boolean hasInitializedTenant;

    protected WorkflowVersion(RunOwner owner, Operation operation, Object receiver) {
        this.owner = owner;
        this.operation = operation;
        this.receiver = receiver;
        logContext = new LogContext(operation.values.loader);
        String declared = operation.workflow().keep();
        long byDefault = operation.hasKey() ? StoredRun.UNTIL_DELETED : StoredRun.DEFAULT_KEEP;
        keep = declared.isEmpty() ? byDefault : Operation.retentionMillis(declared, "keep");
        keepFailed = Operation.retentionMillis(operation.workflow().keepFailed(), "keepFailed");
        patchMark = PatchMarks.of(operation.method);
        mocks = owner.tests().mocks(operation.values.loader);
    }

    /** Returns whether this process is ceasing to serve the workflow, so that its executions must halt. */
    public abstract boolean isStopping();

    /** Notes that the workflow gets messages of {@code sendOrStart}. */
    public void noteQueue() {
        hasQueues = true;
    }

    /** Returns whether this process has seen such a message. Until then, it saves most reads of the queues. */
    public boolean hasQueues() {
        return hasQueues;
    }

    public byte[] startPayload(@Nullable Object[] arguments) {
        return Misuses.checking(() -> operation.values.encode(new Object[] {WorkflowBody.newSeed(), arguments, true}));
    }

    /** Creates the first record of a run, with a payload from {@link #startPayload}. It names the workflow's class. */
    public StoredRecord startRecord(long time, byte[] payload) {
        checkMayStart();
        String type = operation.method.getDeclaringClass().getName();
        return new StoredRecord(
                /* index= */ 0, /* position= */ 0, Kind.START, type, time, /* attempt= */ 0, "", payload);
    }

    /** Calls a task with the tenant of a run, whose first record is read only if that is needed. */
    protected <T extends @Nullable Object> T withTenantOf(
            StoredRun run, Supplier<@Nullable StoredRecord> start, Supplier<T> task) {
        return run.tenant().equals(Contexts.tenant()) ? task.get() : RunTenants.call(this, run, start, task);
    }

    void checkTenantOf(Execution execution) {
        if (!execution.run.tenant().equals(Contexts.tenant())) {
            throw RunTenants.block(execution);
        }
    }

    /** Throws if no run of this workflow may be created. */
    protected abstract void checkMayStart();

    /** Creates the row of a run. {@code claims}, also its first epoch, is 1 if the caller executes it, otherwise 0. */
    public StoredRun newRun(UUID id, String key, RunState state, long now, int claims) {
        int version = operation.workflow().version();
        String mark = claims == 0 ? "" : patchMark;
        return new StoredRun(operation.name(), key, id, version, state, now, now, keep, claims, claims, false, mark)
                .withTenant(Contexts.storableTenant());
    }

    /**
     * Returns whether a new run may take the key of this run. An abandoned run keeps its key until it expires,
     * because its steps have not been compensated.
     */
    public boolean freesKey(StoredRun run) {
        if (run.state().hasEnded() && run.due() <= owner.store().now()) {
            return true; // It has expired, and only waits for the next purge.
        }
        return !RunReason.of(run).isAbandoned() && freesKeyAtOnce(run.state(), run.cancelled());
    }

    /** Returns whether a run that its body has ended in a state frees its key before it expires. */
    boolean freesKeyAtOnce(RunState state, boolean cancelled) {
        return switch (state) {
            case CANCELLED -> true;
            case FAILED -> cancelled || operation.workflow().restartFailed();
            default -> false;
        };
    }
}
