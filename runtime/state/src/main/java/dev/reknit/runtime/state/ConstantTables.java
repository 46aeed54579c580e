package dev.reknit.runtime.state;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.reknit.runtime.state.codecs.MutableState;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/** Recognizes the large immutable collections of the JDK and Guava that lead to nothing mutable, so that no call walks them again. */
final class ConstantTables {
    /** A smaller collection is walked as quickly as it is looked up. */
    private static final int MIN_SIZE = 64;

    private ConstantTables() {}

    static boolean includes(Object object) {
        return sizeIfImmutable(object) >= MIN_SIZE && Known.TABLES.get(object, ConstantTables::hasConstantContents);
    }

    private static int sizeIfImmutable(Object object) {
        return switch (object) {
            case Map<?, ?> map when isImmutable(map.getClass()) -> map.size();
            case Collection<?> all when isImmutable(all.getClass()) -> all.size();
            default -> 0;
        };
    }

    /** Only Guava itself can extend its two base classes. */
    private static boolean isImmutable(Class<?> type) {
        Class<?> parent = type.getSuperclass();
        return type.getName().startsWith("java.util.ImmutableCollections$")
                || type.getName().equals("com.google.common.collect.ImmutableMap")
                || type.getName().equals("com.google.common.collect.ImmutableCollection")
                || (parent != null && isImmutable(parent));
    }

    private static boolean hasConstantContents(Object table) {
        return !MutableState.isIn(
                table instanceof Map<?, ?> map
                        ? List.of(List.copyOf(map.keySet()), List.copyOf(map.values()))
                        : ((Collection<?>) table).stream().toList());
    }

    /** Loaded at the first large collection. */
    private static final class Known {
        static final Cache<Object, Boolean> TABLES =
                Caffeine.newBuilder().weakKeys().executor(Runnable::run).build();
    }
}
