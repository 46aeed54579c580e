package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.Digested;
import dev.reknit.runtime.state.Undo;
import dev.reknit.runtime.state.UndoLog;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Undoes a change to one key of a concurrent map, but only if the map still holds the value that the call wrote. Later
 * writes of other threads are kept.
 */
final class ConcurrentUndo extends Undo {
    private static final ConcurrentUndo INSTANCE = new ConcurrentUndo();

    private ConcurrentUndo() {}

    /**
     * Logs a change that is about to be made.
     *
     * @param before the old value; null if the key is absent
     * @param after the new value; null for a removal
     */
    static void saveBeforeChange(
            TrackedConcurrentHashMap<?, ?> map,
            @Nullable Object key,
            @Nullable Object before,
            @Nullable Object after,
            UndoLog log) {
        log.begin(4, 0);
        log.put(before);
        log.put(after);
        log.put(key);
        log.put(map);
        log.end(INSTANCE);
    }

    /** Excludes the entry from the hashes by which a replayed call is compared with the original. */
    @Override
    protected boolean isIn(Digested which) {
        return false;
    }

    @Override
    protected void undo(UndoLog log) {
        rollBack((TrackedConcurrentHashMap<?, ?>) Objects.requireNonNull(log.takeReference()), log);
    }

    @Override
    protected boolean isReverted(UndoLog log, boolean isOldest, boolean isNewest) {
        Map<?, ?> map = (Map<?, ?>) Objects.requireNonNull(log.takeReference());
        Object key = log.takeReference();
        boolean removes = log.takeReference() == null;
        boolean wasAbsent = log.takeReference() == null;
        return (!isOldest || wasAbsent) && (!isNewest || (removes && !map.containsKey(key)));
    }

    @SuppressWarnings("unchecked") // The entries came from this map.
    private static <K, V> void rollBack(TrackedConcurrentHashMap<K, V> map, UndoLog log) {
        K key = (K) Objects.requireNonNull(log.takeReference());
        V after = (V) log.takeReference();
        V before = (V) log.takeReference();
        map.compute(key, (same, now) -> now == after ? before : now);
    }

    /** Returns the changed map, which is the last reference of the undo entry. */
    @Override
    protected @Nullable Object changed(@Nullable Object first, @Nullable Object last) {
        return last;
    }

    @Override
    protected int keyAt() {
        return -2; // The key is the second to last reference of the undo entry.
    }

    @Override
    public String toString() {
        return "an entry of a concurrent map";
    }
}
