package dev.reknit.runtime.encoding.jdk;

import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.Contents;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Kind;
import dev.reknit.runtime.encoding.stored.Shape;
import dev.reknit.runtime.encoding.types.StateReader;
import dev.reknit.runtime.encoding.types.StateWriter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicMarkableReference;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.atomic.AtomicStampedReference;
import java.util.concurrent.atomic.DoubleAdder;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** The serializers of the atomic arrays, and of the atomics that {@link HolderSerializers} lacks. */
final class Atomics {
    static final Map<Class<?>, Serializer> ALL = new HashMap<>();

    static {
        add(new OfArray<>(
                AtomicIntegerArray.class,
                AtomicIntegerArray::new,
                AtomicIntegerArray::length,
                AtomicIntegerArray::get,
                (array, index, from) -> array.set(index, number(from).intValue())));
        add(new OfArray<>(
                AtomicLongArray.class,
                AtomicLongArray::new,
                AtomicLongArray::length,
                AtomicLongArray::get,
                (array, index, from) -> array.set(index, number(from).longValue())));
        add(new OfArray<AtomicReferenceArray<@Nullable Object>>(
                AtomicReferenceArray.class,
                AtomicReferenceArray::new,
                AtomicReferenceArray::length,
                AtomicReferenceArray::get,
                (array, index, from) -> array.set(index, from.takeReference())));
        // The strings declare the stored fields, in the syntax of Shape: "=" is final, and "~" is not.
        add(BuiltIn.<DoubleAdder>object(
                DoubleAdder.class,
                DoubleAdder.class.getName(),
                "~value D",
                (adder, to) -> to.putDouble(adder.sum()),
                from -> new DoubleAdder(),
                (adder, from) -> {
                    adder.reset();
                    adder.add(from.takeDouble());
                }));
        add(BuiltIn.<AtomicMarkableReference<@Nullable Object>>object(
                AtomicMarkableReference.class,
                AtomicMarkableReference.class.getName(),
                "~value Ljava/lang/Object;\n~mark Z",
                (reference, to) -> {
                    boolean[] mark = new boolean[1];
                    to.putReference(reference.get(mark));
                    to.putBoolean(mark[0]);
                },
                from -> new AtomicMarkableReference<>(null, false),
                (reference, from) -> reference.set(from.takeReference(), from.takeBoolean())));
        add(BuiltIn.<AtomicStampedReference<@Nullable Object>>object(
                AtomicStampedReference.class,
                AtomicStampedReference.class.getName(),
                "~value Ljava/lang/Object;\n~stamp I",
                (reference, to) -> {
                    int[] stamp = new int[1];
                    to.putReference(reference.get(stamp));
                    to.putInt(stamp[0]);
                },
                from -> new AtomicStampedReference<>(null, 0),
                (reference, from) -> reference.set(from.takeReference(), from.takeInt())));
    }

    private Atomics() {}

    private static void add(Serializer serializer) {
        ALL.put(serializer.type(), serializer);
    }

    private static Number number(StateReader from) {
        if (from.takeReference() instanceof Number number) {
            return number;
        }
        throw from.damaged("expected a number");
    }

    /** Reads one element into an array. */
    private interface ElementReader<T> {
        void read(T array, int index, StateReader from);
    }

    /** The serializer of an atomic array: its length, then its elements. */
    private static final class OfArray<T> extends Serializer {
        private final IntFunction<T> create;
        private final ToIntFunction<T> length;
        private final BiFunction<T, Integer, @Nullable Object> element;
        private final ElementReader<T> reader;

        OfArray(
                Class<?> type,
                IntFunction<T> create,
                ToIntFunction<T> length,
                BiFunction<T, Integer, @Nullable Object> element,
                ElementReader<T> reader) {
            super(type, shapes(type), new Descriptor(Kind.BUILT_IN, shapes(type), Contents.ELEMENTS, 0, List.of()));
            this.create = create;
            this.length = length;
            this.element = element;
            this.reader = reader;
        }

        private static List<Shape> shapes(Class<?> type) {
            return List.of(Shape.parse(type.getName() + "\n=length I"));
        }

        @SuppressWarnings("unchecked") // A serializer is called only with objects of its class.
        private T cast(Object array) {
            return (T) array;
        }

        @Override
        public void writeFields(Object array, int size, StateWriter to) {
            to.putInt(length.applyAsInt(cast(array)));
        }

        @Override
        public void write(Object array, StateWriter to) {
            int count = length.applyAsInt(cast(array));
            to.putInt(count);
            for (int i = 0; i < count; i++) {
                to.between(); // A long record may be split here.
                to.putReference(element.apply(cast(array), i));
            }
        }

        @Override
        public Object make(StateReader from) {
            return create.apply(from.takeLength());
        }

        @Override
        public void refill(Object existing, StateReader from) {
            int saved = from.takeLength();
            if (saved != length.applyAsInt(cast(existing))) {
                throw new StateReadException("A final field refers to an " + type().getSimpleName() + " of "
                        + length.applyAsInt(cast(existing)) + " elements, and the saved state has one of " + saved
                        + " for it. Create it with that length in the constructor, or make the field not final.");
            }
        }

        @Override
        public int fill(Object made, StateReader from, int index) {
            int count = index;
            while (!from.atEnd()) {
                if (count >= length.applyAsInt(cast(made))) {
                    throw from.damaged("more elements than the array is long");
                }
                reader.read(cast(made), count++, from);
            }
            return count;
        }
    }
}
