package dev.reknit.runtime.state.threads;

import dev.reknit.runtime.state.codecs.CacheCodec;
import dev.reknit.runtime.state.codecs.ElementsCodec;
import dev.reknit.runtime.state.codecs.MapCodec;
import dev.reknit.runtime.state.codecs.SavedContents;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.DelayQueue;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * Gives a concurrent object its earlier contents, without erasing a write that another thread makes at that moment.
 * Each method takes the contents that the object is expected to have, and returns false if it had others.
 */
final class ConcurrentRestore {
    private ConcurrentRestore() {}

    /** Returns whether {@link #revert} does more for an object than to overwrite it. */
    static boolean covers(Object object) {
        ThreadTraits traits = ThreadTraits.of(object.getClass());
        return traits.isJdk() && traits.isConcurrent() && (object instanceof Number || isFifo(object));
    }

    /** Returns whether an object is a queue whose elements keep their order. */
    static boolean isFifo(Object object) {
        return object instanceof Queue
                && !(object instanceof PriorityQueue
                        || object instanceof PriorityBlockingQueue
                        || object instanceof DelayQueue);
    }

    @SuppressWarnings("unchecked") // The elements came from this queue.
    static boolean revert(SavedContents<?, ?> expected, SavedContents<?, ?> earlier) {
        Object object = earlier.object();
        if (object.getClass() == AtomicInteger.class) {
            return ((AtomicInteger) object).compareAndSet((int) expected.contents(), (int) earlier.contents());
        }
        if (object.getClass() == AtomicLong.class) {
            return ((AtomicLong) object).compareAndSet((long) expected.contents(), (long) earlier.contents());
        }
        if (object.getClass() == LongAdder.class) {
            ((LongAdder) object).add((long) earlier.contents() - (long) expected.contents());
            return true;
        }
        if (object instanceof Queue && covers(object)) {
            return elements((Queue<Object>) object, (Object[]) expected.contents(), (Object[]) earlier.contents());
        }
        ConcurrentMap<Object, Object> map = CacheCodec.mapOf(object);
        if (map != null) {
            return CacheCodec.revert(
                    map,
                    ((MapCodec.Entries) expected.contents()).toMap(),
                    ((MapCodec.Entries) earlier.contents()).toMap());
        }
        earlier.write();
        return earlier.failure() == null;
    }

    /** Removes only the added elements if there is no other difference; otherwise refills the queue. */
    private static boolean elements(Queue<Object> queue, Object[] expected, Object[] earlier) {
        Set<Object> removed = Collections.newSetFromMap(new IdentityHashMap<>());
        Collections.addAll(removed, expected);
        Arrays.asList(earlier).forEach(removed::remove);
        if (removed.size() == expected.length - earlier.length && ElementsCodec.isSubsequence(earlier, expected)) {
            queue.removeIf(removed::remove);
            return removed.isEmpty();
        }
        Collections.addAll(removed, expected);
        List<Object> found = new ArrayList<>();
        queue.removeIf(each -> removed.contains(each) && found.add(each));
        boolean isExpected = found.size() == expected.length;
        queue.addAll(isExpected ? Arrays.asList(earlier) : found);
        return isExpected;
    }
}
