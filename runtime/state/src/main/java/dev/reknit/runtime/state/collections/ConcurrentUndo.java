package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.DigestSelection;
import dev.reknit.runtime.state.NewObjects;
import dev.reknit.runtime.state.Undo;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.UseLog;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Undoes a change to one key of a concurrent map, but only if the map still holds the value that the call wrote. Later
 * writes of other threads are kept.
 */
final class ConcurrentUndo extends Undo {
    private static final ConcurrentUndo INSTANCE = new ConcurrentUndo();

    /**
     * For a value that was computed from the old one. A later value may include it, so a repeated call would count
     * twice.
     */
    private static final ConcurrentUndo COMPUTED = new ConcurrentUndo();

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
            boolean isComputed,
            UndoLog log) {
        if (NewObjects.logs(map, log)) {
            log.beginEntry(4, 0);
            log.put(before);
            log.put(after);
            log.put(key);
            log.put(map);
            log.endChange(isComputed ? COMPUTED : INSTANCE);
        }
    }

    /** Excludes the entry from the hashes by which a replayed call is compared with the original. */
    @Override
    protected boolean isIn(DigestSelection which) {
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
    private <K, V> void rollBack(TrackedConcurrentHashMap<K, V> map, UndoLog log) {
        K key = (K) Objects.requireNonNull(log.takeReference());
        V after = (V) log.takeReference();
        V before = (V) log.takeReference();
        V restored = map.compute(key, (_, now) -> now == after ? before : now);
        if (this == COMPUTED && restored != before && restored != null && !NewObjects.isTemporary(map, log)) {
            UseLog.reportConflict(map, log);
        }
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

    @Override
    protected @Nullable Undo repeatsAs() {
        return INSTANCE;
    }

    /**
     * Merges a change that directly follows the older one. The removal of an old key keeps its own entry, with the key
     * object.
     */
    @Override
    protected boolean mergeInto(@Nullable Object[] references, int older, int newer) {
        // The references of an entry are: before, after, key, map, kind.
        boolean keepsKey = references[older] == null || (references[newer] != null && references[newer + 1] != null);
        if (!keepsKey || references[older + 1] != references[newer]) {
            return false;
        }
        references[older + 1] = references[newer + 1];
        references[older + 4] = this == COMPUTED ? this : references[older + 4];
        return true;
    }
}
