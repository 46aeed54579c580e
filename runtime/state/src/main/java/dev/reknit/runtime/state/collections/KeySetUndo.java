package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.UndoLog;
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
    private static final KeySetUndo REMOVING = new KeySetUndo();
    private static final KeySetUndo ADDING = new KeySetUndo();

    private KeySetUndo() {}

    /**
     * Logs that the key set was requested.
     *
     * @param added the value with which the set adds keys; null if it cannot add any
     * @param entries all entries of the map
     */
    static void asked(TrackedConcurrentHashMap<?, ?> map, @Nullable Object added, Object[] entries, UndoLog log) {
        log.begin(3, 0);
        log.put(entries);
        log.put(added);
        log.put(map);
        log.end(added == null ? REMOVING : ADDING);
    }

    @Override
    protected void undo(UndoLog log) {
        rollBack((TrackedConcurrentHashMap<?, ?>) Objects.requireNonNull(log.takeReference()), log);
    }

    @SuppressWarnings("unchecked") // The entries came from this map.
    private static <K, V> void rollBack(TrackedConcurrentHashMap<K, V> map, UndoLog log) {
        Object added = log.takeReference();
        Object[] entries = (Object[]) Objects.requireNonNull(log.takeReference());
        Set<Object> keys = new HashSet<>();
        for (Object each : entries) {
            Map.Entry<K, V> entry = (Map.Entry<K, V>) each;
            map.putIfAbsent(entry.getKey(), entry.getValue());
            keys.add(entry.getKey());
        }
        if (added != null) {
            map.entrySet().removeIf(each -> each.getValue() == added && !keys.contains(each.getKey()));
        }
    }

    /** Reports no change if the key set was only read, so that the whole map need not be saved. */
    @Override
    protected @Nullable Object changed(@Nullable Object first, @Nullable Object last) {
        Map<?, ?> map = (Map<?, ?>) Objects.requireNonNull(last);
        return this == REMOVING && hasAll(map, (Object[]) Objects.requireNonNull(first)) ? null : map;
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
}
