package dev.reknit.runtime.encoding.jdk;

import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.types.StateReader;
import dev.reknit.runtime.encoding.types.StateWriter;
import dev.reknit.runtime.state.RandomPosition;
import dev.reknit.runtime.state.collections.TrackedBitSet;
import java.util.AbstractMap;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Date;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collector;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The serializers of the JDK classes that hold one or two values. */
final class HolderSerializers {
    static final Map<Class<?>, Serializer> ALL = new HashMap<>();

    private static final String ENTRY = "=key Ljava/lang/Object;\n=value Ljava/lang/Object;";
    private static final String TEXT = "~text Ljava/lang/String;";

    static {
        // Arguments: the class, its stored fields in the syntax of Shape, and how to write, create and load an object.
        add(StringBuilder.class, TEXT, (it, to) -> to.putText(it.toString()), StringBuilder::new, (it, from) -> {
            it.setLength(0);
            it.append(from.takeText());
        });
        add(StringBuffer.class, TEXT, (it, to) -> to.putText(it.toString()), StringBuffer::new, (it, from) -> {
            it.setLength(0);
            it.append(from.takeText());
        });
        add(
                Date.class,
                "~time J",
                (it, to) -> to.putLong(it.getTime()),
                Date::new,
                (it, from) -> it.setTime(from.takeLong()));
        add(
                AtomicBoolean.class,
                "~value Z",
                (it, to) -> to.putBoolean(it.get()),
                AtomicBoolean::new,
                (it, from) -> it.set(from.takeBoolean()));
        add(
                AtomicInteger.class,
                "~value I",
                (it, to) -> to.putInt(it.get()),
                AtomicInteger::new,
                (it, from) -> it.set(from.takeInt()));
        add(
                AtomicLong.class,
                "~value J",
                (it, to) -> to.putLong(it.get()),
                AtomicLong::new,
                (it, from) -> it.set(from.takeLong()));
        add(LongAdder.class, "~value J", (it, to) -> to.putLong(it.sum()), LongAdder::new, (it, from) -> {
            it.reset();
            it.add(from.takeLong());
        });
        HolderSerializers.<AtomicReference<@Nullable Object>>addRaw(
                AtomicReference.class,
                "~value Ljava/lang/Object;",
                (it, to) -> to.putReference(it.get()),
                AtomicReference::new,
                (it, from) -> it.set(from.takeReference()));
        add(
                Random.class,
                "~seed J\n~waits Z\n~steps I",
                (it, to) -> {
                    RandomPosition position = RandomPosition.of(it);
                    to.putLong(position.seed());
                    to.putBoolean(position.waits());
                    to.putInt(position.steps());
                },
                Random::new,
                (it, from) -> new RandomPosition(from.takeLong(), from.takeBoolean(), from.takeInt()).set(it));
        ALL.put(TrackedBitSet.class, BitSetSerializer.ONLY);
        ALL.put(BitSet.class, BitSetSerializer.ONLY);
        HolderSerializers.<Optional<?>>addImmutable(
                Optional.class,
                "java.util.Optional",
                "=value Ljava/lang/Object;",
                (it, to) -> to.putReference(it.orElse(null)),
                from -> Optional.ofNullable(from.takeReference()));
        HolderSerializers.<Map.Entry<?, ?>>addImmutable(
                AbstractMap.SimpleImmutableEntry.class,
                "java.util.AbstractMap.SimpleImmutableEntry",
                ENTRY,
                (it, to) -> putEntry(it, to),
                from -> new AbstractMap.SimpleImmutableEntry<>(from.takeReference(), from.takeReference()));
        HolderSerializers.<Map.Entry<?, ?>>addImmutable(
                Map.entry(1, 1).getClass(),
                "java.util.Map.entry",
                ENTRY,
                (it, to) -> putEntry(it, to),
                HolderSerializers::entry);
        HolderSerializers.<Map<Boolean, ?>>addImmutable(
                partition(null, null).getClass(),
                "java.util.stream.Collectors.partitioningBy",
                "=forFalse Ljava/lang/Object;\n=forTrue Ljava/lang/Object;",
                (it, to) -> {
                    to.putReference(it.get(false));
                    to.putReference(it.get(true));
                },
                from -> partition(from.takeReference(), from.takeReference()));
        ALL.put(
                AbstractMap.SimpleEntry.class,
                BuiltIn.<AbstractMap.SimpleEntry<?, @Nullable Object>>object(
                        AbstractMap.SimpleEntry.class,
                        "java.util.AbstractMap.SimpleEntry",
                        "=key Ljava/lang/Object;\n~value Ljava/lang/Object;",
                        (it, to) -> putEntry(it, to),
                        from -> new AbstractMap.SimpleEntry<>(from.takeReference(), null),
                        (it, from) -> it.setValue(from.takeReference())));
    }

    private HolderSerializers() {}

    /**
     * Creates the map of a partitioning. Only a collector can create this map class; the collector requests the
     * container for {@code true} first.
     */
    private static Map<Boolean, @Nullable Object> partition(@Nullable Object forFalse, @Nullable Object forTrue) {
        Iterator<@Nullable Object> values = Arrays.asList(forTrue, forFalse).iterator();
        return Stream.empty()
                .collect(Collectors.partitioningBy(
                        _ -> true, Collector.of(values::next, (all, each) -> {}, (all, others) -> all)));
    }

    private static void putEntry(Map.Entry<?, ?> entry, StateWriter to) {
        to.putReference(entry.getKey());
        to.putReference(entry.getValue());
    }

    private static Map.Entry<Object, Object> entry(StateReader from) {
        Object key = from.takeReference();
        Object value = from.takeReference();
        if (key == null || value == null) {
            throw from.damaged("an entry with null");
        }
        return Map.entry(key, value);
    }

    /** Registers an immutable class, whose instances are complete when they are created. */
    private static <T> void addImmutable(
            Class<?> type,
            String name,
            String fields,
            BiConsumer<T, StateWriter> write,
            Function<StateReader, T> make) {
        ALL.put(type, BuiltIn.<T>object(type, name, fields, write, make, (made, from) -> {}));
    }

    private static <T> void add(
            Class<T> type,
            String fields,
            BiConsumer<T, StateWriter> write,
            Supplier<T> make,
            BiConsumer<T, StateReader> load) {
        addRaw(type, fields, write, make, load);
    }

    /** As {@link #add}, for a generic class, whose class literal lacks the type arguments of {@code T}. */
    private static <T> void addRaw(
            Class<?> type,
            String fields,
            BiConsumer<T, StateWriter> write,
            Supplier<? extends T> make,
            BiConsumer<T, StateReader> load) {
        ALL.put(type, BuiltIn.<T>object(type, type.getName(), fields, write, from -> make.get(), load));
    }
}
