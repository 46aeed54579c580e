package dev.reknit.workflow.internal;

import dev.reknit.RefusedCallException;
import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.journal.WorkflowBody;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.workflow.RunState;
import dev.reknit.workflow.Workflows;
import dev.reknit.workflow.internal.StoredRecord.Kind;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One pass of one thread over a run that this process owns. It reads the history in order while the body repeats its
 * calls, appends to it from there, and ends by releasing the run.
 */
final class Execution {
    /** A thousand years, which can be added to any time. */
    static final long FOREVER_MILLIS = TimeUnit.DAYS.toMillis(365_000);

    private static final long MAX_THREAD_WAIT_MILLIS = 10_000;
    private static final long STORE_RETRY_MILLIS = 1000;
    private static final int MAX_CLAIMS = 5;
    private static final int MAX_RESUMPTIONS = 10_000;
    private static final String SLEEP = "Workflows.sleep";
    private static final byte[] EMPTY = {};
    private static final ThreadLocal<@Nullable Execution> CURRENT = new ThreadLocal<>();

    final StoredRun run;
    final Deque<Undo> undos = new ArrayDeque<>();
    final Engine engine;
    private final Served served;
    private final Operation workflow;
    private final boolean background;
    private List<StoredRecord> history = List.of();
    private byte[] seed = EMPTY;
    private int index = 1;
    private int position;
    private boolean entering;
    private boolean undoing;
    private boolean cancelled;
    private @Nullable Runnable leaveBody;
    private volatile @Nullable Halt halt;

    /** A record that the store has failed to write. It is written with the release, so that its step is not repeated. */
    private @Nullable StoredRecord unwritten;

    /** Whether it stops at the end of the history, before any wait, step or write. */
    private boolean onlyReplays;

    /** A compensation that is due if the run fails. */
    record Undo(int position, Method method, @Nullable Object self, List<@Nullable Object> arguments) {}

