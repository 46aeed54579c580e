package dev.reknit.runtime.state;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.StoreCode;
import java.util.BitSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Warns, once per class and environment, about a part that is changed after its durable object was garbage collected or
 * reloaded.
 *
 * <p>A part keeps its mark when it leaves a state, and only a search of the whole state finds that out. A state is
 * searched when it is released or reloaded, and a deleted one has no parts. Nothing announces that the application drops
 * an object, so each former part of such an object may still have been in its state.
 */
final class Orphans {
    /** Whether this thread is currently filling an object with new state. */
    static final ThreadLocal<Boolean> REFILLING = ThreadLocal.withInitial(() -> false);

    /** The ids of the keepers whose final state is known. Ids wrap around, so this takes at most 4 MiB. */
    private static final BitSet SEARCHED = new BitSet(0);

    /** The names of the classes that were reported in an environment. */
    private record Reported(Set<String> classes) {}

    private Orphans() {}

    static synchronized void setSearched(long keeper, boolean is) {
        SEARCHED.set(Math.toIntExact(keeper), is);
    }

    static synchronized boolean wasSearched(long keeper) {
        return SEARCHED.get(Math.toIntExact(keeper));
    }

    static void report(Marked part) {
        if (REFILLING.get()) {
            return;
        }
        Class<?> type = part instanceof TrackedCollection ? part.getClass().getSuperclass() : part.getClass();
        Environment environment = Environment.current();
        if (environment
                .part(Reported.class, any -> new Reported(ConcurrentHashMap.newKeySet()))
                .classes()
                .add(type.getName())) {
            environment.publish(StoreCode.CHANGE_AFTER_COLLECTION.at(type.getName()));
        }
    }
}
