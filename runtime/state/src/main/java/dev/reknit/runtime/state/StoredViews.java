package dev.reknit.runtime.state;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.reknit.runtime.state.codecs.SynchronizedViews;
import java.nio.Buffer;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;

/**
 * Remembers the untracked collection behind a view, such as a key set, that woven code stores for later use. A write
 * through the view changes that collection, which must be copied first, but the JDK does not expose it. Thread-safe.
 *
 * @hidden Internal; not part of the API.
 */
public final class StoredViews {
    /**
     * The underlying collection of each view. The values are weak, because a map refers to its key set, which would
     * otherwise never be collected.
     */
    private static final Cache<Object, Object> SOURCES = Caffeine.newBuilder()
            .weakKeys()
            .weakValues()
            .executor(Runnable::run)
            .build();

    private StoredViews() {}

    public static void add(Object view, Object source) {
        SOURCES.put(view, sourceOf(source));
    }

    /** Returns the collection that a view writes to, or the argument if it is no known view. */
    static Object sourceOf(Object view) {
        return SynchronizedViews.unwrap(Objects.requireNonNullElse(SOURCES.getIfPresent(view), view));
    }

    /**
     * Returns the array behind a buffer, or the collection behind a stored view. Returns any other object unchanged.
     */
    public static Object storage(Object object) {
        if (object instanceof Collection || object instanceof Map) {
            return sourceOf(object);
        }
        return object instanceof Buffer buffer && buffer.hasArray() ? buffer.array() : object;
    }
}
