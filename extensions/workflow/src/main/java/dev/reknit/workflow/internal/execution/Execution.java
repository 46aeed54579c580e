package dev.reknit.workflow.internal.execution;

import dev.reknit.RefusedCallException;
import dev.reknit.runtime.CapturedContext;
import dev.reknit.runtime.Run;
import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.repeat.AttemptMark;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.FencedException;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRecord.Kind;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.history.Replay;
import dev.reknit.workflow.internal.store.CallingThread;
import dev.reknit.workflow.internal.store.CommitFailures;
import dev.reknit.workflow.internal.store.Hooks;
import dev.reknit.workflow.internal.store.RunReason;
import dev.reknit.workflow.internal.store.RunStore;
import dev.reknit.workflow.internal.values.Fingerprint;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Executes a workflow method, the <em>body</em>, once on one thread, for a run that this process owns. While the run's
 * history has records, they answer the body's steps and waits; after that, new records are appended. A {@link Halt}
 * stops the body early. {@link RunEnding} then ends or releases the run.
 *
 * <p>{@link #execute} loads the history and calls the body. For each step or wait of the body, a helper such as
 * {@link StepCall}, {@link Waits} or {@link ChildRuns} then calls these methods in order:
 *
 * <ol>
 *   <li>{@link #nextPosition()} records the time if the body has read it, and numbers the call.
 *   <li>{@link #replay} returns the stored record of the call, or blocks the run if the history has another call next.
 *   <li>If there is no record, the execution is <em>live</em>. The helper does the real work, creates a
 *       {@link #record}, and stores it with {@link #append}. An atomic step instead calls {@code write} within its
 *       transaction, and {@link #noteDurable} after the commit.
 *   <li>{@link #continueAfterStep} or {@link #continueAfterWait} fixes the time that the body sees next.
 * </ol>
 *
 * <p>The methods that stop an execution return a halt for their caller to throw: {@link #park} for a wait, {@link
 * #suspend} for a disruption, {@link #block} for a problem that needs an operator or other code, and {@link #cancel}
 * for a cancellation. They write nothing, but remember the halt, so that {@link #rethrowHalt} throws it again if the
 * body has caught it.
 *
 * <p>Each write and release also stores a text with the run, its <em>reason</em>. Unless there is something else to
 * say, such as why the run is blocked, the reason tells the next owner whether a step may have begun without a record.
 * {@link Patches} needs that knowledge and composes the text, so this class reports each step and record to it.
 */
public sealed class Execution permits ItemExecution {
    /** A thousand years: effectively forever, but small enough to be added to any time without overflow. */
    static final long FOREVER_MILLIS = TimeUnit.DAYS.toMillis(365_000);

    private static final long STORE_RETRY_MILLIS = 1000;

    static final byte[] EMPTY = {};
    private static final ThreadLocal<@Nullable Execution> CURRENT = new ThreadLocal<>();

    // The run, and who executes it.

    public final StoredRun run;
    final WorkflowVersion served;
    final Operation workflow;
    final RunOwner engine;

    /** Whether a worker executes the run, instead of the direct caller of the workflow method. */
    final boolean background;

    /** Set by {@link #verify}: this execution stops at the end of the history, before any wait, step or write. */
    private boolean onlyReplays;

    // The helpers, which belong to this execution alone.

    public final Waits waits;
    public final Patches patches;
    public final BugClassifier bugClassifier;
    public final TestSupport.Mocks mocks;
    public final ChildRuns children = new ChildRuns(this);
    final ChildExceptions childExceptions = new ChildExceptions(this);
    public final Continuation continuation = new Continuation(this);
    private final RunEnding ending;
    final RunTrace trace;
    final StepOrder order = new StepOrder(this);
    private final UnrepeatableCalls unrepeatable = new UnrepeatableCalls(this);

    // The progress of the body.

    private Replay history = new Replay(List.of());

    /** The time and randomness that the body sees; null until the body is about to be called. */
    private @Nullable BodyClock clock;

    /** True from the engine's call of the workflow method until that call reaches the woven code. */
    private boolean awaitsEntry;

    /** Whether the body has been called, and has not ended. It may be in a step. */
    private boolean isInBody;

    /** The position of the current or latest step or wait; -n while step n is compensated. */
    private int position;

    private volatile RunStore.@Nullable SlowStep step;
    boolean hasEnteredStep;

    /** Collects the calls while the lambda of {@code startChild} or {@code continueWith} runs; otherwise null. */
    @Nullable
    List<DeferredCall> deferred;

    /** The compensations of the steps so far, newest first. They are not stored; a replay collects them again. */
    public final Deque<Undo> undos = new ArrayDeque<>();

    // Cancellation, compensation and halts.

    /** Whether cancellation was requested, as of the claim, the latest written record or {@link #refresh}. */
    private volatile boolean cancelled;

    /** Whether compensation has begun. Then {@link #moveTo} sets the positions, and a cancellation has no effect. */
    private boolean undoing;

    /** The latest halt that was created for this execution; null while it may continue. */
    private volatile @Nullable Halt halt;

    /** A record that the store has failed to write. The release writes it, so that its step is not repeated. */
    @Nullable
    StoredRecord unwritten;

    /** The execution that has replayed a saved history, and the reason why it has stopped. */
    public record Verified(Execution execution, Halt stop) {}

    public Execution(WorkflowVersion served, StoredRun run, boolean background) {
        this(served, run, background, /* sharedTrace= */ null);
    }

    /** Creates the execution of an item of a map, on the records of that item. */
    Execution(Execution outer, Replay ofItem) {
        this(outer.served, outer.run, /* background= */ true, outer.trace);
        onlyReplays = outer.onlyReplays;
        history = ofItem;
        clock = outer.clock().over(ofItem);
    }

    private Execution(WorkflowVersion served, StoredRun run, boolean background, @Nullable RunTrace sharedTrace) {
        trace = sharedTrace != null ? sharedTrace : new RunTrace(this);
        this.served = served;
        this.run = run;
        this.background = background;
        engine = served.owner;
        workflow = served.operation;
        cancelled = run.cancelled();
        waits = new Waits(this, workflow);
        patches = new Patches(this, served.patchMark);
        bugClassifier = new BugClassifier(this, workflow);
        mocks = served.mocks.apply(this);
        ending = new RunEnding(this);
    }

    /** Returns the execution of this thread; null outside of runs and within steps. */
    public static @Nullable Execution current() {
        return CURRENT.get();
    }

    // ---- Executing or verifying the body

    /**
     * Executes until the run ends or halts.
     *
     * @param start the first record if the run is new
     * @return the outcome for the caller; null if the outcome has to be read from the store
     */
    public @Nullable Outcome execute(@Nullable StoredRecord start) {
        CURRENT.set(this);
        Runnable leaveLog = served.logContext.enter(run, background);
        AttemptMark.Binding observed = AttemptMark.observe(unrepeatable);
        try (observed) {
            waits.openMailbox();
            loadHistory(start);
            trace.enter();
            served.checkTenantOf(this);
            ResumptionLimits.check(this);
            Optional.ofNullable(history.last()).ifPresent(patches::inferFromLastRecord);
            recordRetryOfBlockingStep();
            return ending.end(runBody());
        } catch (Halt stop) {
            // The run is not released if inEitherOrder is about to execute it again.
            return order.needsSecondExecution(halt) ? null : ending.release(stop);
        } catch (OutOfMemoryError error) {
            return ending.release(ResumptionLimits.blockForHeap(this, error));
        } catch (Throwable broken) {
            return ending.release(block("it cannot be executed", broken));
        } finally {
            waits.closeMailbox();
            trace.leave();
            leaveLog.run();
            CURRENT.remove();
        }
    }

    private void loadHistory(@Nullable StoredRecord start) {
        if (start != null) {
            afterCommit(/* index= */ 0); // The caller has stored the start record.
            history = new Replay(List.of(start));
        } else {
            history = new Replay(accessStore(() -> engine.store().history(run)));
        }
        continuation.consumePreamble(history);
    }

    /** If an operator has retried the step that blocked the run, appends the record that makes replays skip it. */
    private void recordRetryOfBlockingStep() {
        StoredRecord block = history.lastBlock();
        if (block != null && block.position() != BugClassifier.NO_STEP && isRetried() && !cancelled) {
            history = history.followedBy(append(record(block.position(), Kind.RETRY, "", EMPTY)));
            continuation.consumePreamble(history);
        }
    }

    private Outcome runBody() {
        StoredRecord first = continuation.start(history);
        Object[] startParts; // The random seed, the arguments, and a flag that an earlier release did not write.
        try {
            startParts = workflow.values.decodeArray(first.payload(), continuation.startOffset());
        } catch (RuntimeException unreadable) {
            throw blockAsMisfit("its arguments cannot be read", unreadable);
        }
        boolean isOfEarlierRelease = startParts.length < WorkflowVersion.START_PARTS;
        clock = new BodyClock(engine.store(), history, (byte[]) startParts[0], isOfEarlierRelease);
        // The arguments may have a set or map that determines the order of the steps.
        order.noteReceived(workflow.values, first, continuation.startOffset());
        awaitsEntry = true;
        clock.enterStart(first.time(), /* isFirstExecution= */ run.epoch() <= 1);
        Outcome outcome = callBody(() -> workflow.invoke(served.receiver, (Object[]) startParts[1]));
        // If the call has not reached the woven code, the exception is not one of the body.
        if (awaitsEntry && outcome.failure() != null) {
            throw blockAsMisfit("its arguments do not suit " + workflow.method, outcome.failure());
        }
        return outcome;
    }

    final Outcome callBody(CapturedContext.Task body) {
        isInBody = true;
        try {
            return new Outcome(body.run(), null);
        } catch (Throwable failure) {
            return new Outcome(null, failure);
        } finally {
            isInBody = false;
            leaveBody();
        }
    }

    /** Runs work with this as the execution of the current thread. */
    final <T> T asCurrent(Supplier<T> work) {
        Execution before = CURRENT.get();
        CURRENT.set(this);
        try (AttemptMark.Binding _ = AttemptMark.observe(unrepeatable)) {
            return work.get();
        } finally {
            CURRENT.set(before);
        }
    }

    /**
     * Replays the history of an unfinished run, and returns the reason why the replay stopped. Executes no step, and
     * writes nothing.
     */
    public Verified verify(List<StoredRecord> saved) {
        Function<Execution, Verified> pass = each -> new Verified(each, each.asCurrent(() -> each.replayOnly(saved)));
        return served.withTenantOf(run, saved::getFirst, () -> inEitherOrder(pass));
    }

    private Halt replayOnly(List<StoredRecord> saved) {
        onlyReplays = true;
        history = new Replay(saved);
        continuation.consumePreamble(history);
        try {
            ending.end(runBody());
            throw new IllegalStateException("a replay has written the end of its run");
        } catch (Halt stop) {
            return stop;
        } catch (Throwable broken) {
            return block("it cannot be executed", broken);
        }
    }

    /**
     * Passes this execution to a function that executes or verifies it. If that fails because an earlier release has
     * iterated over a set or map in another order, passes a second execution that uses that order; see {@link
     * StepOrder}.
     */
    public <T extends @Nullable Object> T inEitherOrder(Function<Execution, T> pass) {
        T result = pass.apply(this);
        if (!order.needsSecondExecution(halt)) {
            return result;
        }
        Execution second = new Execution(served, run, background);
        second.order.decodeAsEarlierReleases();
        return pass.apply(second);
    }

    // ---- Switching between the body and its steps

    /** Returns whether the code on this thread is a body, as opposed to a step or a listener of the run's events. */
    public static boolean isInBody() {
        Execution execution = CURRENT.get();
        return execution != null && execution.isInBody;
    }

    /** Returns the position of the item of a map that this execution serves; 0 if it serves the whole run. */
    public int itemPosition() {
        return 0;
    }

    /** Notes the result that a step has returned, which may have a set or map that orders later calls. */
    void noteReturned(Operation step, StoredRecord record, @Nullable Object value) {
        order.noteReceived(step.values, record, record.valueOffset());
    }

    /** Returns whether the lambda of {@code startChild} or {@code continueWith} is running. */
    public boolean defersCalls() {
        return deferred != null;
    }

    /** Returns the step whose attempt is executing; null if there is none. Any thread may call it. */
    public RunStore.@Nullable SlowStep step() {
        return step;
    }

    void setStep(RunStore.@Nullable SlowStep executing) {
        step = executing;
    }

    /** Returns true once, for the engine's own call of the workflow method, and false for any later call. */
    public boolean takeEntry(Run call) {
        boolean first = awaitsEntry;
        if (first) {
            ending.countAs(call);
        }
        awaitsEntry = false;
        return first;
    }

    /** Lets the body continue after a step. {@code failure} is the exception that the step threw, or null. */
    void continueAfterStep(StoredRecord outcome, @Nullable Throwable failure) {
        bugClassifier.delivered(outcome, failure);
        // If StepOrder has moved the step, the body sees the time that followed the step whose place it has taken.
        clock().enterAfterStep(history.placeOf(position), outcome.time());
    }

    void continueAfterWait(long end) {
        clock().enterAfterWait(position, end);
    }

    void leaveBody() {
        if (clock != null) {
            clock.leave();
        }
    }

    /** Appends the time that the body has read since its latest step or wait, if that needs a record. */
    void recordClock() {
        StoredRecord reading = clock().takeRecord();
        if (reading != null) {
            append(reading);
        }
    }

    BodyClock clock() {
        return Objects.requireNonNull(clock);
    }

    /** Hides this execution until {@link #leaveStep}, so that a step that another step calls is not recorded. */
    public void enterStep() {
        CURRENT.set(null);
        hasEnteredStep = true;
        patches.noteStepBegins();
    }

    public void leaveStep() {
        CURRENT.set(this);
    }

    // ---- Positions and replay

    /** Returns the outcome of a call of a step from before an operator's retry; null if there is none. */
    @Nullable
    StoredRecord takeSetAside(String name, Fingerprint arguments) {
        return undoing ? null : history.takeSetAside(name, arguments);
    }

    List<StoredRecord> records() {
        return history.records();
    }

    public Replay history() {
        return history;
    }

    public int position() {
        return position;
    }

    void moveTo(int next) {
        position = next;
    }

    int nextPosition() {
        return nextPosition(null);
    }

    /** Leaves the body for a step or wait, and returns its position. A call from before a retry keeps its own. */
    int nextPosition(@Nullable StoredRecord setAside) {
        continuation.checkNotRequested();
        rethrowHalt();
        leaveBody();
        if (UndoLog.current() != null || CallingThread.inTransaction()) {
            throw block("it calls a step within a transaction or checkpointed call; begin that inside the step", null);
        }
        recordClock();
        if (!undoing) {
            position = setAside != null ? setAside.position() : history.nextPosition();
        }
        return position;
    }

    /**
     * Like {@link #nextPosition()}, for a patch or a published value. These neither act nor wait, so a wait that has
     * just timed out still counts as the body's latest call, which {@link BugClassifier} asks about if the body fails.
     */
    int nextPositionKeepingTimeout() {
        int before = position;
        int at = nextPosition();
        waits.carryTimeout(before, at);
        return at;
    }

    /** Consumes the next record, which must belong to the given call; null at the end of the history. */
    @Nullable
    StoredRecord replay(int at, String name, @Nullable Fingerprint arguments) {
        StoredRecord record = history.peek();
        if (record == null) {
            return null;
        }
        boolean cancel = record.kind() == Kind.CANCEL;
        if (record.position() != at || !(cancel || record.name().equals(name))) {
            throw Mismatches.halt(this, name);
        }
        if (!cancel && arguments != null && !arguments.matches(record.payload())) {
            throw Mismatches.halt(this, name + " with other arguments");
        }
        history.advance();
        return record;
    }

    /** Returns whether an earlier execution may have begun the next step without recording its outcome. */
    boolean mayHaveBegunStep() {
        return history.isAtStoredEnd() && run.epoch() > 1; // Each claim raises the epoch.
    }

    /** Returns whether this execution results from an operator's request to retry the run. */
    public boolean isRetried() {
        return RunReason.of(run).isRetry();
    }

    /** Returns whether the whole history has been replayed. */
    public boolean isLive() {
        return history.isOver();
    }

    boolean isNext(Kind kind, String name) {
        StoredRecord next = history.peek();
        return next != null && next.kind() == kind && next.name().equals(name);
    }

    /** Returns whether the next record is a further attempt or the outcome of the step at a position. */
    boolean continuesAt(int at) {
        StoredRecord next = history.peek();
        return next != null && next.position() == at && next.kind() != Kind.CANCEL;
    }

    // ---- Checks for cancellation and other reasons to stop

    /** Rereads whether the run is cancelled, and halts if the run has another owner. */
    void refresh() {
        StoredRun owned = accessStore(this::findOwned).orElseThrow(() -> suspend(new FencedException(run)));
        if (owned.cancelled()) {
            noteCancelled();
        }
    }

    void noteCancelled() {
        cancelled = true;
    }

    /** Reads whether the run is cancelled and not yet compensating, or has lost its owner. Any thread may call it. */
    boolean isStepUnwanted() {
        return findOwned().map(each -> each.cancelled() && !undoing).orElse(true);
    }

    private Optional<StoredRun> findOwned() {
        return Optional.ofNullable(engine.store().find(run.name(), run.key()))
                .filter(each -> each.id().equals(run.id()) && each.epoch() == run.epoch());
    }

    boolean onlyReplays() {
        return onlyReplays;
    }

    /** Halts an execution that only {@linkplain #verify verifies} a history. Call it before any effect. */
    public void haltIfOnlyReplaying() {
        if (onlyReplays) {
            throw suspend(null);
        }
    }

    /** Returns whether a cancellation is requested, and the compensation has yet to begin. */
    boolean isCancelled() {
        return cancelled && !undoing;
    }

    /**
     * Cancels the body here if the history records a cancellation at this position, or if the history has ended and
     * cancellation is requested.
     */
    void haltIfCancelled() {
        if (!history.isOver()) {
            if (history.take(Kind.CANCEL, position) != null) {
                throw cancel();
            }
        } else if (isCancelled()) {
            recordCancel(/* stepMayHaveActed= */ false);
            throw cancel();
        }
    }

    /** Begins the compensation. The {@code attempt} of the record is 1 if the current step needs one too, else 0. */
    StoredRecord recordCancel(boolean stepMayHaveActed) {
        undoing = true;
        return append(record(position, Kind.CANCEL, "the cancellation", stepMayHaveActed ? 1 : 0, null, EMPTY));
    }

    Halt cancel() {
        return halt(RunState.CANCELLED, /* due= */ 0, /* reason= */ "", /* cause= */ null);
    }

    boolean isUndoing() {
        return undoing;
    }

    void beginUndo() {
        undoing = true;
    }

    boolean needsCompensation() {
        return !undos.isEmpty() || children.needCancellation();
    }

    /** Halts at a shutdown or an interrupt of the direct caller, or if the execution has already halted. */
    void haltIfStopping() {
        haltUnlessRecordable(null);
    }

    /**
     * Halts the execution on an error, a shutdown or an interrupt of the caller, because none of these may be recorded
     * as an outcome.
     */
    void haltUnlessRecordable(@Nullable Throwable failure) {
        rethrowHalt();
        if (failure instanceof Error) {
            throw block("it has thrown an error", failure);
        }
        // This clears the interrupt. RunEnding restores it for a direct caller after the release; a worker ignores it.
        if ((Thread.interrupted() || failure instanceof InterruptedException) && !background) {
            throw suspend(new InterruptedException("the caller was interrupted"));
        }
        if (served.isStopping()) {
            throw suspend(null);
        }
    }

    /** Halts as a crash would, if an outage of the run's own store has caused an exception of the application. */
    void haltIfOutage(@Nullable Throwable failure) {
        if (failure instanceof Exception && engine.store().isOutage(failure)) {
            engine.report(failure);
            throw suspendWithDelay(failure);
        }
    }

    // ---- Writing records

    /** Creates the next record of the history, without writing it. It has no attempt number and no exception. */
    StoredRecord record(int at, Kind kind, String name, byte[] payload) {
        return record(at, kind, name, /* attempt= */ 0, /* failure= */ null, payload);
    }

    StoredRecord record(int at, Kind kind, String name, int attempt, @Nullable Throwable failure, byte[] payload) {
        return new StoredRecord(
                history.size(),
                at,
                kind,
                name,
                now(),
                attempt,
                failure == null ? "" : failure.getClass().getName(),
                payload);
    }

    /** Returns an earlier record as the next one. */
    StoredRecord copy(StoredRecord of) {
        return new StoredRecord(
                history.size(), of.position(), of.kind(), of.name(), now(), of.attempt(), of.error(), of.payload());
    }

    StoredRecord append(StoredRecord record) {
        return noteDurable(write(record));
    }

    /** Appends a record in one commit with other writes, which get the action that appends it. */
    void appendTogether(StoredRecord record, Consumer<Runnable> writes) {
        beforeWrite(record.index());
        Runnable append = () -> cancelled = engine.store().record(run, record, RunState.RUNNING, served.patchMark);
        noteDurable(accessStore(() -> {
            engine.store().together(() -> writes.accept(append));
            return record;
        }));
    }

    /** Writes a record, which in an atomic call is not yet durable. */
    StoredRecord write(StoredRecord record) {
        return write(record, patches.reasonForRecord(record));
    }

    /** Writes a record, stores a reason with the run, and learns whether cancellation was requested. */
    StoredRecord write(StoredRecord record, String reason) {
        beforeWrite(record.index());
        // The record of an atomic step must not be written later, without its changes; nor that of a rejected call.
        unwritten = AtomicUnit.current() == null && record.kind() != Kind.BEGIN ? record : null;
        RunState state = undoing ? RunState.UNDOING : RunState.RUNNING;
        cancelled = accessStore(() -> engine.store().record(run, record, state, reason));
        unwritten = null;
        return record;
    }

    /** Adds a record to this execution's history, once it is durable. */
    StoredRecord noteDurable(StoredRecord record) {
        history.appended(record);
        if (Patches.isProgress(record)) {
            patches.noteBetweenSteps();
        }
        engine.progressed(run);
        afterCommit(record.index());
        return record;
    }

    /** Like {@link #noteDurable}, for the record of an atomic step whose transaction has committed. */
    StoredRecord noteCommitted(StoredRecord record) {
        return noteDurable(record);
    }

    /** Returns whether the store has the record of an atomic step whose commit has thrown. */
    boolean isStored(StoredRecord record) {
        return accessStore(() -> engine.store().history(run)).size() > record.index();
    }

    /** Adds the latest record that the items of a map have made durable. */
    void noteItems(StoredRecord latest) {
        history.appended(latest);
        patches.noteBetweenSteps();
    }

    /** Returns the number of records in the histories before the run's latest continuation. */
    public long earlierRecords() {
        return continuation.earlierRecords();
    }

    /** Precedes the write of each record. Halts an execution that must not write, and notifies the test hooks. */
    void beforeWrite(int index) {
        haltIfOnlyReplaying();
        notifyTestHooks(index, /* durable= */ false);
    }

    void afterCommit(int index) {
        notifyTestHooks(index, /* durable= */ true);
    }

    /** A hook may throw an error to simulate a crash at a record. */
    private void notifyTestHooks(int at, boolean durable) {
        try {
            Hooks.LISTENERS.forEach(each -> each.onRecord(run.name(), run.key(), (int) earlierRecords() + at, durable));
        } catch (Error crash) {
            throw suspend(crash);
        }
    }

    /**
     * Accesses the store, shielded from a pending interrupt. If the store fails, halts so that the run resumes later.
     */
    <T> T accessStore(Supplier<T> access) {
        boolean interrupted = Thread.interrupted();
        try {
            return access.get();
        } catch (RefusedCallException refused) {
            throw block(String.valueOf(refused.getMessage()), refused);
        } catch (RuntimeException failure) {
            if (AtomicUnit.current() != null && CommitFailures.isAborted(failure)) {
                throw failure; // The step has aborted its own transaction, so this is its outcome.
            }
            engine.report(failure);
            throw suspendWithDelay(failure);
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    long now() {
        return engine.store().now();
    }

    // ---- Halts

    boolean hasHalted() {
        return halt != null;
    }

    /** Lets a cancelled run call its undo methods. */
    void clearHalt() {
        halt = null;
    }

    /** Throws the halt of this execution again, if there is one, since the body may have caught it. */
    public void rethrowHalt() {
        Halt stop = halt;
        if (stop != null) {
            throw stop;
        }
    }

    /** Blocks the run until an operator acts. */
    public Halt block(String reason, @Nullable Throwable cause) {
        return halt(RunState.BLOCKED, now(), blockReason(reason, cause), cause);
    }

    String blockReason(String problem, @Nullable Throwable cause) {
        return BlockNotice.reason(problem + history.itemText(itemPosition()), cause);
    }

    /** Blocks a <em>misfit</em>: a run whose code does not fit its history or its values. */
    Halt blockAsMisfit(String problem, @Nullable Throwable cause) {
        return blockUntilReplayed(RunReason.MISFIT + problem, cause);
    }

    /** Blocks a run that is replayed again, by this or another version of the code, after a delay. */
    Halt blockUntilReplayed(String problem, @Nullable Throwable cause) {
        String reason = blockReason(problem, cause);
        return halt(RunState.BLOCKED, ResumptionLimits.nextReplay(history.sameBlock(reason), now()), reason, cause);
    }

    /** Halts the execution and frees its thread; the run resumes at the due time. */
    Halt park(long due, String reason) {
        return halt(undoing ? RunState.UNDOING : RunState.WAITING, due, reason, null);
    }

    /** Halts for a disruption such as a shutdown. The run is due at once, and does not count as waiting. */
    Halt suspend(@Nullable Throwable cause) {
        return suspendFor(0, cause);
    }

    /** Like {@link #suspend}, but gives an unavailable store or a busy object time before the run resumes. */
    Halt suspendWithDelay(@Nullable Throwable cause) {
        return suspendFor(STORE_RETRY_MILLIS, cause);
    }

    private Halt suspendFor(long millis, @Nullable Throwable cause) {
        return halt(undoing ? RunState.UNDOING : RunState.RUNNING, now() + millis, "", cause);
    }

    /** Stops this execution as a map or one of its items has stopped. */
    Halt haltLike(Halt other) {
        return other.state == RunState.BLOCKED
                ? halt(RunState.BLOCKED, other.due, other.reason, other.getCause())
                : halt(RunState.RUNNING, other.due, "", other.getCause());
    }

    /** Creates and remembers a halt. For an empty reason, {@link Patches} supplies one. */
    Halt halt(RunState state, long due, String reason, @Nullable Throwable cause) {
        Halt stop =
                new Halt(state, due, reason.isEmpty() ? patches.reasonForRelease(unwritten) : reason, cause, unwritten);
        halt = stop;
        return stop;
    }
}
