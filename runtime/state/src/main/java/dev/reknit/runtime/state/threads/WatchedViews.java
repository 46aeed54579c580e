package dev.reknit.runtime.state.threads;

import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.TrackedCollection;
import dev.reknit.runtime.state.codecs.PartLayout;
import dev.reknit.runtime.state.wrappers.WrappedObjects;
import java.util.ArrayList;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * The watched views of the JDK, by the array or collection that they show. A view changes when a nested rollback restores
 * that source, which must not be taken for the write of another thread.
 */
final class WatchedViews {
    /** The views whose sources no rollback has needed so far. */
    private final List<WatchedObject> unresolved = new ArrayList<>();

    /** The source is null if it cannot be found. */
    private final Map<Object, @Nullable Object> sources = new IdentityHashMap<>(0);

    private final Map<@Nullable Object, List<WatchedObject>> bySource = new IdentityHashMap<>(0);

    void add(WatchedObject view) {
        unresolved.add(view);
    }

    /** Lets the views that may show one of these objects continue from their current contents. The log is paused. */
    void restored(Collection<Object> objects) {
        for (WatchedObject each : unresolved) {
            Object source = sourceOf(each.object);
            sources.put(each.object, source);
            bySource.computeIfAbsent(source, _ -> new ArrayList<>(1)).add(each);
        }
        unresolved.clear();
        for (Object each : objects) {
            Object source = sources.containsKey(each) ? sources.get(each) : isWrapper(each) ? sourceOf(each) : each;
            if (source != null) {
                refresh(source);
            } else if (isWrapper(each)) { // The rollback has written through it to an unknown source.
                bySource.keySet().forEach(this::refresh);
                return;
            }
        }
        refresh(null);
    }

    private void refresh(@Nullable Object source) {
        bySource.getOrDefault(source, List.of()).forEach(WatchedObject::restored);
    }

    private static boolean isWrapper(Object object) {
        return PartLayout.of(object).role() == PartLayout.Role.WRAPPER;
    }

    private static @Nullable Object sourceOf(Object object) {
        if (isWrapper(object)) {
            try {
                return sourceOf(WrappedObjects.of(object).get(0));
            } catch (RuntimeException unreadable) {
                return null;
            }
        }
        // A range of a sorted set has the class of that set.
        boolean hasOwnContents =
                (PartLayout.of(object).role() == PartLayout.Role.MUTABLE && !(object instanceof SortedSet))
                        || (object instanceof TrackedCollection && object instanceof Marked)
                        || object.getClass().getName().startsWith("java.util.Collections$Singleton");
        return hasOwnContents ? object : null;
    }
}
