package dev.reknit.workflow.internal.execution;

import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.FencedException;
import dev.reknit.workflow.internal.RunStore;
import dev.reknit.workflow.internal.RunStore.Message;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRecord.Kind;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.WorkflowCode;
import dev.reknit.workflow.internal.execution.ChildRuns.Child;
import dev.reknit.workflow.internal.history.ChildFailure;
import dev.reknit.workflow.internal.history.ParentLink;
import dev.reknit.workflow.internal.history.Replay;
import dev.reknit.workflow.internal.history.RetryRules;
import dev.reknit.workflow.internal.store.RunReason;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Passes an operator's retry of a parent on to its failed children. That takes two executions of the parent:
 *
 * <ol>
 *   <li>The first replays the body, because only that shows which failures the current code handles. If a child's
 *       exception ends the body again, one record lists the next attempt of that child, and of each other failed child
 *       whose end the body had not seen. Later replays skip the records between the exception and this one, which
 *       {@link Replay} calls setting them aside.
 *   <li>The second finds that record where {@code await} would throw. It resumes the children, and waits for them
 *       again. Resuming is idempotent, so a crash may interrupt it.
 * </ol>
 *
 * <p>A child keeps its id and its finished steps, so it repeats only its failed step, with the same step key.
 */
final class ChildRetries {
    private final Execution execution;

    /** The exceptions that {@code await} has thrown into the body. */
    private final Map<Throwable, Child<?>> thrown = new IdentityHashMap<>(2);

    ChildRetries(Execution execution) {
        this.execution = execution;
    }

    /** Notes that {@code await} is about to throw the exception of a child into the body. */
    void delivered(Throwable failure, Child<?> child) {
        thrown.put(failure, child);
    }

    /** Describes the child that has thrown an exception or one of its causes; null if no child has. */
    @Nullable
    ChildFailure describe(@Nullable Throwable failure) {
        Child<?> child = childThatThrew(failure);
        return child == null ? null : toChildFailure(child);
    }

    private ChildFailure toChildFailure(Child<?> child) {
        return new ChildFailure(
                child.workflow.name(), child.key, String.join(", ", Replay.stepsIn(recordsAfterException(child))));
    }

    /**
     * Returns the text by which the last record of a failed run names the child to retry. It is empty if the code that
     * caught the child's exception has ended with a failed step or a timeout, because a retry repeats that instead.
     */
    String textOfEnd(@Nullable Throwable failure) {
        Child<?> child = childThatThrew(failure);
        return child == null || RetryRules.finalFailure(recordsAfterException(child)) >= 0
                ? ""
                : toChildFailure(child).text();
    }

