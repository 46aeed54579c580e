package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.Undo;
import dev.reknit.runtime.state.UndoLog;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The undo entries that a {@link MapLog} writes: a key was absent, a key had a value, or the map had these entries. The
 * references of an entry are read in reverse order, so the map is written last.
 */
abstract class MapUndo extends CollectionUndo {
    private static final MapUndo ABSENT = new Absent();
    private static final MapUndo PRESENT = new Present();
    private static final MapUndo REMOVED = new Present(); // Has the stored key object, so it repeats no PRESENT.
    private static final MapUndo ALL = new All();
    private static final Undo DETACHED = new Detached();

    private MapUndo() {}

    /** Logs that a key is absent. */
    static void logAbsent(MapLog<?, ?> map, @Nullable Object key, UndoLog log) {
        log.beginEntry(2, 0);
        log.put(key);
        log.put(map);
        log.endChange(ABSENT);
    }

    /** Logs a key's current value. */
    static void logPresent(
            MapLog<?, ?> map, @Nullable Object key, @Nullable Object value, boolean removes, UndoLog log) {
        log.beginEntry(3, 0);
        log.put(value);
        log.put(key);
        log.put(map);
        log.endChange(removes ? REMOVED : PRESENT);
    }

    /** Logs all entries of a map. */
    static void logAll(MapLog<?, ?> map, @Nullable Object[] keys, @Nullable Object[] values, UndoLog log) {
        log.beginEntry(3, 0);
        log.put(values);
        log.put(keys);
        log.put(map);
        log.endChange(ALL);
    }

    /** Logs the value of an entry that was removed from its map. */
    static void logDetached(Map.Entry<?, ?> entry, @Nullable Object value, UndoLog log) {
        log.beginEntry(2, 0);
        log.put(value);
        log.put(entry);
        log.endEntry(DETACHED);
    }

    abstract <K, V> void undo(MapLog<K, V> map, UndoLog log);

    @Override
    protected void undo(UndoLog log) {
        undo((MapLog<?, ?>) Objects.requireNonNull(log.takeReference()), log);
    }

    /** Returns true: the last reference of the undo entry stands for the map, and is not hashed as a value. */
    @Override
    protected boolean endsWithHolder() {
        return true;
    }

    /** Returns the changed collection, given the undo entry's first and last reference; this if unknown. */
    @Override
    protected @Nullable Object changed(@Nullable Object first, @Nullable Object last) {
        return last instanceof MapLog<?, ?> map ? map.collection() : this;
    }

    @Override
    protected int keyAt() {
        return -2; // The key is the second to last reference of the undo entry.
    }

    @Override
    protected boolean hasCurrentValue() {
        return keyAt() != 0;
    }

    @Override
    protected long turn(@Nullable Object first, @Nullable Object last) {
        return ((WriteTurn) Objects.requireNonNull(last)).turn;
    }

    @Override
    public String toString() {
        return "an entry of a map or set";
    }

    private static final class Absent extends MapUndo {
        @Override
        protected @Nullable Object currentValue(UndoLog log) {
            MapLog<?, ?> map = (MapLog<?, ?>) Objects.requireNonNull(log.takeReference());
            Object key = log.takeReference();
            Object value = map.get(key);
            return inserted(value != null || map.has(key), value);
        }

        @Override
        <K, V> void undo(MapLog<K, V> map, UndoLog log) {
            map.undoInsertion(log.takeReference());
        }

        @Override
        protected boolean isReverted(UndoLog log, boolean isOldest, boolean isNewest) {
            MapLog<?, ?> map = (MapLog<?, ?>) Objects.requireNonNull(log.takeReference());
            return !isNewest && !map.has(log.takeReference());
        }
    }

    @SuppressWarnings("unchecked") // The key and value came from this map.
    private static final class Present extends MapUndo {
        @Override
        protected @Nullable Object currentValue(UndoLog log) {
            MapLog<?, ?> map = (MapLog<?, ?>) Objects.requireNonNull(log.takeReference());
            Object key = log.takeReference();
            Object value = map.get(key);
            return replaced(log.takeReference(), value != null || map.has(key), value);
        }

        @Override
        protected @Nullable Undo repeatsAs() {
            return PRESENT;
        }

        @Override
        protected boolean mergeInto(@Nullable Object[] references, int older, int newer) {
            return this == PRESENT || references[older + 3] == REMOVED; // The kind follows value, key and map.
        }

        @Override
        <K, V> void undo(MapLog<K, V> map, UndoLog log) {
            K key = (K) log.takeReference();
            map.restoreEntry(key, (V) log.takeReference());
        }

        @Override
        protected boolean isReverted(UndoLog log, boolean isOldest, boolean isNewest) {
            MapLog<?, ?> map = (MapLog<?, ?>) Objects.requireNonNull(log.takeReference());
            Object key = log.takeReference();
            return !isOldest || (map.has(key) && map.get(key) == log.takeReference());
        }
    }

    @SuppressWarnings("unchecked") // The keys and values came from this map.
    private static final class All extends MapUndo {
        @Override
        <K, V> void undo(MapLog<K, V> map, UndoLog log) {
            @Nullable Object[] keys = (Object[]) Objects.requireNonNull(log.takeReference());
            @Nullable Object[] values = (Object[]) Objects.requireNonNull(log.takeReference());
            for (int i = 0; i < keys.length; i++) {
                map.put((K) keys[i], (V) values[i]);
            }
        }

        @Override
        protected int keyAt() {
            return 0; // No single key: the undo entry covers the whole map.
        }
    }

    private static final class Detached extends CollectionUndo {
        @Override
        @SuppressWarnings("unchecked") // The value came from this entry.
        protected void undo(UndoLog log) {
            Map.Entry<?, Object> entry = (Map.Entry<?, Object>) Objects.requireNonNull(log.takeReference());
            entry.setValue(log.takeReference());
        }

        /** Returns false: a removed entry belongs to no map, so a commit has nothing to save for it. */
        @Override
        protected boolean isAboutState() {
            return false;
        }

        @Override
        public String toString() {
            return "the value of an entry that was removed from its map";
        }
    }
}
