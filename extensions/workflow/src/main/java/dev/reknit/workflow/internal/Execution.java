package dev.reknit.workflow.internal;

import dev.reknit.RefusedCallException;
import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.StoredRecord.Kind;
import java.lang.reflect.Method;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One pass of one thread over a run that this process owns. The execution replays the history in order while the body
 * repeats its calls, then appends new records, and finally releases the run.
 */
final class Execution {
    /** A thousand years: effectively forever, but small enough to be added to any time without overflow. */
    static final long FOREVER_MILLIS = TimeUnit.DAYS.toMillis(365_000);

    static final long STORE_RETRY_MILLIS = 1000;

    private static final long MIN_MISFIT_DELAY_MILLIS = 1000;
    private static final long MAX_MISFIT_DELAY_MILLIS = TimeUnit.MINUTES.toMillis(5);
    private static final int MAX_CLAIMS = 5;

    private static final int MAX_RESUMPTIONS = 10_000;
    private static final byte[] EMPTY = {};
    private static final ThreadLocal<@Nullable Execution> CURRENT = new ThreadLocal<>();

    final StoredRun run;
    final Deque<Undo> undos = new ArrayDeque<>();
    final Engine engine;
    final Waits waits;
    final Patches patches;
    final Bugs bugs;
    final MockedSteps mocks;
    final Operation workflow;
    final ChildRuns children = new ChildRuns(this);
    final ChildRetries childRetries = new ChildRetries(this);
    final Continuation continuation = new Continuation(this);

    /** Collects the calls of workflows while a lambda of the body is evaluated for them; otherwise null. */
    @Nullable
    List<DeferredCall> deferred;

    /** The step whose attempt is executing. */
    volatile RunStore.@Nullable SlowStep step;

    private final Served served;
    private final boolean background;

    private final ReceivedValues received = new ReceivedValues();

    private Replay history = new Replay(List.of());
    private @Nullable BodyClock clock;
    private int position;

    /** False to let the records in recorded values copy their sets and maps as in earlier releases, in no fixed order. */
    private boolean keepsOrder = true;

    private boolean entering;
    private boolean undoing;
    private boolean cancelled;
    private volatile @Nullable Halt halt;

    /**
     * A record that the store has failed to write. It is written with the release, so that its step is not repeated.
     */
    private @Nullable StoredRecord unwritten;

    /** Whether this execution stops at the end of the history, before any wait, step or write. */
    private boolean onlyReplays;

    /** A compensation that has to be executed if the run fails. */
    record Undo(int position, Method method, @Nullable Object self, List<@Nullable Object> arguments) {}

    /** The result of a workflow body: its return value or its exception. */
    record Outcome(@Nullable Object value, @Nullable Throwable failure) {
        @Nullable
        Object get() {
            if (failure != null) {
                throw Engines.<RuntimeException>rethrow(failure);
            }
            return value;
        }
    }

    Execution(Served served, StoredRun run, boolean background) {
        this.served = served;
        this.run = run;
        this.background = background;
        engine = served.engine;
        workflow = served.operation;
        cancelled = run.cancelled();
        waits = new Waits(this, workflow);
        patches = new Patches(this, served.patchMark);
        bugs = new Bugs(this, workflow);
        mocks = new MockedSteps(this, served.mockito);
    }

    /** Returns the execution of this thread; null outside of runs and within steps. */
    static @Nullable Execution current() {
        return CURRENT.get();
    }

    /**
     * Executes until the run ends or halts.
     *
     * @param start the first record if the run is new
     * @return the outcome for the caller; null if the outcome has to be read from the store
     */
    @Nullable
    Outcome execute(@Nullable StoredRecord start) {
        CURRENT.set(this);
        Runnable leaveLog = served.logContext.enter(run);
        try {
            if (start != null) {
                announce(0, true);
            }
            history = new Replay(start != null ? List.of(start) : stored(() -> engine.store.history(run)));
            continuation.enter(history);
            checkProgress();
            StoredRecord block = history.lastBlock();
            Optional.ofNullable(history.last()).ifPresent(patches::continueAfter);
            if (block != null && block.position() != 0 && isRetried() && !cancelled) {
                history = history.followedBy(append(record(block.position(), Kind.RETRY, "", 0, null, EMPTY)));
                continuation.enter(history);
            }
            return end(body());
        } catch (Halt stop) {
            return needsOtherOrder() ? null : release(stop);
        } catch (Throwable broken) {
            return release(block("it cannot be executed", broken));
        } finally {
            leaveLog.run();
            CURRENT.remove();
        }
    }

