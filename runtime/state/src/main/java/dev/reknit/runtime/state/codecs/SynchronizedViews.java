package dev.reknit.runtime.state.codecs;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.reknit.runtime.state.TrackedCollection;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.wrappers.WrappedObjects;
import java.util.List;

/**
 * Finds the tracked collection behind a view such as {@link java.util.Collections#synchronizedMap}. Every change of
 * that view is logged by the collection, so the view needs no copy. Thread-safe.
 */
public final class SynchronizedViews {

    private static final ClassValue<Boolean> IS_VIEW = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return type.getName().startsWith("java.util.Collections$Synchronized");
        }
    };

    private static final class Sources {
        // Held in a separate class, so that Caffeine is loaded only if it is needed. The values are weak, because an
        // element may refer to the view.
        static final Cache<Object, Object> CACHE = Caffeine.newBuilder()
                .weakKeys()
                .weakValues()
                .executor(Runnable::run)
                .build();
    }

    private SynchronizedViews() {}

    /** Returns the tracked collection behind a synchronized view; otherwise the argument. */
    public static Object unwrap(Object object) {
        if (!IS_VIEW.get(object.getClass())) {
            return object;
        }
        Object known = Sources.CACHE.getIfPresent(object);
        if (known == null) {
            known = find(object); // find() takes the view's monitor, so it must not run under a lock of the cache.
            Sources.CACHE.put(object, known);
        }
        return known;
    }

    private static Object find(Object view) {
        UndoLog paused = UndoLog.pause();
        try {
            List<Object> fields = WrappedObjects.of(view);
            return !fields.isEmpty() && fields.get(0) instanceof TrackedCollection ? fields.get(0) : view;
        } catch (RuntimeException unreadable) {
            return view;
        } finally {
            UndoLog.resume(paused);
        }
    }
}
