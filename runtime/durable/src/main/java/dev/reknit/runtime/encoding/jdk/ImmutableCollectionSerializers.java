package dev.reknit.runtime.encoding.jdk;

import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.Contents;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Kind;
import dev.reknit.runtime.encoding.stored.Shape;
import dev.reknit.runtime.encoding.types.StateReader;
import dev.reknit.runtime.encoding.types.StateWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.Function;

/**
 * The serializers of the JDK's immutable and fixed-size collections, which receive their contents when they are
 * created.
 */
public final class ImmutableCollectionSerializers extends Serializer {
    static final Map<Class<?>, Serializer> ALL = new HashMap<>();

    /** The serializers for data that was written before {@link Views} existed. */
    static final List<Serializer> FORMER = new ArrayList<>();

    static {
        // Arguments: the stored name, a factory, and a sample of each private JDK class that the name stands for.
        elements(
                "java.util.List.of",
                ImmutableCollectionSerializers::list,
                List.of(1),
                List.of(1, 2, 3),
                List.of(1, 2, 3).subList(1, 2),
                Collections.nCopies(1, 1));
        sets("java.util.Set.of", Set::copyOf, Set.of(1), Set.of(1, 2, 3));
        elements(Descriptor.AS_LIST, all -> Arrays.asList(all.toArray()), Arrays.asList(1));
        single("java.util.Collections.singleton", Collections::singleton, Collections.singleton(1));
        single("java.util.Collections.singletonList", Collections::singletonList, Collections.singletonList(1));
        entries("java.util.Map.of", all -> Map.copyOf(all), Map.of(1, 1), Map.of(1, 1, 2, 2));
        singleEntry("java.util.Collections.singletonMap", Collections::singletonMap, Collections.singletonMap(1, 1));
        former("unmodifiableCollection", Contents.ELEMENTS, from -> Collections.unmodifiableCollection(takeAll(from)));
        former("unmodifiableList", Contents.ELEMENTS, from -> Collections.unmodifiableList(takeAll(from)));
        former("unmodifiableSet", Contents.ELEMENTS, from -> {
            List<Object> all = takeAll(from);
            from.finishParts(); // Loads the keys completely before they are hashed.
            return Collections.unmodifiableSet(new LinkedHashSet<>(all));
        });
        former("unmodifiableMap", Contents.ENTRIES, from -> Collections.unmodifiableMap(takeEntries(from)));
    }

    private final Function<StateReader, Object> make;

    private ImmutableCollectionSerializers(
            Class<?> type, String name, Contents contents, Function<StateReader, Object> make) {
        super(type, List.of(shape(name)), new Descriptor(Kind.BUILT_IN, List.of(shape(name)), contents, 0, List.of()));
        this.make = make;
    }

    private static Shape shape(String name) {
        return new Shape(name, List.of(), List.of());
    }

    /** Registers the legacy encoding of an unmodifiable view, which stored a copy of the contents. */
    private static void former(String name, Contents contents, Function<StateReader, Object> make) {
        FORMER.add(
                new ImmutableCollectionSerializers(Collection.class, "java.util.Collections." + name, contents, make));
    }

    private static void sets(String name, Function<List<Object>, Set<Object>> of, Object... samples) {
        Function<StateReader, Object> make = from -> {
            List<Object> all = takeAll(from);
            from.finishParts(); // Loads the keys completely before they are hashed.
            Set<Object> set = of.apply(all);
            if (set.size() < all.size()) {
                from.mergedKeys(name);
            }
            return set;
        };
        add(new ImmutableCollectionSerializers(samples[0].getClass(), name, Contents.ELEMENTS, make), samples);
    }

    private static void elements(String name, Function<List<Object>, Object> of, Object... samples) {
        add(
                new ImmutableCollectionSerializers(
                        samples[0].getClass(), name, Contents.ELEMENTS, from -> of.apply(takeAll(from))),
                samples);
    }

    private static void single(String name, Function<Object, Object> of, Object sample) {
        Function<StateReader, Object> make = from -> of.apply(only(takeAll(from), from));
        add(new ImmutableCollectionSerializers(sample.getClass(), name, Contents.ELEMENTS, make), sample);
    }

    private static void singleEntry(String name, BinaryOperator<Object> of, Object sample) {
        Function<StateReader, Object> make = from -> {
            Map.Entry<Object, Object> entry = only(takeEntries(from).entrySet(), from);
            return of.apply(entry.getKey(), entry.getValue());
        };
        add(new ImmutableCollectionSerializers(sample.getClass(), name, Contents.ENTRIES, make), sample);
    }

    private static <T> T only(Collection<T> all, StateReader from) {
        if (all.size() != 1) {
            throw from.damaged(all.size() + " elements in a collection that has one");
        }
        return all.iterator().next();
    }

    private static void entries(String name, Function<Map<Object, Object>, Object> of, Object... samples) {
        add(
                new ImmutableCollectionSerializers(
                        samples[0].getClass(), name, Contents.ENTRIES, from -> of.apply(takeEntries(from))),
                samples);
    }

    private static void add(Serializer serializer, Object... samples) {
        for (Object each : samples) {
            ALL.put(each.getClass(), serializer);
        }
    }

    /** The immutable lists of {@code Stream.toList} may contain null, unlike those of {@code List.of}. */
    private static List<Object> list(List<Object> all) {
        return all.contains(null) ? all.stream().toList() : List.copyOf(all);
    }

    @SuppressWarnings("NullAway") // The saved collection contained null only if its class allows that.
    public static List<Object> takeAll(StateReader from) {
        List<Object> all = new ArrayList<>();
        while (!from.atEnd()) {
            all.add(from.takeReference());
        }
        return all;
    }

    @SuppressWarnings("NullAway")
    private static Map<Object, Object> takeEntries(StateReader from) {
        List<Object> all = takeAll(from);
        if (all.size() % 2 != 0) {
            throw from.damaged("a key without a value");
        }
        from.finishParts(); // Loads the keys completely before they are hashed.
        Map<Object, Object> map = new LinkedHashMap<>();
        for (int i = 0; i < all.size(); i += 2) {
            map.put(all.get(i), all.get(i + 1));
        }
        if (map.size() < all.size() / 2) {
            from.mergedKeys("java.util.Map.of");
        }
        return map;
    }

    @Override
    public void write(Object object, StateWriter to) {
        if (object instanceof Map<?, ?> map) {
            map.forEach((key, value) -> {
                to.putReference(key);
                to.putReference(value);
            });
        } else {
            ((Collection<?>) object).forEach(to::putReference);
        }
    }

    @Override
    public boolean fillsLater() {
        return false;
    }

    @Override
    public Object make(StateReader from) {
        return make.apply(from);
    }
}