    /**
     * Replays the history of an unfinished run, and returns the reason why the replay stopped. Executes no step, and
     * writes nothing.
     */
    Halt verify(List<StoredRecord> saved) {
        CURRENT.set(this);
        onlyReplays = true;
        history = new Replay(saved);
        continuation.enter(history);
        try {
            end(body());
            throw new IllegalStateException("a replay has written the end of its run");
        } catch (Halt stop) {
            return stop;
        } catch (Throwable broken) {
            return block("it cannot be executed", broken);
        } finally {
            CURRENT.remove();
        }
    }

    /** Returns whether the values that this thread decodes keep their recorded order in the copies of records. */
    static boolean keepsOrder() {
        Execution execution = current();
        return execution != null && execution.keepsOrder;
    }

    /**
     * Returns whether the replay has stopped at steps that an earlier release may have called in another order. The run
     * is then not released, but executed {@link #inOtherOrder}.
     */
    boolean needsOtherOrder() {
        Halt stop = halt;
        return keepsOrder
                && stop != null
                && stop.reason.startsWith(Halt.MISFIT + Halt.MISMATCH)
                && received.hasUnorderedTable();
    }

    Execution inOtherOrder() {
        Execution other = new Execution(served, run, background);
        other.keepsOrder = false;
        return other;
    }

    private @Nullable Outcome release(Halt stop) {
        leaveBody();
        Throwable cause = stop.getCause();
        boolean blocked = stop.state == RunState.BLOCKED;
        boolean isNews = blocked && history.sameBlock(stop.reason) == null;
        StoredRecord last = history.lastBlock();
        boolean isRecorded = isNews
                || (blocked
                        && last != null
                        && (last.attempt() != patches.markOfBlock() || last.position() != bugs.blockingStep()));
        // A fenced owner may have read the records of its successor.
        boolean owned = engine.release(run, isRecorded ? withBlockRecord(stop) : stop);
        if (owned && (isNews || (blocked && isRetried()))) {
            engine.publish(WorkflowCode.WORKFLOW_BLOCKED.with(run.name(), run.key(), stop.reason), cause);
        }
        if (cause instanceof InterruptedException && !background) {
            Thread.currentThread().interrupt();
        }
        if (cause == null || cause instanceof FencedException) {
            return null;
        }
        return new Outcome(
                null, cause instanceof Error ? cause : RunHandle.unfinished(run, stop.state, stop.reason, cause));
    }

    /**
     * Returns the halt with a record added, from which an operator can read the exception. Unlike the run's reason, the
     * record is encrypted.
     */
    private Halt withBlockRecord(Halt stop) {
        if (stop.unwritten != null || history.size() == 0) {
            return stop;
        }
        Throwable cause = stop.getCause();
        StoredRecord record = record(
                bugs.blockingStep(),
                Kind.BLOCK,
                stop.reason,
                patches.markOfBlock(),
                cause,
                cause == null ? EMPTY : report(cause));
        return new Halt(stop.state, stop.due, stop.reason, cause, record);
    }

    private static byte[] report(Throwable failure) {
        return FailureReport.of(failure, true).encode();
    }

    private void checkProgress() {
        if (run.claims() > MAX_CLAIMS) {
            throw block("its process ended " + MAX_CLAIMS + " times without progress", null);
        }
        long resumptions = Math.min(run.epoch() - continuation.firstEpoch(), history.size());
        if (resumptions > MAX_RESUMPTIONS && !cancelled) {
            throw block(
                    "it was resumed over " + MAX_RESUMPTIONS + " times; let a loop call Workflows.continueWith", null);
        }
        if (resumptions == MAX_RESUMPTIONS / 10) {
            engine.environment.publish(
                    WorkflowCode.WORKFLOW_REPLAYED_OFTEN.with(run.name(), run.key(), MAX_RESUMPTIONS));
        }
    }

