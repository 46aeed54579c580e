package dev.reknit.workflow.internal.engine;

import dev.reknit.RefusedCallException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.GuardedMethod;
import dev.reknit.runtime.context.Contexts;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.time.Simulation;
import dev.reknit.workflow.Delivery;
import dev.reknit.workflow.RunProgress;
import dev.reknit.workflow.RunState;
import dev.reknit.workflow.StepFailedException;
import dev.reknit.workflow.WorkflowException;
import dev.reknit.workflow.WorkflowRun;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.execution.BodyRefusals;
import dev.reknit.workflow.internal.execution.Outcome;
import dev.reknit.workflow.internal.execution.RunEnding;
import dev.reknit.workflow.internal.execution.RunOwner;
import dev.reknit.workflow.internal.execution.TestSupport;
import dev.reknit.workflow.internal.history.PublishRecords;
import dev.reknit.workflow.internal.history.RetryRules;
import dev.reknit.workflow.internal.history.WaitRecords;
import dev.reknit.workflow.internal.operator.Operations;
import dev.reknit.workflow.internal.operator.RunViews;
import dev.reknit.workflow.internal.operator.StepCompletion;
import dev.reknit.workflow.internal.operator.WorkflowsMXBean.Action;
import dev.reknit.workflow.internal.store.CallingThread;
import dev.reknit.workflow.internal.store.RunReason;
import dev.reknit.workflow.internal.store.RunStore;
import dev.reknit.workflow.internal.values.Failures;
import dev.reknit.workflow.internal.values.Misuses;
import dev.reknit.workflow.internal.values.Values;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link WorkflowRun}: reads a run, applies an operator's actions, and awaits its outcome. Thread-safe.
 *
 * <p>A wait may pass in one of three kinds of time. In production, it is real time. An engine that a test has created
 * has a {@link Simulation}, and runs in virtual time alone. An engine of a container outlives the test, and adds the
 * test's virtual time to the real time ({@link #timeOfTest}).
 */
public final class RunHandle implements WorkflowRun {
    private static final String VIRTUAL_TIME_HINT =
            ". In a Spring context, a wait for a message times out early only by VirtualTime.advance";

    public final RunStore store;
    private final Engine engine;

    /** Null if this process does not serve the workflow. */
    private final @Nullable ServedWorkflow served;

    /** The row as it was when this handle was created. It identifies the run; {@link #current} has the state. */
    private final StoredRun run;

    /** The outcome, if the call that began the run has also executed it; otherwise null. */
    private final @Nullable Outcome known;

    public RunHandle(ServedWorkflow served, StoredRun run, @Nullable Outcome known) {
        this(served.engine, served, run, known);
    }

    public RunHandle(Engine engine, StoredRun run) {
        this(engine, engine.served.get(run.workflow()), run, null);
    }

    private RunHandle(Engine engine, @Nullable ServedWorkflow served, StoredRun run, @Nullable Outcome known) {
        this.engine = engine;
        this.served = served;
        this.run = run;
        this.known = known;
        store = engine.store;
    }

