package dev.reknit.workflow.internal.execution;

import dev.reknit.workflow.RunState;
import dev.reknit.workflow.Workflows;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRecord.Kind;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.history.ParentLink;
import dev.reknit.workflow.internal.history.PublishRecords;
import dev.reknit.workflow.internal.history.QueuedStart;
import dev.reknit.workflow.internal.history.Replay;
import dev.reknit.workflow.internal.history.Replies;
import dev.reknit.workflow.internal.history.WaitRecords;
import dev.reknit.workflow.internal.operator.RecordedValues;
import dev.reknit.workflow.internal.store.RunStore;
import dev.reknit.workflow.internal.store.RunStore.Message;
import dev.reknit.workflow.internal.values.TraceContexts;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@code Workflows.continueWith}, which restarts the workflow method with new arguments and a fresh history.
 * The run keeps its row and id, so its callers, its parent, its senders and a requested cancellation are not affected.
 * It also keeps its start record, with which further calls of its key are compared. One commit replaces the other
 * records by one with the new arguments, and marks the received messages as consumed. The numbering of steps continues,
 * so no step key recurs.
 *
 * <p>The new record has the kind {@code PATCH}, so a release without this feature takes it for a code change that it
 * lacks, and leaves the run to other processes.
 */
public final class Continuation {
    private static final String NAME = RecordedValues.CONTINUATION;

    private static final int HEADER_BYTES = RecordedValues.CONTINUATION_HEADER_BYTES;

    /** Limits the numbering of steps, which spans all continuations of a run and must fit into an {@code int}. */
    private static final int MAX_POSITION = 2_000_000_000;

    private final Execution execution;
    private @Nullable StoredRecord latestContinuation;
    private @Nullable Requested requested;

    private record Requested(int version, int position, ByteBuffer payload) {}

    Continuation(Execution execution) {
        this.execution = execution;
    }

    // ---- Reading the latest continuation

    /** Consumes the records before those of the body: the run's origin, a continuation and its published value. */
    void consumePreamble(Replay history) {
        for (StoredRecord each = history.peek(); each != null; each = history.peek()) {
            if (each.kind() == Kind.PATCH && each.name().equals(NAME)) {
                latestContinuation = each;
            } else if (QueuedStart.is(each)) {
                execution.waits.noteStartedBy(WaitRecords.messageId(each.payload()));
            } else if (!ParentLink.is(each) && !isCarriedOverValue(each)) {
                return;
            }
            history.advance();
        }
    }

    private static boolean isCarriedOverValue(StoredRecord record) {
        return PublishRecords.is(record) && record.position() == 0;
    }

    /** Returns the record that has the current arguments, in the format of a start record. */
    StoredRecord start(Replay history) {
        return latestContinuation == null ? history.start() : latestContinuation;
    }

    /** Returns where the arguments begin in the payload of {@link #start}. */
    int startOffset() {
        return latestContinuation == null ? 0 : HEADER_BYTES;
    }

    /** Returns the epoch, the count of the run's claims, at which the history began. */
    long firstEpoch() {
        return latestContinuation == null
                ? 0
                : ByteBuffer.wrap(latestContinuation.payload()).getLong();
    }

    /** Returns the number of records in the earlier histories. */
    public long earlierRecords() {
        return latestContinuation == null
                ? 0
                : ByteBuffer.wrap(latestContinuation.payload()).getLong(Long.BYTES);
    }

    // ---- Continuing: the body requests it, and the end of the execution commits it

    /** Implements {@link Workflows#continueWith}: returns the halt that unwinds the body, and writes nothing yet. */
    public Halt request(Workflows.Call lambda) {
        DeferredCall call = DeferredCall.of(execution, "continueWith", () -> {
            lambda.run();
            return null;
        });
        int position = execution.nextPosition();
        if (execution.replay(position, NAME, null) != null) { // Only a cancellation matches.
            throw execution.cancel();
        }
        execution.haltIfOnlyReplaying();
        execution.haltIfCancelled();
        Operation next = call.served().operation;
        StoredRun run = execution.run;
        if (!next.name().equals(run.name())
                || (next.hasKey() && !call.key(execution).equals(run.key()))) {
            throw execution.blockAsMisfit("it continues with another workflow or key; use Workflows.startChild", null);
        }
        if (position > MAX_POSITION) {
            throw execution.blockAsMisfit("it has made over " + MAX_POSITION + " calls; start a new run instead", null);
        }
        byte[] arguments = TraceContexts.add(call.encode(execution), execution.trace.continueInNewTrace());
        ByteBuffer payload = ByteBuffer.allocate(HEADER_BYTES + arguments.length)
                .putLong(run.epoch())
                .putLong(earlierRecords() + execution.history().size() + 1) // The commit counts as a record too.
                .put(arguments);
        requested = new Requested(next.workflow().version(), position, payload);
        // The halt only unwinds the body. The run is released by commitIfRequested.
        return execution.halt(RunState.WAITING, execution.now(), /* reason= */ "", /* cause= */ null);
    }

    /** Blocks the run if the body goes on after its request, since that step or wait would be skipped silently. */
    void checkNotRequested() {
        if (requested != null) {
            requested = null;
            throw execution.blockAsMisfit(
                    "it goes on after Workflows.continueWith; call that outside of try-finally and catch (Throwable)",
                    null);
        }
    }

    /**
     * Once the body has been left, commits the continuation and releases the run. Returns false if none is requested.
     */
    boolean commitIfRequested() {
        Requested next = requested;
        if (next == null) {
            return false;
        }
        requested = null;
        StoredRun run = execution.run;
        RunStore store = execution.engine.store();
        long now = execution.now();
        List<StoredRecord> records = execution.records();
        // The start record stays, and so does the one that shows that a parent or a message has started the run.
        int keptRecords =
                records.size() > 1 && (ParentLink.is(records.get(1)) || QueuedStart.is(records.get(1))) ? 2 : 1;
        // The attempt field of a continuation's record counts the continuations of the run.
        int count = latestContinuation == null ? 1 : latestContinuation.attempt() + 1;
        StoredRecord first = new StoredRecord(
                /* index= */ keptRecords,
                next.position,
                Kind.PATCH,
                NAME,
                now,
                /* attempt= */ count,
                /* error= */ "",
                next.payload.array());
        StoredRecord published = PublishRecords.carriedOver(records, keptRecords + 1);
        Set<UUID> retired = execution.accessStore(this::obsoleteMessages);
        int index =
                execution.history().size(); // For the test hooks, this commit is the next record of the old history.
        // The stored reason tells the next owner that no step has begun, so that Workflows.patched may return true.
        execution.patches.noteBetweenSteps();
        String reason = execution.patches.reasonForRelease(/* unwritten= */ null);
        execution.beforeWrite(index);
        execution.accessStore(() -> {
            store.together(() -> {
                Replies.carryOver(store, run, records, now);
                store.truncate(run, next.version, keptRecords, retired);
                store.record(run, first, RunState.RUNNING);
                store.release(run, RunState.WAITING, now, reason, published);
            });
            return true;
        });
        execution.engine.progressed(run);
        execution.engine.wake(run.name());
        execution.afterCommit(index);
        return true;
    }

    /** Returns the ids of the received messages, and of the outcomes of children that the body has not awaited. */
    private Set<UUID> obsoleteMessages() {
        Set<UUID> ids = new HashSet<>(execution.waits.received());
        if (execution.children.hasStarted()) {
            execution.engine.store().inbox().list(execution.run.name(), execution.run.key()).stream()
                    .filter(Message::isInternal)
                    .forEach(each -> ids.add(each.id()));
        }
        return ids;
    }
}
