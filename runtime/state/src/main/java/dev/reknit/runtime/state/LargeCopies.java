package dev.reknit.runtime.state;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.state.wrappers.TrackedDelegate;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Tells, once for each, of collections that calls copy because they do not log their changes, if that takes long. */
final class LargeCopies {
    private static final int LARGE = 10_000;

    /** A program with more such places has been told enough. */
    private static final int MOST = 1_000;

    private static final Set<String> TOLD = ConcurrentHashMap.newKeySet();

    private LargeCopies() {}

    /** How many elements an object has, if they are so many that it matters; else 0. */
    static int size(Object object) {
        if (object instanceof TrackedDelegate) {
            return 0;
        }
        int size = object instanceof Collection<?> all ? all.size() : object instanceof Map<?, ?> map ? map.size() : 0;
        return size >= LARGE ? size : 0;
    }

    /** Tells of one. */
    static void tell(Site site, ObjectPath part, int elements) {
        Environment environment = Environment.current();
        if (environment.wants(Event.StateCopied.class) && TOLD.size() < MOST && TOLD.add(site + " " + part)) {
            environment.publish(new Event.StateCopied(site, part.toString(), elements));
        }
    }
}
