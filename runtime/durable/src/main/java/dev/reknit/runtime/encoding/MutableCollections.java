package dev.reknit.runtime.encoding;

import dev.reknit.runtime.encoding.ElementsSerializer.Basis;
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
import java.util.HashMap;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** The serializers of the JDK's mutable collections. One that has a tracked subclass is restored as that subclass. */
final class MutableCollections {
    static final Map<Class<?>, Serializer> ALL = new HashMap<>();

    private static final String COMPARATOR = "=comparator Ljava/util/Comparator;";

    static {
        list(java.util.ArrayList.class, TrackedArrayList.class, TrackedArrayList::new);
        list(java.util.LinkedList.class, TrackedLinkedList.class, any -> new TrackedLinkedList<>());
        list(java.util.ArrayDeque.class, TrackedArrayDeque.class, TrackedArrayDeque::new);
        list(
                java.util.concurrent.ConcurrentLinkedQueue.class,
                TrackedConcurrentLinkedQueue.class,
                any -> new TrackedConcurrentLinkedQueue<>());
        list(
                java.util.concurrent.CopyOnWriteArrayList.class,
                TrackedCopyOnWriteArrayList.class,
                any -> new TrackedCopyOnWriteArrayList<>());
        list(java.util.Vector.class, null, java.util.Vector::new);
        list(java.util.Stack.class, null, any -> new java.util.Stack<>());
        list(
                java.util.concurrent.ConcurrentLinkedDeque.class,
                null,
                any -> new java.util.concurrent.ConcurrentLinkedDeque<>());
        set(
                java.util.HashSet.class,
                TrackedHashSet.class,
                size -> size == 0 ? new TrackedHashSet<>() : new TrackedHashSet<>(TableLength.capacity(size)));
        set(
                java.util.concurrent.CopyOnWriteArraySet.class,
                TrackedCopyOnWriteArraySet.class,
                any -> new TrackedCopyOnWriteArraySet<>());
        map(
                java.util.HashMap.class,
                TrackedHashMap.class,
                size -> size == 0 ? new TrackedHashMap<>() : new TrackedHashMap<>(TableLength.capacity(size)));
        map(
                java.util.concurrent.ConcurrentHashMap.class,
                TrackedConcurrentHashMap.class,
                TrackedConcurrentHashMap::new);
        map(java.util.Hashtable.class, null, size -> new java.util.Hashtable<>(TableLength.capacity(size)));
        map(java.util.IdentityHashMap.class, null, java.util.IdentityHashMap::new);
    }

    static {
        sortedMap(java.util.TreeMap.class, TrackedTreeMap.class, TrackedTreeMap::new);
        sortedMap(
                java.util.concurrent.ConcurrentSkipListMap.class,
                null,
                java.util.concurrent.ConcurrentSkipListMap::new);
        sortedSet(java.util.TreeSet.class, TrackedTreeSet.class, TrackedTreeSet::new);
        sortedSet(
                java.util.concurrent.ConcurrentSkipListSet.class,
                null,
                java.util.concurrent.ConcurrentSkipListSet::new);
        add(
                java.util.PriorityQueue.class,
                TrackedPriorityQueue.class,
                ElementsSerializer.of(
                        "java.util.PriorityQueue",
                        new Basis<PriorityQueue<?>>(
                                COMPARATOR,
                                (queue, to) -> to.putReference(queue.comparator()),
                                (from, size) -> new TrackedPriorityQueue<>(Math.max(1, size), comparator(from))),
                        true));
    }

    private MutableCollections() {}

    private static void list(Class<?> type, @Nullable Class<?> tracked, IntFunction<Collection<?>> make) {
        add(type, tracked, ElementsSerializer.of(type.getName(), Basis.sized(make), false));
    }

    private static void set(Class<?> type, @Nullable Class<?> tracked, IntFunction<Collection<?>> make) {
        add(type, tracked, ElementsSerializer.of(type.getName(), Basis.sized(make), true));
    }

    private static void map(Class<?> type, @Nullable Class<?> tracked, IntFunction<Map<?, ?>> make) {
        add(type, tracked, EntriesSerializer.of(type.getName(), Basis.sized(make)));
    }

    private static void sortedMap(
            Class<?> type, @Nullable Class<?> tracked, Function<@Nullable Comparator<Object>, SortedMap<?, ?>> make) {
        add(
                type,
                tracked,
                EntriesSerializer.of(
                        type.getName(),
                        new Basis<SortedMap<?, ?>>(
                                COMPARATOR,
                                (map, to) -> to.putReference(map.comparator()),
                                (from, size) -> make.apply(comparator(from)))));
    }

    private static void sortedSet(
            Class<?> type, @Nullable Class<?> tracked, Function<@Nullable Comparator<Object>, SortedSet<?>> make) {
        add(
                type,
                tracked,
                ElementsSerializer.of(
                        type.getName(),
                        new Basis<SortedSet<?>>(
                                COMPARATOR,
                                (set, to) -> to.putReference(set.comparator()),
                                (from, size) -> make.apply(comparator(from))),
                        true));
    }

    @SuppressWarnings("unchecked") // The comparator was saved with the elements that it compares.
    private static @Nullable Comparator<Object> comparator(StateReader from) {
        return (@Nullable Comparator<Object>) from.takeReference();
    }

    private static void add(Class<?> type, @Nullable Class<?> tracked, Function<Class<?>, Serializer> serializer) {
        Serializer made = serializer.apply(tracked == null ? type : tracked);
        ALL.put(type, made);
        if (tracked != null) {
            ALL.put(tracked, made);
        }
    }
}
