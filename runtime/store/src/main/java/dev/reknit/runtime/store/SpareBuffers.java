package dev.reknit.runtime.store;

import java.nio.ByteBuffer;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the buffers of the last snapshot for the next one. Direct memory is freed only by the garbage collector, so
 * each snapshot would otherwise leave up to 4 MiB behind. Thread-safe.
 */
final class SpareBuffers {
    private static final int MAX_BYTES = 2 << 20;
    private static final Queue<ByteBuffer> SPARE = new ArrayBlockingQueue<>(2);

    private SpareBuffers() {}

    /** Returns a buffer with arbitrary contents, or null if there is none. */
    static @Nullable ByteBuffer take() {
        return SPARE.poll();
    }

    /** Offers a buffer that is no longer used. */
    static void give(ByteBuffer buffer) {
        boolean _ = buffer.capacity() <= MAX_BYTES && SPARE.offer(buffer);
    }
}
