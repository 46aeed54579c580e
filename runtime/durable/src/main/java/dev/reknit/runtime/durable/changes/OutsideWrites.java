package dev.reknit.runtime.durable.changes;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Queues the {@linkplain dev.reknit.runtime.durable parts} that were written outside of the durable object's calls. The
 * writing thread need not hold the object's lock; the next commit or checkpoint takes the queue under that lock.
 * Thread-safe.
 */
final class OutsideWrites {
    /** Beyond this number of keys, a collection is reported as a whole. */
    private static final int MAX_KEYS = 1 << 16;

    /** Objects, and {@link Entry entries} of maps and sets. */
    private final Queue<Object> written = new ConcurrentLinkedQueue<>();

    /** The number of {@link Entry} elements in the queue. */
    private final AtomicInteger keyCount = new AtomicInteger();

    /**
     * False only if the queue is empty. Every call on the durable object reads this flag, which is cheaper than
     * checking the queue.
     */
    private volatile boolean mayHaveWrites;

    /** Changed parts that may have moved from this state to another durable object. */
    @GuardedBy("this")
    private Set<Object> shared = Set.of();

    private volatile boolean anyShared;

    /** Whether there were writes to unknown parts, so that the whole state has to be saved. */
    private volatile boolean incomplete;

    private record Entry(Object collection, @Nullable Object key) {}

    /** Adds an object. If memory is exhausted, marks the queue as incomplete instead. */
    void add(Object object) {
        if (!offer(object)) {
            incomplete = true;
        }
    }

    /** Adds a key of a collection; returns false if there are too many, or there is no memory. */
    boolean add(Object collection, @Nullable Object key) {
        boolean added = keyCount.get() < MAX_KEYS && offer(new Entry(collection, key));
        if (added) {
            keyCount.incrementAndGet();
        }
        return added;
    }

    private boolean offer(Object write) {
        try {
            written.add(write);
            mayHaveWrites = true;
            return true;
        } catch (OutOfMemoryError exhausted) {
            return false;
        }
    }

    synchronized void addShared(Object part) {
        if (!anyShared) {
            shared = Collections.newSetFromMap(new IdentityHashMap<>(4));
        }
        shared.add(part);
        anyShared = true;
    }

    void addUnknown() {
        incomplete = true;
    }

    /** Returns whether no write to a known part is queued. */
    boolean isEmpty() {
        return (!mayHaveWrites || written.isEmpty()) && !anyShared;
    }

    boolean hasShared() {
        return anyShared;
    }

    boolean hasUnknown() {
        return incomplete;
    }

    /** Returns and resets {@link #hasUnknown}. */
    boolean takeUnknown() {
        boolean had = incomplete;
        if (had) {
            incomplete = false;
        }
        return had;
    }

    synchronized List<Object> shared() {
        return List.copyOf(shared);
    }

    synchronized Set<Object> takeShared() {
        Set<Object> taken = shared;
        shared = Set.of();
        anyShared = false;
        return taken;
    }

    /** Removes all queued objects and entries, and passes them to the given consumers. */
    void drain(Consumer<Object> objects, BiConsumer<Object, @Nullable Object> entries) {
        mayHaveWrites = false;
        for (Object each = written.poll(); each != null; each = written.poll()) {
            if (each instanceof Entry entry) {
                keyCount.decrementAndGet();
                entries.accept(entry.collection, entry.key);
            } else {
                objects.accept(each);
            }
        }
    }
}
