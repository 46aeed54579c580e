package dev.reknit.runtime.encoding.types;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.reknit.StateCaptureException;
import dev.reknit.runtime.encoding.CallDecoding;
import dev.reknit.runtime.encoding.CallEncoding;
import dev.reknit.runtime.encoding.CallShape;
import dev.reknit.runtime.encoding.ClassTable;
import dev.reknit.runtime.encoding.StateTypes;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.Kind;
import dev.reknit.runtime.encoding.stored.Refusal;
import dev.reknit.runtime.encoding.stored.StoredClass;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The data of an immutable constant, which is stored once, in the description of its class.
 *
 * @param classes the descriptions of the classes in {@code objects}; each character is one byte
 * @param objects the constant and its parts, encoded like the only argument of a call
 */
record ConstantData(String classes, String objects) {
    private static final CallShape SHAPE = CallShape.of("a constant", List.of("value"), List.of("Ljava/lang/Object;"));

    /** Returns the data of a constant; null if a part of it can change, or cannot be saved. */
    static @Nullable ConstantData of(Object constant) {
        ClassTable classes = new ClassTable();
        classes.hasConstantsAsData = true;
        CallEncoding encoding = new CallEncoding(classes);
        boolean[] isFixed = {true};
        try {
            encoding.begin().putObject(constant);
            int length = encoding.end((part, number) ->
                    !(isFixed[0] &= Serializers.of(part).descriptor().isFixed()));
            return isFixed[0]
                    ? new ConstantData(
                            new String(classes.describe(0), ISO_8859_1),
                            new String(encoding.bytes(), 0, length, ISO_8859_1))
                    : null;
        } catch (Refusal | StateCaptureException unsaveable) {
            return null;
        }
    }

    /** Returns the constant if it has this data, apart from added fields. Otherwise returns a new object with it. */
    Object read(StateTypes types, @Nullable Object constant) {
        CallDecoding decoding = new CallDecoding(types);
        decoding.classes(classes.getBytes(ISO_8859_1));
        byte[] bytes = objects.getBytes(ISO_8859_1);
        Object copy = Objects.requireNonNull(decoding.arguments(bytes, 0, bytes.length, SHAPE, SHAPE, Map.of())[0]);
        Map<Class<?>, FieldMapping> changed = new IdentityHashMap<>();
        for (StoredClass each : decoding.loader().stored().classes()) {
            Class<?> type = ResolvedClass.of(each).serializer(types).type();
            FieldMapping mapping = ResolvedClass.of(each).mapping();
            if (mapping != null) {
                changed.put(type, mapping);
            }
        }
        return constant != null && new Comparison(changed, new IdentityHashMap<>()).isSame(copy, constant)
                ? constant
                : copy;
    }

    /**
     * Compares stored data with that of a constant, regardless of {@code equals} and the order of sets.
     *
     * @param changed the classes whose fields are not the stored ones
     * @param matched the pairs that are the same, or are being compared further up
     */
    private record Comparison(Map<Class<?>, FieldMapping> changed, Map<Object, Object> matched) {
        boolean isSame(@Nullable Object stored, @Nullable Object now) {
            if (stored == null || now == null || matched.put(stored, now) == now) {
                return (stored == null) == (now == null);
            }
            boolean isSame = hasSameParts(stored, now);
            if (!isSame) {
                matched.remove(stored);
            }
            return isSame;
        }

        private boolean hasSameParts(Object stored, Object now) {
            if (stored instanceof List<?> some && now instanceof List<?> others) {
                return some.size() == others.size()
                        && IntStream.range(0, some.size()).allMatch(i -> isSame(some.get(i), others.get(i)));
            } else if (stored instanceof Set<?> some && now instanceof Set<?> others) {
                return some.size() == others.size()
                        && some.stream().allMatch(one -> others.stream().anyMatch(other -> isSame(one, other)))
                        && others.stream().allMatch(other -> some.stream().anyMatch(one -> isSame(one, other)));
            } else if (stored instanceof Map<?, ?> some && now instanceof Map<?, ?> others) {
                return isSame(some.entrySet(), others.entrySet());
            } else if (stored instanceof Map.Entry<?, ?> one && now instanceof Map.Entry<?, ?> other) {
                return isSame(one.getKey(), other.getKey()) && isSame(one.getValue(), other.getValue());
            }
            Serializer serializer = Serializers.of(stored.getClass());
            boolean hasFields = serializer.descriptor().kind() == Kind.OBJECT || serializer instanceof RecordSerializer;
            if (!hasFields || stored.getClass() != now.getClass()) {
                return stored.equals(now);
            }
            FieldMapping mapping = changed.get(stored.getClass());
            return IntStream.range(0, serializer.descriptor().fields().size())
                    .filter(i -> mapping == null || mapping.sources()[i] >= 0)
                    .mapToObj(serializer::field)
                    .allMatch(each -> isSame(Instances.get(each, stored), Instances.get(each, now)));
        }
    }
}
