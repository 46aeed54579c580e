package dev.reknit.runtime.store;

import java.nio.ByteBuffer;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import org.jspecify.annotations.Nullable;

/**
 * The buffers of the last snapshot, for the next one. Memory outside of the heap is given back only by the collector, so without these each snapshot
 * would leave up to 4 MiB behind. Safe for use by several threads.
 */
final class SpareBuffers {
    private static final int MOST_BYTES = 2 << 20;
    private static final Queue<ByteBuffer> SPARE = new ArrayBlockingQueue<>(2);

    private SpareBuffers() {}

    /** One with any content; null if there is none. */
    static @Nullable ByteBuffer take() {
        return SPARE.poll();
    }

    /** Takes one that nobody uses any more. */
    static void give(ByteBuffer buffer) {
        boolean unused = buffer.capacity() <= MOST_BYTES && SPARE.offer(buffer);
    }
}
