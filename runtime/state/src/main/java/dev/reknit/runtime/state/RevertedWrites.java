package dev.reknit.runtime.state;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Finds the writes that a late call has reverted itself, such as those of a busy flag. It groups the entries by the
 * <i>location</i> that they cover: the fields that one class declares, an array element, a key, or a whole collection.
 * A location is unchanged if all of its entries {@linkplain Undo#isReverted confirm} that.
 */
final class RevertedWrites {
    private record Entry(int endOfReferences, int endOfNumbers) {}

    private RevertedWrites() {}

    /** Returns the log positions of the {@link Undo}s whose entries leave no change. */
    static BitSet of(LogScope scope) {
        UndoLog paused = UndoLog.pause(); // Hashing a key runs application code.
        try {
            BitSet reverted = new BitSet();
            for (Map<@Nullable Object, List<Entry>> ofObject : byLocation(scope).values()) {
                for (List<Entry> entries : ofObject.values()) {
                    if (areReverted(entries, scope.log)) {
                        entries.forEach(each -> reverted.set(each.endOfReferences - 1));
                    }
                }
            }
            return reverted;
        } finally {
            UndoLog.resume(paused);
        }
    }

    /** Returns the entries for each object and each location within it, the newest first. */
    private static Map<Object, Map<@Nullable Object, List<Entry>>> byLocation(LogScope scope) {
        UndoLog log = scope.log;
        // Another thread may have called another receiver since its nested call ended. Only fields show that.
        boolean onlyFields = !scope.others().isEmpty();
        Map<Object, Map<@Nullable Object, List<Entry>>> all = new IdentityHashMap<>();
        Entry entry = new Entry(log.endPosition(), log.numbersDone());
        while (entry.endOfReferences > scope.start()) {
            long start = log.read(entry.endOfReferences, entry.endOfNumbers);
            Undo undo = log.takeUndo();
            int first = EntryStack.firstReference(start);
            int undoAt = entry.endOfReferences - 1;
            if (undo == FieldsUndo.FIELDS || (!onlyFields && undo.isAboutState && first != undoAt)) {
                Object object = undo.changed(log.references[first], log.references[undoAt - 1]);
                all.computeIfAbsent(Objects.requireNonNullElse(object, undo), each -> new HashMap<>())
                        .computeIfAbsent(location(undo, log, first, undoAt), each -> new ArrayList<>(2))
                        .add(entry);
            }
            entry = new Entry(first, EntryStack.firstNumber(start));
        }
        return all;
    }

    private static @Nullable Object location(Undo undo, UndoLog log, int first, int undoAt) {
        if (undo == FieldsUndo.FIELDS) {
            log.takeNumber(); // The stamp, which follows the level.
            return log.takeNumber();
        }
        if (log.references[first] instanceof TableChange change) {
            return change.before.key();
        }
        if (undo == ArrayLog.ELEMENT) {
            return log.takeNumber();
        }
        return undo.key == 0 ? null : log.references[(undo.key > 0 ? first : undoAt) + undo.key];
    }

    private static boolean areReverted(List<Entry> entries, UndoLog log) {
        for (int i = 0; i < entries.size(); i++) {
            log.read(entries.get(i).endOfReferences, entries.get(i).endOfNumbers);
            if (!log.takeUndo().isReverted(log, /* isOldest= */ i == entries.size() - 1, /* isNewest= */ i == 0)) {
                return false;
            }
        }
        return true;
    }
}
