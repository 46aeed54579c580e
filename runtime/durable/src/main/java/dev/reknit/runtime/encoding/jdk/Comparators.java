package dev.reknit.runtime.encoding.jdk;

import dev.reknit.runtime.encoding.serializer.RefusedSerializer;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.types.ConstructorValues;
import dev.reknit.runtime.encoding.types.StateReader;
import dev.reknit.runtime.encoding.types.StateWriter;
import dev.reknit.runtime.state.collections.ViewAccess;
import java.lang.invoke.SerializedLambda;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The serializers of the JDK's constant comparators, and of those that wrap another comparator. */
final class Comparators {
    static final Map<Class<?>, Serializer> ALL = new HashMap<>();

    private static final Class<?> REVERSED =
            Collections.reverseOrder(String.CASE_INSENSITIVE_ORDER).getClass();

    static {
        constant("java.util.Comparator.naturalOrder", Comparator.<Integer>naturalOrder());
        constant("java.util.Comparator.reverseOrder", Collections.reverseOrder());
        constant("java.lang.String.CASE_INSENSITIVE_ORDER", String.CASE_INSENSITIVE_ORDER);
        addWrapper(
                "java.util.Collections.reverseOrder",
                /* fields= */ "",
                /* write= */ (order, to) -> {},
                /* make= */ from -> from::reverse,
                Collections.reverseOrder(String.CASE_INSENSITIVE_ORDER));
        // One class serves nullsFirst and nullsLast. Only a comparison reveals which of them an instance is.
        addWrapper(
                "java.util.Comparator.nullsFirst",
                /* fields= */ "=first Z\n",
                /* write= */ (order, to) -> to.putBoolean(order.compare(null, "") < 0),
                /* make= */ from -> from.takeBoolean() ? Comparator::nullsFirst : Comparator::nullsLast,
                Comparator.nullsFirst(null));
    }

    private Comparators() {}

    private static void constant(String name, Comparator<?> value) {
        ALL.put(value.getClass(), BuiltIn.value(value.getClass(), name, "", (_, to) -> {}, from -> value));
    }

    /** Returns the wrapped comparator, or null. For {@code nullsFirst}, only the serialized form reveals it. */
    private static @Nullable Object inner(Comparator<?> order) {
        if (order.getClass() == REVERSED) {
            return order.reversed();
        }
        List<Object> serializedFields = ViewAccess.by(order);
        return serializedFields.isEmpty() ? null : serializedFields.get(0);
    }

    /**
     * The serializer of a comparator that wraps another. The JDK does not expose a lambda that {@code nullsFirst}
     * wraps, so that comparator is then treated as a lambda itself.
     */
    private static final class Wrapper extends Serializer {
        private final Serializer plain;
        private final Serializer ofLambda;

        Wrapper(Serializer plain) {
            super(plain.type(), plain.shapes(), plain.descriptor());
            this.plain = plain;
            this.ofLambda =
                    new RefusedSerializer(plain.type(), "which wraps a lambda: " + RefusedSerializer.AS_CONSTANT);
        }

        private Serializer select(Object order) {
            return inner((Comparator<?>) order) instanceof SerializedLambda ? ofLambda : plain;
        }

        @Override
        public Serializer of(Object object) {
            return select(object).of(object);
        }

        @Override
        public void put(Object object, StateWriter to) {
            Object innermost = object;
            while (innermost != null && ALL.get(innermost.getClass()) instanceof Wrapper) {
                innermost = inner((Comparator<?>) innermost);
            }
            // If the innermost comparator cannot be saved, first try to save the wrapper by the name of its constant.
            if (innermost != null && to.formOf(innermost.getClass()) instanceof RefusedSerializer) {
                boolean isWrittenByName = ConstructorValues.putWrapper(object, innermost, to);
                if (isWrittenByName) {
                    return;
                }
            }
            select(object).put(object, to);
        }

        @Override
        public void write(Object object, StateWriter to) {
            select(object).write(object, to);
        }

        @Override
        public Object make(StateReader from) {
            return plain.make(from);
        }
    }

    /**
     * Registers a {@link Wrapper} for a comparator that wraps another. It is stored as its own fields, followed by the
     * wrapped comparator.
     *
     * @param fields its own fields, a line each: {@code =} for final, the name, and the JVM's descriptor of the type
     * @param write writes its own fields
     * @param make reads those fields, and returns the function that wraps a comparator
     * @param sample an instance, which supplies the JDK's private class
     */
    private static void addWrapper(
            String name,
            String fields,
            java.util.function.BiConsumer<Comparator<@Nullable Object>, StateWriter> write,
            Function<StateReader, Function<@Nullable Comparator<Object>, Comparator<?>>> make,
            Comparator<?> sample) {
        Serializer plain = BuiltIn.<Comparator<@Nullable Object>>object(
                sample.getClass(),
                name,
                fields + "=of Ljava/util/Comparator;",
                (order, to) -> {
                    write.accept(order, to);
                    if (order.getClass() == REVERSED) {
                        // A field may name only the reversing wrapper, and not the comparator inside it.
                        ConstructorValues.putReversed(order, to);
                    } else {
                        to.putReference(inner(order));
                    }
                },
                from -> cast(make.apply(from).apply(takeWrapped(from))),
                (made, from) -> {}); // All its fields are final, so nothing is loaded later.
        ALL.put(sample.getClass(), new Wrapper(plain));
    }

    @SuppressWarnings("unchecked") // The stored comparator accepts the elements of its collection.
    private static @Nullable Comparator<Object> takeWrapped(StateReader from) {
        return (@Nullable Comparator<Object>) from.takeReference();
    }

    @SuppressWarnings("unchecked")
    private static Comparator<@Nullable Object> cast(Comparator<?> order) {
        return (Comparator<@Nullable Object>) order;
    }
}
