package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.KeyedTable;
import dev.reknit.runtime.state.Undo;
import dev.reknit.runtime.state.UndoLog;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The undo entries of a {@link TrackedTreeMap}. They are undone through the map's own methods, which do not log during
 * a rollback.
 */
@SuppressWarnings("NullAway") // null may be a key and a value
abstract class TreeMapUndo extends CollectionUndo {
    private static final Undo PRESENT = new Present();
    private static final Undo ABSENT = new Absent();
    private static final Undo ABSENT_FROM_VIEW = new Absent(); // The key may be out of range.
    private static final Undo CLEARED = new Cleared();

    /** Creates the object through which a map logs its keys. */
    static <K> OrderedContents<K> contents(TrackedTreeMap<K, ?> map) {
        return new OrderedContents<>(map) {
            @Override
            protected void save(K key, UndoLog log) {
                TreeMapUndo.save(map, key, map.stored(key), ABSENT, log);
            }

            @Override
            protected void saveAbsent(K key, UndoLog log) {
                TreeMapUndo.save(map, key, /* stored= */ null, ABSENT_FROM_VIEW, log);
            }

            @Override
            int size() {
                return map.size();
            }

            @Override
            KeyedTable newMutableKeys() {
                return TreeKeys.of(this, map.raw().navigableKeySet());
            }
        };
    }

    /** Logs a key's entry, or its absence. */
    private static <K> void save(
            TrackedTreeMap<K, ?> map, K key, Map.@Nullable Entry<K, ?> stored, Undo ifAbsent, UndoLog log) {
        if (stored == null) {
            log.beginEntry(2, 1);
            log.put(map);
            log.put(key);
            log.put((long) map.size());
            log.endChange(ifAbsent);
        } else {
            log.beginEntry(3, 0);
            log.put(map);
            log.put(stored.getKey());
            log.put(stored.getValue());
            log.endChange(PRESENT);
        }
    }

    /** Logs all entries, before the map is emptied. */
    static <K, V> void saveAll(TrackedTreeMap<K, V> map, TreeMap<K, V> copy, UndoLog log) {
        log.beginEntry(2, 0);
        log.put(map);
        log.put(copy);
        log.endChange(CLEARED);
    }

    @SuppressWarnings("unchecked")
    private static TrackedTreeMap<@Nullable Object, @Nullable Object> takeMap(UndoLog log) {
        return (TrackedTreeMap<@Nullable Object, @Nullable Object>) Objects.requireNonNull(log.takeReference());
    }

    @Override
    protected boolean hasCurrentValue() {
        return keyAt() != 0;
    }

    @Override
    protected long turn(@Nullable Object first, @Nullable Object last) {
        return ((TrackedTreeMap<?, ?>) Objects.requireNonNull(first)).contents.turn;
    }

    @Override
    public String toString() {
        return "an entry of a TreeMap";
    }

    private static final class Present extends TreeMapUndo {
        @Override
        protected @Nullable Object currentValue(UndoLog log) {
            Object old = log.takeReference();
            Object key = log.takeReference();
            TrackedTreeMap<@Nullable Object, @Nullable Object> map = takeMap(log);
            Object value = map.storedValue(key);
            return replaced(old, value != null || map.stored(key) != null, value);
        }

        @Override
        protected void undo(UndoLog log) {
            Object value = log.takeReference();
            Object key = log.takeReference();
            takeMap(log).put(key, value);
        }

        @Override
        protected int keyAt() {
            return 1; // The key is the second reference of the undo entry.
        }
    }

    private static final class Absent extends TreeMapUndo {
        @Override
        protected @Nullable Object currentValue(UndoLog log) {
            if (this == ABSENT_FROM_VIEW) {
                return null; // The comparator may reject the key.
            }
            Object key = log.takeReference();
            TrackedTreeMap<@Nullable Object, @Nullable Object> map = takeMap(log);
            Object value = map.storedValue(key);
            return inserted(value != null || map.stored(key) != null, value);
        }

        @Override
        protected @Nullable Undo repeatsAs() {
            return this == ABSENT ? this : null;
        }

        @Override
        protected void undo(UndoLog log) {
            long size = log.takeNumber();
            Object key = log.takeReference();
            TrackedTreeMap<@Nullable Object, @Nullable Object> map = takeMap(log);
            // Another thread may have removed another key, so the size decides only if the key may have been rejected.
            if (map.size() > size || (this == ABSENT && size > 0)) {
                map.remove(key);
            }
        }

        @Override
        protected int keyAt() {
            return 1; // The key is the second reference of the undo entry.
        }
    }

    private static final class Cleared extends TreeMapUndo {
        @SuppressWarnings("unchecked")
        @Override
        protected void undo(UndoLog log) {
            Object copy = Objects.requireNonNull(log.takeReference());
            TrackedTreeMap<@Nullable Object, @Nullable Object> map = takeMap(log);
            if (map.isEmpty()) { // Otherwise the map was not cleared, or is already restored.
                map.refill((TreeMap<@Nullable Object, @Nullable Object>) copy);
            }
        }
    }
}
