package dev.reknit.runtime.state;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.state.wrappers.TrackedDelegate;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Warns, once per method and path, about a large untracked collection that calls have to copy. */
final class LargeCopies {
    private static final int LARGE = 10_000;

    /**
     * Limits the memory used to remember past warnings. Once this many warnings were published, no further ones are.
     */
    private static final int MAX_REPORTS = 1_000;

    private static final Set<String> REPORTED = ConcurrentHashMap.newKeySet();

    /** A collection that was copied, with its path from the object at which the copy began. */
    record Copy(Object collection, ObjectPath place, int elements) {}

    private LargeCopies() {}

    /** Returns the size of a large untracked collection, or 0 for any other object. */
    static int size(Object object) {
        if (object instanceof TrackedDelegate) {
            return 0;
        }
        int size = object instanceof Collection<?> all ? all.size() : object instanceof Map<?, ?> map ? map.size() : 0;
        return size >= LARGE ? size : 0;
    }

    /** Publishes the warning, unless one was already published for this method and path. */
    static void report(Site site, Copy copy, @Nullable Object receiver) {
        Environment environment = Environment.current();
        if (environment.wants(Event.StateCopied.class)
                && REPORTED.size() < MAX_REPORTS
                && REPORTED.add(site + " " + copy.place())) {
            ObjectPath path = receiver == null ? null : PathSearch.find(receiver, copy.collection());
            environment.publish(
                    new Event.StateCopied(site, String.valueOf(path == null ? copy.place() : path), copy.elements()));
        }
    }
}