    private Outcome body() {
        StoredRecord first = continuation.start(history);
        Object[] start;
        try {
            start = workflow.values.decodeArray(first.payload(), continuation.startOffset());
        } catch (RuntimeException unreadable) {
            throw misfit("its arguments cannot be read", unreadable);
        }
        clock = new BodyClock(engine.store, history, (byte[]) start[0], start.length < Served.START_PARTS);
        noteReceived(workflow.values, first, continuation.startOffset());
        entering = true;
        clock.enter(0, first.time(), run.epoch() <= 1);
        try {
            return new Outcome(workflow.invoke(served.receiver, (Object[]) start[1]), null);
        } catch (Throwable failure) {
            if (entering) {
                throw misfit("its arguments do not suit " + workflow.method, failure);
            }
            return new Outcome(null, failure);
        } finally {
            leaveBody();
        }
    }

    private @Nullable Outcome end(Outcome outcome) throws Throwable {
        if (continuation.commitIfRequested()) {
            return null;
        }
        Throwable failure = outcome.failure();
        try {
            checkHalt();
            if (isCancelled()) {
                recordClock();
            }
            boolean hasTimedOut = waits.hasTimedOutAt(position);
            position = history.nextPosition();
            // Check for cancellation first, so that a run that is blocked by an error can still be compensated.
            checkCancel();
            if (failure != null) {
                checkOutcome(failure);
                // If the history continues, earlier code has begun to compensate the run, or the code does not fit.
                if (history.isOver()) {
                    childRetries.beginIfRequested(failure, Objects.requireNonNull(clock));
                    bugs.check(failure, hasTimedOut);
                }
            }
        } catch (Halt stop) {
            if (stop.state != RunState.CANCELLED) {
                throw stop;
            }
            halt = null;
            compensate();
            finish(RunState.CANCELLED, "cancelled", null, EMPTY);
            return null;
        }
        if (failure == null) {
            finish(RunState.DONE, "", null, encodeResult(outcome.value()));
            return outcome;
        }
        if (needsCompensation()) {
            recordClock();
            undoing = true;
            if (replay(0, "the compensation", null) == null) {
                append(record(0, Kind.UNDO, "the compensation", 0, failure, report(failure)));
            }
            compensate();
        } else {
            childRetries.retain(failure);
        }
        String reason = failure.getClass().getName();
        finish(RunState.FAILED, reason, failure, Failures.encode(failure, workflow.values));
        if (background) {
            engine.publish(WorkflowCode.WORKFLOW_FAILED.with(run.name(), run.key(), reason), failure);
        }
        return outcome;
    }

    boolean needsCompensation() {
        return !undos.isEmpty() || children.needCancellation();
    }

    private byte[] encodeResult(@Nullable Object value) {
        try {
            return workflow.values.encode(value);
        } catch (RuntimeException unsaveable) {
            throw misfit("its result cannot be saved: " + Values.problemOfResult(unsaveable), null);
        }
    }

    private void compensate() throws Throwable {
        undoing = true;
        children.cancelUnfinished();
        List<Undo> newestFirst = new ArrayList<>(undos);
        if (history.isReordered()) { // The steps have happened in the order of their positions.
            newestFirst.sort(Comparator.comparingInt(Undo::position).reversed());
        }
        for (Undo each : newestFirst) {
            if (each.position() == MockedSteps.UNRECORDED) {
                mocks.undo(each);
            } else {
                position = -each.position();
                Operation.of(each.method()).invoke(each.self(), each.arguments().toArray());
            }
        }
    }

