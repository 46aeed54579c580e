package dev.reknit.workflow.internal.values;

import dev.reknit.runtime.encoding.types.Saveable;
import dev.reknit.runtime.state.collections.TrackedKeySet;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Hashtable;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the hash tables of one value by linked ones while the value is encoded, so that each copy iterates in the
 * recorded order. A table that is rebuilt would have the order of its process: the hash codes of enum constants differ
 * between processes, and {@code Set.of} and {@code Map.of} begin their iteration at a random place.
 *
 * <p>Concurrent, synchronized and identity tables are <em>unlinked</em>: unlike {@code HashMap} and {@code HashSet},
 * they have no linked subclass. Such a table keeps its class if its order is the same in every process, or if a
 * declared type may need that class.
 */
final class TableOrder implements UnaryOperator<Object> {
    private static final Pattern UNLINKED_TYPES =
            Pattern.compile("java\\.util\\.(concurrent\\.Concurrent(Hash)?Map|Hashtable|Dictionary|IdentityHashMap)");

    private static final ClassValue<Boolean> DECLARES_UNLINKED = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return Failures.fields(type).stream()
                    .anyMatch(each -> namesUnlinked(each.getGenericType().getTypeName()));
        }
    };

    /** Whether unlinked tables keep their class. It turns true at the first object whose fields declare one. */
    private boolean keepsUnlinked;

    // What the value has contained so far: a table of several keys, a Java record, and a table whose order is lost.
    private boolean hasTable;
    private boolean hasRecord;
    private boolean hasUnorderedTable;

    /** Takes whether the value's declared type names an unlinked table, so that such tables must keep their class. */
    TableOrder(boolean keepsUnlinked) {
        this.keepsUnlinked = keepsUnlinked;
    }

    static boolean namesUnlinked(String typeName) {
        return UNLINKED_TYPES.matcher(typeName).find();
    }

    /** Returns the object to write. Each object is passed before the objects that it refers to. */
    @Override
    public Object apply(Object object) {
        Collection<?> keys = keysOf(object);
        if (keys == null) {
            hasRecord |= object instanceof Record;
            keepsUnlinked |= !object.getClass().isArray() && DECLARES_UNLINKED.get(object.getClass());
            return object;
        }
        if (keys.size() < 2) {
            return object;
        }
        hasTable = true;
        if (isJdkImmutable(object)) {
            return object instanceof Map<?, ?> map
                    ? Collections.unmodifiableMap(new LinkedHashMap<>(map))
                    : Collections.unmodifiableSet(new LinkedHashSet<>(keys));
        }
        if (isLinked(object)) {
            return object;
        }
        boolean isUnlinked = !(object instanceof HashMap<?, ?> || object instanceof HashSet<?>);
        if (isUnlinked && !dependsOnProcess(object, keys)) {
            return object;
        }
        Object linked = object instanceof Map<?, ?> map ? new LinkedHashMap<>(map) : new LinkedHashSet<>(keys);
        // The copy is smaller if an identity map has keys that are equal.
        boolean mustKeepClass = isUnlinked
                && (keepsUnlinked || Objects.requireNonNull(keysOf(linked)).size() != keys.size());
        if (mustKeepClass) {
            hasUnorderedTable = true;
            return object;
        }
        return linked;
    }

    /** Returns whether a decoded copy may lose an order: a table stayed unlinked, or a Java record may copy one. */
    boolean mayBeLost() {
        return hasUnorderedTable || (hasTable && hasRecord);
    }

    /** Returns whether an object of a copy is a table whose order differs between processes. */
    static boolean isUnordered(Object object) {
        Collection<?> keys = keysOf(object);
        return keys != null && keys.size() > 1 && !isLinked(object) && dependsOnProcess(object, keys);
    }

    /** Returns whether an object is a hash table without an order of its own. */
    static boolean isHashed(Object object) {
        return keysOf(object) != null && !isLinked(object);
    }

    /** Returns the keys of a hash table of the JDK, or of its tracked subclass; null for any other object. */
    private static @Nullable Collection<?> keysOf(Object object) {
        if (object instanceof Saveable) { // A woven subclass, whose own fields a linked copy would lose.
            return null;
        }
        if (object instanceof Map<?, ?> map) {
            boolean hashed = map instanceof HashMap<?, ?>
                    || map instanceof ConcurrentHashMap<?, ?>
                    || map instanceof Hashtable<?, ?>
                    || map instanceof IdentityHashMap<?, ?>;
            return hashed || isJdkImmutable(map) ? map.keySet() : null;
        }
        return object instanceof Set<?> set
                        && (set instanceof HashSet<?>
                                || set instanceof ConcurrentHashMap.KeySetView<?, ?>
                                || set instanceof TrackedKeySet<?>
                                || isJdkImmutable(set))
                ? set
                : null;
    }

    private static boolean isLinked(Object table) {
        return table instanceof LinkedHashMap<?, ?> || table instanceof LinkedHashSet<?>;
    }

    /** Returns whether an object is a result of {@code Set.of}, {@code Map.of} or {@code List.of}. */
    static boolean isJdkImmutable(Object object) {
        return object.getClass().getEnclosingClass() == Set.of().getClass().getEnclosingClass();
    }

    /** Returns whether the order may differ between processes. The listed types of key have fixed hash codes. */
    private static boolean dependsOnProcess(Object table, Collection<?> keys) {
        return isJdkImmutable(table)
                || table instanceof IdentityHashMap<?, ?>
                || !keys.stream().allMatch(each -> each instanceof String || each instanceof UUID || isIntegral(each));
    }

    private static boolean isIntegral(@Nullable Object key) {
        return key instanceof Integer || key instanceof Long || key instanceof Character;
    }
}