    private @Nullable Child<?> childThatThrew(@Nullable Throwable failure) {
        return Bugs.chain(failure)
                .map(thrown::get)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /** Returns the records that have followed the exception of a child. */
    private List<StoredRecord> recordsAfterException(Child<?> child) {
        return execution.history().since(child.thrownAt);
    }

    /** The first execution of a retry: if a resumable child has ended the body, records the retry and halts. */
    void beginIfRequested(Throwable failure, BodyClock clock) {
        Child<?> failed = childThatThrew(failure);
        if (failed == null || !execution.isRetried() || !execution.history().isAtStoredEnd()) {
            return;
        }
        StoredRun run = execution.run;
        String retryReason = RunReason.of(run).withoutMarks().text();
        execution.checkLive();
        try {
            if (!execution.bugs.isBug(failure) && execution.needsCompensation()) {
                return; // The code has changed, so that this failure now compensates the run.
            }
            // If the child cannot be resumed, publish the reason, and let the parent fail again.
            String obstacle = execution.accessStore(() -> toChildFailure(failed)
                    .whyNotRetried(
                            execution.engine.store(), run, RunReason.of(run).isForcedRetry()));
            if (!obstacle.isEmpty()) {
                execution
                        .engine
                        .environment()
                        .publish(WorkflowCode.WORKFLOW_CHILD_NOT_RETRIED.with(run.name(), run.key(), obstacle));
                return;
            }
            Map<Integer, Integer> attempts = execution.accessStore(() -> nextAttempts(failed));
            if (attempts.isEmpty()) {
                return;
            }
            // Record a pending reading of the clock first. Its write keeps the request in the reason of the run.
            StoredRecord clockRecord = clock.takeRecord();
            if (clockRecord != null) {
                execution.noteDurable(execution.write(clockRecord, retryReason));
            }
            execution.append(retryRecord(failed, attempts));
        } catch (Halt stop) {
            // The request must outlast an outage of the store.
            throw stop.state == RunState.RUNNING
                    ? execution.halt(stop.state, stop.due, retryReason, stop.getCause())
                    : stop;
        }
        // End this execution. The run is due at once for the second one.
        throw execution.suspend(0, null);
    }

    /** Maps each child's position to its next attempt, the given child first; empty if that one cannot be resumed. */
    private Map<Integer, Integer> nextAttempts(Child<?> failed) {
        Map<Integer, Integer> attempts = new LinkedHashMap<>();
        int next = nextAttempt(failed);
        if (next > failed.attempt) {
            attempts.put(failed.position, next);
            for (Child<?> each : execution.children.unseenBefore(failed)) {
                // An earlier retry is listed again, because its record may be among those that are set aside.
                int attempt = nextAttempt(each);
                if (attempt > 1) {
                    attempts.put(each.position, attempt);
                }
            }
        }
        return attempts;
    }

    /** Returns the attempt that a retry waits for: a new one if the child can be resumed, otherwise its current one. */
    private int nextAttempt(Child<?> child) {
        StoredRun run = child.hasResult() ? null : child.find();
        ParentLink link =
                run == null ? null : ParentLink.in(execution.engine.store().history(run));
        return link == null ? child.attempt : link.attempt() + (isResumable(run, execution.run) ? 1 : 0);
    }

    private boolean isResumable(@Nullable StoredRun run, StoredRun parent) {
        return run != null
                && run.state() == RunState.FAILED
                && new ChildFailure(run.name(), run.key(), "")
                        .obstacle(execution.engine.store(), parent)
                        .isEmpty();
    }

    /**
     * Creates the record of a retry. Its payload has the position of the first record to set aside, or 0, and then the
     * position and attempt of each child.
     */
    private StoredRecord retryRecord(Child<?> failed, Map<Integer, Integer> attempts) {
        int firstSetAside = recordsAfterException(failed).stream()
                .filter(each -> each.kind() != Kind.CLOCK)
                .min(Comparator.comparingInt(StoredRecord::index))
                .map(StoredRecord::position)
                .orElse(0);
        ByteBuffer payload = ByteBuffer.allocate(Integer.BYTES * (1 + 2 * attempts.size()));
        payload.putInt(firstSetAside);
        attempts.forEach((position, attempt) -> payload.putInt(position).putInt(attempt));
        return execution.record(
                execution.position(),
                Kind.PATCH,
                RetryRules.CHILD_RETRY + failed.workflow.name(),
                0,
                null,
                payload.array());
    }

    /** The second execution of a retry: applies the next record if it retries this child. Returns whether it does. */
    boolean replay(Child<?> failed) {
        StoredRecord record = execution.history().peek();
        if (record == null || !RetryRules.isChildRetry(record)) {
            return false;
        }
        // Skip the first number of the payload (see retryRecord). The next one is the position of the failed child.
        ByteBuffer attempts = ByteBuffer.wrap(record.payload()).position(Integer.BYTES);
        if (attempts.getInt(Integer.BYTES) != failed.position) {
            return false;
        }
        execution.replay(execution.nextPosition(), record.name(), null);
        while (attempts.hasRemaining()) {
            Child<?> child = execution.children.expect(attempts.getInt(), attempts.getInt());
            if (execution.isLive() && !execution.isCancelled()) {
                execution.checkLive();
                execution.accessStore(() -> resume(child));
            }
        }
        execution.continueAfterWait(record.time());
        return true;
    }

    /** Makes a child due for the attempt that its parent expects, unless done already. Always returns true. */
    private boolean resume(Child<?> child) {
        RunStore store = execution.engine.store();
        StoredRun parent = execution.run;
        StoredRun run = child.find();
        List<StoredRecord> history = run == null ? List.of() : store.history(run);
        ParentLink link = ParentLink.in(history);
        long now = execution.now();
        if (run == null || link == null) {
            // The child is gone, and counts as abandoned. If it has sent its outcome, this message is a duplicate.
            store.inbox()
                    .send(new Message(
                            child.messageId(), parent.name(), parent.key(), Message.INTERNAL, now, now, new byte[0]));
        } else if (link.attempt() < child.attempt) {
            StoredRecord next = new ParentLink(parent.name(), parent.key(), child.attempt)
                    .toRecord(history.get(1).time());
            // Record 0 is the child's start, and record 1 is its link to the parent.
            List<StoredRecord> kept = history.subList(2, RetryRules.recordsBeforeFailure(history));
            store.together(() -> relink(run, next, kept));
            execution.engine.wake(run.name());
        }
        return true;
    }

    /** Replaces a failed child's link to its parent, and makes the child due. Only its owner can write records. */
    private void relink(StoredRun child, StoredRecord link, List<StoredRecord> following) {
        RunStore store = execution.engine.store();
        StoredRun owned = store.reset(child, RunState.WAITING, 0, "", /* records= */ 1)
                ? store.claim(child.name(), child.key())
                : null;
        if (owned == null) { // The child has changed, or the store is paused. The parent's next execution tries again.
            throw new FencedException(child);
        }
        store.record(owned, link, RunState.RUNNING);
        following.forEach(each -> store.record(owned, each, RunState.RUNNING));
        store.release(owned, RunState.WAITING, store.now(), RunReason.RETRY, null);
    }

    /**
     * Extends the retention of failed children to {@code keepFailed}, so that a retry still finds them. A child with a
     * key is left alone, because a later parent may need that key.
     *
     * @param limit the time at which the parent expires, after which no retry needs them
     */
    void retain(Throwable failure, long limit) {
        for (Child<?> each : execution.children.unseenBefore(childThatThrew(failure))) {
            if (!each.workflow.hasKey() && !each.hasResult() && !execution.onlyReplays()) {
                execution.accessStore(() -> extendRetention(each.find(), execution.run, each.keepFailed, limit));
            }
        }
    }

    /** Extends the retention of a resumable child and of its descendants. Returns whether the child has changed. */
    private boolean extendRetention(@Nullable StoredRun child, StoredRun parent, long keepFailed, long limit) {
        RunStore store = execution.engine.store();
        List<StoredRecord> history = child != null && isResumable(child, parent) ? store.history(child) : List.of();
        if (child == null || history.isEmpty()) {
            return false;
        }
        long due = Math.min(limit, history.get(history.size() - 1).time() + keepFailed);
        if (due <= child.due()) {
            return false;
        }
        // Its own failed children expire with it. They come first, so that a crash cannot leave them out.
        for (StoredRecord each : history) {
            if (each.kind() == Kind.RESULT && each.name().startsWith(ChildFailure.STEP_PREFIX)) {
                StoredRun grandchild = store.find(
                        each.name().substring(ChildFailure.STEP_PREFIX.length()),
                        ChildRuns.childId(child, each.position(), each.name()).toString());
                if (grandchild != null) {
                    extendRetention(grandchild, child, execution.engine.keepFailed(grandchild), due);
                }
            }
        }
        return store.reset(child, RunState.FAILED, due, child.reason(), RetryRules.ALL_RECORDS);
    }
}
