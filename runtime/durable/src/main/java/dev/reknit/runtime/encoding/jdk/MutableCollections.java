package dev.reknit.runtime.encoding.jdk;

import dev.reknit.runtime.encoding.jdk.ElementsSerializer.Basis;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.types.StateReader;
import dev.reknit.runtime.state.collections.TableLength;
import dev.reknit.runtime.state.collections.TrackedArrayDeque;
import dev.reknit.runtime.state.collections.TrackedArrayList;
import dev.reknit.runtime.state.collections.TrackedConcurrentHashMap;
import dev.reknit.runtime.state.collections.TrackedConcurrentLinkedQueue;
import dev.reknit.runtime.state.collections.TrackedCopyOnWriteArrayList;
import dev.reknit.runtime.state.collections.TrackedCopyOnWriteArraySet;
import dev.reknit.runtime.state.collections.TrackedHashMap;
import dev.reknit.runtime.state.collections.TrackedHashSet;
import dev.reknit.runtime.state.collections.TrackedLinkedList;
import dev.reknit.runtime.state.collections.TrackedPriorityQueue;
import dev.reknit.runtime.state.collections.TrackedTreeMap;
import dev.reknit.runtime.state.collections.TrackedTreeSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The serializers of the JDK's mutable collections. A collection that has a tracked subclass is restored as that
 * subclass.
 */
final class MutableCollections {
    private static final String COMPARATOR = "=comparator Ljava/util/Comparator;";

    private MutableCollections() {}

    /** Creates the serializer for the name of a JDK class; null if it is none of these collections. */
    static @Nullable Serializer create(String name) {
        return switch (name) {
            case "java.util.ArrayList" -> list("java.util.ArrayList", TrackedArrayList.class, TrackedArrayList::new);
            case "java.util.LinkedList" ->
                list("java.util.LinkedList", TrackedLinkedList.class, _ -> new TrackedLinkedList<>());
            case "java.util.ArrayDeque" ->
                list("java.util.ArrayDeque", TrackedArrayDeque.class, TrackedArrayDeque::new);
            case "java.util.concurrent.ConcurrentLinkedQueue" ->
                list(
                        "java.util.concurrent.ConcurrentLinkedQueue",
                        TrackedConcurrentLinkedQueue.class,
                        _ -> new TrackedConcurrentLinkedQueue<>());
            case "java.util.concurrent.CopyOnWriteArrayList" ->
                list(
                        "java.util.concurrent.CopyOnWriteArrayList",
                        TrackedCopyOnWriteArrayList.class,
                        _ -> new TrackedCopyOnWriteArrayList<>());
            case "java.util.Vector" -> list("java.util.Vector", java.util.Vector.class, java.util.Vector::new);
            case "java.util.Stack" -> list("java.util.Stack", java.util.Stack.class, _ -> new java.util.Stack<>());
            case "java.util.concurrent.ConcurrentLinkedDeque" ->
                list(
                        "java.util.concurrent.ConcurrentLinkedDeque",
                        java.util.concurrent.ConcurrentLinkedDeque.class,
                        _ -> new java.util.concurrent.ConcurrentLinkedDeque<>());
            case "java.util.HashSet" ->
                set(
                        "java.util.HashSet",
                        TrackedHashSet.class,
                        size -> size == 0 ? new TrackedHashSet<>() : new TrackedHashSet<>(TableLength.capacity(size)));
            case "java.util.concurrent.CopyOnWriteArraySet" ->
                set(
                        "java.util.concurrent.CopyOnWriteArraySet",
                        TrackedCopyOnWriteArraySet.class,
                        _ -> new TrackedCopyOnWriteArraySet<>());
            case "java.util.HashMap" ->
                map(
                        "java.util.HashMap",
                        TrackedHashMap.class,
                        size -> size == 0 ? new TrackedHashMap<>() : new TrackedHashMap<>(TableLength.capacity(size)));
            case "java.util.concurrent.ConcurrentHashMap" ->
                map(
                        "java.util.concurrent.ConcurrentHashMap",
                        TrackedConcurrentHashMap.class,
                        TrackedConcurrentHashMap::new);
            case "java.util.Hashtable" ->
                map(
                        "java.util.Hashtable",
                        java.util.Hashtable.class,
                        size -> new java.util.Hashtable<>(TableLength.capacity(size)));
            case "java.util.IdentityHashMap" ->
                map("java.util.IdentityHashMap", java.util.IdentityHashMap.class, java.util.IdentityHashMap::new);
            case "java.util.TreeMap" -> sortedMap("java.util.TreeMap", TrackedTreeMap.class, TrackedTreeMap::new);
            case "java.util.concurrent.ConcurrentSkipListMap" ->
                sortedMap(
                        "java.util.concurrent.ConcurrentSkipListMap",
                        java.util.concurrent.ConcurrentSkipListMap.class,
                        java.util.concurrent.ConcurrentSkipListMap::new);
            case "java.util.TreeSet" -> sortedSet("java.util.TreeSet", TrackedTreeSet.class, TrackedTreeSet::new);
            case "java.util.concurrent.ConcurrentSkipListSet" ->
                sortedSet(
                        "java.util.concurrent.ConcurrentSkipListSet",
                        java.util.concurrent.ConcurrentSkipListSet.class,
                        java.util.concurrent.ConcurrentSkipListSet::new);
            case "java.util.PriorityQueue" ->
                ElementsSerializer.of(
                        TrackedPriorityQueue.class,
                        "java.util.PriorityQueue",
                        new Basis<PriorityQueue<?>>(
                                COMPARATOR,
                                (queue, to) -> to.putComparator(queue, queue.comparator()),
                                (from, size) -> new TrackedPriorityQueue<>(Math.max(1, size), comparator(from))),
                        /* comparesElements= */ true);
            default -> null;
        };
    }

    private static Serializer list(String name, Class<?> type, IntFunction<Collection<?>> make) {
        return ElementsSerializer.of(type, name, Basis.sized(make), /* comparesElements= */ false);
    }

    private static Serializer set(String name, Class<?> type, IntFunction<Collection<?>> make) {
        return ElementsSerializer.of(type, name, Basis.sized(make), /* comparesElements= */ true);
    }

    private static Serializer map(String name, Class<?> type, IntFunction<Map<?, ?>> make) {
        return EntriesSerializer.of(type, name, Basis.sized(make));
    }

    private static Serializer sortedMap(
            String name, Class<?> type, Function<@Nullable Comparator<Object>, SortedMap<?, ?>> make) {
        Basis<SortedMap<?, ?>> basis = new Basis<>(
                COMPARATOR,
                (map, to) -> to.putComparator(map, map.comparator()),
                (from, size) -> make.apply(comparator(from)));
        return EntriesSerializer.of(type, name, basis);
    }

    private static Serializer sortedSet(
            String name, Class<?> type, Function<@Nullable Comparator<Object>, SortedSet<?>> make) {
        Basis<SortedSet<?>> basis = new Basis<>(
                COMPARATOR,
                (set, to) -> to.putComparator(set, set.comparator()),
                (from, size) -> make.apply(comparator(from)));
        return ElementsSerializer.of(type, name, basis, /* comparesElements= */ true);
    }

    @SuppressWarnings("unchecked") // The comparator was saved with the elements that it compares.
    static @Nullable Comparator<Object> comparator(StateReader from) {
        return (@Nullable Comparator<Object>) from.takeReference();
    }
}
