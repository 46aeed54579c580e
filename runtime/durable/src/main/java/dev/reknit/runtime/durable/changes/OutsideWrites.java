package dev.reknit.runtime.durable.changes;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What threads have written to a state outside of calls, until somebody who has its lock takes note. Safe for use by several threads. */
final class OutsideWrites {
    /** With so many, a collection is told as a whole. */
    private static final int MOST_KEYS = 1 << 16;

    /** Objects, and entries of maps and sets. */
    private final Queue<Object> written = new ConcurrentLinkedQueue<>();

    /** How many of them are entries. */
    private final AtomicInteger keys = new AtomicInteger();

    /** False only if there is none: each call asks, and the queue takes longer to tell. */
    private volatile boolean any;

    private record Entry(Object collection, @Nullable Object key) {}

    /** Notes an object; false if there is no memory for that. */
    boolean add(Object object) {
        try {
            written.add(object);
            any = true;
            return true;
        } catch (OutOfMemoryError exhausted) {
            return false;
        }
    }

    /** Notes a key of a collection; false if there are too many, or there is no memory. */
    boolean add(Object collection, @Nullable Object key) {
        boolean added = keys.get() < MOST_KEYS && add(new Entry(collection, key));
        if (added) {
            int unused = keys.incrementAndGet();
        }
        return added;
    }

    boolean isEmpty() {
        return !any || written.isEmpty();
    }

    /** Gives all that was noted, and forgets it. */
    void drain(Consumer<Object> objects, BiConsumer<Object, @Nullable Object> entries) {
        any = false;
        for (Object each = written.poll(); each != null; each = written.poll()) {
            if (each instanceof Entry entry) {
                int unused = keys.decrementAndGet();
                entries.accept(entry.collection, entry.key);
            } else {
                objects.accept(each);
            }
        }
    }
}
