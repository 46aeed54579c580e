package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.NewObjects;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.UseLog;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Saves the entries of a concurrent map when a scope requests its key set. The key set removes keys, and may add them,
 * without calling the map. Its class is final, so it can be neither replaced nor observed. A rollback therefore
 * restores missing entries, and removes the entries that the key set has added. Saving costs one iteration. Key sets
 * that were requested outside a scope are not covered.
 */
final class KeySetUndo extends CollectionUndo {
    private static final KeySetUndo REMOVE_ONLY_VIEW = new KeySetUndo();
    private static final KeySetUndo ADDING_VIEW = new KeySetUndo();

    private KeySetUndo() {}

    /**
     * Logs that the key set was requested.
     *
     * @param mappedValue the value with which the set adds keys; null if it cannot add any
     * @param entries all entries of the map
     */
    static void saveEntries(
            TrackedConcurrentHashMap<?, ?> map, @Nullable Object mappedValue, Object[] entries, UndoLog log) {
        UseLog.viewRequested(log);
        if (NewObjects.logs(map, log)) {
            log.beginEntry(3, 0);
            log.put(entries);
            log.put(mappedValue);
            log.put(map);
            log.endChange(mappedValue == null ? REMOVE_ONLY_VIEW : ADDING_VIEW);
        }
    }

    @Override
    protected void undo(UndoLog log) {
        if (UseLog.mayHaveWrittenView(log)) { // Otherwise other threads have removed the missing keys.
            rollBack((TrackedConcurrentHashMap<?, ?>) Objects.requireNonNull(log.takeReference()), log);
        }
    }

    @SuppressWarnings("unchecked") // The entries came from this map.
    private static <K, V> void rollBack(TrackedConcurrentHashMap<K, V> map, UndoLog log) {
        Object mappedValue = log.takeReference();
        Object[] entries = (Object[]) Objects.requireNonNull(log.takeReference());
        Set<Object> keys = new HashSet<>();
        for (Object each : entries) {
            Map.Entry<K, V> entry = (Map.Entry<K, V>) each;
            map.putIfAbsent(entry.getKey(), entry.getValue());
            keys.add(entry.getKey());
        }
        if (mappedValue != null) {
            map.entrySet().removeIf(each -> each.getValue() == mappedValue && !keys.contains(each.getKey()));
        }
    }

    /**
     * Returns the map for a commit to save, or null if the key set was only read. The arguments are the first and last
     * reference of the undo entry: the saved entries and the map.
     */
    @Override
    protected @Nullable Object changed(@Nullable Object first, @Nullable Object last) {
        Map<?, ?> map = (Map<?, ?>) Objects.requireNonNull(last);
        return this == REMOVE_ONLY_VIEW && hasAll(map, (Object[]) Objects.requireNonNull(first)) ? null : map;
    }

    private static boolean hasAll(Map<?, ?> map, Object[] entries) {
        for (Object each : entries) {
            if (!map.containsKey(((Map.Entry<?, ?>) each).getKey())) {
                return false;
            }
        }
        return true;
    }

    @Override
    public String toString() {
        return "the keys of a concurrent map";
    }

    @Override
    protected boolean commutes() {
        return true;
    }
}
