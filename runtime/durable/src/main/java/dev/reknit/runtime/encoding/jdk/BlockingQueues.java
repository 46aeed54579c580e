package dev.reknit.runtime.encoding.jdk;

import dev.reknit.runtime.encoding.jdk.ElementsSerializer.Basis;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.types.StateReader;
import dev.reknit.runtime.state.collections.ViewAccess;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.DelayQueue;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntFunction;

/** The serializers of the JDK's blocking queues. */
final class BlockingQueues {
    static final Map<Class<?>, Serializer> ALL = new HashMap<>();

    private static final String CAPACITY = "=capacity I";

    static {
        bounded(LinkedBlockingQueue.class, LinkedBlockingQueue::new);
        bounded(LinkedBlockingDeque.class, LinkedBlockingDeque::new);
        add(
                ArrayBlockingQueue.class,
                new Basis<>(
                        CAPACITY + "\n=fair Z",
                        (queue, to) -> {
                            to.putInt(capacity(queue));
                            // Fairness has no getter, so find the lock among the queue's serialized fields.
                            to.putBoolean(ViewAccess.by(queue).stream()
                                    .anyMatch(each -> each instanceof ReentrantLock lock && lock.isFair()));
                        },
                        (from, size) -> new ArrayBlockingQueue<>(takeCapacity(from), from.takeBoolean())),
                /* comparesElements= */ false);
        add(
                PriorityBlockingQueue.class,
                new Basis<>(
                        "=comparator Ljava/util/Comparator;",
                        (queue, to) -> to.putComparator(queue, ((PriorityBlockingQueue<?>) queue).comparator()),
                        (from, size) ->
                                new PriorityBlockingQueue<>(Math.max(1, size), MutableCollections.comparator(from))),
                /* comparesElements= */ true);
        add(DelayQueue.class, Basis.sized(_ -> new DelayQueue<>()), /* comparesElements= */ true);
        add(LinkedTransferQueue.class, Basis.sized(_ -> new LinkedTransferQueue<>()), /* comparesElements= */ false);
        add(SynchronousQueue.class, Basis.sized(_ -> new SynchronousQueue<>()), /* comparesElements= */ false);
    }

    private BlockingQueues() {}

    private static void bounded(Class<?> type, IntFunction<BlockingQueue<?>> make) {
        add(
                type,
                new Basis<>(
                        CAPACITY,
                        (queue, to) -> to.putInt(capacity(queue)),
                        (from, size) -> make.apply(takeCapacity(from))),
                /* comparesElements= */ false);
    }

    private static void add(Class<?> type, Basis<BlockingQueue<?>> basis, boolean comparesElements) {
        ALL.put(type, ElementsSerializer.of(type, type.getName(), basis, comparesElements));
    }

    /**
     * Returns the capacity. A consumer may take an element between two reads, so they are repeated until they agree.
     */
    private static int capacity(BlockingQueue<?> queue) {
        while (true) {
            int size = queue.size();
            int remaining = queue.remainingCapacity();
            if (size == queue.size()) {
                return (int) Math.min(Integer.MAX_VALUE, (long) size + remaining);
            }
        }
    }

    private static int takeCapacity(StateReader from) {
        int capacity = from.takeInt();
        if (capacity <= 0) {
            throw from.damaged("a queue with the capacity " + capacity);
        }
        return capacity;
    }
}
