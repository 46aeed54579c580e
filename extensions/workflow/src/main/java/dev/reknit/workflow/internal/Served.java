package dev.reknit.workflow.internal;

import dev.reknit.RefusedCallException;
import dev.reknit.runtime.internal.ExitHook;
import dev.reknit.runtime.internal.Host;
import dev.reknit.runtime.journal.WorkflowBody;
import dev.reknit.workflow.RunState;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** One version of a workflow with its receiver. Begins and executes its runs. Thread-safe. */
final class Served {
    final Engine engine;
    final Operation operation;
    final Object receiver;
    final AtomicInteger executions = new AtomicInteger();
    volatile boolean resumed;
    volatile boolean closed;
    private final Object generation = Host.generation();
    private final long keep;

    Served(Engine engine, Operation operation, Object receiver) {
        this.engine = engine;
        this.operation = operation;
        this.receiver = receiver;
        keep = operation.keepMillis();
    }

    boolean isStopping() {
        return closed || Host.hasStopped(receiver, generation) || ExitHook.isExiting();
    }

    /** Begins a run or finds the one with its key; if asked to, executes a new one on this thread. */
    RunHandle begin(@Nullable Object[] arguments, boolean execute) {
        String key = operation.key(arguments);
        byte[] payload = operation.values.encode(new Object[] {WorkflowBody.newSeed(), arguments});
        Object[] copy = arguments(payload); // Fails before anything is stored if they cannot be read back.
        long now = engine.store.now();
        StoredRecord start = new StoredRecord(0, 0, StoredRecord.Kind.START, "", now, 0, "", payload);
        int claims = execute ? 1 : 0;
        StoredRun fresh = new StoredRun(
                operation.name(),
                key,
                UUID.randomUUID(),
                operation.workflow().version(),
                execute ? RunState.RUNNING : RunState.WAITING,
                now,
                now,
                keep,
                claims,
                claims,
                false,
                "");
        Hooks.LISTENERS.forEach(each -> each.onRecord(fresh.name(), key, 0, false));
        UUID withoutStart = null;
        while (true) {
            StoredRun run = insert(fresh, start);
            if (run.id().equals(fresh.id())) {
                return new RunHandle(this, run, execute ? execute(run, start, false) : null);
            }
            StoredRecord earlier = engine.store.start(run);
            if (earlier != null) { // Otherwise it was purged just now.
                if (Fingerprint.ofDecoded(arguments(earlier.payload()), operation.values)
                        != Fingerprint.ofDecoded(copy, operation.values)) {
                    throw new RefusedCallException("The run " + key + " of " + run.name()
                            + " exists with other arguments. Repeat the same call, or use a new key");
                }
                return new RunHandle(this, run, null);
            }
            if (run.id().equals(withoutStart)) { // It is damaged, and its execution reports that.
                return new RunHandle(this, run, null);
            }
            withoutStart = run.id();
        }
    }

    private StoredRun insert(StoredRun run, StoredRecord start) {
        try {
            return engine.store.begin(run, start);
        } catch (RuntimeException unknown) {
            if (run.state() == RunState.RUNNING) {
                engine.releaseLater(
                        run, new Halt(RunState.RUNNING, run.due(), "", null, null)); // It may have committed.
            }
            throw unknown;
        }
    }

    private Object[] arguments(byte[] start) {
        return (Object[]) operation.values.decodeArray(start, 0)[1];
    }

    Execution.@Nullable Outcome execute(StoredRun run, @Nullable StoredRecord start, boolean background) {
        executions.incrementAndGet();
        try {
            return new Execution(this, run, background).execute(start);
        } finally {
            executions.decrementAndGet();
            engine.signal(run);
        }
    }
}
