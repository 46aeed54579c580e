package dev.reknit.workflow.internal.engine;

import dev.reknit.RefusedCallException;
import dev.reknit.runtime.context.Contexts;
import dev.reknit.runtime.internal.ExitHook;
import dev.reknit.runtime.internal.Host;
import dev.reknit.workflow.Delivery;
import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.execution.Execution;
import dev.reknit.workflow.internal.execution.Halt;
import dev.reknit.workflow.internal.execution.Operation;
import dev.reknit.workflow.internal.execution.Outcome;
import dev.reknit.workflow.internal.execution.RunTenants;
import dev.reknit.workflow.internal.execution.RunTrace;
import dev.reknit.workflow.internal.execution.WorkflowVersion;
import dev.reknit.workflow.internal.history.QueuedStart;
import dev.reknit.workflow.internal.history.WaitRecords;
import dev.reknit.workflow.internal.store.CallingThread;
import dev.reknit.workflow.internal.store.Hooks;
import dev.reknit.workflow.internal.store.RunStore;
import dev.reknit.workflow.internal.store.RunStore.Message;
import dev.reknit.workflow.internal.values.Fingerprint;
import dev.reknit.workflow.internal.values.Misuses;
import dev.reknit.workflow.internal.values.TraceContexts;
import dev.reknit.workflow.internal.values.Values;
import java.time.Duration;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A version of a workflow that the application has passed to {@code Workflows.serve}. Begins its runs, executes them,
 * and sends messages to them. Thread-safe.
 */
public final class ServedWorkflow extends WorkflowVersion {
    private static final Duration CANCELLATION_WAIT = Duration.ofSeconds(10);

    public final Engine engine;
    final UnclaimedRuns unclaimed;
    final Set<Execution> executions = ConcurrentHashMap.newKeySet();
    /** Whether the registration has allowed background executions. Direct calls work before that. */
    private volatile boolean resumed;

    volatile boolean closed;

    /** Whether this code has been tried on the runs that were blocked under another version of the code. */
    volatile boolean hasReplayedBlocked;

    private final Object containerGeneration = Host.generation();

    public ServedWorkflow(Engine engine, Operation operation, Object receiver) {
        super(engine, operation, receiver);
        this.engine = engine;
        this.unclaimed = new UnclaimedRuns(engine, operation);
    }

    @Override
    protected void checkMayStart() {
        unclaimed.checkUnserved();
    }

    /** Allows background executions. */
    public void resume() {
        resumed = true;
    }

    /** Returns whether this process executes the runs of this workflow in the background. */
    boolean isClaiming() {
        return engine.settings.executes() && resumed && !isStopping();
    }

    @Override
    public boolean isStopping() {
        return closed || Host.hasStopped(receiver, containerGeneration) || ExitHook.isExiting();
    }

    /**
     * Begins a run, or finds the existing run with the same key. For a direct call, executes a new run on this thread.
     *
     * <p>If another run has the key, its state decides:
     *
     * <ul>
     *   <li>One that {@linkplain #freesKey frees its key}, such as a cancelled or expired run, is replaced. If the
     *       store does not replace it, it is awaited as in the next case.
     *   <li>One that is still being cancelled is awaited once, unless the call is direct. If it is still in the way
     *       after that, the call is rejected.
     *   <li>Any other is returned if it was started with the same arguments. Otherwise the call is rejected.
     * </ul>
     *
     * @param direct true if the caller waits for the outcome; false within {@code Workflows.start}
     */
    public RunHandle begin(@Nullable Object[] arguments, boolean direct) {
        UUID id = UUID.randomUUID();
        engine.attended.put(id, id);
        try {
            return begin(id, arguments, direct);
        } finally {
            engine.attended.remove(id);
        }
    }

