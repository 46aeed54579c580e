package dev.reknit.workflow.internal;

import dev.reknit.RefusedCallException;
import dev.reknit.runtime.internal.ExitHook;
import dev.reknit.runtime.internal.Host;
import dev.reknit.runtime.journal.WorkflowBody;
import dev.reknit.runtime.journal.WorkflowHooks;
import dev.reknit.workflow.Delivery;
import dev.reknit.workflow.RunState;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** One version of a workflow with its receiver. Begins and executes its runs. Thread-safe. */
final class Served {
    /**
     * The number of parts of a start record: the seed, the arguments, and a mark that the run records the clock.
     * Release a733de17 wrote no mark.
     */
    static final int START_PARTS = 3;

    private static final Duration CANCELLATION_WAIT = Duration.ofSeconds(10);

    final Engine engine;
    final Operation operation;
    final Object receiver;
    final LogContext logContext;
    final long keepFailed;
    final String patchMark;
    final @Nullable MockitoAccess mockito;
    final Set<Execution> executions = ConcurrentHashMap.newKeySet();
    volatile boolean resumed;
    volatile boolean closed;

    /** Whether this code has been tried on the runs that were blocked under another version of the code. */
    volatile boolean triedBlocked;

    private final Object generation = Host.generation();
    private final long keep;

    Served(Engine engine, Operation operation, Object receiver) {
        this.engine = engine;
        this.operation = operation;
        this.receiver = receiver;
        logContext = new LogContext(operation.values.loader);
        keep = Operation.retentionMillis(operation.workflow().keep(), "keep");
        keepFailed = Operation.retentionMillis(operation.workflow().keepFailed(), "keepFailed");
        patchMark = PatchMarks.of(operation.method);
        mockito = MockitoAccess.of(operation.values.loader);
        if (mockito != null) {
            WorkflowHooks.replaceReceivers(MockedSteps::receiverOfStep);
        }
    }

    /** Returns whether this process executes the runs of this workflow in the background. */
    boolean isClaiming() {
        return engine.settings.executes() && resumed && !isStopping();
    }

    boolean isStopping() {
        return closed || Host.hasStopped(receiver, generation) || ExitHook.isExiting();
    }

    /**
     * Begins a run, or finds the existing run with the same key. For a direct call, executes a new run on this thread.
     */
    RunHandle begin(@Nullable Object[] arguments, boolean direct) {
        boolean execute = direct && engine.settings.executes();
        String key = operation.key(arguments);
        byte[] payload = startPayload(arguments);
        Object[] copy = arguments(payload); // Fails before anything is stored if the arguments cannot be read back.
        long now = engine.store.now();
        StoredRecord start = new StoredRecord(0, 0, StoredRecord.Kind.START, "", now, 0, "", payload);
        StoredRun fresh =
                newRun(UUID.randomUUID(), key, execute ? RunState.RUNNING : RunState.WAITING, now, execute ? 1 : 0);
        Hooks.LISTENERS.forEach(each -> each.onRecord(fresh.name(), key, 0, false));
        UUID withoutStart = null;
        UUID awaited = null;
        StoredRun replaced = null;
        while (true) {
            StoredRun run = insert(replaced, fresh, start);
            if (run.id().equals(fresh.id())) {
                if (!execute) {
                    Engines.afterTransaction(() -> engine.wake(run.name()));
                }
                return new RunHandle(this, run, execute ? execute(run, start, false) : null);
            }
            if (freesKey(run) && !run.equals(replaced)) {
                replaced = run;
                continue;
            }
            if (freesKey(run) || (!direct && run.cancelled() && !run.state().hasEnded())) {
                if (run.id().equals(awaited)) {
                    throw stillCancelling(run);
                }
                awaited = run.id();
                awaitEnd(run);
                continue;
            }
            StoredRecord earlier = engine.store.start(run);
            if (earlier != null) { // If the record is null, the run was purged just now.
                if (Fingerprint.ofDecoded(arguments(earlier.payload()), operation.values)
                        != Fingerprint.ofDecoded(copy, operation.values)) {
                    throw new RefusedCallException("The run " + key + " of " + run.name() + Misuse.KEY_IN_USE);
                }
                return new RunHandle(this, run, null);
            }
            // The run has no start record, so it is damaged; its execution reports that.
            if (run.id().equals(withoutStart)) {
                return new RunHandle(this, run, null);
            }
            withoutStart = run.id();
        }
    }

