package dev.reknit.runtime.state.collections;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Factories for tracked collections. They replace the JDK's factory methods in woven code, and select the linked
 * collections for the running Java version. Since Java 21, linked collections have methods whose types do not exist in
 * older versions. So they have a second tracked class, which code woven for an older version cannot name.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public final class NewCollections {
    private static final int JAVA_WITH_SEQUENCED = 21;
    private static final float LOAD = 0.75f;
    private static final MethodHandle MAP_CONVERTER = converterFor(TrackedLinkedHashMap.class);
    private static final MethodHandle SET_CONVERTER = converterFor(TrackedLinkedHashSet.class);

    private NewCollections() {}

    /** Returns the factory {@code of} of the {@code Sequenced} subclass, or the identity before Java 21. */
    private static MethodHandle converterFor(Class<?> tracked) {
        MethodType type = MethodType.methodType(tracked, tracked);
        if (Runtime.version().feature() < JAVA_WITH_SEQUENCED) {
            return MethodHandles.identity(tracked);
        }
        try {
            Class<?> sequenced =
                    Class.forName(tracked.getName().replace("Tracked", "Sequenced"), true, tracked.getClassLoader());
            return MethodHandles.lookup()
                    .findStatic(sequenced, "of", type.changeReturnType(sequenced))
                    .asType(type);
        } catch (ReflectiveOperationException impossible) {
            throw new AssertionError(impossible);
        }
    }

    /** Converts a newly created, unpublished map to the tracked class for the running Java version. */
    public static <K, V> TrackedLinkedHashMap<K, V> fitting(TrackedLinkedHashMap<K, V> created) {
        try {
            return (TrackedLinkedHashMap<K, V>) MAP_CONVERTER.invokeExact(created);
        } catch (Throwable failure) {
            throw unchecked(failure);
        }
    }

    /** Converts a newly created, unpublished set to the tracked class for the running Java version. */
    public static <E> TrackedLinkedHashSet<E> fitting(TrackedLinkedHashSet<E> created) {
        try {
            return (TrackedLinkedHashSet<E>) SET_CONVERTER.invokeExact(created);
        } catch (Throwable failure) {
            throw unchecked(failure);
        }
    }

    private static Error unchecked(Throwable failure) {
        if (failure instanceof RuntimeException exception) {
            throw exception;
        }
        return failure instanceof Error error ? error : new AssertionError(failure);
    }

    /** Replaces {@code new LinkedHashMap<>()}. */
    public static <K, V> LinkedHashMap<K, V> linkedHashMap() {
        return fitting(new TrackedLinkedHashMap<>());
    }

    /** Replaces {@code new LinkedHashSet<>()}. */
    public static <E> LinkedHashSet<E> linkedHashSet() {
        return fitting(new TrackedLinkedHashSet<>());
    }

    /** Replaces {@code HashMap.newHashMap} of Java 19. */
    public static <K, V> HashMap<K, V> newHashMap(int mappings) {
        return new TrackedHashMap<>(capacity(mappings, "mappings"));
    }

    /** Replaces {@code LinkedHashMap.newLinkedHashMap} of Java 19. */
    public static <K, V> LinkedHashMap<K, V> newLinkedHashMap(int mappings) {
        return fitting(new TrackedLinkedHashMap<>(capacity(mappings, "mappings")));
    }

    /** Replaces {@code HashSet.newHashSet} of Java 19. */
    public static <E> HashSet<E> newHashSet(int elements) {
        return new TrackedHashSet<>(capacity(elements, "elements"));
    }

    /** Replaces {@code LinkedHashSet.newLinkedHashSet} of Java 19. */
    public static <E> LinkedHashSet<E> newLinkedHashSet(int elements) {
        return fitting(new TrackedLinkedHashSet<>(capacity(elements, "elements")));
    }

    /** Returns a tracked set in place of one that {@code ConcurrentHashMap.newKeySet} has just created. */
    public static <E> Set<E> trackedKeySet(Set<E> created) {
        Set<E> tracked = new TrackedKeySet<>();
        tracked.addAll(created);
        return tracked;
    }

    private static int capacity(int expected, String what) {
        if (expected < 0) {
            throw new IllegalArgumentException("Negative number of " + what + ": " + expected);
        }
        return (int) Math.ceil(expected / (double) LOAD);
    }
}
