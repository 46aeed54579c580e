package dev.reknit.runtime.durable.replica;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.reknit.Ephemeral;
import dev.reknit.runtime.encoding.Saveable;
import dev.reknit.runtime.encoding.StateTypes;
import dev.reknit.runtime.state.Digest;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.Collections;
import java.util.ConcurrentModificationException;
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
                    .filter(each -> !StateTypes.isGenerated(each))
                    .toList();
        }
    };

    /** The hashes of the values of static fields, by identity, so that a large table does not slow each construction. */
    private static final Cache<Object, Long> CONSTANTS =
            Caffeine.newBuilder().weakKeys().executor(Runnable::run).build();

    /** The kind of field that leads to a value. */
    private enum Origin {
        STATE,
        STATIC,
        UNSAVED
    }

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
            hash = Digest.mix(hash, ofField(each, read(each, object)));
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

    private long ofField(Field field, @Nullable Object value) {
        if (!Modifier.isStatic(field.getModifiers())) {
            boolean unsaved = Modifier.isTransient(field.getModifiers()) || field.isAnnotationPresent(Ephemeral.class);
            return ofValue(value, unsaved ? Origin.UNSAVED : Origin.STATE);
        } else if (value == null || Digest.tells(value) || value instanceof Record) {
            return ofValue(value, Origin.STATIC);
        }
        Long hash = CONSTANTS.getIfPresent(value);
        if (hash == null) {
            hash = ofValue(value, Origin.STATIC);
            CONSTANTS.put(value, hash);
        }
        return hash;
    }

    /** Mutable collections and arrays get their contents from the saved state, and services are not looked into. */
    private long ofValue(@Nullable Object value, Origin origin) {
        if (value == null) {
            return 0;
        } else if (Digest.tells(value)) {
            // Hash codes collide for ordinary settings, such as 0L and -1L.
            String text = value instanceof Enum<?> constant ? constant.name() : value.toString();
            return text.chars().asLongStream().reduce(1, Digest::mix);
        } else if (value instanceof Record || (origin == Origin.STATE && value instanceof Saveable)) {
            return ofFields(value, value.getClass());
        } else if (value instanceof Optional<?> optional) {
            return ofValue(optional.orElse(null), origin);
        } else if (open.size() >= MAX_DEPTH || !open.add(value)) {
            return 0;
        }
        try {
            String name = value.getClass().getName();
            if (name.startsWith("java.util.ImmutableCollections$")
                    || (origin == Origin.STATIC && name.startsWith("java.util.Collections$Unmodifiable"))) {
                return ofElements(value, origin);
            }
            return origin == Origin.UNSAVED || value instanceof Saveable || ++objects > MAX_OBJECTS
                    ? 0
                    : ofElements(StateTypes.immutableContents(value), origin);
        } catch (ConcurrentModificationException viewOfAMutableCollection) {
            return 0;
        } finally {
            open.remove(value);
        }
    }

    private long ofElements(Object value, Origin origin) {
        if (value instanceof List<?> list) {
            return list.stream().mapToLong(each -> ofValue(each, origin)).reduce(1, Digest::mix);
        } else if (value instanceof Map<?, ?> map) {
            return map.entrySet().stream()
                    .mapToLong(each ->
                            Digest.mix(Digest.mix(1, ofValue(each.getKey(), origin)), ofValue(each.getValue(), origin)))
                    .sum();
        }
        return value instanceof Collection<?> set
                ? set.stream()
                        .mapToLong(each -> Digest.mix(1, ofValue(each, origin)))
                        .sum()
                : 0;
    }
}
