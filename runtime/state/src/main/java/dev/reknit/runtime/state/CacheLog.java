package dev.reknit.runtime.state;

import dev.reknit.runtime.state.codecs.CacheCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentMap;
import org.jspecify.annotations.Nullable;

/**
 * Lets a call pay only for its uses of the caches of Caffeine and Guava in its state. The copy of such a cache is
 * <i>deferred</i>. A method that concerns one key logs the change of that key, and any other use copies the cache. Each
 * undo log has one instance.
 */
final class CacheLog {
    /** Undoes an entry of the references {@code cache, key, old value, new value, recomputed}. An absent value is null. */
    static final Undo KEY = new KeyUndo();

    /** The methods that use only the key in their first argument. */
    private static final Set<String> KEYED = Set.of("get", "getIfPresent", "getUnchecked", "put", "invalidate");

    private static final Set<String> WITHOUT_ENTRIES = Set.of("size", "estimatedSize", "stats", "cleanUp");

    /** The number of changes after which a call copies its caches, so that a long loop needs bounded memory. */
    private static final int MAX_CHANGES = 1 << 12;

    /** The number of caches that one call defers. */
    private static final int MAX_DEFERRED = 32;

    private final UndoLog log;
    private final List<Deferred> deferred = new ArrayList<>(0);
    private int changes;

    private static final class Deferred {
        final Object cache;
        final @Nullable Object holder;
        final boolean isInTransientField;

        /** Whether the call has read an entry, from which it may compute the values that it puts. */
        boolean isRead;

        Deferred(Object cache, @Nullable Object holder, boolean isInTransientField) {
            this.cache = cache;
            this.holder = holder;
            this.isInTransientField = isInTransientField;
        }
    }

    CacheLog(UndoLog log) {
        this.log = log;
    }

    /** Returns whether an object is a cache whose copy can wait. The use barriers must see each of its uses. */
    boolean defers(Object object, @Nullable Object holder, boolean isInTransientField, CopyingScope scope) {
        if (object instanceof Map
                || changes >= MAX_CHANGES
                || !CacheCodec.covers(object.getClass())
                || !scope.reliesOnUseBarriers()
                || log.newObjects.mayBeReplayed()
                || scope.isCopiedByAnyEnclosing(object)
                || (!isInTransientField && isSaved(holder))) {
            return false;
        }
        return find(object) != null
                || (deferred.size() < MAX_DEFERRED && deferred.add(new Deferred(object, holder, isInTransientField)));
    }

    private static boolean isSaved(@Nullable Object holder) {
        return InstanceLock.isDurable(holder) || (holder instanceof Marked marked && marked.reknit$mark() != 0);
    }

    private @Nullable Deferred find(@Nullable Object cache) {
        for (int i = 0; i < deferred.size(); i++) {
            if (deferred.get(i).cache == cache) {
                return deferred.get(i);
            }
        }
        return null;
    }

    /**
     * Called before a method of an object. Returns the task to run after that method, or null unless the object is a
     * cache that this class deals with.
     */
    @Nullable
    Runnable using(@Nullable Object target, @Nullable Object key, String method) {
        Deferred found = find(target);
        LogScope scope = log.scopes().innermost();
        if (found == null || scope.hasCopied(found.cache)) {
            return null;
        } else if (WITHOUT_ENTRIES.contains(method)) {
            return () -> {};
        } else if (key == null
                || !KEYED.contains(method)
                || changes >= MAX_CHANGES
                || scope.isCopiedByAnyEnclosing(found.cache)) {
            copy(found);
            return null;
        }
        ConcurrentMap<Object, Object> map = Objects.requireNonNull(CacheCodec.mapOf(found.cache));
        Object old = map.get(key);
        if (old != null && found.isInTransientField) {
            scope.reachTransient(found.cache, old);
        } else {
            UndoLog.copyRead(found.cache, old, log);
        }
        boolean isRecomputed = found.isRead && method.equals("put");
        found.isRead |= method.startsWith("get");
        return () -> logChange(found.cache, key, old, map.get(key), isRecomputed);
    }

    private void logChange(Object cache, Object key, @Nullable Object old, @Nullable Object now, boolean isRecomputed) {
        if (now != old) {
            changes++;
            log.beginEntry(/* moreReferences= */ 5, /* moreNumbers= */ 0);
            log.put(cache);
            log.put(key);
            log.put(old);
            log.put(now);
            log.put(Boolean.valueOf(isRecomputed));
            log.endEntry(KEY);
        }
    }

    /** Called before other code receives an object. */
    void exposing(@Nullable Object object) {
        Deferred found = find(object);
        if (found != null) {
            copy(found);
        }
    }

    /** Copies all caches, and defers no further one, because a method has no use barriers. */
    void stopDeferring() {
        changes = MAX_CHANGES;
        deferred.forEach(this::copy);
    }

    private void copy(Deferred cache) {
        log.scopes().innermost().copyNow(cache.cache, cache.holder, cache.isInTransientField);
    }

    /** Drops all references, after the outermost scope. */
    void clear() {
        deferred.clear();
        changes = 0;
    }

    /** Restores a key unless another thread, or an eviction, has changed it since. Another value in place of a recomputed one is a conflict. */
    private static final class KeyUndo extends Undo {
        @Override
        protected void undo(UndoLog log) {
            boolean isRecomputed = Objects.equals(log.takeReference(), true);
            Object own = log.takeReference();
            Object old = log.takeReference();
            Object key = Objects.requireNonNull(log.takeReference());
            Object cache = Objects.requireNonNull(log.takeReference());
            if (!log.rollback().isOutsideState(cache)) {
                Object left = Objects.requireNonNull(CacheCodec.mapOf(cache))
                        .compute(key, (_, now) -> now == own ? old : now);
                if (isRecomputed && left != null && left != old) {
                    log.rollback().conflict(cache, /* place= */ null);
                }
            }
        }

        @Override
        protected boolean isAboutState() {
            return false; // No store has such a cache.
        }

        @Override
        protected boolean isIn(DigestSelection which) {
            return false;
        }

        @Override
        public String toString() {
            return "an entry of a cache";
        }
    }
}
