package dev.reknit.workflow.internal.execution;

import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRecord.Kind;
import dev.reknit.workflow.internal.history.MapRecords;
import dev.reknit.workflow.internal.history.MapRecords.Status;
import dev.reknit.workflow.internal.store.RunStore.Insertion;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Appends the records of a map's items to the history of their run. Thread-safe.
 *
 * <p>The records that arrive during one commit share the next. An atomic step instead writes its record in its own
 * transaction. No lock of this class may be held while that commits, since the stores could not see a deadlock that
 * involves it. So the store arbitrates: a writer tries the first index that may be free, and then the following ones.
 */
final class ItemWriter {
    /** The size at which a batch takes no further record. */
    private static final int FULL_BATCH_BYTES = 1 << 20;

    private final Execution execution;
    private final MapRecords map;
    private final IntSupplier limit;

    /** Held while a batch is written. */
    private final ReentrantLock writing = new ReentrantLock();

    // Guarded by this object.
    private Batch open = new Batch();
    private int nextIndex;
    private int finished;
    private @Nullable Written latest;

    /** The records that the store has failed to write. */
    private final List<StoredRecord> unwritten = new ArrayList<>();

    /** An {@code ITEMS} record that is stored, or will be with its transaction. */
    record Written(StoredRecord record, Status status, int newlyFinished) {}

    private static final class Batch {
        final List<StoredRecord> records = new ArrayList<>();
        long bytes;

        /** Completed by the thread of the first record, which writes the batch: with its failure, or with null. */
        final CompletableFuture<@Nullable Throwable> written = new CompletableFuture<>();
    }

    ItemWriter(Execution execution, MapRecords map, int finished, IntSupplier limit) {
        this.execution = execution;
        this.map = map;
        this.finished = finished;
        this.limit = limit;
        nextIndex = execution.history().size();
    }

    /** Makes the record of an item durable, or halts that item. */
    void append(Execution item, StoredRecord record) {
        Batch batch;
        boolean isFirst;
        synchronized (this) {
            batch = join(record);
            isFirst = batch.records.size() == 1;
        }
        if (isFirst) {
            write(item, batch);
            return;
        }
        // The lock would keep this thread waiting for later batches too.
        Throwable failure = batch.written.join();
        if (failure != null) {
            throw failure instanceof Halt stop ? item.haltLike(stop) : item.suspendWithDelay(failure);
        }
    }

    private void write(Execution item, Batch batch) {
        Throwable failure = null;
        writing.lock();
        try {
            take(batch);
            appendNow(item, batch.records, /* isDirect= */ false);
        } catch (RuntimeException | Error thrown) {
            failure = thrown;
            throw thrown;
        } finally {
            batch.written.complete(failure);
            writing.unlock();
        }
    }

    private synchronized Batch join(StoredRecord record) {
        if (open.bytes >= FULL_BATCH_BYTES) {
            open = new Batch();
        }
        open.records.add(record);
        open.bytes += record.payload().length;
        return open;
    }

    private synchronized void take(Batch batch) {
        if (open == batch) {
            open = new Batch();
        }
    }

    /** Makes records durable in one commit, or halts the given execution. */
    void appendNow(Execution by, List<StoredRecord> records, boolean isDirect) {
        by.beforeWrite(nextIndex());
        Written written;
        try {
            written = insert(by, records, isDirect);
        } catch (Halt outage) {
            keep(records);
            throw outage;
        }
        committed(by, written);
    }

    /** Writes a record in the transaction of this thread. If that commits, {@link #committed} must follow. */
    Written stage(Execution item, StoredRecord record) {
        item.beforeWrite(nextIndex());
        return insert(item, List.of(record), /* isDirect= */ false);
    }

    private Written insert(Execution by, List<StoredRecord> records, boolean isDirect) {
        for (int index = nextIndex(); ; index = Math.max(index + 1, nextIndex())) {
            Written next = pack(index, records, isDirect);
            Insertion result = by.accessStore(() ->
                    execution.engine.store().recordIfFree(execution.run, next.record, execution.served.patchMark));
            if (result == Insertion.INSERTED_INTO_CANCELLED) {
                execution.noteCancelled();
            }
            if (result != Insertion.INDEX_TAKEN) {
                return next;
            }
        }
    }

    private Written pack(int index, List<StoredRecord> records, boolean isDirect) {
        int count = (int) records.stream().filter(MapRecords::finishes).count();
        Status status = new Status(finished() + count, limit.getAsInt(), isDirect);
        return new Written(map.pack(index, execution.now(), status, records), status, count);
    }

    void committed(Execution by, Written written) {
        synchronized (this) {
            finished += written.newlyFinished;
            if (written.record.index() >= nextIndex) {
                nextIndex = written.record.index() + 1;
                latest = written;
            }
        }
        execution.engine.progressed(execution.run);
        by.afterCommit(written.record.index());
    }

    /** The call that a {@code BEGIN} record announces is rejected, so that record must not be written later. */
    private synchronized void keep(List<StoredRecord> records) {
        records.stream().filter(each -> each.kind() != Kind.BEGIN).forEach(unwritten::add);
    }

    private synchronized int nextIndex() {
        return nextIndex;
    }

    private synchronized int finished() {
        return finished;
    }

    /** Stores the final status, unless the history has it. For use after all items have ended. */
    void close(boolean isDirect) {
        Written last = latest();
        Status status = new Status(finished(), limit.getAsInt(), isDirect);
        if (last == null ? status.limit() < map.status().limit() : !last.status.equals(status)) {
            appendNow(execution, List.of(), isDirect);
        }
    }

    /** Returns the durable record with the highest index; null if this writer has stored none. */
    synchronized @Nullable Written latest() {
        return latest;
    }

    /** Returns a record with the outcomes that the store has failed to write; null if there are none. */
    synchronized @Nullable StoredRecord unwritten() {
        return unwritten.isEmpty() ? null : pack(nextIndex, unwritten, /* isDirect= */ false).record;
    }
}
