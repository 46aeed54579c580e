package dev.reknit.runtime.state;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.StoreCode;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Tells of parts that are changed when the durable object is gone that they were saved with; once for each class. */
final class Orphans {
    /** A program with more has been told enough. */
    private static final int MOST = 100;

    private static final Set<String> TOLD = ConcurrentHashMap.newKeySet();

    private Orphans() {}

    static void tell(Marked part) {
        Class<?> type = part instanceof TrackedCollection ? part.getClass().getSuperclass() : part.getClass();
        if (TOLD.size() < MOST && TOLD.add(type.getName())) {
            Environment.current().publish(StoreCode.CHANGE_AFTER_COLLECTION.at(type.getName()));
        }
    }
}
