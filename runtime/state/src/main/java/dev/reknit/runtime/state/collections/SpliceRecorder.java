package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.InstanceLock;
import java.lang.ref.WeakReference;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.Iterator;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Merges the changes of one tracked collection into disjoint index ranges, the <i>splices</i>, so that a store need not
 * read the unchanged elements.
 *
 * <p>The recorder records the mutations themselves rather than the entries of the undo log, because log entries are
 * visited more than once, and vanish in a rollback. It holds no elements; the new elements are read from the
 * collection.
 *
 * <p>Guarded by the lock of the durable object. A change without that lock or without a known index invalidates the
 * recorder permanently, and the store then compares the collection instead.
 *
 * <p>For example, a list [a, b, c] becomes [a, x, y, c] by {@code set(1, x)} and {@code add(2, y)}. The changes touch,
 * so they form one splice: at index 1, one element was removed and two were added. A store uses a recorder in this
 * order:
 *
 * <ol>
 *   <li>It calls {@link #attach} before it reads the whole collection to save it.
 *   <li>The collection calls {@code record} after each change, including those that a rollback makes.
 *   <li>At the next save, the store checks {@link #isComplete}, and calls {@link #read} for each splice. It then checks
 *       again, since another thread may have interfered, and calls {@link #clear}. Recording continues from there.
 * </ol>
 *
 * @hidden Internal; not part of the API.
 */
public final class SpliceRecorder {
    /**
     * The maximum number of ranges. It bounds the cost of recording a change, which is linear in the number of ranges.
     */
    private static final int MAX_RANGES = 512;

    // Each range takes STRIDE ints of the array, at these offsets.
    private static final int INDEX = 0;
    private static final int REMOVED = 1;
    private static final int ADDED = 2;
    private static final int STRIDE = 3;

    /** The lock of the durable object. The reference is weak, because a collection may outlive its durable object. */
    private final WeakReference<InstanceLock> lock;

    /** The changed ranges in ascending order. Their indexes refer to the current contents of the collection. */
    private int[] ranges = new int[2 * STRIDE];

    /** The number of ints of {@link #ranges} that are in use. */
    private int usedLength;

    /** The size that the collection must have if no change was missed. For a bit set, it counts 64-bit words. */
    private int size;

    /** Whether a change was missed. Any thread may set this flag, and it is never cleared. */
    private volatile boolean invalid;

    /**
     * Whether the ranges are being updated. It stays set if an error interrupts the update, so that the recorder is no
     * longer trusted.
     */
    private boolean updating;

    private SpliceRecorder(InstanceLock lock) {
        this.lock = new WeakReference<>(lock);
    }

    // ---- used by the store

    /**
     * Starts to record a collection, replacing any earlier recorder.
     *
     * @return the recorder; null if the collection has fewer than {@code minSize} elements, or reports no indexes
     */
    public static @Nullable SpliceRecorder attach(Object collection, int minSize, InstanceLock lock) {
        SpliceSource source = source(collection);
        if (source == null || (minSize > 0 && sizeOf(collection) < minSize)) {
            return null;
        }
        SpliceRecorder recorder = new SpliceRecorder(lock);
        source.recorder = recorder;
        source.releaseRecorderData();
        // Read the size last, after the recorder is attached, so that a concurrent change invalidates the recorder.
        recorder.size = source instanceof LinkedHashTable<?, ?> chain ? chain.linkCount : sizeOf(collection);
        return recorder;
    }

    /** Invalidates the recorder of an object, if it has one. */
    public static void distrust(Object object) {
        SpliceSource source = source(object);
        if (source != null) {
            source.reportChangeAtUnknownIndex();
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
        } else if (collection instanceof TrackedBitSet bits) {
            return bits.splices();
        } else if (collection instanceof TrackedConcurrentLinkedQueue<?> queue) {
            return queue.nodes();
        }
        return collection instanceof TrackedLinkedHashSet<?> set ? set.chain : null;
    }

    private static int sizeOf(Object collection) {
        if (collection instanceof TrackedBitSet bits) {
            return bits.wordCount();
        }
        return collection instanceof Map<?, ?> map ? map.size() : ((Collection<?>) collection).size();
    }

    /** Returns whether this recorder has recorded every change of the collection, under the given lock. */
    public boolean isComplete(Object collection, InstanceLock held) {
        SpliceSource source = source(collection);
        // isChanging() is checked first: once it returns false, every finished change has been reported.
        // The size of a concurrent queue is not checked, because counting its nodes takes linear time.
        return source != null
                && !source.isChanging()
                && !invalid
                && !updating
                && lock.refersTo(held)
                && source.recorder == this
                && (source instanceof ConcurrentNodes || size == sizeOf(collection));
    }

    /** Returns the number of splices, which are in ascending order. */
    public int splices() {
        return usedLength / STRIDE;
    }

    /** Returns the index of a splice in the collection as it is now. */
    public int index(int splice) {
        return ranges[splice * STRIDE + INDEX];
    }

    /** Returns how many elements a splice has removed. */
    public int removed(int splice) {
        return ranges[splice * STRIDE + REMOVED];
    }

    /** Returns the size of the collection after the recorded changes. */
    public int size() {
        return size;
    }

    /** Forgets the splices. */
    public void clear() {
        usedLength = 0;
    }

    /**
     * Passes the elements that a splice has added to the consumers: each key and value for a map, and the words for a
     * bit set.
     */
    public void read(Object collection, int splice, Consumer<@Nullable Object> to, LongConsumer words) {
        int index = index(splice);
        int count = ranges[splice * STRIDE + ADDED];
        if (count == 0) {
            return;
        }
        if (collection instanceof TrackedArrayList<?> list) {
            for (int i = 0; i < count; i++) {
                to.accept(list.get(index + i));
            }
        } else if (collection instanceof TrackedPriorityQueue<?> queue) {
            for (int i = 0; i < count; i++) {
                to.accept(queue.heap().get(index + i));
            }
        } else if (collection instanceof TrackedBitSet bits) {
            for (int i = 0; i < count; i++) {
                words.accept(bits.word(index + i));
            }
        } else if (source(collection) instanceof LinkedHashTable<?, ?> chain) {
            chain.read(index, count, collection instanceof Map, to);
        } else if (collection instanceof TrackedConcurrentLinkedQueue<?> queue) {
            readFromNearerEnd(queue.nodes().deque, index, count, to);
        } else {
            readFromNearerEnd((Deque<?>) collection, index, count, to);
        }
    }

    private void readFromNearerEnd(Deque<?> deque, int index, int count, Consumer<@Nullable Object> to) {
        int elementsAfter = size - index - count;
        if (count == 1 && elementsAfter == 0) {
            to.accept(deque.getLast());
            return;
        }
        boolean backwards = elementsAfter < index;
        Iterator<?> all = backwards ? deque.descendingIterator() : deque.iterator();
        for (int i = Math.min(index, elementsAfter); i > 0; i--) {
            all.next();
        }
        @Nullable Object[] range = new @Nullable Object[count];
        for (int i = 0; i < count; i++) {
            range[backwards ? count - 1 - i : i] = all.next();
        }
        for (Object each : range) {
            to.accept(each);
        }
    }

    // ---- used by the collection

    /** Returns whether this thread can record a change. */
    boolean canRecord() {
        InstanceLock objectLock = invalid ? null : lock.get();
        return objectLock != null && objectLock.isHeldByCurrentThread() && !updating;
    }

    void invalidate() {
        if (!invalid) {
            invalid = true;
        }
    }

    /**
     * Records a completed change. Invalidates the recorder instead if the lock is not held, if the change does not fit
     * the recorded size, or if there are too many ranges.
     */
    void record(int index, int removed, int added) {
        if (!canRecord() || index < 0 || removed > size - index || usedLength == MAX_RANGES * STRIDE) {
            invalidate();
            return;
        }
        updating = true;
        merge(index, removed, added);
        size += added - removed;
        updating = false;
    }

    /**
     * Merges a change with the ranges that it overlaps or adjoins. These lie at the offsets from {@code first} up to
     * {@code end}, and are replaced by one range that spans them all. The indexes of the span are those from before
     * this change, but after the earlier ones.
     */
    private void merge(int index, int removed, int added) {
        int end = shiftRangesAfter(index + removed, added - removed);
        int first = end;
        int spanFrom = index;
        int spanTo = index + removed;
        int earlierGrowth = 0;
        while (first > 0 && endIndex(first - STRIDE) >= index) {
            first -= STRIDE;
            spanFrom = Math.min(spanFrom, ranges[first + INDEX]);
            spanTo = Math.max(spanTo, endIndex(first));
            earlierGrowth += ranges[first + ADDED] - ranges[first + REMOVED];
        }
        int span = spanTo - spanFrom;
        replace(first, end, spanFrom, /* removed= */ span - earlierGrowth, /* added= */ span - removed + added);
    }

    /** Shifts the ranges that begin after an index. Returns the offset of the first one, or else the used length. */
    private int shiftRangesAfter(int index, int distance) {
        int offset = usedLength;
        while (offset > 0 && ranges[offset - STRIDE + INDEX] > index) {
            offset -= STRIDE;
            ranges[offset + INDEX] += distance;
        }
        return offset;
    }

    /** Returns the index after the last element that the range at an offset has added. */
    private int endIndex(int offset) {
        return ranges[offset + INDEX] + ranges[offset + ADDED];
    }

    /** Replaces the ranges from offset {@code first} up to {@code end} by one range, or by none if it is empty. */
    private void replace(int first, int end, int index, int removed, int added) {
        int newEnd = removed == 0 && added == 0 ? first : first + STRIDE;
        if (newEnd != end) {
            if (newEnd > end && usedLength == ranges.length) {
                ranges = Arrays.copyOf(ranges, 2 * usedLength);
            }
            System.arraycopy(ranges, end, ranges, newEnd, usedLength - end);
            usedLength += newEnd - end;
        }
        if (newEnd > first) {
            ranges[first + INDEX] = index;
            ranges[first + REMOVED] = removed;
            ranges[first + ADDED] = added;
        }
    }
}