    private void finish(RunState state, String reason, @Nullable Throwable failure, byte[] payload) {
        if (!history.isOver()) {
            throw mismatch("its end");
        }

        StoredRecord last = record(0, Kind.END, bugs.origin(failure), 0, failure, payload);
        ParentLink parent = ParentLink.in(history.records());
        boolean allowsRetry = state == RunState.FAILED && !undoing && parent == null;
        // A program that never awaits its child may rely on reusing the key after keep.
        boolean freesKey = workflow.hasKey() && children.hasUnreceivedOutcome() && ChildFailure.in(last) == null;
        long keep = allowsRetry && !freesKey ? Math.max(run.keep(), served.keepFailed) : run.keep();
        announce(last.index(), false);
        SimulatedRuns simulated = engine.simulated;
        if (simulated != null) {
            simulated.remember(run, state, now() + keep, reason, last, history.records());
        }
        Runnable release = () -> engine.store.release(run, state, now() + keep, reason, last);
        written(stored(() -> {
            if (parent == null) {
                release.run();
            } else {
                parent.end(engine.store, run, state, payload, release);
                engine.messageSent(parent.workflow(), parent.key());
            }
            return last;
        }));
        waits.reportUnread(history.records());
    }

    /** Returns true for the engine's own call of the workflow method. */
    boolean takeEntry() {
        boolean first = entering;
        entering = false;
        return first;
    }

    /** Lets the body continue after a step. {@code failure} is the exception that the step threw, or null. */
    void continueAfterStep(StoredRecord outcome, @Nullable Throwable failure) {
        bugs.delivered(outcome, failure);
        Objects.requireNonNull(clock).enter(history.placeOf(position), outcome.time(), false);
    }

    void continueAfterWait(long end) {
        Objects.requireNonNull(clock).enter(position, end, true);
    }

    private void leaveBody() {
        if (clock != null) {
            clock.leave();
        }
    }

    private void recordClock() {
        StoredRecord reading = Objects.requireNonNull(clock).takeRecord();
        if (reading != null) {
            append(reading);
        }
    }

    void enterStep() {
        CURRENT.set(null);
        patches.setBetweenSteps(false);
    }

    void leaveStep() {
        CURRENT.set(this);
    }

    /** Notes that the body receives the value at an offset in the payload of a record. */
    void noteReceived(Values encoding, StoredRecord record, int from) {
        if (!history.isOver()) {
            received.add(encoding, record, from);
        }
    }

    /** Finds the records of a call that comes out of turn, if a value of the run has no fixed order. */
    void allowOtherOrder(String name, Fingerprint arguments) {
        if (!undoing && history.expectsOtherStep(name, arguments) && received.hasUnorderedTable()) {
            history.bringForward(name, arguments);
        }
    }

    /** Returns the outcome of a call of a step from before an operator's retry; null if there is none. */
    @Nullable
    StoredRecord takeSetAside(String name, Fingerprint arguments) {
        return undoing ? null : history.takeSetAside(name, arguments);
    }

    List<StoredRecord> records() {
        return history.records();
    }

    Replay history() {
        return history;
    }

    int position() {
        return position;
    }

    int nextPosition() {
        return nextPosition(null);
    }