    /** The end of a body. */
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
    }

    /** Returns the execution of this thread; null outside of runs and within steps. */
    static @Nullable Execution current() {
        return CURRENT.get();
    }

    /**
     * Executes until the run ends or halts.
     *
     * @param start the first record if the run is new
     * @return what the caller gets; null if the store knows
     */
    @Nullable
    Outcome execute(@Nullable StoredRecord start) {
        CURRENT.set(this);
        try {
            if (start != null) {
                announce(0, true);
            }
            history = start != null ? List.of(start) : stored(() -> engine.store.history(run));
            checkProgress();
            return end(body());
        } catch (Halt stop) {
            return release(stop);
        } catch (Throwable broken) {
            return release(block("it cannot be executed", broken));
        } finally {
            CURRENT.remove();
        }
    }

    /** Replays a history that has no end, and returns the reason for stopping. It executes no step, and writes nothing. */
    Halt verify(List<StoredRecord> saved) {
        CURRENT.set(this);
        onlyReplays = true;
        history = saved;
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

    private @Nullable Outcome release(Halt stop) {
        leaveBody();
        Throwable cause = stop.getCause();
        boolean owned = engine.release(run, stop); // A fenced owner may have read the records of its successor.
        if (owned && stop.state == RunState.BLOCKED) {
            engine.environment.publish(WorkflowCode.WORKFLOW_BLOCKED.with(run.name(), run.key(), stop.reason), cause);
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

    private void checkProgress() {
        if (run.claims() > MAX_CLAIMS) {
            throw block("its process ended " + MAX_CLAIMS + " times without progress", null);
        }
        long resumptions = Math.min(run.epoch(), history.size());
        if (resumptions > MAX_RESUMPTIONS && !cancelled) {
            throw block(
                    "it was resumed over " + MAX_RESUMPTIONS + " times; let a step start a new run instead of looping",
                    null);
        }
        if (resumptions == MAX_RESUMPTIONS / 10) {
            engine.environment.publish(
                    WorkflowCode.WORKFLOW_REPLAYED_OFTEN.with(run.name(), run.key(), MAX_RESUMPTIONS));
        }
    }

    private Outcome body() {
        Object[] start = workflow.values.decodeArray(history.get(0).payload(), 0);
        seed = (byte[]) start[0];
        entering = true;
        enterBody(history.get(0).time());
        try {
            return new Outcome(workflow.invoke(served.receiver, (Object[]) start[1]), null);
        } catch (Throwable failure) {
            if (entering) {
                throw block("its arguments do not fit " + workflow.method, failure);
            }
            return new Outcome(null, failure);
        } finally {
            leaveBody();
        }
    }

    private @Nullable Outcome end(Outcome outcome) throws Throwable {
        Throwable failure = outcome.failure();
        try {
            checkHalt();
            position++;
            checkCancel(); // First, so that a run that an error blocks can be compensated.
            if (failure != null) {
                checkOutcome(failure);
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
        undoing = true;
        if (!undos.isEmpty() && replay(0, "the compensation", null) == null) {
            append(record(0, Kind.UNDO, "the compensation", 0, failure, EMPTY));
        }
        compensate();
        String reason = failure.getClass().getName();
        finish(RunState.FAILED, reason, failure, Failures.encode(failure, workflow.values));
        if (background) {
            engine.environment.publish(WorkflowCode.WORKFLOW_FAILED.with(run.name(), run.key(), reason), failure);
        }
        return outcome;
    }

    private byte[] encodeResult(@Nullable Object value) {
        try {
            return workflow.values.encode(value);
        } catch (RuntimeException unsaveable) {
            throw block("its result cannot be saved: " + Values.problemOfResult(unsaveable), null);
        }
    }

    private void compensate() throws Throwable {
        undoing = true;
        for (Undo each : undos) {
            position = -each.position();
            Operation.of(each.method()).invoke(each.self(), each.arguments().toArray());
        }
    }

    private void finish(RunState state, String reason, @Nullable Throwable failure, byte[] payload) {
        if (index < history.size()) {
            throw mismatch("its end");
        }
        StoredRecord last = record(0, Kind.END, "", 0, failure, payload);
        announce(index, false);
        written(stored(() -> {
            engine.store.release(run, state, now() + run.keep(), reason, last);
            return last;
        }));
    }

    /** Returns true for the engine's own call of the workflow method. */
    boolean takeEntry() {
        boolean first = entering;
        entering = false;
        return first;
    }

    void enterBody(long time) {
        leaveBody = WorkflowBody.enter(time, seed, position);
    }

    private void leaveBody() {
        if (leaveBody != null) {
            leaveBody.run();
            leaveBody = null;
        }
    }

    void enterStep() {
        CURRENT.set(null);
    }

    void leaveStep() {
        CURRENT.set(this);
    }

    int nextPosition() {
        checkHalt();
        leaveBody();
        if (UndoLog.current() != null || Engines.inTransaction()) {
            throw block("it calls a step within a transaction or checkpointed call; begin that inside the step", null);
        }
        return undoing ? position : ++position;
    }

    /** Consumes the next record, which must belong to the given call; null at the end of the history. */
    @Nullable
    StoredRecord replay(int at, String name, @Nullable Fingerprint arguments) {
        if (index >= history.size()) {
            return null;
        }
        StoredRecord record = history.get(index);
        boolean cancel = record.kind() == Kind.CANCEL;
        if (record.position() != at || !(cancel || record.name().equals(name))) {
            throw mismatch(name);
        }
        if (!cancel && arguments != null && !arguments.matches(record.payload())) {
            throw mismatch(name + " with other arguments");
        }
        index++;
        return record;
    }

    private Halt mismatch(String found) {
        StoredRecord record = history.get(index);
        return block(
                "its history has " + record.name() + " at position " + record.position() + ", but the code reaches "
                        + found + "; restore the old code, and give the new code another version",
                null);
    }

    /** Returns whether an earlier execution may have been in the step that comes next. */
    boolean mayHaveBegunStep() {
        return index == history.size() && run.epoch() > 1;
    }

    boolean skipsDelay() {
        return run.reason().equals("retry");
    }

    void sleep(Duration duration) {
        long millis = Math.max(0, Math.min(TimeUnit.MILLISECONDS.convert(duration), FOREVER_MILLIS));
        nextPosition();
        StoredRecord record = replay(position, SLEEP, null);
        if (record == null) {
            record = append(record(position, Kind.SLEEP, SLEEP, 0, null, bytes(now() + millis)));
        } else if (record.kind() == Kind.CANCEL) {
            throw cancel();
        }
        long due = ByteBuffer.wrap(record.payload()).getLong();
        if (index >= history.size()) {
            await(due, Workflows.class, "sleep");
        }
        // Once the sleep is over, the next step may have begun. It handles the cancellation, so that it is undone.
        if (index < history.size() || now() < due) {
            checkCancel();
        }
        enterBody(due);
    }

    /** Returns when a time has come or the run is cancelled. Halts instead if the wait is long and that is safe. */
    void await(long due, Class<?> owner, String called) {
        checkLive();
        if (!isCancelled() && due - now() > MAX_THREAD_WAIT_MILLIS && (undoing || workflow.canUnwind(owner, called))) {
            throw halt(undoing ? RunState.UNDOING : RunState.WAITING, due, "", null);
        }
        checkOutcome(null);
        if (!isCancelled() && now() < due) {
            engine.clearSuspect(run);
            Workers.Wait wait = Workers.beginWait();
            try (wait) {
                sleepUntil(due);
            }
            checkOutcome(null);
            refresh();
        }
    }

    private void sleepUntil(long due) {
        long refreshed = now();
        while (!isCancelled() && now() < due) {
            if (now() - refreshed >= engine.refreshMillis()) {
                refresh();
                refreshed = now();
                continue;
            }
            try {
                engine.sleep(due - now());
            } catch (InterruptedException interrupt) {
                throw suspend(0, interrupt);
            }
            checkOutcome(null);
        }
    }

    /** Notices a cancellation, and halts if the run has another owner. */
    private void refresh() {
        cancelled = stored(() -> Optional.ofNullable(engine.store.find(run.name(), run.key())))
                .filter(each -> each.id().equals(run.id()) && each.epoch() == run.epoch())
                .orElseThrow(() -> suspend(0, new FencedException(run)))
                .cancelled();
    }

    private void checkLive() {
        if (onlyReplays) {
            throw suspend(0, null);
        }
    }

    boolean isCancelled() {
        return cancelled && !undoing;
    }

    /** Cancels the body here if the history says so, or if it has ended and cancellation is requested. */
    void checkCancel() {
        if (index < history.size()) {
            if (history.get(index).kind() == Kind.CANCEL && history.get(index).position() == position) {
                index++;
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

    /** Halts for an error, a shutdown or an interrupt of the caller, none of which is an outcome. */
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

    /** Halts before an atomic step acts if its record could not commit with it. */
    void checkJoinable() {
        stored(() -> {
            engine.store.checkJoinable();
            return true;
        });
    }

    /** Halts if an atomic step was rolled back because an object was busy. That is no outcome: the run waits. */
    void checkContention(Exception failure) {
        if (CommitFailures.isContention(failure)) {
            throw suspend(STORE_RETRY_MILLIS, null);
        }
    }

    /** Halts unless a failed commit has certainly left no record. The next execution reads what became of it. */
    void checkRolledBack(Exception failure, boolean keptInMemory) {
        if (keptInMemory
                || CommitFailures.isOfStore(failure)
                || stored(() -> engine.store.history(run)).size() > index) {
            engine.report(failure);
            throw suspend(STORE_RETRY_MILLIS, failure);
        }
    }

    StoredRecord record(int at, Kind kind, String name, int attempt, @Nullable Throwable failure, byte[] payload) {
        return new StoredRecord(
                index,
                at,
                kind,
                name,
                now(),
                attempt,
                failure == null ? "" : failure.getClass().getName(),
                payload);
    }

    StoredRecord append(StoredRecord record) {
        return written(write(record));
    }

    /** Writes a record, which in an atomic call is not yet durable. */
    StoredRecord write(StoredRecord record) {
        announce(record.index(), false);
        unwritten = AtomicUnit.current() == null ? record : null;
        cancelled = stored(() -> engine.store.record(run, record, undoing ? RunState.UNDOING : RunState.RUNNING));
        unwritten = null;
        return record;
    }

    StoredRecord written(StoredRecord record) {
        index++;
        engine.clearSuspect(run);
        announce(record.index(), true);
        return record;
    }

    private void announce(int record, boolean durable) {
        checkLive();
        try {
            Hooks.LISTENERS.forEach(each -> each.onRecord(run.name(), run.key(), record, durable));
        } catch (Error crash) {
            throw suspend(0, crash);
        }
    }

    private <T> T stored(Supplier<T> access) {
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

    static byte[] bytes(long time) {
        return ByteBuffer.allocate(Long.BYTES).putLong(time).array();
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

    /** The stored reason names only the class of the cause, whose message may hold application data. */
    Halt block(String reason, @Nullable Throwable cause) {
        return halt(
                RunState.BLOCKED,
                now(),
                cause == null ? reason : reason + " (" + cause.getClass().getName() + ")",
                cause);
    }

    private Halt suspend(long millis, @Nullable Throwable cause) {
        return halt(undoing ? RunState.UNDOING : RunState.RUNNING, now() + millis, "", cause);
    }

    private Halt halt(RunState state, long due, String reason, @Nullable Throwable cause) {
        Halt stop = new Halt(state, due, reason, cause, unwritten);
        halt = stop;
        return stop;
    }
}
