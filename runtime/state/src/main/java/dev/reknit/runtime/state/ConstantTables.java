package dev.reknit.runtime.state;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.reknit.runtime.state.codecs.MutableState;
import java.util.Collection;
import java.util.Map;

/** Recognizes the large immutable collections that lead to nothing mutable, so that no call walks them again. */
final class ConstantTables {
    /** A smaller collection is walked as quickly as it is looked up. */
    private static final int MIN_SIZE = 64;

    private static final ClassValue<Boolean> IMMUTABLE = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return MutableState.isImmutableCollection(type);
        }
    };

    private ConstantTables() {}

    static boolean includes(Object object) {
        int size = switch (object) {
            case Map<?, ?> map when IMMUTABLE.get(map.getClass()) -> map.size();
            case Collection<?> all when IMMUTABLE.get(all.getClass()) -> all.size();
            default -> 0;
        };
        return size >= MIN_SIZE && Known.TABLES.get(object, each -> !MutableState.isIn(each));
    }

    /** Loaded at the first large collection. */
    private static final class Known {
        static final Cache<Object, Boolean> TABLES =
                Caffeine.newBuilder().weakKeys().executor(Runnable::run).build();
    }
}
