package dev.reknit.runtime.durable.replica;

import dev.reknit.Ephemeral;
import dev.reknit.runtime.encoding.Saveable;
import dev.reknit.runtime.state.Digest;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Hashes the inputs of journaled calls that no saved state replaces: the {@linkplain CodeHash code}, the version of Java,
 * and the immutable values that final fields lead to. Different variants usually compute the same outcomes, so a
 * difference only says when a cluster has to compare them.
 */
final class Variant {
    private static final int MAX_DEPTH = 16;
    private static final int MAX_OBJECTS = 10_000;

    private static final ClassValue<List<Field>> FINAL_FIELDS = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            return Stream.<Class<?>>iterate(
                            type, each -> each != null && each.getClassLoader() != null, Class::getSuperclass)
                    .flatMap(each -> Stream.of(each.getDeclaredFields()))
                    .filter(each ->
                            Modifier.isFinal(each.getModifiers()) && !each.isSynthetic() && each.trySetAccessible())
                    .toList();
        }
    };

    /** The objects on the current path. A shared one is hashed again, so that the order of a hash table does not count. */
    private final Set<Object> open = Collections.newSetFromMap(new IdentityHashMap<>(4));

    private int objects;

    private Variant() {}

    /** Returns the variant of an object that was just constructed; never 0. */
    static long of(Object object, Class<?> type) {
        return Digest.mix(
                        new Variant().ofFields(object, type), Runtime.version().feature())
                | 1;
    }

    private long ofFields(Object object, Class<?> type) {
        if (open.size() >= MAX_DEPTH || ++objects > MAX_OBJECTS || !open.add(object)) {
            return 0;
        }
        long hash = CodeHash.of(type);
        for (Field each : FINAL_FIELDS.get(type)) {
            hash = Digest.mix(hash, ofValue(read(each, object), isState(each)));
        }
        open.remove(object);
        return hash;
    }

    private static @Nullable Object read(Field field, Object object) {
        try {
            return field.get(object);
        } catch (IllegalAccessException checkedBefore) {
            throw new IllegalStateException(checkedBefore);
        }
    }

    private static boolean isState(Field field) {
        return (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0
                && !field.isAnnotationPresent(Ephemeral.class);
    }

    /** Mutable collections and arrays get their contents from the saved state, and services are not looked into. */
    private long ofValue(@Nullable Object value, boolean isState) {
        if (value == null || Digest.tells(value)) {
            return Digest.of(value);
        } else if (value instanceof Record || (isState && value instanceof Saveable)) {
            return ofFields(value, value.getClass());
        } else if (value instanceof Optional<?> optional) {
            return ofValue(optional.orElse(null), isState);
        } else if (!value.getClass().getName().startsWith("java.util.ImmutableCollections$")) {
            return 0;
        } else if (value instanceof List<?> list) {
            return list.stream().mapToLong(each -> ofValue(each, isState)).reduce(1, Digest::mix);
        } else if (value instanceof Map<?, ?> map) {
            return map.entrySet().stream()
                    .mapToLong(each -> Digest.mix(
                            Digest.mix(1, ofValue(each.getKey(), isState)), ofValue(each.getValue(), isState)))
                    .sum();
        }
        return value instanceof Collection<?> set
                ? set.stream()
                        .mapToLong(each -> Digest.mix(1, ofValue(each, isState)))
                        .sum()
                : 0;
    }
}