    // ---- Reading the run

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
        BodyRefusals.check("WorkflowRun.state");
        return current().shownState();
    }

    @Override
    public String reason() {
        BodyRefusals.check("WorkflowRun.reason");
        StoredRun current = current();
        return current.isActive() ? "" : reasonWithMessage(current);
    }

    @Override
    public RunProgress progress() {
        BodyRefusals.check("WorkflowRun.progress");
        return Progress.of(engine, current());
    }

    @Override
    public <T> Optional<T> published(Class<T> type) {
        BodyRefusals.check("WorkflowRun.published");
        Values values = valuesOf(type);
        StoredRun current = current();
        List<StoredRecord> history = store.history(current);
        boolean hasExpired = history.isEmpty() && current.state().hasEnded();
        return PublishRecords.read(run, hasExpired ? rememberedEnd().published() : history, type, values);
    }

    private Values valuesOf(Class<?> type) {
        return served != null ? served.operation.valuesOf(type) : new Values(type.getClassLoader(), Stream.of(type));
    }

    private String reasonWithMessage(StoredRun stopped) {
        RunStore.Row row = store.index().find(name(), key());
        String message = row == null || !row.run().id().equals(run.id())
                ? ""
                : RunViews.summary(row).message();
        return message.isEmpty() ? stopped.reason() : stopped.reason() + ": " + message;
    }

    /** Rereads the run. A later run with the same key has another id, and does not count. */
    public StoredRun current() {
        StoredRun current = store.find(name(), key());
        return current != null && current.id().equals(run.id())
                ? current
                : rememberedEnd().run();
    }

    /** Returns what a test in virtual time remembers of a run that is no longer stored. Otherwise throws. */
    private TestSupport.Ended rememberedEnd() {
        TestSupport.Ended ended = engine.tests().expired(run);
        if (ended == null) {
            throw missing();
        }
        return ended;
    }

    private WorkflowException missing() {
        return new WorkflowException(
                "The run " + key() + " of " + name()
                        + " does not exist: its start has not committed, or it has expired or been deleted",
                null);
    }

    // ---- Actions of an operator

    @Override
    public void cancel() {
        BodyRefusals.check("WorkflowRun.cancel");
        if (store.cancel(run)) {
            StoredRun current = current();
            // A blocked run is never claimed, so make it due for its compensation.
            if (current.state() == RunState.BLOCKED) {
                store.reset(current, RunState.WAITING, store.now(), /* reason= */ "", RetryRules.ALL_RECORDS);
            }
            engine.wake(name());
        }
    }

    @Override
    public void retry() {
        BodyRefusals.check("WorkflowRun.retry");
        new Operations(store).apply(Action.RETRY, current());
        engine.wake(name());
    }

    @Override
    public void forceRetry() {
        BodyRefusals.check("WorkflowRun.forceRetry");
        new Operations(store).retry(current(), /* force= */ true);
        engine.wake(name());
    }

    @Override
    public void complete(String step, @Nullable Object result) {
        BodyRefusals.check("WorkflowRun.complete");
        complete(step, result, /* force= */ false);
    }

    private void complete(String step, @Nullable Object result, boolean force) {
        new StepCompletion(store, current(), step, force)
                .with(result, result == null ? Values.PLAIN : valuesOf(result.getClass()));
        engine.wake(name());
    }

    @Override
    public void forceComplete(String step, @Nullable Object result) {
        BodyRefusals.check("WorkflowRun.forceComplete");
        complete(step, result, /* force= */ true);
    }

    @Override
    public void abandon() {
        BodyRefusals.check("WorkflowRun.abandon");
        new Operations(store).apply(Action.ABANDON, current());
    }

    @Override
    public void delete() {
        BodyRefusals.check("WorkflowRun.delete");
        new Operations(store).apply(Action.DELETE, current());
    }

    // ---- Asking

    @Override
    @SuppressWarnings("unchecked") // The class of a primitive stands for its wrapper.
    public <T> Optional<T> ask(String name, Object payload, String id, Class<T> type, Duration timeout) {
        BodyRefusals.check("WorkflowRun.ask");
        Misuses.checkMessage(payload, id);
        Misuses.checkedMessageName(name);
        Values values = valuesOf(type);
        Objects.requireNonNull(timeout, "timeout");
        if (UndoLog.current() != null || CallingThread.inTransaction()) {
            throw new RefusedCallException("WorkflowRun.ask is called in a transaction or a"
                    + " checkpointed call, which cannot wait. Call it outside, or in a step that is not atomic");
        }
        ServedWorkflow receiver = engine.served.values().stream()
                .filter(each -> each.operation.name().equals(name()))
                .findAny()
                .orElseThrow(() ->
                        new RefusedCallException(name() + " is not served. Pass its receiver to Workflows.serve"));
        RunOwner.Wait wait = Workers.beginWait();
        try (wait) {
            while (true) {
                byte[] reply = new PendingRequest(engine, this, current(), name, id)
                        .ask(() -> receiver.send(key(), name, payload, id) == Delivery.ACCEPTED, timeout);
                if (reply != null) {
                    return Optional.of((T) decodeReply(name, reply, GuardedMethod.boxed(type), values));
                }
                StoredRun stopped = current();
                if (!stopped.isActive()) { // Otherwise an operator has just resumed it.
                    Object _ = readOutcome(stopped).get(); // Throws unless the run is done.
                    return Optional.empty();
                }
            }
        }
    }

    private Object decodeReply(String name, byte[] reply, Class<?> type, Values values) {
        try {
            return Objects.requireNonNull(type.cast(values.decode(reply, WaitRecords.ID_BYTES)));
        } catch (Values.Loss renamed) {
            throw renamed.toPublic("The reply of the run " + key() + " of " + name() + " to " + name);
        } catch (RuntimeException unreadable) {
            throw new WorkflowException(
                    "The run " + key() + " of " + name() + " has replied to " + name + " with a value that is not a "
                            + type.getName() + ". Pass the class of that value",
                    unreadable);
        }
    }

    // ---- Awaiting the outcome

    @Override
    public @Nullable Object await(Duration timeout) {
        BodyRefusals.check("WorkflowRun.await");
        RunOwner.Wait wait = Workers.beginWait();
        try (wait) {
            return await(TimeUnit.NANOSECONDS.convert(timeout), /* executes= */ false);
        }
    }

    /**
     * Waits for the outcome, and returns or throws it. Each round of the loop rereads the run, because any process may
     * end it. While the run is active, the round either executes it or waits once, in virtual or real time.
     *
     * @param executes whether this thread executes the run whenever it can claim it, as the direct caller of a workflow
     *     method does. If that execution halts for a wait, it has no outcome, and the loop claims the run again when
     *     due
     */
    public @Nullable Object await(long timeoutNanos, boolean executes) {
        long began = System.nanoTime();
        long realTimeoutNanos = timeoutNanos; // The part of the timeout that has not passed in virtual time.
        Simulation simulation = engine.simulation;
        if (simulation != null && !executes && known == null) {
            awaitSimulated(simulation, timeoutNanos);
            realTimeoutNanos = 0; // The loop only has to read the outcome.
        }
        Outcome outcome = known;
        while (outcome == null) {
            // Watch before reading, so that an execution that ends in between still opens the latch.
            CountDownLatch executionEnded = engine.watch(run);
            try {
                StoredRun current = engine.isClosed() ? null : current();
                if (current != null && !current.isActive()) {
                    outcome = readOutcome(current);
                    break;
                }
                long leftNanos = realTimeoutNanos - (System.nanoTime() - began);
                if (current == null || leftNanos <= 0 || isStopped()) {
                    throw gaveUp();
                }
                // Without a version to execute, this thread only waits.
                boolean hasOtherTenant =
                        current.tenant().isEmpty() && !Contexts.tenant().isEmpty();
                ServedWorkflow version = executes && !hasOtherTenant ? engine.served.get(current.workflow()) : null;
                long dueInMillis = current.due() - store.now();
                engine.attended.put(executionEnded, current.id());
                StoredRun claimed = version != null && dueInMillis <= 0 ? store.claim(name(), key()) : null;
                if (version != null && claimed != null) {
                    engine.attended.put(executionEnded, claimed.id()); // Another run may have taken the key.
                    Outcome reached = version.execute(claimed, /* start= */ null, /* background= */ false);
                    outcome = claimed.tenant().equals(current.tenant()) ? reached : null;
                } else {
                    engine.attended.remove(executionEnded);
                    long skippedNanos = waitOnce(current, dueInMillis, leftNanos, executes, executionEnded);
                    realTimeoutNanos -= skippedNanos;
                }
            } catch (InterruptedException interrupt) {
                Thread.currentThread().interrupt();
                throw RunEnding.unfinished(run, RunState.RUNNING, "", interrupt);
            } finally {
                engine.attended.remove(executionEnded);
                engine.unwatch(executionEnded);
            }
        }
        return outcome.get();
    }

    /**
     * Waits for some time, or until an active run may have changed or become due.
     *
     * @return the nanoseconds that a test has skipped, which count against the timeout although no real time has passed
     */
    private long waitOnce(
            StoredRun current, long dueInMillis, long leftNanos, boolean executes, CountDownLatch executionEnded)
            throws InterruptedException {
        Simulation simulation = engine.simulation;
        boolean isDue = dueInMillis <= 0;
        if (simulation != null) {
            long nanos = isDue ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(dueInMillis);
            boolean _ = simulation.await(nanos, () -> isStoppedOrChanged(current));
        } else if (!isDue && trySkipSleep(current, dueInMillis, leftNanos)) {
            return TimeUnit.MILLISECONDS.toNanos(dueInMillis);
        } else if (!isDue && executes) {
            engine.sleep(dueInMillis); // This thread claims the run when it is due.
        } else {
            // An execution in this process opens the latch; one in another process is noticed by polling.
            boolean _ = executionEnded.await(Math.min(leftNanos, RunOwner.POLL_NANOS), TimeUnit.NANOSECONDS);
        }
        return 0;
    }

    /** Returns the exception for a caller that stops waiting at its timeout or at a shutdown. The run continues. */
    private WorkflowException gaveUp() {
        WorkflowException unfinished = RunEnding.unfinished(run, RunState.RUNNING, "", null);
        return timeOfTest() == null
                ? unfinished
                : new WorkflowException(unfinished.getMessage() + VIRTUAL_TIME_HINT, null);
    }

    /** Waits in virtual time until the run has ended or is blocked. A run that is due at the timeout still executes. */
    private void awaitSimulated(Simulation simulation, long nanos) {
        BooleanSupplier isOver = () -> isStopped() || !current().isActive();
        try {
            boolean hasEnded = isOver.getAsBoolean() || simulation.await(nanos, isOver);
            if (!hasEnded) {
                hasEnded = simulation.await(0, isOver); // Executes what is due exactly at the timeout.
            }
            if (!hasEnded) {
                throw new WorkflowException(
                        "The run " + key() + " of " + name() + " has not ended within " + Duration.ofNanos(nanos)
                                + " of virtual time. Send its messages first, or wait longer",
                        null);
            }
        } catch (InterruptedException interrupt) {
            Thread.currentThread().interrupt();
            throw RunEnding.unfinished(run, RunState.RUNNING, "", interrupt);
        }
    }

    /** Returns the virtual time of this thread, if the engine adds it to the real time. */
    private @Nullable Simulation timeOfTest() {
        Simulation followed = engine.tests().followed();
        return followed != null && Environment.current().clock().simulation().orElse(null) == followed
                ? followed
                : null;
    }

    /**
     * Moves the time of a test to the end of a sleep or retry delay, and returns whether it has. A wait for a message
     * is not skipped, because another thread of the container may be about to send that message.
     */
    private boolean trySkipSleep(StoredRun current, long millis, long maxNanos) throws InterruptedException {
        Simulation test = timeOfTest();
        long nanos = TimeUnit.MILLISECONDS.toNanos(millis);
        if (test == null || nanos >= maxNanos || RunReason.of(current).awaitsMessage()) {
            return false;
        }
        boolean hasEndedEarly = test.await(nanos, () -> isStoppedOrChanged(current));
        return !hasEndedEarly;
    }

    private boolean isStoppedOrChanged(StoredRun before) {
        return isStopped() || !current().equals(before);
    }

    boolean isStopped() {
        return engine.isClosed() || (served != null && served.isStopping());
    }

    private Outcome readOutcome(StoredRun ended) {
        if (ended.state() == RunState.BLOCKED || ended.state() == RunState.CANCELLED) {
            throw RunEnding.unfinished(run, ended.state(), reasonWithMessage(ended), null);
        }
        StoredRecord end = store.history(ended).stream()
                .filter(each -> each.kind() == StoredRecord.Kind.END)
                .findAny()
                .orElseGet(() -> rememberedEnd().last());
        // The run may have continued in another version.
        ServedWorkflow version = engine.served.getOrDefault(ended.workflow(), served);
        if (version == null) {
            throw new WorkflowException(
                    "The outcome of the run " + key() + " cannot be read, because " + run.workflow()
                            + " is not served. Pass its receiver to Workflows.serve",
                    null);
        }
        Values values = version.operation.values;
        if (end.error().isEmpty()) {
            try {
                return new Outcome(values.decode(end.payload(), 0), null);
            } catch (Values.Loss renamed) {
                throw renamed.toPublic("The result of the run " + key() + " of " + name());
            }
        }
        try {
            return new Outcome(
                    null, Failures.decode(end.payload(), 0, values, version.operation.method.getDeclaringClass()));
        } catch (UncheckedIOException changed) {
            // The stored exception cannot be rebuilt, so report its class name and message.
            String message = RunViews.detail(end).message();
            return new Outcome(null, new StepFailedException(end.error(), message, changed));
        }
    }
}