    byte[] startPayload(@Nullable Object[] arguments) {
        return Misuse.checking(() -> operation.values.encode(new Object[] {WorkflowBody.newSeed(), arguments, true}));
    }

    StoredRun newRun(UUID id, String key, RunState state, long now, int claims) {
        int version = operation.workflow().version();
        String mark = claims == 0 ? "" : patchMark;
        return new StoredRun(operation.name(), key, id, version, state, now, now, keep, claims, claims, false, mark);
    }

    /**
     * Returns whether a new run may take the key of this run. An abandoned run keeps its key, because its steps have
     * not been compensated.
     */
    boolean freesKey(StoredRun run) {
        return switch (run.state()) {
            case CANCELLED -> !run.reason().equals(Operations.ABANDONED);
            case FAILED -> run.cancelled() || operation.workflow().restartFailed();
            default -> false;
        };
    }

    /**
     * Waits for the end of a cancelled run, because the steps of a new run must not overtake the compensation of the
     * old run.
     */
    private void awaitEnd(StoredRun run) {
        try {
            new RunHandle(this, run, null).await(CANCELLATION_WAIT);
        } catch (Exception outcome) {
            // The next poll of the store shows the outcome.
        }
    }

    static RefusedCallException stillCancelling(StoredRun run) {
        return new RefusedCallException(
                "The run " + run.key() + " of " + run.name()
                        + " is still being cancelled. Start it again after its end, outside of the transaction that cancels it");
    }

    /** Sends a message to the run with a key. */
    Delivery send(String key, String topic, Object payload, String id) {
        Values values = operation.valuesOf(payload.getClass());
        byte[] bytes = Misuse.checking(() -> values.encode(payload));
        values.decode(bytes, 0); // Fails before anything is stored if the payload cannot be read back.
        long now = engine.store.now();
        String name = operation.name();
        Delivery delivery = engine.store
                .inbox()
                .send(new RunStore.Message(hash(name, key, topic, id), name, key, topic, now, now + keep, bytes));
        Engines.afterTransaction(() -> engine.messageSent(name, key));
        return delivery;
    }

    /** Hashes strings with a collision-resistant function, because senders may choose the strings. */
    static UUID hash(String... parts) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            for (String each : parts) {
                ByteBuffer chars = ByteBuffer.allocate(Integer.BYTES + Character.BYTES * each.length());
                chars.putInt(each.length()).asCharBuffer().put(each);
                digest.update(chars.array());
            }
            ByteBuffer hash = ByteBuffer.wrap(digest.digest());
            return new UUID(hash.getLong(), hash.getLong());
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private StoredRun insert(@Nullable StoredRun replaced, StoredRun run, StoredRecord start) {
        try {
            return replaced == null ? engine.store.begin(run, start) : engine.store.replace(replaced, run, start);
        } catch (RuntimeException unknown) {
            if (run.state() == RunState.RUNNING) {
                // The write may have committed.
                engine.releaseLater(run, new Halt(RunState.RUNNING, run.due(), "", null, null));
            }
            throw unknown;
        }
    }

    private Object[] arguments(byte[] start) {
        return (Object[]) operation.values.decodeArray(start, 0)[1];
    }

    Execution.@Nullable Outcome execute(StoredRun run, @Nullable StoredRecord start, boolean background) {
        Execution first = new Execution(this, run, background);
        Execution.Outcome outcome = execute(first, start);
        return first.needsOtherOrder() ? execute(first.inOtherOrder(), null) : outcome;
    }

    private Execution.@Nullable Outcome execute(Execution execution, @Nullable StoredRecord start) {
        executions.add(execution);
        try {
            return engine.simulation == null
                    ? execution.execute(start)
                    : engine.simulation.inForeground(() -> execution.execute(start));
        } finally {
            executions.remove(execution);
            engine.signal(execution.run);
        }
    }
}
