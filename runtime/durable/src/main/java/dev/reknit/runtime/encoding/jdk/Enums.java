package dev.reknit.runtime.encoding.jdk;

import dev.reknit.runtime.encoding.jdk.ElementsSerializer.Basis;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.types.StateReader;
import dev.reknit.runtime.encoding.types.StateWriter;
import dev.reknit.runtime.state.collections.TrackedEnumMap;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The serializers of {@code EnumMap} and {@code EnumSet}. The enum type is stored as one of its constants. */
final class Enums {
    private static final String SAMPLE = "=of Ljava/lang/Object;";

    private static final Serializer MAP = EntriesSerializer.<EnumMap<?, ?>>of(
            TrackedEnumMap.class,
            "java.util.EnumMap",
            new Basis<>(SAMPLE, (map, to) -> to.putReference(sample(map, to)), (from, size) -> map(type(from))));

    private static final Serializer SET = ElementsSerializer.<EnumSet<?>>of(
            EnumSet.class,
            "java.util.EnumSet",
            new Basis<>(SAMPLE, (set, to) -> to.putReference(sample(set, to)), (from, size) -> set(type(from))),
            /* comparesElements= */ false);

    static final Map<Class<?>, Serializer> ALL =
            Map.of(EnumMap.class, MAP, TrackedEnumMap.class, MAP, EnumSet.class, SET);

    private Enums() {}

    @SuppressWarnings({"unchecked", "rawtypes"}) // The class of an enum constant's declaration is an enum.
    private static EnumMap<?, ?> map(Class<?> type) {
        return new TrackedEnumMap(type);
    }

    @SuppressWarnings({"unchecked", "rawtypes"})
    private static EnumSet<?> set(Class<?> type) {
        return EnumSet.noneOf((Class) type);
    }

    private static Class<?> type(StateReader from) {
        if (from.takeReference() instanceof Enum<?> sample) {
            return sample.getDeclaringClass();
        }
        throw from.damaged("expected an enum constant");
    }

    /** Returns any constant of a set's enum, even if the set is empty. */
    private static <E extends Enum<E>> Enum<?> sample(EnumSet<E> set, StateWriter to) {
        EnumSet<E> some = set.isEmpty() ? EnumSet.complementOf(set) : set;
        if (some.isEmpty()) {
            throw to.refusal("a set of an enum that has no constants");
        }
        return some.iterator().next();
    }

    private static Object sample(EnumMap<?, ?> map, StateWriter to) {
        for (Object each : map.keySet()) {
            return each;
        }
        Class<?> type = new KeyType().of(map);
        Object[] constants = type == null ? null : type.getEnumConstants();
        if (constants == null || constants.length == 0) {
            throw to.refusal("a map of an enum that has no constants");
        }
        return constants[0];
    }

    /** Finds the key type of an empty map, which only its serialized form reveals. */
    private static final class KeyType {
        private @Nullable Class<?> found;

        @Nullable
        Class<?> of(EnumMap<?, ?> map) {
            try (ObjectOutputStream stream = new ObjectOutputStream(OutputStream.nullOutputStream()) {
                @Override
                protected void annotateClass(Class<?> type) {
                    if (type.isEnum()) {
                        found = type;
                    }
                }
            }) {
                stream.writeObject(map);
                return found;
            } catch (IOException e) {
                return null;
            }
        }
    }
}
