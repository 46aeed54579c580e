package dev.reknit.async.internal;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds a {@code ReadStream} of Vert.x, such as a response, in a result. Vert.x drops the data of a stream that has no
 * handler by the end of the turn. Pausing the stream is no remedy: it does not tell whether the application has paused
 * it too, and resuming it would then drop the data as well.
 */
final class ReadStreams {
    /** Limits the time that a search takes on the event loop. */
    private static final int MAX_VISITS = 1_000;

    /** Stands for the parts of an object that cannot be read. */
    private static final Object UNKNOWN = new Object();

    private static final ClassValue<Shape> SHAPES = new ClassValue<>() {
        @Override
        protected Shape computeValue(Class<?> type) {
            return new Shape(isReadStream(type), fields(type));
        }
    };

    private record Shape(boolean isStream, List<Field> fields) {}

    private ReadStreams() {}

    /** Searches a type and the declared types of its fields. */
    static boolean isInType(Class<?> type) {
        return ReadStreams.<Class<?>>reaches(
                type,
                each -> SHAPES.get(each).isStream(),
                each -> SHAPES.get(each).fields().stream()
                        .filter(field -> !field.isSynthetic())
                        .map(Field::getType));
    }

    /** Searches a value, its fields and its elements. Returns true also if the search cannot see all of them. */
    static boolean mayBeInValue(Object value) {
        int[] visits = {0};
        return reaches(
                value,
                each -> each == UNKNOWN
                        || ++visits[0] == MAX_VISITS
                        || SHAPES.get(each.getClass()).isStream(),
                ReadStreams::parts);
    }

    /** Searches breadth-first. */
    private static <N> boolean reaches(N root, Predicate<N> isStream, Function<N, Stream<? extends N>> parts) {
        List<N> found = new ArrayList<>(List.of(root));
        Set<N> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        for (int i = 0; i < found.size(); i++) {
            if (isStream.test(found.get(i))) {
                return true;
            }
            try {
                parts.apply(found.get(i))
                        .filter(Objects::nonNull)
                        .filter(seen::add)
                        .limit(MAX_VISITS - found.size())
                        .forEach(found::add);
            } catch (RuntimeException unreadable) {
                // Another thread is changing a collection, which therefore was not made in this turn.
            }
        }
        return false;
    }

    private static Stream<?> parts(Object value) {
        if (value instanceof Object[] array) {
            return Stream.of(array);
        }
        if (value instanceof Optional<?> optional) {
            return optional.stream();
        }
        if (value instanceof Map.Entry<?, ?> entry) {
            return Stream.of(entry.getKey(), entry.getValue());
        }
        // Other collections may load their elements, so only their fields are read.
        if (value.getClass().getClassLoader() == null && value instanceof Map<?, ?> map) {
            return map.entrySet().stream();
        }
        if (value.getClass().getClassLoader() == null && value instanceof Collection<?> elements) {
            return elements.stream();
        }
        Class<?> type = value.getClass();
        if (type.getClassLoader() == null && (type.isHidden() || type.getTypeParameters().length > 0)) {
            return Stream.of(UNKNOWN); // Such as a future or a function of the JDK.
        }
        return SHAPES.get(type).fields().stream().map(each -> read(each, value));
    }

    private static @Nullable Object read(Field field, Object owner) {
        try {
            return field.trySetAccessible() ? field.get(owner) : UNKNOWN;
        } catch (IllegalAccessException closed) {
            return UNKNOWN;
        }
    }

    /** Omits the internals of the JDK, Netty and Vert.x, which lead to all connections; futures hold results. */
    private static List<Field> fields(@Nullable Class<?> type) {
        if (type == null || type.getName().matches("(java|io\\.netty|io\\.vertx(?!\\.core\\.impl\\.future))\\..*")) {
            return List.of();
        }
        try {
            return Stream.concat(Stream.of(type.getDeclaredFields()), fields(type.getSuperclass()).stream())
                    .filter(each -> !Modifier.isStatic(each.getModifiers()))
                    .filter(each -> !each.getType().isPrimitive())
                    .toList();
        } catch (LinkageError absentLibrary) {
            return List.of();
        }
    }

    /** Recognizes {@code ReadStream}, and its counterparts in the bindings for Mutiny and RxJava. */
    private static boolean isReadStream(@Nullable Class<?> type) {
        return type != null
                && (type.getName().matches("io\\.vertx\\.(\\w+\\.)?core\\.streams\\.ReadStream")
                        || isReadStream(type.getSuperclass())
                        || Stream.of(type.getInterfaces()).anyMatch(ReadStreams::isReadStream));
    }
}
