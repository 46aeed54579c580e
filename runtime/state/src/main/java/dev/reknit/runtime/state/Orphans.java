package dev.reknit.runtime.state;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.StoreCode;
import java.util.BitSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Warns about a write that will never be saved: the application has changed a
 * {@linkplain dev.reknit.runtime.state part} of a durable object that has since been garbage collected or reloaded.
 * Warns once per class and environment.
 *
 * <p>An object that had left the state before needs no warning, but its mark still names the old {@link ChangeTracker}.
 * Only a search of the whole state distinguishes the two cases, so this class records which trackers have made one. A
 * state is searched when it is released or reloaded, and a deleted one has no parts. A durable object that the
 * application just drops is not searched, so a write to any of its former parts causes the warning.
 */
final class Orphans {
    /** Whether this thread is currently filling an object with new state. */
    static final ThreadLocal<Boolean> REFILLING = ThreadLocal.withInitial(() -> false);

    /** The ids of the change trackers that have searched their state. Ids wrap around, so this takes at most 4 MiB. */
    private static final BitSet SEARCHED = new BitSet(0);

    /** The names of the classes that were reported in an environment. */
    private record Reported(Set<String> classes) {}

    private Orphans() {}

    static synchronized void setSearched(long trackerId, boolean searched) {
        SEARCHED.set(Math.toIntExact(trackerId), searched);
    }

    static synchronized boolean wasSearched(long trackerId) {
        return SEARCHED.get(Math.toIntExact(trackerId));
    }

    static void report(Marked part) {
        if (REFILLING.get()) {
            return;
        }
        // A tracked collection is reported as the JDK class that it replaces.
        Class<?> type = part instanceof TrackedCollection ? part.getClass().getSuperclass() : part.getClass();
        Environment environment = Environment.current();
        if (environment
                .part(Reported.class, _ -> new Reported(ConcurrentHashMap.newKeySet()))
                .classes()
                .add(type.getName())) {
            environment.publish(StoreCode.CHANGE_AFTER_COLLECTION.at(type.getName()));
        }
    }
}
