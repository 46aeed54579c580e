package dev.reknit.runtime.state.copy;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.internal.CopyRemedies;
import dev.reknit.runtime.state.codecs.CacheCodec;
import dev.reknit.runtime.state.codecs.ObjectPath;
import dev.reknit.runtime.state.codecs.SavedContents;
import dev.reknit.runtime.state.wrappers.TrackedDelegate;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Warns, once per method and path, about a large untracked collection or object graph that calls have to copy. */
final class LargeCopies {
    static final int LARGE = 10_000;

    private static final ClassValue<Boolean> HAS_SIZE = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return (Collection.class.isAssignableFrom(type)
                            || Map.class.isAssignableFrom(type)
                            || CacheCodec.covers(type))
                    && !TrackedDelegate.class.isAssignableFrom(type);
        }
    };

    /**
     * Limits the memory used to remember past warnings. Once this many warnings were published, no further ones are.
     */
    private static final int MAX_REPORTS = 1_000;

    private static final Set<String> REPORTED = ConcurrentHashMap.newKeySet();

    /**
     * A collection or the root of a graph that was copied, with its path from the object at which the copy began. The
     * object is null if that path begins at the receiver.
     */
    record Copy(@Nullable Object object, ObjectPath place, int elements) {}

    private LargeCopies() {}

    /** Returns the size of a collection or cache, or 0 for any other object. */
    static int size(Object object) {
        if (!HAS_SIZE.get(object.getClass())) {
            return 0;
        } else if (object instanceof Collection<?> all) {
            return all.size();
        }
        return (object instanceof Map<?, ?> map ? map : Objects.requireNonNull(CacheCodec.mapOf(object))).size();
    }

    /**
     * Describes a whole copy by its root. If that is the receiver, the field that leads to the median object stands for
     * it.
     */
    static Copy of(List<SavedContents<?, ?>> saved, @Nullable Object receiver, int size) {
        SavedContents<?, ?> named = saved.get(0);
        if (named.object() == receiver) {
            ObjectPath field = saved.get(saved.size() / 2).place();
            while (field.owner() != null && field.owner().owner() != null) {
                field = field.owner();
            }
            return new Copy(null, field, size);
        }
        return new Copy(named.object(), named.place(), size);
    }

    /** Publishes the warning, unless one was already published for this method and path. */
    static void report(Site site, Copy copy, @Nullable Object receiver, Supplier<String> remedy) {
        Environment environment = Environment.current();
        if (environment.wants(Event.StateCopied.class)
                && REPORTED.size() < MAX_REPORTS
                && REPORTED.add(site + " " + copy.place())) {
            ObjectPath path =
                    receiver == null || copy.object() == null ? null : PathSearch.find(receiver, copy.object());
            String part = String.valueOf(path == null ? copy.place() : path);
            CopyRemedies.set(site, part, remedy.get());
            environment.publish(new Event.StateCopied(site, part, copy.elements()));
        }
    }
}
