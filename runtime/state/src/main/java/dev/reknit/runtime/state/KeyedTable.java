package dev.reknit.runtime.state;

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
 */
public abstract class KeyedTable {
    private boolean holdsUntracked;

    /** Creates the instance for a collection that has had no keys so far. */
    protected KeyedTable() {}

    /** Returns the map or set. */
    protected abstract Marked collection();

    /** Looks a key up, and changes nothing. Returns null if no {@link KeyPlace} can describe its place. */
    protected abstract @Nullable KeyPlace locate(@Nullable Object key);

    /** Returns a key to an earlier place. Returns false, and changes nothing, if that place cannot be found. */
    protected abstract boolean restore(KeyPlace place);

    /** Notes a key or value that is inserted. */
    public final void note(@Nullable Object inserted) {
        if (inserted != null && CopyRules.isCopied(inserted) && !CopyRules.isRecordOfValues(inserted)) {
            holdsUntracked = true;
        }
    }

    /** Returns whether the running call logs single keys, so that reading needs no copy of the collection. */
    public final boolean logsKeys(UndoLog log) {
        return !holdsUntracked && TableChanges.mayLog(log);
    }

    /** Called before a change of the entry that the lookup of a key finds. {@link #changed} should follow. */
    public final void save(@Nullable Object key, UndoLog log) {
        save(key, placeToLog(key, log), log);
    }

    /** Called before a change that reaches an entry without a lookup, as an iterator does. */
    public final void saveStored(@Nullable Object key, @Nullable Object value, UndoLog log) {
        KeyPlace place = placeToLog(key, log);
        boolean isFound = place != null && place.isPresent() && place.key() == key && place.value() == value;
        save(key, isFound ? place : null, log);
    }

    /** Called when application code has run between {@link #save} and the change, and may have changed the key. */
    public final void confirm(@Nullable Object key, UndoLog log) {
        KeyPlace place = placeToLog(key, log);
        if (place == null || !log.tableChanges().isPending(this, place)) {
            copy(log);
        }
    }

    private void save(@Nullable Object key, @Nullable KeyPlace place, UndoLog log) {
        if (place == null || !log.tableChanges().add(this, key, place, log)) {
            copy(log);
        }
    }

    private @Nullable KeyPlace placeToLog(@Nullable Object key, UndoLog log) {
        return logsKeys(log) && !log.scopes().innermost().hasCopied(collection()) ? tryLocate(key) : null;
    }

    /** Called after the operation for which a key was saved, whether or not that has changed anything. */
    public final void changed(@Nullable Object key, UndoLog log) {
        log.tableChanges().complete(this, key, log);
    }

    /** Copies the whole collection, once for each scope. */
    public final void copy(UndoLog log) {
        log.tableChanges().copying(this, log);
        log.copy(collection());
    }

    /** Returns null if the key is rejected, or cannot be hashed or compared in its current state. */
    final @Nullable KeyPlace tryLocate(@Nullable Object key) {
        try {
            return locate(key);
        } catch (RuntimeException rejected) {
            return null;
        }
    }

    /** Returns the number of keys. */
    protected abstract int size();

    /** Returns whether the place of a key is given by its neighbours, and not by its hash code. */
    protected boolean isSorted() {
        return false;
    }
}
