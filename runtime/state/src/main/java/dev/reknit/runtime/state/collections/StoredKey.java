package dev.reknit.runtime.state.collections;

import java.util.Collection;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import org.jspecify.annotations.Nullable;

/**
 * A probe that finds the key object stored in a hash table. It has the hash code of a given key, and remembers the
 * object that it was found equal to. A lookup costs as much as one by the key, except in a tree bin, which is searched
 * without using the keys' order.
 *
 * <p>For stores, this class also finds the stored keys of sorted collections, and decides which collections can be
 * saved key by key. One with unstable keys, whose hash code or order may change, cannot.
 *
 * @hidden Internal; not part of the API.
 */
public final class StoredKey {
    private final Object key;
    private @Nullable Object found;

    StoredKey(Object key) {
        this.key = key;
    }

    /** Returns the key object that a sorted or hashed map or set holds for a key that it contains. */
    @SuppressWarnings({"unchecked", "NullAway"}) // The collection has already compared this key, so the casts are safe.
    public static @Nullable Object in(Object collection, @Nullable Object key) {
        if (collection instanceof NavigableMap<?, ?> map) {
            return ((NavigableMap<Object, ?>) map).floorKey(key);
        } else if (collection instanceof NavigableSet<?> set) {
            return ((NavigableSet<Object>) set).floor(key);
        } else if (key == null) {
            return null;
        }
        StoredKey probe = new StoredKey(key);
        boolean found = collection instanceof Map<?, ?> map
                ? map.containsKey(probe)
                : ((Collection<?>) collection).contains(probe);
        return found ? probe.found : key;
    }

    /** Returns whether a collection logs each key that a call changes, so that a store can save it by key. */
    public static boolean isLogged(Object collection) {
        if (collection instanceof TrackedHashMap<?, ?> map) {
            return !map.table().hasUnstableKeys();
        } else if (collection instanceof TrackedHashSet<?> set) {
            return !set.table().hasUnstableKeys();
        } else if (collection instanceof TrackedTreeMap<?, ?> map) {
            return !map.contents.hasUnstableKeys();
        } else if (collection instanceof TrackedTreeSet<?> set) {
            return !set.contents.hasUnstableKeys();
        }
        return collection instanceof TrackedConcurrentHashMap || collection instanceof TrackedEnumMap;
    }

    /**
     * Returns whether a hash table is known to have held a key whose hash code may change. Concurrent and untracked
     * tables do not record that.
     */
    public static boolean hasHeldUnstableKey(Object table) {
        if (table instanceof TrackedLinkedHashMap<?, ?> map) {
            return map.chain.hasUnstableKeys();
        } else if (table instanceof TrackedLinkedHashSet<?> set) {
            return set.chain.hasUnstableKeys();
        }
        return (table instanceof TrackedHashMap || table instanceof TrackedHashSet) && !isLogged(table);
    }

    /** Returns the stored key that matched, or null if none has. */
    @Nullable
    Object found() {
        return found;
    }

    @Override
    public int hashCode() {
        return key.hashCode();
    }

    @Override
    @SuppressWarnings("EqualsWhichDoesntCheckParameterClass") // Delegates to the key's equals.
    public boolean equals(@Nullable Object stored) {
        if (stored == key || key.equals(stored)) {
            found = stored;
            return true;
        }
        return false;
    }
}
