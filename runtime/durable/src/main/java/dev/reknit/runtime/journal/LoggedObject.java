package dev.reknit.runtime.journal;

import dev.reknit.runtime.journal.records.JournalRecord;
import dev.reknit.runtime.store.DirectAccess;
import dev.reknit.runtime.store.RecordReader;
import java.nio.ByteBuffer;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLongFieldUpdater;
import org.jspecify.annotations.Nullable;

/**
 * The index of the journal records of one object. Thread-safe.
 *
 * @hidden Internal; not part of the API.
 */
public final class LoggedObject {
    private static final AtomicLongFieldUpdater<LoggedObject> LAST =
            AtomicLongFieldUpdater.newUpdater(LoggedObject.class, "last");

    private final long number;
    private final Positions positions = new Positions();
    private LogIndex.@Nullable Named named;
    private boolean isWhole;
    private volatile long last;
    private long lastCheckpoint;
    private long lastImage;
    private long lastUnit;
    private long entries;

    /** The void records, with the positions of their abort records; null before the first. */
    private @Nullable NavigableMap<Long, Long> aborted;

    /**
     * The end positions of the changes of undecided atomic calls; null before the first. After a crash, some may never
     * be decided.
     */
    private @Nullable NavigableSet<Long> undecided;

    LoggedObject(long number) {
        this.number = number;
    }

    synchronized void declared(long position) {
        isWhole |= position == number;
        note(position);
    }

    synchronized void called(long position) {
        entries++;
        note(position);
    }

    synchronized void aborted(long position, long entry) {
        noteMark(position, entry);
        note(position);
    }

    private void noteMark(long position, long entry) {
        aborted = aborted == null ? new TreeMap<>() : aborted;
        aborted.put(entry, position);
    }

    /** Notes a redo record of some objects; {@code spilledAt} and {@code base} are as in this one's section. */
    synchronized void committed(long position, long spilledAt, long base, boolean isOfCall, int objects) {
        entries += isOfCall ? 1 : 0;
        if (spilledAt != 0) {
            decided(position, spilledAt, objects > 1);
        } else {
            lastCheckpoint = position;
            lastImage = base == 0 ? position : lastImage;
            lastUnit = objects > 1 ? position : lastUnit;
            note(position);
        }
    }

    synchronized void checkpointed(long position, LoggedPart part) {
        if (part.isLast() && part.ofUnit()) {
            undecided = undecided == null ? new TreeSet<>() : undecided;
            undecided.add(position);
        } else if (part.isLast()) {
            lastCheckpoint = position;
        }
        note(position);
    }

    /** Notes the record that commits the logged checkpoint of an atomic call. */
    synchronized void decided(long position, long checkpoint, boolean isShared) {
        if (undecided != null && undecided.remove(checkpoint)) {
            lastCheckpoint = checkpoint;
            lastUnit = isShared ? position : lastUnit;
            note(position);
        }
    }

    private void note(long position) {
        positions.add(position);
        LAST.lazySet(this, Math.max(last, position));
    }

    /** Notes a record that compaction has moved into a pack. Idempotent. */
    public synchronized void carried(long position, int type, ByteBuffer data) {
        if (type == RecordType.ABORT) {
            noteMark(position, ((JournalRecord.Abort) JournalRecord.read(position, type, data)).target());
        } else if (type == RecordType.COMMIT || type == RecordType.CHECKPOINT) {
            lastCheckpoint = Math.max(lastCheckpoint, position);
        }
        LAST.lazySet(this, Math.max(last, position));
    }

    /** Reads its records after one position, up to another. They have to be durable. */
    public void read(DirectAccess.LogRanges log, long after, long until, RecordReader reader) {
        long[] runs;
        synchronized (this) {
            runs = positions.runsAfter(after);
        }
        for (long run : runs) {
            log.read(Math.max(after + 1, Positions.first(run)), Math.min(until, Positions.last(run)), reader);
        }
    }

    /** Returns its number in the log. */
    public long number() {
        return number;
    }

    /** Returns the name and key that the store has it under; null if nothing declares them. */
    public synchronized LogIndex.@Nullable Named named() {
        return named;
    }

    synchronized void named(LogIndex.Named now) {
        named = now;
    }

    /** Returns whether the log has all of it, from its first declaration. */
    public synchronized boolean isWhole() {
        return isWhole;
    }

    /** Returns the position of its first record in the log; 0 if there is none. */
    public synchronized long first() {
        return positions.first();
    }

    /** Returns the position of its first record after one; {@link Long#MAX_VALUE} if there is none. */
    public synchronized long firstAfter(long position) {
        return positions.higher(position);
    }

    /** Returns the position of its last record. */
    public long last() {
        return last;
    }

    /**
     * Returns whether it has no record after a checkpoint.
     *
     * @deprecated {@link #firstAfter} skips the records of other objects by itself
     */
    @Deprecated
    public boolean skipIfIdleSince(long checkpoint, long end) {
        return last <= checkpoint;
    }

    /** Returns the position of its last record in the log up to one; 0 if there is none. */
    public synchronized long lastUpTo(long position) {
        return positions.floor(position);
    }

    /** Returns where its last redo record or logged checkpoint ends; 0 if there is none. */
    public synchronized long lastCheckpoint() {
        return lastCheckpoint;
    }

    /** Returns the position of a valid redo record with its whole state; 0 if none is known. */
    public synchronized long lastImage() {
        return isTrueAt(lastImage) ? lastImage : 0;
    }

    /** Returns the position of the last atomic call that it shared with another object or store; 0 for none. */
    public synchronized long lastUnit() {
        return lastUnit;
    }

    /** Returns the number of calls, including void ones. */
    public synchronized long entries() {
        return entries;
    }

    /** Returns whether the checkpoint that ends at a position belongs to an undecided atomic call. */
    public synchronized boolean isUndecided(long checkpoint) {
        return undecided != null && undecided.contains(checkpoint);
    }

    /** Returns where its last undecided checkpoint up to a position ends; 0 if there is none. */
    public synchronized long undecidedUpTo(long position) {
        return undecided == null ? 0 : Objects.requireNonNullElse(undecided.floor(position), 0L);
    }

    /** Forgets the abort records up to a position, before which the journal will not be read again. */
    public synchronized void forgetBefore(long position) {
        if (aborted != null) {
            aborted.values().removeIf(mark -> mark <= position);
        }
    }

    /** Forgets the records up to a position, which are pruned or packed. */
    public synchronized void discardUpTo(long position) {
        positions.removeUpTo(position);
        isWhole &= number > position;
        if (undecided != null) {
            undecided.headSet(position, true).clear();
        }
    }

    /** Returns whether any of its records is marked as void. */
    public synchronized boolean hasAborted() {
        return aborted != null && !aborted.isEmpty();
    }

    /** Returns whether a record is void. */
    public synchronized boolean isAborted(long position) {
        return aborted != null && aborted.containsKey(position);
    }

    /** Returns whether there are void records between two positions. */
    public synchronized boolean hasAbortedBetween(long after, long before) {
        return aborted != null
                && after + 1 < before
                && !aborted.subMap(after + 1, before).isEmpty();
    }

    /** Returns whether the state as of a position includes nothing that was rolled back later. */
    public synchronized boolean isTrueAt(long position) {
        return aborted == null
                || aborted.headMap(position, true).values().stream().noneMatch(mark -> mark > position);
    }
}
