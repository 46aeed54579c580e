package dev.reknit.runtime.journal;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLongFieldUpdater;
import org.jspecify.annotations.Nullable;

/**
 * What the log has of one object. Written with the object's lock held; where its records begin and end, every thread
 * may ask.
 *
 * @hidden Internal; not part of the API.
 */
public final class LoggedObject {
    private static final AtomicLongFieldUpdater<LoggedObject> LAST =
            AtomicLongFieldUpdater.newUpdater(LoggedObject.class, "last");
    private static final AtomicLongFieldUpdater<LoggedObject> LAST_CHECKPOINT =
            AtomicLongFieldUpdater.newUpdater(LoggedObject.class, "lastCheckpoint");

    private final long number;
    private volatile long birth;
    private volatile long first;
    private volatile long last;
    private volatile long lastCheckpoint;
    private long entries;

    /** Between these two positions it has no record, so the log may have been cut off there. Guarded by this object. */
    private long idleAfter;

    private long idleUntil;

    /** The entries that were given up, with the positions of their marks. A call around one on another object gives it up without the lock. */
    private final ConcurrentSkipListMap<Long, Long> aborted = new ConcurrentSkipListMap<>();

    /** Where checkpoints end of atomic units that nothing has decided; null before the first. A crash may leave some for ever. */
    private volatile @Nullable Set<Long> undecided;

    LoggedObject(long number) {
        this.number = number;
    }

    void declared(long position) {
        if (position == number) {
            birth = position;
        }
        note(position);
    }

    void called(long position) {
        entries++;
        note(position);
    }

    void aborted(long position, long entry) {
        aborted.put(entry, position);
        note(position);
    }

    /** Notes a redo record; {@code spilledAt} is as in its section. */
    void committed(long position, long spilledAt, boolean isOfCall) {
        entries += isOfCall ? 1 : 0;
        if (spilledAt != 0) {
            decided(position, spilledAt);
        } else {
            LAST_CHECKPOINT.lazySet(this, position);
            note(position);
        }
    }

    /** Returns whether any of its records is marked as void. */
    public boolean hasAborted() {
        return !aborted.isEmpty();
    }

    void checkpointed(long position, LoggedPart part) {
        if (part.isLast() && part.ofUnit()) {
            undecided().add(position);
        } else if (part.isLast()) {
            lastCheckpoint = position;
        }
        note(position);
    }

    private Set<Long> undecided() {
        Set<Long> all = undecided;
        if (all == null) {
            all = ConcurrentHashMap.newKeySet();
            undecided = all;
        }
        return all;
    }

    /** A record says that an atomic unit is kept, of which a checkpoint ends at a position. What has the state as of then has to be as safe as that. */
    void decided(long position, long checkpoint) {
        if (undecided().remove(checkpoint)) {
            lastCheckpoint = checkpoint;
            note(position);
        }
    }

    /** Whether a checkpoint that ends at a position is of an atomic unit that nothing has decided. */
    public boolean isUndecided(long checkpoint) {
        Set<Long> all = undecided;
        return all != null && all.contains(checkpoint);
    }

    private void note(long position) {
        if (first == 0) {
            first = position;
        }
        LAST.lazySet(this, position);
    }

    /** Its number in the log. */
    public long number() {
        return number;
    }

    /** Whether the log has all of it, from its first declaration. */
    public boolean isWhole() {
        return birth != 0;
    }

    /** Where its first record is. */
    public long first() {
        return first;
    }

    /** From where to read the log for its records behind a position. */
    public synchronized long firstAfter(long position) {
        return Math.max(Math.max(position + 1, first), position >= idleAfter ? idleUntil : 0);
    }

    /**
     * If it has no record behind a checkpoint, {@link #firstAfter} skips the log up to a position from now on, also when more records come.
     *
     * @param end all records before it have been noted
     * @return whether it has none
     */
    public synchronized boolean skipIfIdleSince(long checkpoint, long end) {
        long known = last;
        if (known > checkpoint) {
            return false;
        }
        idleUntil = known == idleAfter ? Math.max(idleUntil, end) : end;
        idleAfter = known;
        return true;
    }

    /** Where its last record is. */
    public long last() {
        return last;
    }

    /** Where the last checkpoint ends that is in the log; 0 if there is none. */
    public long lastCheckpoint() {
        return lastCheckpoint;
    }

    /** How many calls there are, those that were given up among them. */
    public long entries() {
        return entries;
    }

    /** Forgets what was given up, mark and all, before a position from which on alone the log will be read. */
    public void forgetBefore(long position) {
        aborted.values().removeIf(mark -> mark <= position);
    }

    /** Whether a call did not happen after all. */
    public boolean isAborted(long position) {
        return !aborted.isEmpty() && aborted.containsKey(position);
    }

    /** Whether there are calls between two positions that did not happen after all. */
    public boolean hasAbortedBetween(long after, long before) {
        return after + 1 < before && !aborted.subMap(after + 1, before).isEmpty();
    }

    /** Whether a state as of a position has in it nothing that was given up later. */
    public boolean isTrueAt(long position) {
        return aborted.isEmpty()
                || aborted.headMap(position, true).values().stream().noneMatch(mark -> mark > position);
    }
}
