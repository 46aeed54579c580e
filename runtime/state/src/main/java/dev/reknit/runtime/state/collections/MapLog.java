package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.NewObjects;
import dev.reknit.runtime.state.TableLog;
import dev.reknit.runtime.state.TransientLog;
import dev.reknit.runtime.state.UndoLog;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The logging of a map or set that is not thread-safe: before a change, it logs the key's current mapping. Subclasses
 * provide the operations of the underlying JDK class, which log nothing. A map with <i>unstable</i> keys, whose hash
 * codes may change, is logged by its {@link #mutableKeys}, or copied whole.
 */
abstract class MapLog<K extends @Nullable Object, V extends @Nullable Object> extends MapContents<K, V> {
    MapLog() {}

    MapLog(MapLog<K, V> from) {
        super(from);
    }

    /** Removes an entry during a rollback. */
    void undoInsertion(@Nullable Object key) {
        remove(key);
    }

    /** Restores an entry during a rollback. */
    void restoreEntry(@Nullable K key, @Nullable V value) {
        put(key, value);
    }

    abstract boolean has(@Nullable Object key);

    abstract @Nullable V get(@Nullable Object key);

    abstract void put(@Nullable K key, @Nullable V value);

    abstract void remove(@Nullable Object key);

    /** Logs a key's mapping before an entry is created or its value is replaced. */
    final void saveValue(@Nullable Object key, UndoLog log) {
        if (hasUnstableKeys()) {
            saveUnstable(key, log);
        } else {
            save(key, /* removes= */ false, log);
        }
    }

    /** Logs a key's mapping, with the stored key object, before a change that may remove it. */
    final void saveEntry(@Nullable Object key, UndoLog log) {
        if (hasUnstableKeys()) {
            saveUnstable(key, log);
        } else {
            save(key, /* removes= */ true, log);
        }
    }

    private void saveUnstable(@Nullable Object key, UndoLog log) {
        if (mutableKeys != null) {
            if (hasUntrackedValues() && isOfLibrary()) {
                reachValue(get(key), log);
            }
            TableLog.save(mutableKeys, key, log);
        } else {
            copyWholeMap(log);
        }
        if (hasUntrackedValues()) {
            reportRead(get(key), log); // The mutator passes the old value to a function, or returns it.
        }
    }

    /**
     * Copies a key's value if necessary, before a function receives it. That may change an unstable key, so such a key
     * is saved now.
     */
    final void copyValueIfUntracked(@Nullable Object key, UndoLog log) {
        if (hasUnstableKeys()) {
            saveUnstable(key, log);
        } else if (hasUntrackedValues()) {
            reachValue(get(key), log);
        }
    }

    /** Copies a value for a rollback, if it is untracked. */
    private void reachValue(@Nullable V value, UndoLog log) {
        UndoLog.copyRead(isOfLibrary() || TransientLog.isUnsaved(collection()) ? collection() : null, value, log);
    }

    private void save(@Nullable Object key, boolean removes, UndoLog log) {
        if (!NewObjects.logs(collection(), log)) {
            copyValueIfUntracked(key, log);
            return;
        }
        V value = get(key);
        if (value == null && !has(key)) {
            MapUndo.logAbsent(this, key, log);
            return;
        }
        if (hasUntrackedValues()) {
            // The mutator returns the old value to its caller.
            reachValue(value, log);
        }
        MapUndo.logPresent(this, removes ? storedKey(key) : key, value, removes, log);
    }

    /** Returns the stored key object that equals the given key, or the given key if it is absent. */
    @Nullable
    Object storedKey(@Nullable Object key) {
        if (key == null) {
            return null;
        }
        StoredKey probe = new StoredKey(key);
        return has(probe) ? probe.found() : key;
    }

    /** Logs all entries before they are changed or removed. */
    final void saveAll(UndoLog log) {
        if (hasUnstableKeys()) {
            copyWholeMap(log);
        } else if (NewObjects.logs(collection(), log)) {
            MapUndo.logAll(this, keys(), values(), log);
        }
    }

    @Override
    void saveBeforeRemoval(@Nullable Object key, UndoLog log) {
        saveEntry(key, log);
    }

    @Override
    void saveBeforeSetValue(Map.Entry<K, V> entry, UndoLog log) {
        if (mutableKeys != null && hasUnstableKeys() && isAttached(entry)) {
            TableLog.save(mutableKeys, entry.getKey(), log);
        } else if (hasUnstableKeys()) {
            copyWholeMap(log);
        } else if (isAttached(entry)) {
            save(entry.getKey(), /* removes= */ false, log);
        } else {
            saveDetached(entry, log);
        }
    }

    /** Returns whether an entry object still belongs to the map, so that setting its value changes the map. */
    abstract boolean isAttached(Map.Entry<K, V> entry);

    /** Logs the value of an entry object that was removed from the map, before that value is set. */
    void saveDetached(Map.Entry<K, V> entry, UndoLog log) {
        MapUndo.logDetached(entry, entry.getValue(), log);
    }
}
