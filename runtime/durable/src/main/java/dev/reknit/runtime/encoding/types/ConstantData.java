package dev.reknit.runtime.encoding.types;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.reknit.StateCaptureException;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.Kind;
import dev.reknit.runtime.encoding.stored.RecordSink;
import dev.reknit.runtime.encoding.stored.Refusal;
import dev.reknit.runtime.encoding.stored.StoredClass;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The data of an immutable constant, which is stored once, in the description of its class.
 *
 * @param classes the descriptions of the classes in {@code objects}; each character is one byte
 * @param objects the constant and its parts, as a record of objects; the constant has the number 1
 */
record ConstantData(String classes, String objects) {
    /** Returns the data of a constant; null if a part of it can change, or cannot be saved. */
    static @Nullable ConstantData of(Object constant) {
        ClassTable classes = new ClassTable();
        classes.hasConstantsAsData = true;
        StateWriter to = new StateWriter(classes, new CallNumbers());
        to.putObject(constant);
        to.cutTo(0);
        try {
            while (!to.queue().isEmpty()) {
                long number = to.queue().number();
                Object part = to.queue().take();
                Serializer serializer = Serializers.of(part);
                if (!serializer.descriptor().isFixed()) {
                    return null;
                }
                int lengthAt = to.putHead(number, to.classOf(serializer));
                serializer.write(part, to);
                to.putLengthAt(lengthAt);
            }
        } catch (Refusal | StateCaptureException unsaveable) {
            return null;
        }
        return new ConstantData(
                new String(classes.describe(0), ISO_8859_1), new String(to.bytes(), 0, to.length(), ISO_8859_1));
    }

    /** Returns the constant if it has this data, apart from added fields. Otherwise returns a new object with it. */
    Object read(ReadContext outer, @Nullable Object constant) {
        ReadContext graph = outer.newGraph();
        graph.stored().record(RecordSink.CLASSES, classes.getBytes(ISO_8859_1));
        graph.stored().record(RecordSink.OBJECTS, objects.getBytes(ISO_8859_1));
        Object copy = graph.read(1);
        Map<Class<?>, FieldMapping> changed = new IdentityHashMap<>();
        for (StoredClass each : graph.stored().classes()) {
            Class<?> type = ResolvedClass.of(each).serializer(graph.types()).type();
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
