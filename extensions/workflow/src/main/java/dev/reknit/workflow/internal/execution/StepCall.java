package dev.reknit.workflow.internal.execution;

import dev.reknit.RefusedCallException;
import dev.reknit.TimeoutException;
import dev.reknit.runtime.GuardedMethod;
import dev.reknit.runtime.Invoker;
import dev.reknit.runtime.Run;
import dev.reknit.runtime.RunTracing;
import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.context.ContextCarrier.Restored;
import dev.reknit.runtime.context.Contexts;
import dev.reknit.runtime.context.Tenants;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.internal.DurableAttempts;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.workflow.internal.Misuse;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRecord.Kind;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.history.BlockedStep;
import dev.reknit.workflow.internal.store.CallingThread;
import dev.reknit.workflow.internal.store.CommitFailures;
import dev.reknit.workflow.internal.store.Hooks;
import dev.reknit.workflow.internal.store.RunReason;
import dev.reknit.workflow.internal.store.RunStore;
import dev.reknit.workflow.internal.store.StepUnit;
import dev.reknit.workflow.internal.values.ArgumentChanges;
import dev.reknit.workflow.internal.values.FailureReport;
import dev.reknit.workflow.internal.values.Failures;
import dev.reknit.workflow.internal.values.Fingerprint;
import dev.reknit.workflow.internal.values.Values;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One call of a step or undo method in a run: replays its records, or records its attempts and outcome. The constructor
 * takes the position, and {@code WorkflowLayers} then drives the call:
 *
 * <ol>
 *   <li>{@link #begin} replays the records. If they have the outcome, only {@code deliver} follows.
 *   <li>{@link #attempt} runs each attempt, inside the step's policies. Between attempts, {@link #retryAfter} records
 *       the failure and waits. The retry policy counts the recorded attempts, so its limits hold across restarts.
 *   <li>{@link #finish} records the outcome of the policies.
 *   <li>{@link #deliver} registers the step's compensation, and passes the outcome to the body.
 * </ol>
 *
 * <p>A plain step is recorded after it has run, so a crash in between repeats it. An atomic step writes its result in
 * the transaction of its attempt, so its changes and its record commit together or not at all. Neither is repeated
 * after a crash once it has begun one of the {@link UnrepeatableCalls}.
 *
 * <p>The payload of each attempt and outcome begins with the {@link Fingerprint} of the arguments, by which a replay
 * recognizes the call. The {@link ArgumentChanges} since the first attempt follow.
 */
public final class StepCall implements DurableAttempts {
    /**
     * The step in which this thread is. {@link #begin} sets it for the body's thread, which runs the policies. {@link
     * #attempt} sets it again, because a timeout or hedge may run an attempt on another thread.
     */
    private static final ThreadLocal<@Nullable StepCall> CURRENT = new ThreadLocal<>();

    private final Execution execution;
    private final Operation operation;
    private final Site site;
    private final @Nullable Object self;
    private final @Nullable Object[] arguments;

    /** Copies of the arguments from before the step, followed by its outcome if the undo method takes that. */
    private final List<@Nullable Object> undoArguments = new ArrayList<>();

    private final Fingerprint fingerprint;

    /** Whether the step is declared idempotent, and so may be repeated whatever it calls. */
    private final boolean isIdempotent;

    /** Undoes the step's change of the tenant, which a replay would lack. */
    private @Nullable Runnable restoreTenant;

    /** The arguments as they were before the step; null if it is only replayed, and has no recorded changes. */
    private @Nullable ArgumentChanges changes;

    /** The position of the step in its run. The undo method of step n has the position -n. */
    private final int position;

    /** The method that compensates this step; null if there is none. */
    private final @Nullable Method undo;

    /** The outcome of the same call from before an operator's retry; null if there is none. */
    private final @Nullable StoredRecord outcomeBeforeRetry;

    /**
     * Serializes the recording of the outcome with atomic attempts, which a timeout or hedge may run on other threads.
     */
    private final ReentrantLock lock = new ReentrantLock();

    /** Serializes the records with {@link #recordBegin}, for which the holder of {@link #lock} may be waiting. */
    private final ReentrantLock recordLock = new ReentrantLock();

    /** Whether the latest record of this call is a {@code BEGIN} record of this execution. */
    private volatile boolean hasBeginRecord;

    /** The durable record that ends this call, whether replayed or new; null until there is one. */
    private volatile @Nullable StoredRecord outcome;

    /** The result that an atomic attempt has written. It becomes the outcome if the attempt commits. */
    private @Nullable StoredRecord staged;

    /** The thread's current step before {@link #begin}, which {@link #finish} restores. */
    private @Nullable StepCall outer;
    /** The number of recorded failed attempts, including those of earlier executions. */
    private int failedAttempts;

    private long firstFailureMillis;
    private String lastErrorClass = "";

    /** The earliest time at which {@link #isUnwanted} reads the store again. */
    private volatile long nextCancelCheck;

    /** Whether a check has found the run cancelled or no longer owned. Once true, it stays true. */
    private volatile boolean unwanted;

    /** What the latest attempt has thrown; null if it has returned, or is still running. */
    private volatile @Nullable Throwable attemptFailure;

    private long attemptBeganNanos;

    /** The span of the current attempt, including its policies; null between attempts, and without a tracer. */
    private volatile RunTracing.@Nullable Span span;

    public StepCall(Execution execution, Operation operation, Run call) {
        this.execution = execution;
        this.operation = operation;
        isIdempotent = call.classification().isDeclaredIdempotent();
        site = call.method().site();
        self = call.self();
        arguments = call.arguments();
        fingerprint = Fingerprint.of(arguments);
        // A loop over a set or map may make its calls in another order than the history has.
        execution.order.acceptOutOfTurn(operation.stepName(), fingerprint);
        outcomeBeforeRetry = execution.takeSetAside(operation.stepName(), fingerprint);
        position = execution.nextPosition(outcomeBeforeRetry);
        try {
            undo = operation.undo == null || self == null
                    ? operation.undo
                    : Overrides.resolve(operation.undo, self.getClass());
        } catch (RefusedCallException refused) {
            throw execution.block(String.valueOf(refused.getMessage()), null);
        }
        if (undo != null) {
            Arrays.stream(arguments).forEach(each -> undoArguments.add(operation.values.copy(each)));
        }
    }

    public static String currentKey() {
        StepCall step = CURRENT.get();
        if (step == null) {
            throw Misuse.wrongPlace(
                    "Workflows.stepKey() is called outside of a run's step. Call it in a @Step method that a @Workflow calls");
        }
        return step.execution.run.id() + "-" + Math.abs(step.position);
    }

    /** Returns the step of an execution that this thread is in; null if there is none. */
    static @Nullable StepCall current(Execution of) {
        StepCall step = CURRENT.get();
        return step != null && step.execution == of ? step : null;
    }

    /** Implements {@link dev.reknit.workflow.Workflows#isCancelled}. */
    public static boolean isCurrentUnwanted() {
        StepCall step = CURRENT.get();
        return step != null && step.isUnwanted();
    }

    private boolean isUnwanted() {
        if (!unwanted && execution.now() >= nextCancelCheck) {
            try {
                unwanted = execution.isStepUnwanted();
            } catch (StoreException outage) {
                execution.engine.report(outage); // The outage must not become the outcome of the step.
            }
            nextCancelCheck = execution.now() + TimeUnit.NANOSECONDS.toMillis(RunOwner.POLL_NANOS);
        }
        return unwanted;
    }

    // ---- Replay

    /**
     * Replays the records of this call, and returns whether it still has to run. The call has no records, or some
     * failed attempts, and then perhaps an outcome.
     */
    public boolean begin() {
        boolean hasUnsavedResult = false;
        StoredRecord attempt = null;
        StoredRecord begun = null;
        for (StoredRecord record = replayNext(); record != null; record = replayNext()) {
            begun = record.kind() == Kind.BEGIN ? record : null;
            if (begun != null) {
                continue;
            } else if (record.kind() == Kind.ATTEMPT) {
                countFailedAttempt(record);
                attempt = record;
            } else if (record.kind() == Kind.UNSAVED && isUnsavedStepRetried()) {
                hasUnsavedResult = true;
            } else {
                outcome = record;
                repeatChanges(record);
                return false;
            }
        }
        // An operator's retry repeats only the steps that had a bug. The others keep their outcome.
        if (outcomeBeforeRetry != null && !isBug(outcomeBeforeRetry)) {
            outcome = execution.append(execution.copy(outcomeBeforeRetry));
            repeatChanges(outcomeBeforeRetry);
            return false;
        }
        execution.bugClassifier.noteUnfinished(this);
        if (begun != null) {
            blockUnlessDecided(begun);
        }
        changes = readArguments();
        long due = 0;
        if (attempt != null) {
            repeatChanges(attempt);
            due = nextAttemptDue(attempt);
        }
        // The last case is a crash during the step, which has left no record.
        boolean mayHaveRunBefore =
                hasUnsavedResult || failedAttempts > 0 || outcomeBeforeRetry != null || execution.mayHaveBegunStep();
        awaitAttempt(execution.isRetried() ? 0 : due, mayHaveRunBefore); // An operator's retry skips the delay.
        outer = CURRENT.get();
        CURRENT.set(this);
        execution.enterStep();
        restoreTenant = Contexts.hasTenants() ? Tenants.keepThreadLocals() : null;
        return true;
    }

    private @Nullable StoredRecord replayNext() {
        // The arguments of an undo method are those of its step, and it may have gained a parameter for the outcome.
        return execution.replay(position, operation.stepName(), isUndoCall() ? null : fingerprint);
    }

    /** Blocks a run whose history ends with a {@code BEGIN} record, unless an operator has answered that block. */
    private void blockUnlessDecided(StoredRecord begun) {
        execution.haltIfOnlyReplaying(); // The step may be executing.
        byte[] name = Arrays.copyOfRange(begun.payload(), Fingerprint.BYTES, begun.payload().length);
        String reason = RunReason.IN_DOUBT + "the step " + operation.stepName() + " was interrupted after it had begun "
                + new String(name, StandardCharsets.UTF_8);
        boolean isRetried =
                execution.isRetried() && execution.history().sameBlock(execution.blockReason(reason, null)) != null;
        if (!isRetried && !isIdempotent && !execution.isCancelled()) {
            throw execution.block(reason, null);
        }
    }

    private ArgumentChanges readArguments() {
        List<Object> receivers = Stream.concat(
                        Stream.of(execution.served.receiver, operation.method.getDeclaringClass()),
                        Stream.ofNullable(self))
                .toList();
        Execution ofRun = execution instanceof ItemExecution item ? item.outer : execution;
        return new ArgumentChanges(isUndoCall() ? new Object[0] : arguments, operation.values, receivers, ofRun);
    }

    /** Changes the arguments as the step had done when it wrote a record. */
    private void repeatChanges(StoredRecord record) {
        byte[] recorded = record.changes();
        if (recorded.length == 0) {
            return;
        }
        String failed = RunReason.CHANGES_OF + operation.stepName() + " to its arguments cannot be repeated";
        boolean isWaived = execution.history().hasBlock(RunReason.WAIVED + RunReason.MISFIT + failed);
        String problem;
        try {
            ArgumentChanges read = changes != null ? changes : readArguments();
            changes = read;
            problem = read.apply(recorded, isWaived);
        } catch (RuntimeException unreadable) {
            if (isWaived) {
                return;
            }
            throw execution.blockAsMisfit(failed, unreadable);
        }
        if (problem != null) {
            throw execution.blockAsMisfit(failed + ": " + problem, null);
        }
    }

    /**
     * Returns whether a replay skips the {@code UNSAVED} record that it has just read. Such a record says that the step
     * has returned a result that cannot be encoded. It blocks the run, until an operator's retry repeats the step.
     */
    private boolean isUnsavedStepRetried() {
        boolean wasRepeatedEarlier = execution.continuesAt(position);
        // An atomic step is not repeated, because it has committed.
        boolean isRetriedNow =
                execution.isLive() && execution.isRetried() && !execution.isCancelled() && !operation.atomic;
        return wasRepeatedEarlier || isRetriedNow;
    }

    private boolean isBug(StoredRecord record) {
        return record.kind() == Kind.FAILURE
                && execution.bugClassifier.isRepeatedByRetry(
                        position, (Throwable) Objects.requireNonNull(decode(record)));
    }

    private void countFailedAttempt(StoredRecord attempt) {
        lastErrorClass = attempt.error();
        failedAttempts++;
        if (failedAttempts == 1) {
            firstFailureMillis = attempt.time();
        }
    }

    /** Waits for the next attempt. If the run is cancelled, a step that may have had an effect is compensated too. */
    private void awaitAttempt(long due, boolean mayHaveActed) {
        execution.setStep(null);
        execution.waits.await(due, StoredRun.RETRYING, operation.method);
        if (execution.isCancelled()) {
            throw cancel(execution.recordCancel(mayHaveActed && !operation.atomic));
        }
        execution.setStep(new RunStore.SlowStep(
                execution.run.id(), execution.run.epoch(), operation.stepName(), execution.now()));
        attemptBeganNanos = execution.engine.environment().clock().nanoTime();
        span = execution.trace.attempt(operation.stepName(), isUndoCall(), failedAttempts + 1);
    }

    /** Returns whether the attempts of this call are spans of its run's trace. */
    public boolean isTraced() {
        return span != null;
    }

    private void endAttempt(@Nullable Throwable failure) {
        if (!(failure instanceof Halt)) {
            long nanos = execution.engine.environment().clock().nanoTime() - attemptBeganNanos;
            execution.engine.durations().ofAttempt(execution.run.name(), operation.stepName(), failure == null, nanos);
        }
        RunTracing.Span ended = span;
        if (ended != null) {
            span = null;
            ended.end(failure == null ? "" : failure.getClass().getName());
        }
    }

    private Halt cancel(StoredRecord record) {
        execution.bugClassifier.noteUnfinished(null);
        if (record.attempt() > 0) { // In a CANCEL record, this means that the step may have had an effect.
            registerUndo(/* hasReturned= */ false, null);
        }
        return execution.cancel();
    }

    // ---- Attempts

    public @Nullable Object attempt(Invoker body, @Nullable Object[] given) throws Exception {
        Callable<@Nullable Object> plain = () -> {
            try {
                return body.invoke(self, given);
            } catch (Throwable failure) {
                throw CallingThread.<RuntimeException>rethrow(failure);
            }
        };
        StepCall before = CURRENT.get();
        CURRENT.set(this);
        attemptFailure = null;
        RunTracing.Span current = span;
        Restored entered = current == null ? null : current.enter();
        try (entered) {
            return operation.atomic ? atomicallyUntilDecided(plain) : callThroughHooks(plain);
        } catch (Exception failure) {
            attemptFailure = failure;
            throw failure;
        } finally {
            CURRENT.set(before);
        }
    }

    boolean isAtomic() {
        return operation.atomic;
    }

    boolean needsBeginRecord() {
        return !isIdempotent && outcome == null && (!hasBeginRecord || execution.hasHalted());
    }

    /** Records that an attempt is about to make a call that must not be repeated. Any thread may call it. */
    void recordBegin(String call) {
        recordLock.lock();
        try {
            if (needsBeginRecord()) {
                execution.rethrowHalt();
                execution.append(plainRecord(Kind.BEGIN, null, call.getBytes(StandardCharsets.UTF_8)));
                hasBeginRecord = true;
            }
        } finally {
            recordLock.unlock();
        }
    }

    private @Nullable Object callThroughHooks(Callable<@Nullable Object> attempt) throws Exception {
        Callable<@Nullable Object> wrapped = attempt;
        for (Hooks.Around each : Hooks.AROUND) {
            Callable<@Nullable Object> inner = wrapped;
            wrapped = () -> each.around(self, operation.method, inner);
        }
        return wrapped.call();
    }

    /**
     * Halts if the attempt was rolled back because an object was busy, since that is not the step's outcome. The items
     * of a map conflict with each other as a matter of course, so they repeat the attempt at once instead.
     */
    private @Nullable Object atomicallyUntilDecided(Callable<@Nullable Object> body) throws Exception {
        while (true) {
            try {
                return atomically(body);
            } catch (Exception failure) {
                boolean repeats = execution.itemPosition() != 0
                        && StepRepeats.isConflict(execution.engine.store(), failure)
                        && !hasBeginRecord
                        && !execution.served.isStopping()
                        && !isUnwanted();
                if (!repeats) {
                    if (CommitFailures.isContention(failure)) {
                        throw execution.suspendWithDelay(null);
                    }
                    throw failure;
                }
            }
        }
    }

    /** Runs an attempt and writes its result in one transaction. Sets {@link #outcome} only if that commits. */
    private @Nullable Object atomically(Callable<@Nullable Object> body) throws Exception {
        StepUnit step = new StepUnit(); // Begins the transaction, and knows whether it has committed.
        lock.lock();
        try {
            if (isOver()) {
                throw new RefusedCallException("The step " + operation.stepName() + " has ended already");
            }
            staged = null;
            Object result = step.run(() -> {
                AtomicUnit transaction = Objects.requireNonNull(AtomicUnit.current());
                transaction.delegateLimit(); // The step's own annotation sets the lock timeout.
                transaction.nameAfter(site, operation.label);
                checkJoinable();
                Object value = callThroughHooks(body);
                if (!transaction.isRolledBack()) {
                    staged = execution.write(resultRecordOrBlock(value));
                }
                return value;
            });
            if (step.isCommitted()) {
                outcome = execution.noteCommitted(Objects.requireNonNull(staged));
            }
            return result;
        } catch (Exception failure) {
            // If the result was written, the exception stems from the commit, which may still have taken effect.
            if (staged != null && outcome == null) {
                haltUnlessRolledBack(failure, step.isCommitted());
            }
            throw failure;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Halts the execution before an atomic step runs, if the step's record could not commit in the step's transaction.
     */
    private void checkJoinable() {
        execution.accessStore(() -> {
            execution.engine.store().checkJoinable();
            return true;
        });
    }

    /**
     * Halts unless a failed commit has certainly left no record. The next execution reads the result of the commit from
     * the store.
     */
    private void haltUnlessRolledBack(Exception failure, boolean isCommittedInMemory) {
        if (isCommittedInMemory
                || CommitFailures.isOfStore(failure)
                || execution.isStored(Objects.requireNonNull(staged))) {
            execution.engine.report(failure);
            throw execution.suspendWithDelay(failure);
        }
    }

    // ---- DurableAttempts, for the retry policy

    @Override
    public int failed() {
        return failedAttempts;
    }

    @Override
    public long elapsedNanos() {
        return failedAttempts == 0 ? 0 : TimeUnit.MILLISECONDS.toNanos(execution.now() - firstFailureMillis);
    }

    @Override
    public boolean isOver() {
        return outcome != null || execution.hasHalted();
    }

    @Override
    public void retryAfter(long nanos, @Nullable Throwable failure) {
        lock.lock();
        try {
            if (outcome == null) {
                endAttempt(failure);
                execution.haltUnlessRecordable(failure);
                long due = execution.now() + TimeUnit.NANOSECONDS.toMillis(nanos);
                recordLock.lock();
                try {
                    countFailedAttempt(execution.append(record(Kind.ATTEMPT, failure, attemptPayload(due, failure))));
                    hasBeginRecord = false;
                } finally {
                    recordLock.unlock();
                }
                awaitAttempt(due, /* mayHaveActed= */ true);
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Returns the part of a failed attempt's payload that follows the fingerprint: the due time of the next attempt,
     * and a report of the exception. Omits the stack trace if the previous attempt threw an exception of the same
     * class.
     */
    private byte[] attemptPayload(long due, @Nullable Throwable failure) {
        byte[] report = failure == null
                ? new byte[0]
                : FailureReport.of(failure, !failure.getClass().getName().equals(lastErrorClass))
                        .encode();
        return ByteBuffer.allocate(Long.BYTES + report.length)
                .putLong(due)
                .put(report)
                .array();
    }

    private static long nextAttemptDue(StoredRecord attempt) {
        return ByteBuffer.wrap(attempt.payload()).getLong(attempt.valueOffset());
    }

    // ---- Recording and delivering the outcome

    /** Records the outcome that the policies have settled on, unless an atomic attempt has committed. */
    public void finish(@Nullable Object value, @Nullable Throwable failure) {
        CURRENT.set(outer);
        if (restoreTenant != null) {
            restoreTenant.run();
        }
        execution.leaveStep();
        execution.setStep(null);
        endAttempt(failure);
        lock.lock();
        recordLock.lock();
        try {
            execution.rethrowHalt();
            if (outcome == null && failure == null) {
                outcome = appendReturn(value);
            } else if (outcome == null && failure != null) {
                outcome = appendFailure(failure);
            }
        } catch (RuntimeException unrecorded) {
            throw execution.block(RunReason.OUTCOME_OF + operation.stepName() + " cannot be recorded", unrecorded);
        } finally {
            recordLock.unlock();
            lock.unlock();
        }
    }

    private StoredRecord appendReturn(@Nullable Object value) {
        // An atomic step that returns without an outcome has rolled back, so it must not be compensated.
        if (operation.atomic && undo != null) {
            return execution.append(record(Kind.ROLLBACK, null, encodeResult(value)));
        }
        return execution.append(resultRecord(value));
    }

    private StoredRecord appendFailure(Throwable failure) {
        // A timeout replaces the exception of an attempt that has waited for the store in vain.
        execution.haltIfOutage(failure instanceof TimeoutException ? attemptFailure : null);
        execution.haltIfOutage(failure);
        execution.haltUnlessRecordable(failure);
        if (operation.atomic) {
            execution.engine.stepRepeats().haltIfTransient(execution, operation.stepName(), failure);
        }
        if (isUndoCall()) {
            throw execution.block("the undo method " + operation.stepName() + " has failed", failure);
        }
        return execution.append(record(Kind.FAILURE, failure, Failures.encode(failure, operation.values)));
    }

    BlockedStep describe() {
        Class<?> type = operation.method.getReturnType();
        String result = isUndoCall() || type == void.class
                ? BlockedStep.VOID
                : GuardedMethod.boxed(type).getName();
        return new BlockedStep(position, operation.stepName(), fingerprint, result);
    }

    /** Returns whether the history has a result or an exception for this call. */
    boolean isSettled() {
        StoredRecord record = outcome;
        return record != null && record.kind() != Kind.UNSAVED;
    }

    /** Returns whether this is the call of an undo method, whose result is not used. */
    private boolean isUndoCall() {
        return position < 0;
    }

    /** Rolls an atomic step back if its result cannot be saved, so that a retry can repeat it. */
    private StoredRecord resultRecordOrBlock(@Nullable Object value) {
        StoredRecord record = resultRecord(value);
        if (record.kind() == Kind.UNSAVED) {
            throw blockAsUnsaved(decode(record));
        }
        return record;
    }

    private Halt blockAsUnsaved(@Nullable Object problem) {
        return execution.block(RunReason.RESULT_OF + operation.stepName() + " cannot be saved: " + problem, null);
    }

    private StoredRecord resultRecord(@Nullable Object value) {
        try {
            return plainRecord(Kind.RESULT, null, encodeResult(isUndoCall() ? null : value))
                    .withChanges(Objects.requireNonNull(changes).encode(value));
        } catch (RuntimeException unsaveable) {
            return plainRecord(Kind.UNSAVED, unsaveable, operation.values.encode(Values.problemOfResult(unsaveable)));
        }
    }

    private byte[] encodeResult(@Nullable Object value) {
        return operation.method.getReturnType() == void.class ? Values.ofVoid() : operation.values.encode(value);
    }

    private StoredRecord record(Kind kind, @Nullable Throwable failure, byte[] payload) {
        return plainRecord(kind, failure, payload)
                .withChanges(Objects.requireNonNull(changes).encode(/* result= */ null));
    }

    /** Creates a record of the current attempt, and puts the fingerprint before its payload. */
    private StoredRecord plainRecord(Kind kind, @Nullable Throwable failure, byte[] payload) {
        return execution.record(
                position, kind, operation.stepName(), failedAttempts + 1, failure, fingerprint.followedBy(payload));
    }

    /**
     * Returns or throws the decoded outcome, so that the first execution sees what a replay will see. Before that,
     * {@code continueAfterStep} fixes the time that the body sees next.
     */
    public @Nullable Object deliver() throws Throwable {
        StoredRecord record = Objects.requireNonNull(outcome);
        if (isUndoCall()) {
            return Failures.zero(operation.method.getReturnType());
        }
        if (record.kind() == Kind.CANCEL) {
            throw cancel(record);
        }
        Object value = decode(record);
        if (record.kind() == Kind.UNSAVED) {
            registerUndo(/* hasReturned= */ true, null);
            // Each replay blocks the run here again, so a cancellation has to take effect before that.
            execution.haltIfCancelled();
            execution.bugClassifier.noteUnfinished(this);
            throw blockAsUnsaved(value);
        }
        if (record.kind() == Kind.FAILURE) {
            if (!operation.atomic) { // Without a rollback, a failed step may have had an effect.
                registerUndo(/* hasReturned= */ false, null);
            }
            Throwable failure = (Throwable) Objects.requireNonNull(value);
            execution.bugClassifier.noteFailed(describe());
            execution.continueAfterStep(record, failure);
            throw failure;
        }
        // The step has returned. After a ROLLBACK record, it has no effect to compensate.
        if (record.kind() == Kind.RESULT && undo != null) {
            registerUndo(/* hasReturned= */ true, decode(record)); // A second copy, which the body cannot change.
        }
        execution.noteReturned(operation, record, value);
        Object linked = value == null ? null : resultWithArguments(record);
        execution.continueAfterStep(record, null);
        return linked != null ? linked : value;
    }

    /** Returns the result with the objects of the arguments, which the body gets instead of copies; null for none. */
    private @Nullable Object resultWithArguments(StoredRecord record) {
        byte[] recorded = record.changes();
        try {
            return recorded.length == 0 ? null : Objects.requireNonNull(changes).returned(recorded);
        } catch (RuntimeException missing) {
            throw execution.blockAsMisfit(
                    operation.stepName() + " has returned an object that its arguments no longer have", missing);
        }
    }

    private @Nullable Object decode(StoredRecord record) {
        return decode(execution, operation, record);
    }

    /** Returns the result or exception in a record of a step, or blocks the run. */
    static @Nullable Object decode(Execution execution, Operation operation, StoredRecord record) {
        try {
            if (record.kind() == Kind.FAILURE) {
                return Failures.decode(
                        record.payload(), record.valueOffset(), operation.values, operation.method.getDeclaringClass());
            }
            Object value = operation.values.decode(record.payload(), record.valueOffset());
            Class<?> type = operation.method.getReturnType();
            if (record.kind() == Kind.UNSAVED || type == void.class) {
                return value;
            }
            if (BlockedStep.isGiven(record)) {
                Values.checkType(value, operation.method.getGenericReturnType());
            }
            boolean wasVoid = Values.isVoid(record.payload(), record.valueOffset()) && type != Void.class;
            if (wasVoid || (value == null && type.isPrimitive())) {
                throw new IllegalStateException("the step has recorded no value, but now returns " + type);
            }
            return GuardedMethod.boxed(type).cast(value);
        } catch (RuntimeException unreadable) {
            throw execution.blockAsMisfit(RunReason.OUTCOME_OF + operation.stepName() + " cannot be read", unreadable);
        }
    }

    private void registerUndo(boolean hasReturned, @Nullable Object result) {
        if (undo != null) {
            if (undo.getParameterCount() > arguments.length) {
                undoArguments.add(Undo.outcome(undo, hasReturned, result));
            }
            execution.undos.push(new Undo(position, undo, self, undoArguments));
        }
    }
}
