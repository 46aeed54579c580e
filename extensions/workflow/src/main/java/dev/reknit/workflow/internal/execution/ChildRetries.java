package dev.reknit.workflow.internal.execution;

import dev.reknit.runtime.Environment;
import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.FencedException;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRecord.Kind;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.execution.ChildRuns.Child;
import dev.reknit.workflow.internal.history.ChildFailure;
import dev.reknit.workflow.internal.history.ParentLink;
import dev.reknit.workflow.internal.history.Replay;
import dev.reknit.workflow.internal.history.RetryRules;
import dev.reknit.workflow.internal.store.RunReason;
import dev.reknit.workflow.internal.store.RunStore;
import dev.reknit.workflow.internal.store.RunStore.Message;
import dev.reknit.workflow.internal.store.WorkflowCode;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Passes an operator's retry of a parent run on to its failed children.
 *
 * <p>A child has numbered <em>attempts</em>, from 1. The parent waits for the outcome of one attempt, and the child's
 * {@link ParentLink} names the attempt under which the child sends its outcome. To <em>resume</em> a failed child is to
 * raise the attempt in its link, drop the records of its failure, and make it due. The child keeps its id and its
 * finished steps, so it repeats only its failed step, with the same step key.
 *
 * <p>A retry takes two executions of the parent:
 *
 * <ol>
 *   <li>The first replays the body, because only that shows which failures the current code handles. If a child's
 *       exception ends the body again, {@link #recordIfRequested} appends a <em>retry record</em>. It lists the next
 *       attempt of that child, and of each other failed child whose end the body had not seen. Later replays skip the
 *       records between the exception and the retry record, which {@link Replay} calls setting them aside.
 *   <li>The second finds the retry record where {@code await} would throw. {@link #replay} resumes the children, and
 *       {@code await} waits again. Resuming is idempotent, so a crash may interrupt it.
 * </ol>
 *
 * <p>A retry record shares the kind {@code PATCH} with the records of {@code Workflows.patched}, and has a reserved
 * name. Its payload is a list of ints: the position of the first record to set aside, or 0 for none, and then the
 * position and attempt of each child, beginning with the child whose exception has ended the body.
 */
final class ChildRetries {
    /** The offset of the first child in the payload of a retry record. */
    private static final int FIRST_CHILD = Integer.BYTES;

    /** The index of the parent link in a child's history. Only the start record precedes it. */
    private static final int LINK_INDEX = 1;

    private ChildRetries() {}

    // ---- The first execution: recording the retry

    /**
     * Appends a retry record and halts, if an operator has retried the run and the exception of a resumable child has
     * ended its body. Otherwise returns, so that the run handles its failure as usual.
     */
    static void recordIfRequested(Execution execution, Throwable failure, BodyClock clock) {
        Child<?> failed = execution.childExceptions.childThatThrew(failure);
        if (failed == null || !execution.isRetried() || !execution.history().isAtStoredEnd()) {
            return;
        }
        // Until the retry record is written, only the reason (a text stored with the run) has the operator's request.
        String request = RunReason.of(execution.run).withoutMarks().text();
        execution.haltIfOnlyReplaying();
        try {
            if (!checkRetryable(execution, failure, failed)) {
                return;
            }
            Map<Integer, Integer> attempts = execution.accessStore(() -> nextAttempts(execution, failed));
            if (attempts.isEmpty()) {
                return;
            }
            // Each write replaces the reason, so a record before the retry record has to store the request again.
            StoredRecord pendingClockReading = clock.takeRecord();
            if (pendingClockReading != null) {
                execution.noteDurable(execution.write(pendingClockReading, request));
            }
            execution.append(retryRecord(execution, failed, attempts));
        } catch (Halt stop) {
            // A suspension, as for an outage of the store, replaces the reason too. So it has to store the request.
            boolean isSuspension = stop.state == RunState.RUNNING;
            if (isSuspension) {
                throw execution.halt(stop.state, stop.due, request, stop.getCause());
            }
            throw stop;
        }
        throw execution.suspend(null); // The run is due at once, for the second execution.
    }

    /** Returns false if the parent has to fail instead. If the child is the obstacle, publishes the reason. */
    private static boolean checkRetryable(Execution execution, Throwable failure, Child<?> failed) {
        if (!execution.bugClassifier.isBug(failure) && execution.needsCompensation()) {
            return false; // The code has changed, so that this failure now compensates the run.
        }
        StoredRun run = execution.run;
        String obstacle = execution.accessStore(() -> {
            ChildFailure child = execution.childExceptions.toChildFailure(failed);
            return child.whyNotRetried(
                    execution.engine.store(), run, RunReason.of(run).isForcedRetry());
        });
        if (!obstacle.isEmpty()) {
            Environment environment = execution.engine.environment();
            environment.publish(WorkflowCode.WORKFLOW_CHILD_NOT_RETRIED.with(run.name(), run.key(), obstacle));
        }
        return obstacle.isEmpty();
    }

    /** Maps each child's position to its next attempt, the given child first; empty if that one cannot be resumed. */
    private static Map<Integer, Integer> nextAttempts(Execution execution, Child<?> failed) {
        Map<Integer, Integer> attempts = new LinkedHashMap<>();
        int next = nextAttempt(execution, failed);
        boolean isResumed = next > failed.attempt;
        if (!isResumed) {
            return attempts;
        }
        attempts.put(failed.position, next);
        for (Child<?> each : execution.children.pendingWhenThrown(failed)) {
            int attempt = nextAttempt(execution, each);
            // List each child that is past its first attempt, even if an earlier retry has resumed it. The record of
            // that retry may now be set aside.
            if (attempt > 1) {
                attempts.put(each.position, attempt);
            }
        }
        return attempts;
    }

    /** Returns the attempt that a retry waits for: a new one if the child can be resumed, otherwise its current one. */
    private static int nextAttempt(Execution execution, Child<?> child) {
        StoredRun run = child.hasResult() ? null : child.find();
        if (run == null) {
            return child.attempt;
        }
        RunStore store = execution.engine.store();
        ParentLink link = ParentLink.in(store.history(run));
        if (link == null) {
            return child.attempt;
        }
        return isResumable(store, run, execution.run) ? link.attempt() + 1 : link.attempt();
    }

    /** Returns whether a child has failed, and a retry of its parent can resume it. */
    static boolean isResumable(RunStore store, StoredRun child, StoredRun parent) {
        if (child.state() != RunState.FAILED) {
            return false;
        }
        ChildFailure failure = new ChildFailure(child.name(), child.key(), /* handlerSteps= */ "");
        return failure.obstacle(store, parent).isEmpty();
    }

    private static StoredRecord retryRecord(Execution execution, Child<?> failed, Map<Integer, Integer> attempts) {
        int firstSetAside = execution.childExceptions.recordsAfterException(failed).stream()
                .filter(each -> each.kind() != Kind.CLOCK)
                .min(Comparator.comparingInt(StoredRecord::index))
                .map(StoredRecord::position)
                .orElse(0);
        ByteBuffer payload = ByteBuffer.allocate(FIRST_CHILD + 2 * Integer.BYTES * attempts.size());
        payload.putInt(firstSetAside);
        attempts.forEach((position, attempt) -> payload.putInt(position).putInt(attempt));
        String name = RetryRules.CHILD_RETRY + failed.workflow.name();
        return execution.record(execution.position(), Kind.PATCH, name, payload.array());
    }

    // ---- The second execution: resuming the children

    /**
     * Consumes the next record if it is the retry record of the given child, and returns whether it is. The parent then
     * expects the listed attempts. If that record ends the history, the children are also resumed.
     */
    static boolean replay(Child<?> failed) {
        Execution execution = failed.parent();
        StoredRecord record = execution.history().peek();
        if (record == null || !RetryRules.isChildRetry(record)) {
            return false;
        }
        ByteBuffer children = ByteBuffer.wrap(record.payload()).position(FIRST_CHILD);
        if (children.getInt(FIRST_CHILD) != failed.position) {
            return false;
        }
        execution.replay(execution.nextPosition(), record.name(), null);
        while (children.hasRemaining()) {
            int position = children.getInt();
            int attempt = children.getInt();
            Child<?> child = execution.children.expect(position, attempt);
            if (execution.isLive() && !execution.isCancelled()) {
                execution.haltIfOnlyReplaying(); // A replay that only verifies the history must not write.
                execution.accessStore(() -> {
                    resume(execution, child);
                    return true;
                });
            }
        }
        execution.continueAfterWait(record.time());
        return true;
    }

    /** Makes a child due for the attempt that its parent expects, unless an earlier execution has done that. */
    private static void resume(Execution execution, Child<?> child) {
        RunStore store = execution.engine.store();
        StoredRun parent = execution.run;
        StoredRun run = child.find();
        List<StoredRecord> history = run == null ? List.of() : store.history(run);
        ParentLink link = ParentLink.in(history);
        long now = execution.now();
        if (run == null || link == null) {
            // The child is gone, so send the empty outcome of an abandoned child in its place. If the child has sent
            // its outcome, the inbox ignores this message as a duplicate.
            store.inbox()
                    .send(new Message(
                            child.messageId(), parent.name(), parent.key(), Message.INTERNAL, now, now, new byte[0]));
        } else if (link.attempt() < child.attempt) {
            long linkTime = history.get(LINK_INDEX).time();
            StoredRecord newLink = new ParentLink(parent.name(), parent.key(), child.attempt).toRecord(linkTime);
            List<StoredRecord> kept = history.subList(LINK_INDEX + 1, RetryRules.recordsBeforeFailure(history));
            store.together(() -> relink(store, run, newLink, kept));
            execution.engine.wake(run.name());
        }
    }

    /**
     * Replaces a failed child's link to its parent, and makes the child due. A store only truncates and appends, so the
     * records after the link are written again. Only the owner of a run can do that, so the child is claimed meanwhile.
     */
    private static void relink(RunStore store, StoredRun child, StoredRecord link, List<StoredRecord> following) {
        boolean isTruncated = store.reset(child, RunState.WAITING, /* due= */ 0, "", /* records= */ LINK_INDEX);
        StoredRun owned = isTruncated ? store.claim(child.name(), child.key()) : null;
        if (owned == null) { // The child has changed, or the store is paused. The parent's next execution tries again.
            throw new FencedException(child);
        }
        store.record(owned, link, RunState.RUNNING);
        following.forEach(each -> store.record(owned, each, RunState.RUNNING));
        store.release(owned, RunState.WAITING, store.now(), RunReason.RETRY, null);
    }
}
