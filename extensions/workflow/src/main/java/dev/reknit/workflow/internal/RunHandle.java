package dev.reknit.workflow.internal;

import dev.reknit.workflow.RunState;
import dev.reknit.workflow.WorkflowException;
import dev.reknit.workflow.WorkflowRun;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Waits for a run, and reads its outcome. Thread-safe. */
final class RunHandle implements WorkflowRun {
    final RunStore store;
    private final Served served;
    private final StoredRun run;
    private final Execution.@Nullable Outcome known;

    RunHandle(Served served, StoredRun run, Execution.@Nullable Outcome known) {
        this.served = served;
        this.run = run;
        this.known = known;
        store = served.engine.store;
    }

    static WorkflowException unfinished(StoredRun run, RunState state, String reason, @Nullable Throwable cause) {
        String what = switch (state) {
            case BLOCKED -> "is blocked: " + reason + ". Retry, cancel or abandon it with reknit runs";
            case CANCELLED -> "was cancelled. Use a new key to run it again";
            default -> "has not ended, and continues without this caller. Call it with the same key for its outcome";
        };
        return new WorkflowException("The run " + run.key() + " of " + run.name() + " " + what, cause);
    }

    @Override
    public String name() {
        return run.name();
    }

    @Override
    public String key() {
        return run.key();
    }

    @Override
    public RunState state() {
        return current().state();
    }

    @Override
    public String reason() {
        StoredRun current = current();
        return current.isActive() ? "" : current.reason();
    }

    StoredRun current() {
        StoredRun current = store.find(name(), key());
        if (current == null || !current.id().equals(run.id())) {
            throw missing();
        }
        return current;
    }

    private WorkflowException missing() {
        return new WorkflowException(
                "The run " + key() + " of " + name()
                        + " does not exist: its start has not committed, or it has expired or been deleted",
                null);
    }

    @Override
    public void cancel() {
        if (store.cancel(run)) {
            StoredRun current = current();
            if (current.state() == RunState.BLOCKED) {
                store.reset(current, RunState.WAITING, store.now(), "", Integer.MAX_VALUE);
            }
            served.engine.wake();
        }
    }

    @Override
    public @Nullable Object await(Duration timeout) {
        Workers.Wait wait = Workers.beginWait();
        try (wait) {
            return await(TimeUnit.NANOSECONDS.convert(timeout), false);
        }
    }

    /** Waits for the outcome. A plain caller also executes the run whenever it can claim it. */
    @Nullable
    Object await(long nanos, boolean executes) {
        long began = System.nanoTime();
        Execution.Outcome outcome = known;
        while (outcome == null) {
            CountDownLatch released = served.engine.watch(run);
            try {
                StoredRun current = served.engine.isClosed() ? null : current();
                if (current != null && !current.isActive()) {
                    outcome = outcome(current);
                    break;
                }
                long left = nanos - (System.nanoTime() - began);
                if (current == null || left <= 0 || served.isStopping()) {
                    throw unfinished(run, RunState.RUNNING, "", null);
                }
                Served version = executes ? served.engine.served.get(current.workflow()) : null;
                long wait = current.due() - store.now();
                StoredRun claimed = version == null || wait > 0 ? null : store.claim(name(), key());
                if (version != null && claimed != null) {
                    outcome = version.execute(claimed, null, false);
                } else if (executes && wait > 0) {
                    served.engine.sleep(wait);
                } else {
                    boolean unused = released.await(Math.min(left, Engine.POLL_NANOS), TimeUnit.NANOSECONDS);
                }
            } catch (InterruptedException interrupt) {
                Thread.currentThread().interrupt();
                throw unfinished(run, RunState.RUNNING, "", interrupt);
            } finally {
                served.engine.unwatch(released);
            }
        }
        return outcome.get();
    }

    private Execution.Outcome outcome(StoredRun ended) {
        if (ended.state() == RunState.BLOCKED || ended.state() == RunState.CANCELLED) {
            throw unfinished(run, ended.state(), ended.reason(), null);
        }
        StoredRecord end = store.history(ended).stream()
                .filter(each -> each.kind() == StoredRecord.Kind.END)
                .findAny()
                .orElseThrow(this::missing);
        Values values = served.operation.values;
        return end.error().isEmpty()
                ? new Execution.Outcome(values.decode(end.payload(), 0), null)
                : new Execution.Outcome(null, Failures.decode(end.payload(), 0, values));
    }
}
