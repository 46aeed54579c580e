package dev.reknit.runtime.state.codecs;

import dev.reknit.runtime.internal.ClassCache;
import java.lang.reflect.Method;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentMap;
import org.jspecify.annotations.Nullable;

/**
 * The codec for a cache of Caffeine or Guava. It uses only the cache's public map view, because other threads use the
 * nodes and buffers at any time. The application's Caffeine may be another copy than the runtime's, so it is called by
 * reflection.
 */
public final class CacheCodec extends Codec<Object, MapCodec.Entries> {
    private static final ClassValue<Optional<Method>> AS_MAP = new ClassCache<>() {
        @Override
        protected Optional<Method> computeValue(Class<?> type) {
            try {
                Class<?> cache = Class.forName(type.getPackageName() + ".Cache", false, type.getClassLoader());
                return cache.isAssignableFrom(type) ? Optional.of(cache.getMethod("asMap")) : Optional.empty();
            } catch (ReflectiveOperationException unknown) {
                return Optional.empty();
            }
        }
    };

    private final MapCodec entries = MapCodec.view();

    /** Returns whether a class is that of a cache, or of its map view. */
    public static boolean covers(Class<?> type) {
        return isInPackage(type)
                && (ConcurrentMap.class.isAssignableFrom(type)
                        || AS_MAP.get(type).isPresent());
    }

    /** Returns whether a class is in the package of the caches. Whole names would be relocated with the agent. */
    public static boolean isInPackage(Class<?> type) {
        String name = type.getPackageName();
        return name.endsWith(".benmanes.caffeine.cache") || name.endsWith(".google.common.cache");
    }

    /** Returns the map of a cache or of the JDK's concurrent maps; null for any other object. */
    @SuppressWarnings("unchecked") // Only its own entries are put into the map.
    public static @Nullable ConcurrentMap<Object, Object> mapOf(Object object) {
        Class<?> type = object.getClass();
        if (!(TypeRules.isJdk(type) ? object instanceof ConcurrentMap : covers(type))) {
            return null;
        }
        try {
            return (ConcurrentMap<Object, Object>)
                    (object instanceof ConcurrentMap
                            ? object
                            : AS_MAP.get(type).orElseThrow().invoke(object));
        } catch (ReflectiveOperationException failure) {
            throw new IllegalStateException("asMap() of a " + type.getName() + " failed", failure);
        }
    }

    @Override
    public MapCodec.Entries read(Object cache) {
        return entries.read(Objects.requireNonNull(mapOf(cache)));
    }

    @Override
    boolean holds(Object cache, MapCodec.Entries saved, boolean wasRestored) {
        // A cache may evict a restored entry at once, so it is written only once.
        return wasRestored || matches(cache, saved);
    }

    @Override
    boolean matches(Object cache, MapCodec.Entries saved) {
        return entries.matches(Objects.requireNonNull(mapOf(cache)), saved);
    }

    @Override
    void write(Object cache, MapCodec.Entries saved) {
        boolean _ = revert(Objects.requireNonNull(mapOf(cache)), read(cache).toMap(), saved.toMap());
    }

    @Override
    public void references(MapCodec.Entries saved, References to) {
        entries.references(saved, to);
    }

    /** Gives a map its earlier entries, key by key. Returns false if a key did not have the expected value. */
    public static boolean revert(
            ConcurrentMap<Object, Object> map, Map<Object, Object> expected, Map<Object, Object> earlier) {
        // An equal key object that has replaced the earlier one is removed, and the earlier one is put back.
        Set<Object> missing = Collections.newSetFromMap(new IdentityHashMap<>());
        missing.addAll(earlier.keySet());
        boolean isExpected = true;
        for (Map.Entry<Object, Object> each : expected.entrySet()) {
            Object value = missing.remove(each.getKey()) ? earlier.get(each.getKey()) : null;
            if (value != each.getValue()) {
                isExpected &= value == null
                        ? map.remove(each.getKey(), each.getValue())
                        : map.replace(each.getKey(), each.getValue(), value);
            }
        }
        for (Map.Entry<Object, Object> each : earlier.entrySet()) {
            isExpected &= !missing.contains(each.getKey()) || map.putIfAbsent(each.getKey(), each.getValue()) == null;
        }
        return isExpected;
    }
}
