package dev.reknit.runtime.encoding.jdk;

import com.github.benmanes.caffeine.cache.Caffeine;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Kind;
import dev.reknit.runtime.encoding.stored.Shape;
import dev.reknit.runtime.encoding.types.StateReader;
import dev.reknit.runtime.encoding.types.StateWriter;
import dev.reknit.runtime.state.collections.ViewAccess;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.SequencedCollection;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * The serializers of views, such as {@link Collections#unmodifiableList}, which have no contents of their own. A view
 * is saved as a reference to its backing collection, so that it still reflects that collection after recovery.
 */
public final class Views extends Serializer {
    static final Map<Class<?>, Serializer> ALL = new HashMap<>();

    /** The samples for {@link #add}. They implement all interfaces of maps and sets that the factories require. */
    private static final TreeMap<Object, Object> MAP = new TreeMap<>();

    private static final TreeSet<Object> SET = new TreeSet<>();

    static {
        // General views come first, so that a more specific one wins if both have the same class.
        Views.<Collection<Object>>add("unmodifiableCollection", Collections::unmodifiableCollection, new ArrayList<>());
        Views.<List<Object>>add(
                "unmodifiableList", Collections::unmodifiableList, new ArrayList<>(), new LinkedList<>());
        Views.<Set<Object>>add("unmodifiableSet", Collections::unmodifiableSet, SET);
        Views.<SortedSet<Object>>add("unmodifiableSortedSet", Collections::unmodifiableSortedSet, SET);
        Views.<NavigableSet<Object>>add("unmodifiableNavigableSet", Collections::unmodifiableNavigableSet, SET);
        Views.<Map<Object, Object>>add("unmodifiableMap", Collections::unmodifiableMap, MAP);
        Views.<SortedMap<Object, Object>>add("unmodifiableSortedMap", Collections::unmodifiableSortedMap, MAP);
        Views.<NavigableMap<Object, Object>>add("unmodifiableNavigableMap", Collections::unmodifiableNavigableMap, MAP);
        Views.<Collection<Object>>add("synchronizedCollection", Collections::synchronizedCollection, new ArrayList<>());
        Views.<List<Object>>add(
                "synchronizedList", Collections::synchronizedList, new ArrayList<>(), new LinkedList<>());
        Views.<Set<Object>>add("synchronizedSet", Collections::synchronizedSet, SET);
        Views.<SortedSet<Object>>add("synchronizedSortedSet", Collections::synchronizedSortedSet, SET);
        Views.<NavigableSet<Object>>add("synchronizedNavigableSet", Collections::synchronizedNavigableSet, SET);
        Views.<Map<Object, Object>>add("synchronizedMap", Collections::synchronizedMap, MAP);
        Views.<SortedMap<Object, Object>>add("synchronizedSortedMap", Collections::synchronizedSortedMap, MAP);
        Views.<NavigableMap<Object, Object>>add("synchronizedNavigableMap", Collections::synchronizedNavigableMap, MAP);
        Views.<Map<Object, Boolean>>add("newSetFromMap", Collections::newSetFromMap, new HashMap<>());
        Views.<Deque<Object>>add("asLifoQueue", Collections::asLifoQueue, new ArrayDeque<>());
        // The empty sorted collections have their own classes, but behave as unmodifiable views.
        ALL.put(
                Collections.emptySortedSet().getClass(),
                ALL.get(Collections.unmodifiableNavigableSet(SET).getClass()));
        ALL.put(
                Collections.emptySortedMap().getClass(),
                ALL.get(Collections.unmodifiableNavigableMap(MAP).getClass()));
        ALL.put(KeySetSerializer.PLAIN.type(), KeySetSerializer.PLAIN);
        ALL.put(KeySetSerializer.TRACKED.type(), KeySetSerializer.TRACKED);
        Views.<SequencedCollection<Object>>add(
                "unmodifiableSequencedCollection", Collections::unmodifiableSequencedCollection, new ArrayList<>());
        Views.<SequencedSet<Object>>add("unmodifiableSequencedSet", Collections::unmodifiableSequencedSet, SET);
        Views.<SequencedMap<Object, Object>>add("unmodifiableSequencedMap", Collections::unmodifiableSequencedMap, MAP);
    }

    private final Function<StateReader, Object> make;

    private Views(Class<?> type, String name, Function<StateReader, Object> make) {
        super(type, List.of(shape(name)), Descriptor.of(Kind.BUILT_IN, List.of(shape(name))));
        this.make = make;
    }

    /** Returns a shape with one final ({@code =}) field, {@code of}, which holds the backing collection. */
    private static Shape shape(String name) {
        return Shape.parse(name + "\n=of Ljava/lang/Object;");
    }

    /**
     * Registers the views that a factory method of {@link Collections} creates. The method is applied to each sample to
     * find the classes of its results, which are not public.
     */
    @SafeVarargs
    private static <T> void add(String name, Function<T, Object> factory, T... samples) {
        Views serializer = new Views(
                factory.apply(samples[0]).getClass(),
                "java.util.Collections." + name,
                from -> factory.apply(Views.<T>takeBacking(from)));
        for (T each : samples) {
            ALL.put(factory.apply(each).getClass(), serializer);
        }
    }

    @SuppressWarnings("unchecked") // The decoder reports a backing collection of the wrong type.
    private static <T> T takeBacking(StateReader from) {
        Object backing = from.takeReference();
        if (backing == null) {
            throw from.damaged("a view of nothing");
        }
        return (T) backing;
    }

    @Override
    public void write(Object object, StateWriter to) {
        to.putReference(shown(object));
    }

    @Override
    public Object make(StateReader from) {
        return make.apply(from);
    }

    @Override
    public void refill(Object existing, StateReader from) {
        from.refill(shown(existing));
    }

    /** Returns the backing collection, which is the first field in the serialized form of a view, or its stand-in. */
    @Override
    public Object shown(Object view) {
        Object backing = ViewAccess.by(view).get(0);
        // The serialized form has only a proxy in place of a collection of List.of and the like.
        boolean isProxy = backing.getClass().getName().equals("java.util.CollSer");
        if (isProxy) {
            return Copies.BY_VIEW.computeIfAbsent(view, Copies::of);
        }
        // In place of a view of a random-access list, it has a new view of the same list each time.
        boolean mayBeNew = backing instanceof List && ALL.containsKey(backing.getClass());
        return mayBeNew ? Copies.BY_VIEW.computeIfAbsent(view, _ -> backing) : backing;
    }

    /**
     * Stands in for the collections of {@code List.of} and the like, which appear only as a {@code CollSer}. They never
     * change, so an equal collection serves as well. It stays the same object while an object table refers to it.
     */
    private static final class Copies {
        static final Map<Object, Object> BY_VIEW = Caffeine.newBuilder()
                .weakKeys()
                .weakValues()
                .executor(Runnable::run)
                .build()
                .asMap();

        static Object of(Object view) {
            if (view instanceof Map<?, ?> map) {
                return Map.copyOf(map);
            }
            return view instanceof Set<?> set
                    ? Set.copyOf(set)
                    : ((Collection<?>) view).stream().toList();
        }
    }
}
