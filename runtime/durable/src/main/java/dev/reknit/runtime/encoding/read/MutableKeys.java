package dev.reknit.runtime.encoding.read;

import dev.reknit.runtime.encoding.types.Saveable;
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
 * look up keys.
 *
 * <p>To save time, the search assumes that the keys of a table have one class: it leaves a table at the first key whose
 * class has no changed hash code. It can therefore miss a key among those of other classes, unless {@link
 * #verifyAllNext} was called. Nothing is repaired here: a key that is not found makes the caller reload the graph.
 */
final class MutableKeys {
    private static final ClassValue<Boolean> HAS_HASH_CODE = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            try {
                return type.getMethod("hashCode").getDeclaringClass() != Object.class;
            } catch (NoSuchMethodException unregistered) {
                return true; // A native image hides an overriding method that has no metadata.
            }
        }
    };

    /** The hash tables that may have mutable keys, by number. */
    private final Map<Long, Object> tables = new HashMap<>(0);

    /** The hash codes that the changed parts had before. */
    private final Map<Object, Integer> hashes = new IdentityHashMap<>(0);

    /** Set until the next {@link #verify()} if a collection has changed that may be inside a key. */
    private boolean verifiesAllKeys;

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
        verifiesAllKeys = true;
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
        if (verifiesAllKeys || !classesWithNewHash.isEmpty()) {
            // The check throws at a lost key. Otherwise its result only says whether the table stays in the map.
            tables.values().removeIf(each -> !verifyTable(each, classesWithNewHash));
        }
        verifiesAllKeys = false;
    }

    /** Throws if a table does not find a key. Returns whether to check the table again after later patches. */
    private boolean verifyTable(Object table, Set<Class<?>> classesWithNewHash) {
        Set<?> keys = table instanceof Map<?, ?> map ? map.keySet() : (Set<?>) table;
        for (Object each : keys) {
            boolean isStable = each != null && hasStableHash(each);
            if (isStable && !StoredKey.hasHeldUnstableKey(table)) {
                return false; // The table is taken to have only such keys, so that a table of strings costs nothing.
            }
            if (each != null && !verifiesAllKeys && !classesWithNewHash.contains(each.getClass())) {
                return true; // The other keys are taken to have the same class.
            }
            boolean needsLookup = !(isStable && verifiesAllKeys);
            if (needsLookup && !keys.contains(each)) {
                throw PatchEntries.declined("a key whose hash code has changed");
            }
        }
        return !keys.isEmpty(); // An empty table is reported to add() again when it changes.
    }

    private static boolean hasStableHash(Object key) {
        return CopyRules.isStable(key) || !HAS_HASH_CODE.get(key.getClass());
    }
}