    /** Leaves the body for a step or wait, and returns its position. A call that was set aside keeps its position. */
    int nextPosition(@Nullable StoredRecord setAside) {
        continuation.checkNotRequested();
        checkHalt();
        leaveBody();
        if (UndoLog.current() != null || Engines.inTransaction()) {
            throw block("it calls a step within a transaction or checkpointed call; begin that inside the step", null);
        }
        recordClock();
        if (!undoing) {
            position = setAside != null ? setAside.position() : history.nextPosition();
        }
        return position;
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
            throw mismatch(name);
        }
        if (!cancel && arguments != null && !arguments.matches(record.payload())) {
            throw mismatch(name + " with other arguments");
        }
        history.advance();
        return record;
    }

    private Halt mismatch(String found) {
        StoredRecord record = Objects.requireNonNull(history.peek());
        if (record.kind() != Kind.PATCH) {
            String remedy = received.hasUnorderedTable()
                    ? "; a set or map of the run has another order in each process, so a restart may help. If the code has changed, restore it"
                    : "; restore the old code, and put the change under Workflows.patched or into another version";
            return misfit(
                    Halt.MISMATCH + record.name() + " at position " + record.position() + ", but the code reaches "
                            + found
                            + remedy,
                    null);
        }
        String problem = Halt.MISMATCH + "the " + record.name() + ", which the code lacks; deploy code that has it";
        boolean mayHandOver =
                !onlyReplays && engine.store.isShared() && history.sameBlock(Halt.MISFIT + problem) == null;
        Halt handover = mayHandOver ? patches.handOver() : null;
        return handover != null ? handover : misfit(problem, null);
    }

    /** Returns whether an earlier execution may have begun the next step without recording its outcome. */
    boolean mayHaveBegunStep() {
        return history.isAtStoredEnd() && run.epoch() > 1;
    }

    /** Returns whether this execution results from an operator's request to retry the run. */
    boolean isRetried() {
        String reason = PatchMarks.removeFrom(run.reason());
        return reason.equals(Operations.RETRY) || reason.equals(Operations.FORCED_RETRY);
    }

    /** Returns whether the whole history has been replayed. */
    boolean isLive() {
        return history.isOver();
    }

    boolean isNext(Kind kind, String name) {
        StoredRecord next = history.peek();
        return next != null && next.kind() == kind && next.name().equals(name);
    }

    /** Returns whether the next record is a further attempt at a position. */
    boolean continuesAt(int at) {
        StoredRecord next = history.peek();
        return next != null && next.position() == at && next.kind() != Kind.CANCEL;
    }

    boolean isUndoing() {
        return undoing;
    }

    long waitStart() {
        return Objects.requireNonNull(clock).waitStart();
    }

    boolean isWaitStartNow() {
        return Objects.requireNonNull(clock).isWaitStartNow();
    }

    /** Rereads whether the run is cancelled, and halts if the run has another owner. */
    void refresh() {
        cancelled = stored(this::findOwned)
                .orElseThrow(() -> suspend(0, new FencedException(run)))
                .cancelled();
    }

    /** Reads whether the current step is no longer wanted. Any thread of the step may call it. */
    boolean isStepUnwanted() {
        return findOwned().map(each -> each.cancelled() && !undoing).orElse(true);
    }

    private Optional<StoredRun> findOwned() {
        return Optional.ofNullable(engine.store.find(run.name(), run.key()))
                .filter(each -> each.id().equals(run.id()) && each.epoch() == run.epoch());
    }

    boolean onlyReplays() {
        return onlyReplays;
    }

    void checkLive() {
        if (onlyReplays) {
            throw suspend(0, null);
        }
    }

    boolean isCancelled() {
        return cancelled && !undoing;
    }

    /**
     * Cancels the body here if the history records a cancellation at this position, or if the history has ended and
     * cancellation is requested.
     */
    void checkCancel() {
        if (!history.isOver()) {
            if (history.take(Kind.CANCEL, position) != null) {
                throw cancel();
            }
        } else if (isCancelled()) {
            recordCancel(false);
            throw cancel();
        }
    }

    StoredRecord recordCancel(boolean stepMayHaveActed) {
        undoing = true;
        return append(record(position, Kind.CANCEL, "the cancellation", stepMayHaveActed ? 1 : 0, null, EMPTY));
    }

    Halt cancel() {
        return halt(RunState.CANCELLED, 0, "", null);
    }

    /**
     * Halts the execution on an error, a shutdown or an interrupt of the caller, because none of these may be recorded
     * as an outcome.
     */
    void checkOutcome(@Nullable Throwable failure) {
        checkHalt();
        if (failure instanceof Error) {
            throw block("it has thrown an error", failure);
        }
        if ((Thread.interrupted() || failure instanceof InterruptedException) && !background) {
            throw suspend(0, new InterruptedException("the caller was interrupted"));
        }
        if (served.isStopping()) {
            throw suspend(0, null);
        }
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
        return written(write(record));
    }

    /** Appends a record in one commit with other writes, which get the action that appends it. */
    void appendTogether(StoredRecord record, Consumer<Runnable> writes) {
        announce(record.index(), false);
        Runnable append = () -> cancelled = engine.store.record(run, record, RunState.RUNNING, served.patchMark);
        written(stored(() -> {
            engine.store.together(() -> writes.accept(append));
            return record;
        }));
    }

    /** Writes a record, which in an atomic call is not yet durable. */
    StoredRecord write(StoredRecord record) {
        return write(record, patches.markWith(record));
    }

    StoredRecord write(StoredRecord record, String reason) {
        announce(record.index(), false);
        unwritten = AtomicUnit.current() == null ? record : null;
        RunState state = undoing ? RunState.UNDOING : RunState.RUNNING;
        cancelled = stored(() -> engine.store.record(run, record, state, reason));
        unwritten = null;
        return record;
    }

    StoredRecord written(StoredRecord record) {
        history.appended(record);
        if (Patches.isProgress(record)) {
            patches.setBetweenSteps(true);
        }
        engine.progressed(run);
        announce(record.index(), true);
        return record;
    }

    void announce(int record, boolean durable) {
        checkLive();
        try {
            int index = (int) (continuation.earlierRecords() + record);
            Hooks.LISTENERS.forEach(each -> each.onRecord(run.name(), run.key(), index, durable));
        } catch (Error crash) {
            throw suspend(0, crash);
        }
    }

    <T> T stored(Supplier<T> access) {
        boolean interrupted = Thread.interrupted();
        try {
            return access.get();
        } catch (RefusedCallException refused) {
            throw block(String.valueOf(refused.getMessage()), refused);
        } catch (RuntimeException failure) {
            if (AtomicUnit.current() != null && CommitFailures.isAborted(failure)) {
                throw failure;
            }
            engine.report(failure);
            throw suspend(STORE_RETRY_MILLIS, failure);
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    long now() {
        return engine.store.now();
    }

    boolean hasHalted() {
        return halt != null;
    }

    void checkHalt() {
        Halt stop = halt;
        if (stop != null) {
            throw stop;
        }
    }

    /** Blocks the run until an operator acts. */
    Halt block(String reason, @Nullable Throwable cause) {
        return halt(RunState.BLOCKED, now(), describe(reason, cause), cause);
    }

    /** Blocks a run whose code does not fit its history. */
    Halt misfit(String problem, @Nullable Throwable cause) {
        return blockUntilReplayed(Halt.MISFIT + problem, cause);
    }

    /**
     * Blocks a run that is replayed again, by this or another version of the code, after a delay. The delay equals the
     * time for which the run has already been blocked, limited by a minimum and a maximum.
     */
    Halt blockUntilReplayed(String problem, @Nullable Throwable cause) {
        String reason = describe(problem, cause);
        StoredRecord first = history.sameBlock(reason);
        long delay = Math.max(MIN_MISFIT_DELAY_MILLIS, first == null ? 0 : now() - first.time());
        return halt(RunState.BLOCKED, now() + Math.min(delay, MAX_MISFIT_DELAY_MILLIS), reason, cause);
    }

    /**
     * Returns the reason to store. It names only the class of the cause, because the cause's message may hold
     * application data.
     */
    private static String describe(String reason, @Nullable Throwable cause) {
        return (cause == null ? reason : reason + " (" + cause.getClass().getName() + ")").replace('\0', ' ');
    }

    /** Halts the execution and frees its thread; the run resumes at the due time. */
    Halt park(long due, String reason) {
        return halt(undoing ? RunState.UNDOING : RunState.WAITING, due, reason, null);
    }

    Halt suspend(long millis, @Nullable Throwable cause) {
        return halt(undoing ? RunState.UNDOING : RunState.RUNNING, now() + millis, "", cause);
    }

    Halt halt(RunState state, long due, String reason, @Nullable Throwable cause) {
        Halt stop = new Halt(state, due, reason.isEmpty() ? patches.reason(unwritten) : reason, cause, unwritten);
        halt = stop;
        return stop;
    }
}
