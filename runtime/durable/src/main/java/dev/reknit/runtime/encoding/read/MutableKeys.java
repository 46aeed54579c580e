package dev.reknit.runtime.encoding.read;

import dev.reknit.runtime.encoding.Saveable;
import dev.reknit.runtime.encoding.types.Serializers;
import dev.reknit.runtime.state.CopyRules;
import dev.reknit.runtime.state.collections.StoredKey;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;

/**
 * Finds the hash tables that a {@link GraphPatch} has left with a key in the wrong bucket. If another process removes a
 * key, changes it and adds it again at the same position, its record contains the changed key but no change of the
 * table, so the patch does not rehash the key. Guarded by the graph's lock.
 *
 * <p>The patch reports tables to {@link #add}, and calls {@link #beforeChange} to remember the hash code of each part
 * that it changes. After a series of patches, {@link #verify()} compares these hash codes. Only if one differs does it
 * look up keys, and it leaves each table at the first key of a class without such a difference. Nothing is repaired
 * here: a key that is not found makes the caller reload the graph.
 */
final class MutableKeys {
    private static final ClassValue<Boolean> HAS_HASH_CODE = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            try {
                return type.getMethod("hashCode").getDeclaringClass() != Object.class;
            } catch (NoSuchMethodException impossible) {
                throw new AssertionError(impossible);
            }
        }
    };

    /** The hash tables that may have mutable keys, by number. */
    private final Map<Long, Object> tables = new HashMap<>(0);

    /** The hash codes that the changed parts had before. */
    private final Map<Object, Integer> hashes = new IdentityHashMap<>(0);

    /** Whether a collection has changed that may be inside a key, which {@link #hashes} would not show. */
    private boolean mayHaveMoved;

    /** Returns whether a key keeps its place in a collection, whatever happens to its fields. */
    static boolean isFoundByIdentity(Object collection, Object key) {
        return !isSorted(collection) && !HAS_HASH_CODE.get(key.getClass());
    }

    private static boolean isSorted(Object collection) {
        return collection instanceof SortedMap || collection instanceof SortedSet;
    }

    /** Notes an object that is new or has changed. */
    void add(long number, Object object) {
        if ((object instanceof Map || object instanceof Set)
                && !isSorted(object)
                && ConstructedCollections.isPlain(Serializers.of(object))) {
            tables.put(number, object);
        }
    }

    void beforeChange(Object part) {
        if (!tables.isEmpty() && part instanceof Saveable && HAS_HASH_CODE.get(part.getClass())) {
            hashes.computeIfAbsent(part, MutableKeys::hash);
        }
    }

    /** Has the next {@link #verify()} check the keys of all classes, since a hash code may have changed unnoticed. */
    void verifyAllNext() {
        mayHaveMoved = true;
    }

    private static int hash(Object part) {
        try {
            return part.hashCode();
        } catch (RuntimeException | StackOverflowError notAKey) {
            return 0;
        }
    }

    /** Throws if a table no longer finds all its keys, which declines the patches since the last call. */
    void verify() {
        Set<Class<?>> classesWithNewHash = new HashSet<>(0);
        hashes.forEach((part, hash) -> {
            if (hash(part) != hash) {
                classesWithNewHash.add(part.getClass());
            }
        });
        hashes.clear();
        if (mayHaveMoved || !classesWithNewHash.isEmpty()) {
            tables.values().removeIf(each -> !verifyTable(each, classesWithNewHash));
        }
        mayHaveMoved = false;
    }

    /**
     * Throws if a table does not find a key. Returns whether to keep checking the table after later patches: false at
     * the first key whose hash cannot change, so that a table of strings costs nothing, unless the table is known to
     * have held other keys too.
     */
    private boolean verifyTable(Object table, Set<Class<?>> classesWithNewHash) {
        Set<?> keys = table instanceof Map<?, ?> map ? map.keySet() : (Set<?>) table;
        for (Object each : keys) {
            if (each != null && (CopyRules.isStable(each) || !HAS_HASH_CODE.get(each.getClass()))) {
                if (!StoredKey.hasHeldUnstableKey(table)) {
                    return false;
                } else if (mayHaveMoved) {
                    continue;
                }
            }
            if (each != null && !mayHaveMoved && !classesWithNewHash.contains(each.getClass())) {
                return true;
            }
            if (!keys.contains(each)) {
                throw PatchEntries.declined("a key whose hash code has changed");
            }
        }
        return !keys.isEmpty();
    }
}
