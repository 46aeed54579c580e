package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.InstanceLock;
import java.lang.ref.WeakReference;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.Iterator;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Folds the changes of one tracked collection into disjoint index ranges, so that a store need not read the unchanged
 * elements.
 *
 * <p>It records the mutations themselves, not entries of the undo log: those are visited more than once, and vanish in
 * a rollback. It holds no elements; the new ones are read from the collection.
 *
 * <p>Guarded by the lock of the durable object. A change without that lock or without a known index invalidates the
 * recorder for good, and the store compares the collection instead.
 *
 * @hidden Internal; not part of the API.
 */
public final class SpliceRecorder {
    /** Bounds the cost of a change, which is linear in the number of ranges. */
    private static final int MAX_RANGES = 128;

    /** A smaller collection is cheap to compare. */
    private static final int MIN_SIZE = 32;

    private static final int INDEX = 0;
    private static final int REMOVED = 1;
    private static final int ADDED = 2;
    private static final int WIDTH = 3;

    /** Weak, because a collection may outlive its durable object. */
    private final WeakReference<InstanceLock> lock;

    /** In ascending order, with indexes into the collection as it is now. */
    private int[] ranges = new int[2 * WIDTH];

    private int end;
    private int size;
    private volatile boolean invalid;

    /** Stays set if an error interrupts an update. */
    private boolean updating;

    /** Receives splices in ascending order. */
    @FunctionalInterface
    public interface Splices {
        /** Takes a splice whose index is that of the added elements in the collection as it is now. */
        void splice(int index, int removed, int added);
    }

    private SpliceRecorder(InstanceLock lock, int size) {
        this.lock = new WeakReference<>(lock);
        this.size = size;
    }

    /** Starts to record a collection in place of any earlier recorder; null if it is small or reports no indexes. */
    public static @Nullable SpliceRecorder attach(Object collection, InstanceLock lock) {
        SpliceSource source = source(collection);
        if (source == null || sizeOf(collection) < MIN_SIZE) {
            return null;
        }
        SpliceRecorder recorder = new SpliceRecorder(lock, sizeOf(collection));
        source.recorder = recorder;
        return recorder;
    }

    /** Invalidates the recorder of an object, if it has one. */
    public static void distrust(Object object) {
        SpliceSource source = source(object);
        if (source != null) {
            source.changedAnywhere();
        }
    }

    private static @Nullable SpliceSource source(Object collection) {
        if (collection instanceof TrackedArrayList<?> list) {
            return list.elements();
        } else if (collection instanceof TrackedArrayDeque<?> deque) {
            return deque.elements();
        } else if (collection instanceof TrackedLinkedList<?> list) {
            return list.nodes();
        } else if (collection instanceof TrackedPriorityQueue<?> queue) {
            return queue.heap();
        } else if (collection instanceof TrackedLinkedHashMap<?, ?> map) {
            return map.chain;
        }
        return collection instanceof TrackedLinkedHashSet<?> set ? set.chain : null;
    }

    private static int sizeOf(Object collection) {
        return collection instanceof Map<?, ?> map ? map.size() : ((Collection<?>) collection).size();
    }

    /** Returns whether it has recorded every change of the collection, under the given lock. */
    public boolean isComplete(Object collection, InstanceLock held) {
        SpliceSource source = source(collection);
        return !invalid
                && !updating
                && lock.refersTo(held)
                && source != null
                && source.recorder == this
                && size == sizeOf(collection);
    }

    /** Returns whether there is no splice. */
    public boolean isEmpty() {
        return end == 0;
    }

    /** Returns the size of the collection after the recorded changes. */
    public int size() {
        return size;
    }

    /** Passes on the splices since the last call, and forgets them. */
    public void drain(Splices to) {
        for (int at = 0; at < end; at += WIDTH) {
            to.splice(ranges[at + INDEX], ranges[at + REMOVED], ranges[at + ADDED]);
        }
        end = 0;
    }

    /** Passes on a range of a recorded collection: its elements, or the key and the value of each entry. */
    public static void read(Object collection, int index, int count, Consumer<@Nullable Object> to) {
        if (collection instanceof TrackedArrayList<?> list) {
            for (int i = 0; i < count; i++) {
                to.accept(list.get(index + i));
            }
        } else if (collection instanceof TrackedPriorityQueue<?> queue) {
            for (int i = 0; i < count; i++) {
                to.accept(queue.heap().get(index + i));
            }
        } else if (count > 0) {
            for (Object each : fromNearerEnd(collection, index, count)) {
                if (collection instanceof Map && each instanceof Link<?, ?> entry) {
                    to.accept(entry.key);
                    to.accept(entry.value);
                } else {
                    to.accept(each);
                }
            }
        }
    }

    private static @Nullable Object[] fromNearerEnd(Object collection, int index, int count) {
        int behind = sizeOf(collection) - index - count;
        boolean backwards = behind < index;
        Iterator<?> all = iterator(collection, backwards);
        for (int i = Math.min(index, behind); i > 0; i--) {
            all.next();
        }
        @Nullable Object[] range = new @Nullable Object[count];
        for (int i = 0; i < count; i++) {
            range[backwards ? count - 1 - i : i] = all.next();
        }
        return range;
    }

    private static Iterator<?> iterator(Object collection, boolean backwards) {
        if (collection instanceof TrackedLinkedHashMap<?, ?> map) {
            return map.chain.iterator(link -> link, backwards);
        } else if (collection instanceof TrackedLinkedHashSet<?> set) {
            return set.chain.iterator(link -> link.key, backwards);
        }
        Deque<?> deque = (Deque<?>) collection;
        return backwards ? deque.descendingIterator() : deque.iterator();
    }

    void invalidate() {
        if (!invalid) {
            invalid = true;
        }
    }

    void record(int index, int removed, int added) {
        if (invalid) {
            return;
        }
        InstanceLock owner = lock.get();
        boolean locked = owner != null && owner.isHeldByCurrentThread();
        if (!locked || updating || index < 0 || removed > size - index || end == MAX_RANGES * WIDTH) {
            invalid = true;
            return;
        }
        updating = true;
        merge(index, removed, added);
        size += added - removed;
        updating = false;
    }

    /** Replaces the ranges that a change touches by one, and shifts those behind it. */
    private void merge(int index, int removed, int added) {
        int behind = end;
        while (behind > 0 && ranges[behind - WIDTH + INDEX] > index + removed) {
            behind -= WIDTH;
            ranges[behind + INDEX] += added - removed;
        }
        int first = behind;
        int from = index;
        int to = index + removed;
        int grown = 0;
        while (first > 0 && ranges[first - WIDTH + INDEX] + ranges[first - WIDTH + ADDED] >= index) {
            first -= WIDTH;
            from = Math.min(from, ranges[first + INDEX]);
            to = Math.max(to, ranges[first + INDEX] + ranges[first + ADDED]);
            grown += ranges[first + ADDED] - ranges[first + REMOVED];
        }
        replace(first, behind, from, to - from - grown, to - from - removed + added);
    }

    private void replace(int first, int behind, int index, int removed, int added) {
        int next = removed == 0 && added == 0 ? first : first + WIDTH;
        if (next != behind) {
            if (next > behind && end == ranges.length) {
                ranges = Arrays.copyOf(ranges, 2 * end);
            }
            System.arraycopy(ranges, behind, ranges, next, end - behind);
            end += next - behind;
        }
        if (next > first) {
            ranges[first + INDEX] = index;
            ranges[first + REMOVED] = removed;
            ranges[first + ADDED] = added;
        }
    }
}
