package dev.reknit.runtime.state;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.StoreCode;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLongArray;

/** Warns, once per class, about a part that is changed after its durable object was garbage collected. */
final class Orphans {
    /** Limits the memory used to remember past warnings. Once this many classes were reported, no further ones are. */
    private static final int MAX_REPORTS = 100;

    private static final Set<String> REPORTED = ConcurrentHashMap.newKeySet();

    /** Whether this thread is currently filling an object with new state. */
    static final ThreadLocal<Boolean> REFILLING = ThreadLocal.withInitial(() -> false);

    /**
     * The ids of recent keepers whose objects the application has released or deleted, indexed by their lowest bits. It
     * may use the parts of those objects for other purposes.
     */
    private static final AtomicLongArray GIVEN_UP = new AtomicLongArray(1 << 10);

    private Orphans() {}

    static void givenUp(long keeper) {
        GIVEN_UP.set(index(keeper), keeper);
    }

    private static int index(long keeper) {
        return (int) (keeper % GIVEN_UP.length());
    }

    static void report(Marked part, long keeper) {
        if (GIVEN_UP.get(index(keeper)) == keeper) {
            return;
        }
        Class<?> type = part instanceof TrackedCollection ? part.getClass().getSuperclass() : part.getClass();
        if (!REFILLING.get() && REPORTED.size() < MAX_REPORTS && REPORTED.add(type.getName())) {
            Environment.current().publish(StoreCode.CHANGE_AFTER_COLLECTION.at(type.getName()));
        }
    }
}
