package dev.reknit.workflow.internal.execution;

import dev.reknit.Ephemeral;
import dev.reknit.RefusedCallException;
import dev.reknit.runtime.GuardedMethod;
import dev.reknit.workflow.ChildRun;
import dev.reknit.workflow.RunState;
import dev.reknit.workflow.WorkflowException;
import dev.reknit.workflow.Workflows;
import dev.reknit.workflow.internal.Misuse;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRecord.Kind;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.history.ChildFailure;
import dev.reknit.workflow.internal.history.ParentLink;
import dev.reknit.workflow.internal.history.WaitRecords;
import dev.reknit.workflow.internal.operator.RunViews;
import dev.reknit.workflow.internal.store.RunReader;
import dev.reknit.workflow.internal.store.RunStore;
import dev.reknit.workflow.internal.values.Failures;
import dev.reknit.workflow.internal.values.Fingerprint;
import dev.reknit.workflow.internal.values.TraceContexts;
import dev.reknit.workflow.internal.values.Values;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * The children of one execution. A child is inserted in the commit of its parent's record, so it starts exactly once.
 * Its {@link ParentLink} sends a copy of its outcome as a message, so the parent waits as for any message, and does not
 * depend on the child's retention. The start of a child is recorded like a step, whose position identifies the child.
 *
 * <p>The outcomes of all children share one topic, so a wait receives them in the order of their arrival. If the body
 * awaits child A and child B ends first, B's outcome is recorded, B leaves {@link #unfinished} and gets its
 * {@code report}, and the wait goes on. The body has <em>seen</em> the end of B only once it awaits B, or
 * {@link #awaitFirst} returns B. All fields are rebuilt by each replay.
 *
 * <p>If the exception of a child has ended the body, an operator's retry gives that child a further <em>attempt</em>.
 * So it does for the failed children that were <em>pending</em> at that exception: started, but not yet seen. A failure
 * that the body had seen before counts as handled. {@link ChildRetries} asks {@link #pendingWhenThrown} for these
 * children, resumes them, and calls {@link #expect} so that the body awaits their new attempts.
 */
public final class ChildRuns {
    private static final int NEVER = Integer.MAX_VALUE;
    private static final Method AWAIT = Waits.api(ChildRun.class, "await");
    private static final Method AWAIT_FIRST =
            Waits.api(Workflows.class, "awaitFirst", Collection.class, Duration.class);

    /**
     * If a step has a {@link ChildRun} in its signature, the agent adds change tracking to this class. The annotation
     * keeps a rollback from following this field to the execution and its store.
     */
    @Ephemeral
    private final Execution execution;

    /** The children whose outcome the body has not received, by the ids of their messages. */
    private final Map<UUID, Child<?>> unfinished = new HashMap<>();

    private final Map<Integer, Child<?>> byPosition = new LinkedHashMap<>();

    /**
     * The outcomes that no child expects yet, by the ids of their messages. After an operator's retry, a child's
     * outcome may arrive before the body has repeated the call that started that child.
     */
    private final Map<UUID, StoredRecord> early = new HashMap<>();

    /** Whether the body has passed the record of a retry of children. Only then can an outcome be {@link #early}. */
    private boolean hasRetried;

    /**
     * A counter that orders the events of the body, to find the children that were pending at an exception. It rises
     * when the body starts a child, or sees the end of one.
     */
    private int moment;

    ChildRuns(Execution execution) {
        this.execution = execution;
    }

    // ---- Starting a child

    /** Implements {@link Workflows#startChild}. */
    public <T extends @Nullable Object> ChildRun<T> start(Callable<T> lambda) {
        DeferredCall call = DeferredCall.of(execution, "startChild", lambda);
        Operation workflow = call.served().operation;
        String name = ChildFailure.STEP_PREFIX + workflow.name();
        Fingerprint arguments = Fingerprint.of(call.arguments());
        // As for a step: a loop over a set or map may make its calls in another order than the history has, and a call
        // that the body repeats after an operator's retry keeps its earlier position.
        execution.order.acceptOutOfTurn(name, arguments);
        StoredRecord startBeforeRetry = execution.takeSetAside(name, arguments);
        int position = execution.nextPosition(startBeforeRetry);
        StoredRecord record = execution.replay(position, name, arguments);
        if (record != null && record.kind() == Kind.CANCEL) {
            throw execution.cancel();
        }
        if (record == null && startBeforeRetry != null) {
            // The child exists already, so only its record is repeated.
            record = execution.append(execution.copy(startBeforeRetry));
        } else if (record == null) {
            execution.haltIfCancelled();
            record = insert(call, position, name, arguments);
        }
        // The record has the id and key of the child, whether it is new or replayed.
        Object[] identity = Values.PLAIN.decodeArray(record.payload(), Fingerprint.BYTES);
        Child<T> child = new Child<>(call.served(), (UUID) identity[0], (String) identity[1], position);
        byPosition.put(position, child);
        child.expectOutcome();
        execution.continueAfterStep(record, /* failure= */ null); // Fixes the time that the body sees next.
        return child;
    }

    /** Stores a new child and the record of its start in one commit, and returns that record. */
    private StoredRecord insert(DeferredCall call, int position, String name, Fingerprint arguments) {
        execution.haltIfOnlyReplaying();
        execution.haltIfStopping();
        WorkflowVersion served = call.served();
        RunStore store = execution.engine.store();
        long now = execution.now();
        UUID id = ParentLink.childId(execution.run, position, name);
        String key = served.operation.hasKey() ? call.key(execution) : id.toString();
        // This process owns the child within the commit, so that it can append the link.
        StoredRun child = served.newRun(id, key, RunState.RUNNING, now, /* claims= */ 0);
        byte[] payload =
                TraceContexts.addToStart(call.encode(execution), execution.trace.startChild(child.name(), key));
        StoredRecord start = served.startRecord(now, payload);
        StoredRecord link = new ParentLink(execution.run.name(), execution.run.key(), /* attempt= */ 1).toRecord(now);
        byte[] identity = Values.PLAIN.encode(new Object[] {child.id(), child.key()});
        StoredRecord record = execution.record(position, Kind.RESULT, name, arguments.followedBy(identity));
        execution.appendTogether(record, append -> {
            StoredRun keyHolder = begin(child, start);
            // Another run may already have the key. Replace it if it no longer needs the key.
            if (served.freesKey(keyHolder)) {
                keyHolder = execution.engine.replace(keyHolder, child, start);
            }
            if (!keyHolder.id().equals(child.id())) {
                throw new RefusedCallException("the key " + child.key() + " of its child " + child.name()
                        + " is in use; delete that run after its end, and give each child a key of its own, or none");
            }
            append.run(); // Precedes the release, so that a folder store locks its shards in ascending order.
            store.release(child, RunState.WAITING, now, /* reason= */ "", link);
        });
        execution.engine.wake(child.name());
        return record;
    }

    private StoredRun begin(StoredRun child, StoredRecord start) {
        try {
            return execution.engine.store().begin(child, start);
        } catch (IllegalArgumentException unstorableKey) {
            throw new RefusedCallException(String.valueOf(unstorableKey.getMessage()));
        }
    }

    // ---- Receiving outcomes

    /** Implements {@link Workflows#awaitFirst}. */
    public <C extends ChildRun<?>> Optional<C> awaitFirst(Collection<C> given, Duration timeout) {
        List<C> children = List.copyOf(given);
        if (children.isEmpty()) {
            throw Misuse.wrongArgument("Workflows.awaitFirst has no child to wait for. Pass at least one");
        }
        Optional<C> first = firstEnded(children);
        if (first.isEmpty()) {
            long due = execution.waits.recordDeadline(timeout);
            while (first.isEmpty() && receive(due, AWAIT_FIRST, children)) {
                first = firstEnded(children);
            }
        }
        first.ifPresent(each -> requireOwnChild(each).noteSeen());
        return first;
    }

    private <C extends ChildRun<?>> Optional<C> firstEnded(List<C> children) {
        return children.stream()
                .filter(each -> requireOwnChild(each).report != null)
                .min(Comparator.comparingInt(each ->
                        Objects.requireNonNull(requireOwnChild(each).report).index()));
    }

    /** Returns the child behind a handle. Throws unless this thread executes the body that has started it. */
    private Child<?> requireOwnChild(ChildRun<?> run) {
        if (run instanceof Child<?> child && child.parent() == Execution.current()) {
            return child;
        }
        throw Misuse.wrongPlace("The child " + run.key()
                + " is awaited outside of the body that has started it. Await it there, between steps");
    }

    /** Receives the outcome of any child, and returns false instead at the due time. */
    private boolean receive(long due, Method called, List<? extends ChildRun<?>> awaited) {
        String labels = RunViews.labels(awaited.stream()
                .map(this::requireOwnChild)
                .map(each -> new RunReader.Awaited(each.workflow.name(), each.key)));
        StoredRecord record = execution.waits.receiveOutcome(due, called, labels);
        if (record.kind() != Kind.MESSAGE) {
            return false;
        }
        // The message matches no child if it is early, of an earlier attempt, or from before Workflows.continueWith.
        UUID id = Objects.requireNonNull(WaitRecords.messageId(record.payload()));
        Child<?> child = unfinished.remove(id);
        if (child != null) {
            child.report = record;
        } else if (hasRetried) {
            early.put(id, record);
        }
        return true;
    }

    boolean hasUnreceivedOutcome() {
        return !unfinished.isEmpty();
    }

    boolean hasStarted() {
        return !byPosition.isEmpty();
    }

    // ---- Retries

    /** Lets the body wait for an attempt of the child at a position, and returns that child. */
    Child<?> expect(int position, int attempt) {
        Child<?> child = Objects.requireNonNull(byPosition.get(position));
        hasRetried = true;
        if (child.attempt != attempt) {
            unfinished.remove(child.messageId());
            child.attempt = attempt;
            child.expectOutcome();
        }
        return child;
    }

    /**
     * Returns the children that a retry may resume: the failed one, and those that were pending when the body got its
     * exception. If {@code failed} is null, returns those that are pending now.
     */
    List<Child<?>> pendingWhenThrown(@Nullable Child<?> failed) {
        int limit = failed == null ? NEVER : failed.thrownMoment;
        return byPosition.values().stream()
                .filter(each -> each == failed || each.wasPendingAt(limit))
                .toList();
    }

    // ---- Cancelling the children of a failed or cancelled run

    /** Returns whether a failure of the run has to cancel a child, or the history has begun to do so. */
    boolean needCancellation() {
        if (unfinished.isEmpty()) {
            return false;
        }
        if (!execution.isLive()) {
            return true; // Records follow the failure, so an earlier execution has begun the compensation.
        }
        execution.haltIfOnlyReplaying(); // The answer needs the store, which a verification must not use.
        return execution.accessStore(() -> unfinished.values().stream()
                .map(Child::find)
                .anyMatch(run -> run != null && !run.state().hasEnded()));
    }

    /** Requests the cancellation of the unfinished children, newest first, and records that as their compensation. */
    void cancelUnfinished() {
        List<Child<?>> children = new ArrayList<>(unfinished.values());
        children.sort(Comparator.comparingInt(each -> -each.position));
        for (Child<?> child : children) {
            String name = ChildFailure.STEP_PREFIX + child.workflow.name();
            // The compensation of position n is recorded at position -n. With that record, the child is cancelled.
            if (execution.replay(-child.position, name, null) == null) {
                execution.haltIfOnlyReplaying();
                execution.accessStore(() -> {
                    cancelUnlessEnded(child);
                    return true;
                });
                execution.append(execution.record(-child.position, Kind.RESULT, name, Execution.EMPTY));
            }
        }
    }

    private void cancelUnlessEnded(Child<?> child) {
        StoredRun run = child.find();
        if (run != null && !run.state().hasEnded()) {
            try {
                execution.engine.cancel(run);
            } catch (WorkflowException expired) {
                // The child has ended and expired meanwhile.
            }
        }
    }

    /**
     * A child as this execution of its parent knows it. If it is the argument of a step, the stored {@link Fingerprint}
     * may cover its fields. So any further field must be transient, and the others keep their names.
     */
    final class Child<T extends @Nullable Object> implements ChildRun<T> {
        final Operation workflow;
        final String key;
        final int position;

        /** The milliseconds for which the child is retained after a failure, so that a retry can resume it. */
        final transient long keepFailed;

        /** The attempt whose outcome the parent expects; see {@link ChildRetries}. */
        transient int attempt = 1;

        /**
         * The number of records that the parent had replayed or written when {@link #await} first threw. A retry sets
         * aside the later records.
         */
        transient int recordsBeforeException;

        private final transient UUID id;

        /** The {@link ChildRuns#moment} at which the body started this child. */
        private final transient int startedMoment = ++moment;

        /** The moment at which the body first saw the end of the current attempt; until then {@code NEVER}. */
        private transient int seenMoment;

        /** The moment at which {@link #await} first threw that attempt's exception; until then {@code NEVER}. */
        private transient int thrownMoment;

        /** The parent's record of the message with this child's outcome; null until that is received. */
        @Nullable
        StoredRecord report;

        Child(WorkflowVersion served, UUID id, String key, int position) {
            this.workflow = served.operation;
            this.keepFailed = served.keepFailed;
            this.id = id;
            this.key = key;
            this.position = position;
        }

        /** Begins to expect the outcome of the current attempt, unless that has arrived {@link ChildRuns#early}. */
        private void expectOutcome() {
            seenMoment = NEVER;
            thrownMoment = NEVER;
            report = early.remove(messageId());
            if (report == null) {
                unfinished.put(messageId(), this);
            }
        }

        private void noteSeen() {
            seenMoment = Math.min(seenMoment, ++moment);
        }

        /** Returns whether the body had started this child before a {@link ChildRuns#moment}, but not seen its end. */
        private boolean wasPendingAt(int limit) {
            return startedMoment < limit && seenMoment >= limit;
        }

        UUID messageId() {
            return ParentLink.messageId(id, attempt);
        }

        /** Reads its run; null if that has expired or was deleted. */
        @Nullable
        StoredRun find() {
            StoredRun run = execution.engine.store().find(workflow.name(), key);
            return run != null && run.id().equals(id) ? run : null;
        }

        /** Returns whether the parent has received an outcome, and the child has neither failed nor been cancelled. */
        boolean hasResult() {
            return report != null
                    && report.payload().length > WaitRecords.ID_BYTES
                    && report.payload()[WaitRecords.ID_BYTES] != ParentLink.FAILED;
        }

        Execution parent() {
            return execution;
        }

        @Override
        public String key() {
            return key;
        }

        @Override
        @SuppressWarnings({"unchecked", "NullAway"}) // The lambda has returned the result of this workflow.
        public T await() {
            requireOwnChild(this); // Throws outside of the body that has started this child.
            execution.rethrowHalt();
            // If an operator has retried the failed child, wait again for its next attempt.
            do {
                while (report == null) {
                    boolean _ = receive(execution.now() + Execution.FOREVER_MILLIS, AWAIT, List.of(this));
                }
            } while (ChildRetries.replay(this));
            noteSeen();
            Outcome outcome = outcome(report);
            if (outcome.failure() != null) {
                if (thrownMoment == NEVER) {
                    thrownMoment = moment;
                    recordsBeforeException = execution.history().passed();
                }
                execution.childExceptions.delivered(outcome.failure(), this);
            }
            return (T) outcome.get();
        }

        /**
         * Decodes a report. Its payload has the id of the message, a byte for done or failed, and the result or
         * exception. That of a cancelled child has only the id.
         */
        private Outcome outcome(StoredRecord record) {
            int from = WaitRecords.ID_BYTES + 1;
            if (record.payload().length < from) {
                String message = "The child " + key + " of " + workflow.name() + " was cancelled or abandoned";
                return new Outcome(null, new WorkflowException(message, null));
            }
            try {
                if (record.payload()[WaitRecords.ID_BYTES] == ParentLink.FAILED) {
                    Class<?> owner = workflow.method.getDeclaringClass();
                    return new Outcome(null, Failures.decode(record.payload(), from, workflow.values, owner));
                }
                execution.order.noteReceived(workflow.values, record, from);
                Object value = workflow.values.decode(record.payload(), from);
                return new Outcome(
                        GuardedMethod.boxed(workflow.method.getReturnType()).cast(value), null);
            } catch (RuntimeException unreadable) {
                throw execution.blockAsMisfit(
                        "the outcome of its child " + workflow.name() + " cannot be read", unreadable);
            }
        }
    }
}
