package dev.reknit.workflow.internal.execution;

import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRecord.Kind;
import dev.reknit.workflow.internal.history.MapRecords;
import dev.reknit.workflow.internal.history.Replay;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * Executes the function of a {@link MapCall} for one item. The function is a small body with a history of its own and
 * at most one step, so that step has all the rules of any other. A halt stops only this item; the map passes it on to
 * the run once the other items have ended.
 */
final class ItemExecution extends Execution {
    /** Ends the history of each item of a map that the run has passed, so that such an item cannot be live. */
    private static final StoredRecord END_OF_MAP =
            new StoredRecord(0, 0, Kind.END, "the end of a map", 0, 0, "", EMPTY);

    private final MapCall map;
    final Execution outer;
    private final int itemPosition;
    private final boolean wasFinished;
    private final boolean mayHaveBegun;
    private boolean hasCalledStep;
    private ItemWriter.@Nullable Written staged;

    /** The step that has returned to the function; null if none has. */
    @Nullable
    Returned returned;

    /** The record of the step's exception; null unless the step has thrown. */
    @Nullable
    StoredRecord stepFailure;

    record Returned(
            Operation step, StoredRecord record, @Nullable Object value) {}

    /**
     * Prepares an item.
     *
     * @param mayHaveBegun whether an earlier execution may have begun its step without a record
     */
    ItemExecution(MapCall map, int position, List<StoredRecord> records, boolean mayHaveBegun) {
        super(map.execution, historyOf(map, position, records));
        this.map = map;
        this.mayHaveBegun = mayHaveBegun;
        outer = map.execution;
        itemPosition = position;
        wasFinished = records.stream().anyMatch(MapRecords::finishes);
    }

    private static Replay historyOf(MapCall map, int position, List<StoredRecord> records) {
        List<StoredRecord> all = new ArrayList<>(records.size() + 2);
        all.add(new StoredRecord(
                0, position - 1, Kind.START, "", map.records.start().time(), 0, "", EMPTY));
        records.stream().filter(each -> each.kind() != Kind.END).forEach(all::add);
        if (!map.execution.isLive()) {
            all.add(END_OF_MAP);
        }
        return new Replay(all, map.execution.history());
    }

    /** Calls the function on this thread, and returns its outcome once all its records are durable; or halts. */
    Outcome call(Callable<?> function) {
        return asCurrent(() -> {
            clock().enterAfterWait(-itemPosition, history().start().time());
            Outcome outcome = callBody(function::call);
            rethrowHalt();
            if (outcome.failure() instanceof OutOfMemoryError error) {
                throw ResumptionLimits.blockForHeap(this, error);
            } else if (outcome.failure() != null) {
                haltIfOutage(outcome.failure());
                haltUnlessRecordable(outcome.failure());
            }
            if (!isLive() && !isNext(END_OF_MAP.kind(), END_OF_MAP.name())) {
                throw Mismatches.halt(this, "the end of the item");
            }
            recordClock();
            if (!hasCalledStep && !wasFinished) {
                append(record(itemPosition, Kind.END, "", EMPTY));
            }
            return outcome;
        });
    }

    // ---- The step

    @Override
    public int itemPosition() {
        return itemPosition;
    }

    @Override
    int nextPosition(@Nullable StoredRecord setAside) {
        rethrowHalt();
        if (hasCalledStep) {
            throw blockAsMisfit("the function of its map calls a second step; call one step that does both", null);
        }
        hasCalledStep = true;
        return super.nextPosition(setAside);
    }

    @Override
    boolean mayHaveBegunStep() {
        return mayHaveBegun;
    }

    @Override
    void noteReturned(Operation step, StoredRecord record, @Nullable Object value) {
        returned = new Returned(step, record, value);
    }

    @Override
    void continueAfterStep(StoredRecord outcome, @Nullable Throwable failure) {
        stepFailure = failure == null ? null : outcome;
        super.continueAfterStep(outcome, failure);
    }

    // ---- Cancellation, and the other items

    @Override
    boolean isCancelled() {
        return outer.isCancelled() && !isUndoing();
    }

    @Override
    void noteCancelled() {
        outer.noteCancelled();
    }

    /** Also ends a wait for the next attempt if another item has halted the run. */
    @Override
    void refresh() {
        if (map.hasHalted()) {
            throw suspend(null);
        }
        super.refresh();
    }

    // ---- Writing records

    @Override
    StoredRecord write(StoredRecord record, String reason) {
        if (AtomicUnit.current() == null) {
            map.writer.append(this, record);
        } else {
            staged = map.writer.stage(this, record);
        }
        return record;
    }

    @Override
    StoredRecord noteDurable(StoredRecord record) {
        history().appended(record);
        return record;
    }

    @Override
    StoredRecord noteCommitted(StoredRecord record) {
        noteDurable(record);
        map.writer.committed(this, Objects.requireNonNull(staged));
        return record;
    }

    @Override
    boolean isStored(StoredRecord record) {
        int index = Objects.requireNonNull(staged).record().index();
        return MapRecords.expand(
                        accessStore(() -> engine.store().history(run)).stream().skip(index))
                .anyMatch(each -> each.position() == itemPosition && each.kind() == record.kind());
    }

    @Override
    public long earlierRecords() {
        return outer.earlierRecords();
    }
}
