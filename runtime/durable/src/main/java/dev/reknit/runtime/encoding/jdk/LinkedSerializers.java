package dev.reknit.runtime.encoding.jdk;

import dev.reknit.runtime.encoding.jdk.ElementsSerializer.Basis;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.state.collections.TableLength;
import dev.reknit.runtime.state.collections.TrackedLinkedHashMap;
import dev.reknit.runtime.state.collections.TrackedLinkedHashSet;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;

/**
 * The serializers of {@code LinkedHashMap} and {@code LinkedHashSet}. Since Java 21 they have methods whose types do
 * not exist in older versions, so each has a second tracked subclass that only Java 21 and later can load. Recovery
 * creates the newest available subclass, which works with code compiled for either version.
 */
final class LinkedSerializers {
    static final Map<Class<?>, Serializer> ALL = new HashMap<>();

    static final int JAVA_WITH_SEQUENCED = 21;

    static {
        MethodHandle map = newest(TrackedLinkedHashMap.class, int.class, float.class, boolean.class);
        add(
                LinkedHashMap.class,
                TrackedLinkedHashMap.class,
                EntriesSerializer.of(
                        map.type().returnType(),
                        LinkedHashMap.class.getName(),
                        new Basis<Map<?, ?>>("=byAccess Z", (it, to) -> to.putBoolean(isByAccess(it)), (from, size) ->
                                (Map<?, ?>) make(map, TableLength.capacity(size), 0.75f, from.takeBoolean()))));
        MethodHandle set = newest(TrackedLinkedHashSet.class, int.class);
        add(
                LinkedHashSet.class,
                TrackedLinkedHashSet.class,
                ElementsSerializer.of(
                        set.type().returnType(),
                        LinkedHashSet.class.getName(),
                        Basis.<Collection<?>>sized(size -> (Collection<?>) make(set, TableLength.capacity(size))),
                        /* comparesElements= */ true));
    }

    private LinkedSerializers() {}

    private static void add(Class<?> type, Class<?> tracked, Serializer serializer) {
        ALL.put(type, serializer);
        ALL.put(tracked, serializer);
        ALL.put(serializer.type(), serializer);
    }

    /** Returns the constructor of the newest tracked subclass that this JVM can load. */
    private static MethodHandle newest(Class<?> tracked, Class<?>... parameters) {
        try {
            Class<?> newest = Runtime.version().feature() < JAVA_WITH_SEQUENCED
                    ? tracked
                    : Class.forName(tracked.getName().replace("Tracked", "Sequenced"), true, tracked.getClassLoader());
            return MethodHandles.publicLookup().findConstructor(newest, MethodType.methodType(void.class, parameters));
        } catch (ReflectiveOperationException impossible) {
            throw new AssertionError(impossible);
        }
    }

    private static Object make(MethodHandle constructor, Object... arguments) {
        try {
            return constructor.invokeWithArguments(arguments);
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable impossible) {
            throw new AssertionError(impossible);
        }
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
