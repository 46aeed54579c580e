package dev.reknit.runtime.journal;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.runtime.journal.records.JournalRecord;
import dev.reknit.runtime.journal.records.LoggedPart;
import dev.reknit.runtime.journal.records.RecordType;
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
 * The index of the journal records of one object. The methods named after an event, such as {@code called}, each add
 * one record. A record is <i>aborted</i> if a later abort record has cancelled it. Thread-safe.
 *
 * <p>The changes of a two-phase commit, and those that are too large for a redo record, arrive in two steps.
 * {@link #checkpointed} notes them as <i>undecided</i>, and they count only once {@link #decided} notes the record that
 * commits them.
 *
 * <p>An abort also invalidates the states that were saved in between. If the record at 20 cancels the call at 10, a
 * checkpoint at 15 contains that call, so {@link #isTrueAt} is false from 10 to 19.
 *
 * @hidden Internal; not part of the API.
 */
public final class LoggedObject {
    /** Writes {@link #last} without the cost of a volatile store. */
    private static final AtomicLongFieldUpdater<LoggedObject> LAST =
            AtomicLongFieldUpdater.newUpdater(LoggedObject.class, "last");

    private final long number;
    /** The positions of the object's records in the journal. */
    private final Positions positions = new Positions();

    /** The object's name and key; null until they are known. */
    @GuardedBy("this")
    private LogIndex.@Nullable Named named;

    /** Whether the journal still has the object's first declaration. */
    @GuardedBy("this")
    private boolean isWhole;

    /** The position of the last record. In this and the next three fields, 0 means none. */
    private volatile long last;

    /** The end of the last redo record or logged checkpoint that has taken effect. */
    @GuardedBy("this")
    private long lastSavedState;

    /** The last redo record with the whole state. */
    @GuardedBy("this")
    private long lastImage;

    /** The last commit of a transaction that involved another object or store. */
    @GuardedBy("this")
    private long lastTransaction;

    @GuardedBy("this")
    private long calls;

    /** Maps the position of each aborted record to the position of its abort record; null until there is one. */
    @GuardedBy("this")
    private @Nullable NavigableMap<Long, Long> abortPositions;

    /**
     * The end positions of the changes of undecided atomic calls; null until there is such a call. After a crash, some
     * calls may never be decided.
     */
    @GuardedBy("this")
    private @Nullable NavigableSet<Long> undecided;

    LoggedObject(long number) {
        this.number = number;
    }

    // ---- adding and forgetting records

    synchronized void declared(long position) {
        isWhole |= position == number; // An object's number is the position of its first declaration.
        addPosition(position);
    }

    public synchronized void called(long position) {
        calls++;
        addPosition(position);
    }

    synchronized void aborted(long position, long target) {
        noteAbort(position, target);
        addPosition(position);
    }

    @GuardedBy("this")
    private void noteAbort(long position, long target) {
        if (abortPositions == null) {
            abortPositions = new TreeMap<>();
        }
        abortPositions.put(target, position);
    }

    /**
     * Notes a redo record that covers the given number of objects. If this object's changes were too large for it, they
     * end at the earlier position {@code spilledAt}; otherwise that is 0. A {@code base} of 0 means a full state.
     */
    synchronized void committed(long position, long spilledAt, long base, boolean isOfCall, int objects) {
        if (isOfCall) {
            calls++;
        }
        boolean hasOtherParticipants = objects > 1;
        if (spilledAt != 0) {
            decided(position, spilledAt, hasOtherParticipants);
            return;
        }
        lastSavedState = position;
        if (base == 0) {
            lastImage = position;
        }
        if (hasOtherParticipants) {
            lastTransaction = position;
        }
        addPosition(position);
    }

    /** Notes a part of a logged checkpoint. Its last part completes it, unless a later record has to commit it. */
    synchronized void checkpointed(long position, LoggedPart part) {
        if (part.isLast() && part.ofTransaction()) {
            if (undecided == null) {
                undecided = new TreeSet<>();
            }
            undecided.add(position);
        } else if (part.isLast()) {
            lastSavedState = position;
        }
        addPosition(position);
    }

    /** Notes the record that commits the logged checkpoint of an atomic call. */
    synchronized void decided(long position, long checkpoint, boolean hasOtherParticipants) {
        if (undecided != null && undecided.remove(checkpoint)) {
            lastSavedState = checkpoint;
            if (hasOtherParticipants) {
                lastTransaction = position;
            }
            addPosition(position);
        }
    }

    private void addPosition(long position) {
        positions.add(position);
        LAST.lazySet(this, Math.max(last, position));
    }

    /** Notes a record that compaction has moved into a pack. Idempotent. */
    public synchronized void carried(long position, int type, ByteBuffer data) {
        if (type == RecordType.ABORT) {
            noteAbort(position, ((JournalRecord.Abort) JournalRecord.read(position, type, data)).target());
        } else if (type == RecordType.COMMIT
                || (type == RecordType.CHECKPOINT
                        && LoggedPart.read(data.duplicate()).isLast())) {
            lastSavedState = Math.max(lastSavedState, position);
        }
        LAST.lazySet(this, Math.max(last, position));
    }

    /** Forgets only the abort records up to a position, before which the journal will not be read again. */
    public synchronized void forgetBefore(long position) {
        if (abortPositions != null) {
            abortPositions.values().removeIf(abortPosition -> abortPosition <= position);
        }
    }

    /** Forgets the positions of the records up to the given one, which are pruned or packed. Aborts are kept. */
    public synchronized void discardUpTo(long position) {
        positions.removeUpTo(position);
        isWhole &= number > position;
        if (undecided != null) {
            undecided.headSet(position, true).clear();
        }
    }

    // ---- queries

    /**
     * Reads this object's records after position {@code after}, up to position {@code until}. The records must be
     * durable.
     */
    public void read(DirectAccess.LogRanges log, long after, long until, RecordReader reader) {
        long[] runs;
        synchronized (this) {
            runs = positions.runsAfter(after);
        }
        for (long run : runs) {
            log.read(Math.max(after + 1, Positions.first(run)), Math.min(until, Positions.last(run)), reader);
        }
    }

    /** Returns the object's id in the journal. */
    public long number() {
        return number;
    }

    /** Returns the object's name and key in the store; null if they have not been declared. */
    public synchronized LogIndex.@Nullable Named named() {
        return named;
    }

    synchronized void named(LogIndex.Named now) {
        named = now;
    }

    /** Returns whether the journal contains all records of this object, from its first declaration on. */
    public synchronized boolean isWhole() {
        return isWhole;
    }

    /** Returns the position of the object's first record in the journal; 0 if there is none. */
    public synchronized long first() {
        return positions.first();
    }

    /**
     * Returns the position of the object's first record after the given position; {@link Long#MAX_VALUE} if there is
     * none.
     */
    public synchronized long firstAfter(long position) {
        return positions.higher(position);
    }

    /** Returns the position of the object's last record. */
    public long last() {
        return last;
    }

    /**
     * Returns the position of the object's last record in the log at or before the given position; 0 if there is none.
     */
    public synchronized long lastUpTo(long position) {
        return positions.floor(position);
    }

    /** Returns the end position of the object's last redo record or logged checkpoint; 0 if there is none. */
    public synchronized long lastCheckpoint() {
        return lastSavedState;
    }

    /** Returns the position of a valid redo record that contains the object's whole state; 0 if none is known. */
    public synchronized long lastImage() {
        return isTrueAt(lastImage) ? lastImage : 0;
    }

    /**
     * Returns the position of the object's last atomic call that also involved another object or store; 0 if there is
     * none.
     */
    public synchronized long lastTransaction() {
        return lastTransaction;
    }

    /** Returns the number of calls (journal <i>entries</i>), including aborted ones. */
    public synchronized long entries() {
        return calls;
    }

    /** Returns whether the checkpoint that ends at a position belongs to an undecided atomic call. */
    public synchronized boolean isUndecided(long checkpoint) {
        return undecided != null && undecided.contains(checkpoint);
    }

    /**
     * Returns the end position of the object's last undecided checkpoint at or before the given position; 0 if there is
     * none.
     */
    public synchronized long undecidedUpTo(long position) {
        return undecided == null ? 0 : Objects.requireNonNullElse(undecided.floor(position), 0L);
    }

    /** Returns whether the record at a position is aborted. */
    public synchronized boolean isAborted(long position) {
        return abortPositions != null && abortPositions.containsKey(position);
    }

    /** Returns whether there are aborted records between two positions. */
    public synchronized boolean hasAbortedBetween(long after, long before) {
        return abortPositions != null
                && after + 1 < before
                && !abortPositions.subMap(after + 1, before).isEmpty();
    }

    /** Returns whether the state as of a position includes nothing that was rolled back later. */
    public synchronized boolean isTrueAt(long position) {
        return abortPositions == null
                || abortPositions.headMap(position, true).values().stream()
                        .noneMatch(abortPosition -> abortPosition > position);
    }
}
