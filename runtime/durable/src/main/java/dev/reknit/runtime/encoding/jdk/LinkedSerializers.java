package dev.reknit.runtime.encoding.jdk;

import dev.reknit.runtime.encoding.jdk.ElementsSerializer.Basis;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.state.collections.TableLength;
import dev.reknit.runtime.state.collections.TrackedLinkedHashMap;
import dev.reknit.runtime.state.collections.TrackedLinkedHashSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;

/** The serializers of {@code LinkedHashMap} and {@code LinkedHashSet}. */
final class LinkedSerializers {
    static final Map<Class<?>, Serializer> ALL = new HashMap<>();

    static {
        add(
                LinkedHashMap.class,
                EntriesSerializer.of(
                        TrackedLinkedHashMap.class,
                        LinkedHashMap.class.getName(),
                        new Basis<Map<?, ?>>(
                                "=byAccess Z",
                                (it, to) -> to.putBoolean(isByAccess(it)),
                                (from, size) -> new TrackedLinkedHashMap<>(
                                        TableLength.capacity(size), 0.75f, from.takeBoolean()))));
        add(
                LinkedHashSet.class,
                ElementsSerializer.of(
                        TrackedLinkedHashSet.class,
                        LinkedHashSet.class.getName(),
                        Basis.<Collection<?>>sized(size -> new TrackedLinkedHashSet<>(TableLength.capacity(size))),
                        /* comparesElements= */ true));
    }

    private LinkedSerializers() {}

    private static void add(Class<?> type, Serializer serializer) {
        ALL.put(type, serializer);
        ALL.put(serializer.type(), serializer);
    }

    /** Returns whether a map is access-ordered, which {@code LinkedHashMap} does not expose. */
    private static boolean isByAccess(Map<?, ?> map) {
        if (map instanceof TrackedLinkedHashMap<?, ?> tracked) {
            return tracked.byAccess;
        }
        // A clone has the same ordering mode: if it is access-ordered, a lookup moves the key to the end.
        @SuppressWarnings("unchecked")
        LinkedHashMap<Object, Object> copy = (LinkedHashMap<Object, Object>) ((LinkedHashMap<?, ?>) map).clone();
        copy.clear();
        copy.put(1, 1);
        copy.put(2, 2);
        Object accessed = copy.get(1);
        Iterator<Object> keys = copy.keySet().iterator();
        return accessed != null && keys.next().equals(2);
    }
}
