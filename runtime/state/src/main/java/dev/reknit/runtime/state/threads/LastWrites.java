package dev.reknit.runtime.state.threads;

import static dev.reknit.runtime.state.threads.ThreadTraits.MAX_POSITION;

import dev.reknit.runtime.state.EntryCursor;
import dev.reknit.runtime.state.FieldWriters;
import dev.reknit.runtime.state.Undo;
import dev.reknit.runtime.state.Undo.Placeholder;
import dev.reknit.runtime.state.UndoLog;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The value that the change of each undo log entry has left under its key or index. A rollback keeps another value that
 * it finds there, provided that a second thread has written the collection. This covers the writers that no
 * {@link WriteHistory} records: plain methods, and calls without a common lock.
 *
 * <p>A collection shows a second writer by its <i>turn</i>, which begins with a logged write, and ends with the next
 * write of another thread. A turn has a counter in its upper half, and the thread's id in the lower; 0 between turns.
 */
public final class LastWrites {

    /** Entries of changes have at least this many references, so that each has a slot of its own. */
    private static final int REFERENCES_PER_SLOT = 3;

    private @Nullable Object[] values = {};

    /** The turn in which each value was written; 0 if the slot has none. */
    private long[] turns = {};

    private int slotsInUse;

    /** The end of the entry whose change is being made; otherwise 0. */
    private int pending;

    /** The locations that the running rollback has kept; null if there are none. */
    private @Nullable LaterWrites kept;

    /** Called for the entry that ends at a position, before its change. */
    void logged(Undo undo, int end) {
        pending = 0;
        int slot = end / REFERENCES_PER_SLOT;
        if (undo.hasCurrentValue && end <= MAX_POSITION && Separation.IS_ON) {
            if (slot >= turns.length) {
                values = Arrays.copyOf(values, 2 * slot);
                turns = Arrays.copyOf(turns, 2 * slot);
            }
            if (turns[slot] != 0) {
                turns[slot] = 0;
                values[slot] = null;
            }
            slotsInUse = Math.max(slotsInUse, slot + 1);
            pending = end;
        }
    }

    /** Ends the turn of another thread. */
    static long turnAfterWrite(long turn) {
        return (int) turn == 0 || (int) turn == FieldWriters.thisThread() ? turn : ended(turn);
    }

    /** Also ends the turn of this thread if its call is over, so that further plain writes test only for 0. */
    public static long turnAfterUnloggedWrite(long turn) {
        return (int) turn != 0 && FieldWriters.isPlainWrite() ? ended(turn) : turnAfterWrite(turn);
    }

    private static long ended(long turn) {
        return (turn | 0xFFFFFFFFL) + 1;
    }

    /** Begins or continues the turn of this thread. */
    static long turnAfterLoggedWrite(long turn) {
        return turnAfterWrite(turn) | FieldWriters.thisThread();
    }

    /** Called after a collection has changed. Returns its new turn. */
    public long changed(Object collection, long turn, UndoLog log) {
        if (pending == 0 || pending != log.endPosition()) {
            return turnAfterWrite(turn);
        }
        if (EntryCursor.changedByLast(log) != collection) {
            return turnAfterWrite(turn);
        }
        int slot = pending / REFERENCES_PER_SLOT;
        pending = 0;
        values[slot] = EntryCursor.currentValueOfLast(log);
        turns[slot] = turnAfterLoggedWrite(turn);
        return turns[slot];
    }

    /** Returns whether undoing the newest entry would erase the write of another thread, and reports a conflict. */
    boolean keepsLast(UndoLog log) {
        int slot = log.endPosition() / REFERENCES_PER_SLOT;
        if (log.endPosition() > MAX_POSITION || slot >= slotsInUse || turns[slot] == 0) {
            return false;
        }
        EntryCursor entry = new EntryCursor(log, 0);
        entry.next();
        if (entry.turn() == turns[slot] || log.newObjects.isTemporary(entry.target(), entry.creation())) {
            return false;
        }
        Object changed = Objects.requireNonNull(entry.changed());
        if (kept != null && kept.has(changed, entry.key(), 0)) {
            return true;
        }
        Object current = EntryCursor.currentValueOfLast(log);
        if (current != values[slot] && isConflict(values[slot], current)) {
            kept = kept == null ? new LaterWrites(0) : kept;
            kept.add(List.of(new LoggedWrite(changed, entry.key(), /* creation= */ 0)), /* version= */ 1);
            log.rollback().conflict(changed, null);
        }
        return current != values[slot];
    }

    /**
     * Nothing of the call stays if it has changed nothing, or if the other thread has removed or reinstated the key.
     */
    private static boolean isConflict(@Nullable Object written, @Nullable Object current) {
        boolean hasChanged = written != Placeholder.UNCHANGED && written != Placeholder.STILL_ABSENT;
        boolean isAbsent = current == Placeholder.REMOVED || current == Placeholder.STILL_ABSENT;
        return hasChanged && !isAbsent && !(written == Placeholder.REMOVED && current == Placeholder.UNCHANGED);
    }

    void rollbackBegins() {
        pending = 0;
        kept = null;
    }

    /** Called before an entry is dropped. In a long log, an older entry may then stand for its change too. */
    void dropping(UndoLog log) {
        pending = 0;
        if (log.endPosition() > MAX_POSITION) {
            clear();
        }
    }

    void clear() {
        if (slotsInUse > 0) {
            for (int i = 0; i < slotsInUse; i++) {
                if (turns[i] != 0) { // With G1, even a store of null has a barrier.
                    turns[i] = 0;
                    values[i] = null;
                }
            }
            slotsInUse = 0;
            pending = 0;
            kept = null;
        }
    }
}