    private RunHandle begin(UUID id, @Nullable Object[] arguments, boolean direct) {
        boolean executesHere = direct && engine.settings.executes();
        String key = operation.key(arguments);
        byte[] payload = startPayload(arguments);
        // Fails before anything is stored if the arguments cannot be read back.
        Object[] decodedArguments = decodeArguments(payload);
        long now = engine.store.now();
        StoredRecord start = startRecord(now, TraceContexts.addToStart(payload, RunTrace.start(this, key)));
        // A run that this thread executes is inserted as already claimed.
        StoredRun fresh = newRun(
                id, key, executesHere ? RunState.RUNNING : RunState.WAITING, now, /* claims= */ executesHere ? 1 : 0);
        Hooks.LISTENERS.forEach(each -> each.onRecord(fresh.name(), key, 0, /* durable= */ false));
        // Each round tries the insertion, and then one remedy against the run that holds the key. These variables have
        // the run for which each remedy has been tried, so that none is tried twice.
        StoredRun replaced = null;
        UUID awaited = null;
        UUID withoutStart = null;
        while (true) {
            StoredRun holder = insert(replaced, fresh, start);
            if (holder.id().equals(fresh.id())) {
                if (executesHere) {
                    return new RunHandle(this, holder, execute(holder, start, /* background= */ false));
                }
                CallingThread.afterTransaction(() -> engine.wake(holder.name()));
                return new RunHandle(this, holder, /* known= */ null);
            }
            boolean isFree = freesKey(holder);
            if (!isFree && !holder.isVisibleTo(fresh.tenant())) {
                throw RunTenants.keyInUse(holder);
            }
            boolean isBeingCancelled = holder.cancelled() && !holder.state().hasEnded();
            if (isFree && !holder.equals(replaced)) {
                replaced = holder;
            } else if (isFree || (isBeingCancelled && !direct)) {
                if (holder.id().equals(awaited)) {
                    throw Misuses.stillCancelling(holder);
                }
                awaited = holder.id();
                awaitEnd(holder);
            } else {
                boolean hasStart = tryCheckSameArguments(holder, key, decodedArguments);
                // A run that lacks its start record twice is damaged rather than purged; its execution reports that.
                if (hasStart || holder.id().equals(withoutStart)) {
                    return new RunHandle(this, holder, /* known= */ null);
                }
                withoutStart = holder.id();
            }
        }
    }

    /** Stores a new run, in place of {@code replaced} if that is given. Returns the run that then holds the key. */
    private StoredRun insert(@Nullable StoredRun replaced, StoredRun run, StoredRecord start) {
        try {
            return replaced == null ? engine.store.begin(run, start) : engine.replace(replaced, run, start);
        } catch (RuntimeException unknown) {
            if (run.state() == RunState.RUNNING) {
                // The write may have committed, and this process would then own a run that it does not execute.
                engine.releaseLater(
                        run,
                        new Halt(
                                RunState.RUNNING,
                                run.due(),
                                /* reason= */ "",
                                /* cause= */ null,
                                /* unwritten= */ null));
            }
            throw unknown;
        }
    }

    /**
     * Rejects a call unless the run that holds its key was started with the same arguments.
     *
     * @return false if that run has no start record to compare with, as when it was purged just now
     */
    private boolean tryCheckSameArguments(StoredRun holder, String key, Object[] decodedArguments) {
        StoredRecord start = engine.store.start(holder);
        if (start == null) {
            return false;
        }
        long recorded = Fingerprint.ofDecoded(decodeArguments(start.payload()), operation.values);
        if (recorded != Fingerprint.ofDecoded(decodedArguments, operation.values)) {
            throw new RefusedCallException("The run " + key + " of " + holder.name() + Misuses.KEY_IN_USE);
        }
        return true;
    }

    /** Decodes the arguments in the payload of a start record, where they follow the seed. */
    private Object[] decodeArguments(byte[] start) {
        return (Object[]) operation.values.decodeArray(start, 0)[1];
    }

    /**
     * Waits for the end of a cancelled run, because the steps of a new run must not overtake the compensation of the
     * old run.
     */
    private void awaitEnd(StoredRun run) {
        try {
            new RunHandle(this, run, /* known= */ null).await(CANCELLATION_WAIT);
        } catch (Exception outcome) {
            // The caller rereads the run, so its outcome does not matter here.
        }
    }

