package dev.reknit.workflow.internal.execution;

import dev.reknit.runtime.Run;
import dev.reknit.workflow.RunState;
import dev.reknit.workflow.WorkflowException;
import dev.reknit.workflow.internal.FencedException;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRecord.Kind;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.history.BlockedStep;
import dev.reknit.workflow.internal.history.ParentLink;
import dev.reknit.workflow.internal.store.RunReason;
import dev.reknit.workflow.internal.store.WorkflowCode;
import dev.reknit.workflow.internal.values.FailureReport;
import dev.reknit.workflow.internal.values.Failures;
import dev.reknit.workflow.internal.values.Misuses;
import dev.reknit.workflow.internal.values.Values;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The last phase of an {@link Execution}. If the body has returned or thrown, {@link #end} compensates the steps where
 * necessary and records the outcome. If the execution has halted, {@link #release} gives the run up, so that it can
 * resume later. To <em>compensate</em> a run is to cancel its unfinished children and call the undo methods of its
 * steps.
 *
 * <p>Any access to the store may throw a {@link Halt} too, after which the run is released instead of ended.
 */
public final class RunEnding {
    /** The position of a record that belongs to the run as a whole, and to no step or wait. */
    private static final int WHOLE_RUN = 0;

    private static final String COMPENSATION = "the compensation";

    private final Execution execution;
    private final StoredRun run;
    private final RunOwner engine;

    /** The engine's call of the workflow method; null until it has reached the woven code. */
    private @Nullable Run call;

    RunEnding(Execution execution) {
        this.execution = execution;
        run = execution.run;
        engine = execution.engine;
    }

    /** Sets the call under which the meters count the run, if this execution ends it. */
    void countAs(Run entry) {
        call = entry;
    }

    // ---- Ending a run

    /**
     * Ends the run with the outcome of its body. The first of these cases applies:
     *
     * <ol>
     *   <li>The body has called {@code continueWith}: the run is released with a fresh history.
     *   <li>The execution has halted, other than by a cancellation: the halt is thrown again, even if the body caught
     *       it.
     *   <li>The run is cancelled, even if its body has returned: it is compensated, and ends as cancelled.
     *   <li>The body has returned: the run is done.
     *   <li>The exception is a bug or may stem from a shutdown or interrupt, or an operator is retrying the child that
     *       threw it: a new halt is thrown.
     *   <li>Otherwise the run is compensated, and ends as failed.
     * </ol>
     *
     * <p>The caller passes a thrown halt to {@link #release}.
     *
     * @return null if the run was cancelled, or has called {@code continueWith}
     */
    @Nullable
    Outcome end(Outcome outcome) throws Throwable {
        if (execution.continuation.commitIfRequested()) {
            return null;
        }
        Throwable failure = outcome.failure();
        try {
            haltUnlessOutcomeIsFinal(failure);
        } catch (Halt stop) {
            if (stop.state != RunState.CANCELLED) {
                throw stop;
            }
            endAsCancelled();
            return null;
        }
        if (failure == null) {
            finish(RunState.DONE, /* reason= */ "", /* failure= */ null, encodeResult(outcome.value()));
        } else {
            endAsFailed(failure);
        }
        return outcome;
    }

    /** Throws a halt if the run is cancelled, or must not end with the outcome of its body. */
    private void haltUnlessOutcomeIsFinal(@Nullable Throwable failure) {
        execution.rethrowHalt();
        execution.haltIfOutage(failure);
        // A replay has to reach the record of the cancellation, so the time that the body has read precedes it.
        if (execution.isCancelled()) {
            execution.recordClock();
        }
        // A failure right after a timed-out wait need not be a bug. Ask before the position moves on.
        boolean hasTimedOut = execution.waits.hasTimedOutAt(execution.position());
        // The end of the body takes a position like a step, at which a cancellation can be recorded.
        execution.moveTo(execution.history().nextPosition());
        // Check for cancellation first, so that a run that is blocked by an error can still be compensated.
        execution.haltIfCancelled();
        if (failure == null) {
            return;
        }
        if (failure instanceof OutOfMemoryError error) { // That of a step has already halted the execution.
            throw ResumptionLimits.blockForHeap(execution, error);
        }
        execution.haltUnlessRecordable(failure);
        // Both calls halt if their case applies. They are skipped if the history continues, because earlier code has
        // then begun to compensate the run, or the code does not fit.
        if (execution.history().isOver()) {
            ChildRetries.recordIfRequested(execution, failure, execution.clock());
            execution.bugClassifier.blockIfBug(failure, hasTimedOut);
        }
    }

    private void endAsCancelled() throws Throwable {
        execution.clearHalt();
        execution.beginUndo();
        compensate();
        finish(RunState.CANCELLED, "cancelled", null, Execution.EMPTY);
    }

    private void endAsFailed(Throwable failure) throws Throwable {
        if (execution.needsCompensation()) {
            execution.recordClock(); // As before a cancellation.
            execution.beginUndo(); // The next write already stores the run as compensating.
            replayOrRecordUndo(failure);
            compensate();
        } else {
            // An operator may retry this run, so retain its failed children.
            ChildRetention.extend(execution, failure);
        }
        String reason = failure.getClass().getName();
        finish(RunState.FAILED, reason, failure, Failures.encode(failure, execution.workflow.values));
        if (execution.background) {
            boolean isDeclared = execution.workflow.workflow().failOn().length > 0;
            WorkflowCode code = isDeclared ? WorkflowCode.WORKFLOW_FAILED_AS_DECLARED : WorkflowCode.WORKFLOW_FAILED;
            engine.publish(code.with(run.name(), run.key(), reason), isDeclared ? null : failure);
        }
    }

    /** The {@code UNDO} record marks the beginning of the compensation, and has the failure that has caused it. */
    private void replayOrRecordUndo(Throwable failure) {
        if (execution.replay(WHOLE_RUN, COMPENSATION, /* arguments= */ null) == null) {
            execution.append(execution.record(
                    WHOLE_RUN, Kind.UNDO, COMPENSATION, /* attempt= */ 0, failure, encodeReport(failure)));
        }
    }

    private byte[] encodeResult(@Nullable Object value) {
        try {
            return execution.workflow.values.encode(value);
        } catch (RuntimeException unsaveable) {
            throw execution.blockAsMisfit("its result cannot be saved: " + Values.problemOfResult(unsaveable), null);
        }
    }

    /** Cancels the children and calls the undo methods. These are recorded like steps, so a crash loses no progress. */
    private void compensate() throws Throwable {
        execution.children.cancelUnfinished();
        List<Undo> newestFirst = new ArrayList<>(execution.undos);
        // The list has the order of this execution's calls. If the replay has made them out of turn, only the positions
        // show the order in which the steps were really executed.
        if (execution.history().isReordered()) {
            newestFirst.sort(Comparator.comparingInt(Undo::position).reversed());
        }
        for (Undo each : newestFirst) {
            if (each.position() == Undo.UNRECORDED) {
                execution.mocks.undo(each);
            } else {
                execution.moveTo(-each.position()); // The compensation of step n is recorded at position -n.
                Operation.of(each.method()).invoke(each.self(), each.arguments().toArray());
            }
        }
    }

    /** Writes the last record and releases the run in one commit, which also sends a child's outcome to its parent. */
    private void finish(RunState state, String reason, @Nullable Throwable failure, byte[] payload) {
        if (!execution.history().isOver()) {
            throw Mismatches.halt(execution, "its end");
        }

        StoredRecord last = execution.record(
                WHOLE_RUN, Kind.END, execution.bugClassifier.origin(failure), /* attempt= */ 0, failure, payload);
        ParentLink parent = ParentLink.in(execution.history().records());
        long keep = retention(state);
        execution.beforeWrite(last.index());
        engine.tests()
                .remember(run, state, keep, reason, last, execution.history().records());
        Runnable release = () -> engine.store().release(run, state, execution.now() + keep, reason, last);
        execution.accessStore(() -> {
            if (parent == null) {
                release.run();
            } else {
                parent.end(engine.store(), run, state, payload, release);
                engine.messageSent(parent.workflow(), parent.key());
            }
            return last;
        });
        execution.trace.stopped(state, last.error());
        Objects.requireNonNull(call).countAs(/* returned= */ state == RunState.DONE);
        engine.durations().ofRun(run.name(), state, last.time() - run.created());
        execution.noteDurable(last);
        execution.waits.reportUnread(execution.history().records());
    }

    /** Returns the milliseconds for which the run is retained after it has ended in a state. */
    private long retention(RunState state) {
        // A failed run that an operator can retry, being neither compensated nor a child, is retained for keepFailed.
        boolean allowsRetry =
                state == RunState.FAILED && !execution.isUndoing() && ParentLink.in(execution.records()) == null;
        // Whether a run with unawaited children is compensated depends on whether one of them happens to be running.
        // The time at which the application can reuse its key must not depend on that, so it is always keep.
        boolean mustFreeKey = execution.workflow.hasKey() && execution.children.hasUnreceivedOutcome();
        // The row of a run that an earlier release has started does not show whether its workflow sets keep.
        long keep = execution.served.keep == StoredRun.UNTIL_DELETED ? StoredRun.UNTIL_DELETED : run.keep();
        if (execution.served.freesKeyAtOnce(state, run.cancelled())) {
            keep = StoredRun.limit(keep);
        }
        return allowsRetry && !mustFreeKey ? Math.max(keep, execution.served.keepFailed) : keep;
    }

    // ---- Releasing a run that has halted

    /** Releases a run that has not ended. Returns the failure to report to its caller, if there is one. */
    @Nullable
    Outcome release(Halt stop) {
        execution.leaveBody();
        Throwable cause = stop.getCause();
        if (stop.state == RunState.BLOCKED) {
            releaseAsBlocked(stop);
        } else {
            engine.release(run, stop);
        }
        if (cause instanceof InterruptedException && !execution.background) {
            Thread.currentThread().interrupt();
        }
        // If the halt has no cause, or the run has another owner, the caller reads the outcome from the store.
        if (cause == null || cause instanceof FencedException) {
            return null;
        }
        return new Outcome(null, cause instanceof Error ? cause : unfinished(run, stop.state, stop.reason, cause));
    }

    /**
     * Releases a blocked run. Such a run may be replayed and blocked again many times. So it gets a further {@code
     * BLOCK} record only if that says something new, and a further event only for a new reason or in answer to an
     * operator's retry.
     */
    private void releaseAsBlocked(Halt stop) {
        boolean hasNewReason = execution.history().sameBlock(stop.reason) == null;
        Halt recorded = hasNewReason || isLastBlockOutdated() ? withBlockRecord(stop) : stop;
        boolean wasOwner = engine.release(run, recorded);
        // Only the owner reports the run as blocked. A former owner may merely have read its successor's records.
        if (wasOwner && (hasNewReason || execution.isRetried())) {
            Throwable cause = stop.getCause();
            // OpenTelemetry's conventions reserve _OTHER for an error without a type.
            execution.trace.stopped(
                    stop.state, cause == null ? "_OTHER" : cause.getClass().getName());
            engine.publish(BlockNotice.of(execution, recorded), cause);
        }
    }

    /**
     * Returns whether the history ends with a {@code BLOCK} record that no longer shows whether the run is between
     * steps (in its {@code attempt}), which step a retry would repeat (in its {@code position}), or which one an
     * operator could complete.
     */
    private boolean isLastBlockOutdated() {
        StoredRecord block = execution.history().lastBlock();
        return block != null
                && (block.attempt() != execution.patches.attemptOfBlockRecord()
                        || block.position() != execution.bugClassifier.blockingStep()
                        || !Objects.equals(BlockedStep.describedIn(block), execution.bugClassifier.blockedCall()));
    }

    /**
     * Returns the halt with a record added, from which an operator can read the exception. Unlike the run's reason, the
     * record is encrypted.
     */
    private Halt withBlockRecord(Halt stop) {
        // A release writes at most one record, and a history cannot begin with this one.
        if (stop.unwritten != null || execution.history().size() == 0) {
            return stop;
        }
        Throwable cause = stop.getCause();
        byte[] report = cause == null ? Execution.EMPTY : encodeReport(cause);
        BlockedStep call = execution.bugClassifier.blockedCall();
        StoredRecord record = execution.record(
                execution.bugClassifier.blockingStep(),
                Kind.BLOCK,
                stop.reason,
                execution.patches.attemptOfBlockRecord(),
                cause,
                call == null ? report : call.addTo(report));
        return new Halt(stop.state, stop.due, stop.reason, cause, record);
    }

    private static byte[] encodeReport(Throwable failure) {
        return FailureReport.of(failure, /* withTrace= */ true).encode();
    }

    /** Returns the exception for a caller that gets no outcome: the run is blocked, cancelled or still active. */
    public static WorkflowException unfinished(
            StoredRun run, RunState state, String reason, @Nullable Throwable cause) {
        String what = switch (state) {
            case BLOCKED -> describeBlock(reason, cause);
            case CANCELLED ->
                new RunReason(reason).isAbandoned()
                        ? "was cancelled without compensation. Delete it to use its key again"
                        : "was cancelled. Call it again for a new run";
            default -> "has not ended, and continues without this caller. Call it with the same key for its outcome";
        };
        return new WorkflowException("The run " + run.key() + " of " + run.name() + " " + what, cause);
    }

    private static String describeBlock(String reason, @Nullable Throwable cause) {
        String misuse = cause != null && Misuses.is(cause) ? ": " + cause.getMessage() : "";
        return "is blocked: " + reason + misuse
                + (new RunReason(reason).isReplayedAutomatically()
                        ? ". It continues by itself once the cause is fixed"
                        : ". The action show of reknit runs prints the commands that free it");
    }
}
