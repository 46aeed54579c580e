package dev.reknit.runtime.state.threads;

import dev.reknit.runtime.state.ArrayLog;
import dev.reknit.runtime.state.EntryCursor;
import dev.reknit.runtime.state.KeyPlace;
import dev.reknit.runtime.state.NewObjects;
import dev.reknit.runtime.state.TableChange;
import dev.reknit.runtime.state.Undo;
import dev.reknit.runtime.state.UndoGroup;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.codecs.SavedContents;
import dev.reknit.runtime.state.copy.GraphSnapshot;
import dev.reknit.runtime.state.copy.SnapshotUndo;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A location that an undo log entry covers.
 *
 * @param key a key, an index, the level of a class's fields, or {@link Undo#WHOLE}
 * @param creation the {@linkplain NewObjects creation} of the object, if it is known
 */
record LoggedWrite(Object object, @Nullable Object key, long creation) {
    private LoggedWrite(Object object, @Nullable Object key) {
        this(object, key, 0);
    }

    /** Returns the writes of the entries from a position on. */
    static List<LoggedWrite> since(UndoLog log, int from) {
        List<LoggedWrite> writes = new ArrayList<>();
        for (EntryCursor entry = new EntryCursor(log, from); entry.next(); ) {
            if (entry.changed() instanceof GraphSnapshot snapshot) {
                addChanged(snapshot, log, writes);
            } else {
                addTo(writes, entry, log);
            }
        }
        return writes;
    }

    /** Returns the objects in the snapshots from a position on that the call has changed. */
    static List<Object> changedCopies(UndoLog log, int from) {
        List<LoggedWrite> writes = new ArrayList<>(0);
        for (EntryCursor entry = new EntryCursor(log, from); entry.next(); ) {
            if (entry.undo() == SnapshotUndo.SNAPSHOT && entry.changed() instanceof GraphSnapshot snapshot) {
                addChanged(snapshot, log, writes);
            }
        }
        List<Object> objects = new ArrayList<>(writes.size());
        writes.forEach(each -> objects.add(each.object));
        return objects;
    }

    static void addChanged(GraphSnapshot snapshot, UndoLog log, List<LoggedWrite> to) {
        UndoLog paused = UndoLog.pause(); // A comparison may run application code.
        try {
            snapshot.forEachCopy(copy -> {
                Object object = copy.get(0).object();
                WatchedObject watched = snapshot.watchedAt == 0
                        ? null
                        : WriteEvidence.of(log).uses.find(object);
                List<Object> keys = watched == null ? List.of() : watched.changedKeys(snapshot.watchedAt);
                keys.forEach(each -> to.add(new LoggedWrite(object, each)));
                boolean mayBeOwn = watched == null
                        || watched.hasOwnChange(snapshot.watchedAt)
                        || watched.slots.get(0).openWindows > 0;
                if (keys.isEmpty() && mayBeOwn && SavedContents.differs(copy)) {
                    to.add(new LoggedWrite(object, Undo.WHOLE));
                }
            });
        } finally {
            UndoLog.resume(paused);
        }
    }

    /** Adds the writes of an entry that is no snapshot. */
    static void addTo(List<LoggedWrite> writes, EntryCursor entry, UndoLog log) {
        Object object = entry.changed();
        if (object == null || object instanceof UndoGroup || object instanceof Undo) {
            return;
        }
        if (entry.commutes()) {
            if (entry.creation() != 0) { // It overwrites nothing, but is lost if the collection's creation is undone.
                writes.add(new LoggedWrite(object, new Object(), entry.creation()));
            }
            return;
        }
        if (entry.firstValue() instanceof TableChange change) {
            // Another thread may give the key another hash code, or move the successor that marks its place.
            writes.add(new LoggedWrite(object, (long) System.identityHashCode(change.before.key())));
            if (change.before.next() != KeyPlace.NONE) {
                writes.add(new LoggedWrite(object, (long) System.identityHashCode(change.before.next())));
            }
        }
        if (entry.undo() != ArrayLog.WHOLE) {
            writes.add(new LoggedWrite(object, entry.key(), entry.creation()));
            return;
        }
        BitSet elements = ((ArraySeparation) log.arrays().writesTo(object)).writtenElements();
        if (elements != null) {
            elements.stream().forEach(each -> writes.add(new LoggedWrite(object, (long) each)));
        } else if (ArrayLog.differs(object, Objects.requireNonNull(entry.firstValue()))) {
            writes.add(new LoggedWrite(object, Undo.WHOLE));
        }
    }
}