    /** Sends a message to the run with a key. */
    public Delivery send(String key, String topic, Object payload, String id) {
        checkTenantOfKey(key);
        byte[] bytes = TraceContexts.addToMessage(encodeMessage(payload), RunTrace.send(this, key, topic));
        long now = engine.store.now();
        String name = operation.name();
        Delivery delivery = engine.store
                .inbox()
                .send(new Message(
                        WaitRecords.hash(name, key, topic, id),
                        name,
                        key,
                        topic,
                        now,
                        now + StoredRun.limit(keep),
                        bytes));
        CallingThread.afterTransaction(() -> engine.messageSent(name, key));
        return delivery;
    }

    /** Queues a message for the key of a call, and starts a run with that call if the key needs one. */
    public Delivery sendOrStart(@Nullable Object[] arguments, String topic, Object payload, String id) {
        RunStore.Address to = new RunStore.Address(operation.name(), operation.key(arguments));
        checkTenantOfKey(to.key());
        byte[] start = startPayload(arguments);
        operation.values.decode(start, 0); // Fails before anything is stored if the arguments cannot be read back.
        byte[] value = encodeMessage(payload);
        String sender = RunTrace.send(this, to.key(), topic);
        int version = operation.workflow().version();
        byte[] bytes = new QueuedStart(
                        version,
                        Contexts.storableTenant(),
                        TraceContexts.addToStart(start, sender),
                        TraceContexts.addToMessage(value, sender))
                .encode();
        String queue = to.name() + Message.QUEUED;
        UUID hash = WaitRecords.hash(queue, to.key(), topic, id);
        Message message = new Message(hash, queue, to.key(), topic, engine.store.now(), Message.UNSPENT, bytes);
        noteQueue();
        Delivery delivery = engine.store.inbox().enqueue(message);
        if (!CallingThread.inTransaction()) {
            try {
                engine.queues.dispatch(this, to, /* reportsUnread= */ false);
            } catch (RuntimeException outage) {
                engine.report(outage); // The message is durable, and the upkeep starts its run.
            }
        }
        CallingThread.afterTransaction(() -> engine.messageSent(to.name(), to.key()));
        return delivery;
    }

    private void checkTenantOfKey(String key) {
        StoredRun holder =
                Contexts.storableTenant().isEmpty() ? null : engine.store.findInTransaction(operation.name(), key);
        if (holder != null && !freesKey(holder) && !holder.isVisibleTo(Contexts.storableTenant())) {
            throw RunTenants.keyInUse(holder);
        }
    }

    private byte[] encodeMessage(Object payload) {
        Values values = operation.valuesOf(payload.getClass());
        byte[] bytes = Misuses.checking(() -> values.encode(payload));
        values.decode(bytes, 0); // Fails before anything is stored if the payload cannot be read back.
        return bytes;
    }

    /**
     * Executes an owned run. If the replay fails because an earlier release has iterated over a set or map in another
     * order, executes it again with that order. Only the first execution gets the start record of a new run.
     */
    @Nullable
    Outcome execute(StoredRun run, @Nullable StoredRecord start, boolean background) {
        Execution first = new Execution(this, run, background);
        return this.<@Nullable Outcome>withTenantOf(
                run,
                () -> tryReadStart(run),
                () -> first.<@Nullable Outcome>inEitherOrder(each -> execute(each, each == first ? start : null)));
    }

    /** The execution reads the history again, and then handles an outage. */
    private @Nullable StoredRecord tryReadStart(StoredRun run) {
        try {
            return engine.store.start(run);
        } catch (RuntimeException outage) {
            engine.report(outage);
            return null;
        }
    }

    private @Nullable Outcome execute(Execution execution, @Nullable StoredRecord start) {
        executions.add(execution);
        try {
            return engine.simulation == null
                    ? execution.execute(start)
                    : engine.simulation.inForeground(() -> execution.execute(start));
        } finally {
            engine.archive(); // While the execution is registered, since a shutdown waits for that.
            executions.remove(execution);
            engine.signal(execution.run);
            if (hasQueues()) {
                engine.examineQueue(execution.run);
            }
        }
    }
}
