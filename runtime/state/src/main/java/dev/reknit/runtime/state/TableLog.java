package dev.reknit.runtime.state;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Logs the changes of a tracked map or set whose keys are tracked objects that may change, such as entities.
 *
 * <p><b>Idea.</b> Nothing is assumed about what {@code hashCode} or a comparator reads. A {@link TableChange} has the
 * {@linkplain KeyPlace place} of its key before and after the change. A rollback that finds the key at the second place
 * returns it to the first, which leaves the table as it was. Otherwise some key has changed meanwhile. The rollback
 * then continues on a {@link TableDraft}, which compares keys by identity, and refills the table once the keys are
 * restored. Only that case costs the size of the collection.
 *
 * <p>The collection is copied instead for a change that has no single place, such as {@code clear}, and once its
 * entries would outweigh a copy. It is also copied on any access if it has held an untracked object, which that copy
 * includes, and in a call that recovery may replay, whose stored hash depends on the copy.
 *
 * @hidden Internal; not part of the API.
 */
public final class TableLog {
    private TableLog() {}

    /** Notes a key or value that is inserted. */
    public static void note(KeyedTable table, @Nullable Object inserted) {
        if (inserted != null && CopyRules.isCopied(inserted) && !CopyRules.isRecordOfValues(inserted)) {
            table.holdsUntracked = true;
        }
    }

    /** Returns whether the running call logs single keys, so that reading needs no copy of the collection. */
    public static boolean logsKeys(KeyedTable table, UndoLog log) {
        return !table.holdsUntracked && TableChanges.mayLog(log);
    }

    /** Called before a change of the entry that the lookup of a key finds. {@link #changed} should follow. */
    public static void save(KeyedTable table, @Nullable Object key, UndoLog log) {
        save(table, key, placeToLog(table, key, log), log);
    }

    /**
     * Called before a change that reaches an entry without a lookup, as an iterator does. An unknown value is
     * {@link KeyPlace#NONE}.
     */
    public static void saveStored(KeyedTable table, @Nullable Object key, @Nullable Object value, UndoLog log) {
        KeyPlace place = placeToLog(table, key, log);
        boolean isFound = place != null
                && place.isPresent()
                && place.key() == key
                && (place.value() == value || !(table.collection() instanceof Map));
        save(table, key, isFound ? place : null, log);
    }

    /** Called when application code has run between {@link #save} and the change, and may have changed the key. */
    public static void confirm(KeyedTable table, @Nullable Object key, UndoLog log) {
        KeyPlace place = placeToLog(table, key, log);
        if (place == null || !log.tableChanges().isPending(table, place)) {
            copy(table, log);
        }
    }

    private static void save(KeyedTable table, @Nullable Object key, @Nullable KeyPlace place, UndoLog log) {
        if (place == null || !log.tableChanges().add(table, key, place, log)) {
            copy(table, log);
        }
    }

    private static @Nullable KeyPlace placeToLog(KeyedTable table, @Nullable Object key, UndoLog log) {
        return logsKeys(table, log) && !log.scopes().innermost().hasCopied(table.collection())
                ? table.tryLocate(key)
                : null;
    }

    /**
     * Called after the operation for which a key was saved, with the value that it has stored, or
     * {@link KeyPlace#NONE}.
     */
    public static void changed(KeyedTable table, @Nullable Object key, @Nullable Object stored, UndoLog log) {
        log.tableChanges().complete(table, key, stored, log);
    }

    /** Copies the whole collection, once for each scope. */
    public static void copy(KeyedTable table, UndoLog log) {
        log.tableChanges().copying(table, log);
        log.copy(table.collection());
    }
}
