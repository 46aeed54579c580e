package dev.reknit.runtime.state.reserve;

import java.lang.ref.SoftReference;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Sets heap aside for rollbacks, which allocate before they free anything. While a rollback runs, the reserve is only
 * softly reachable, so the garbage collector frees it instead of throwing {@link OutOfMemoryError}. Thread-safe; a race
 * can only leave a rollback without the reserve.
 */
public final class HeapReserve {
    /** More than half a region of G1, which can allocate only in regions that are entirely free. */
    private static final int BYTES =
            (int) Math.max(1_000_000, Math.min(Runtime.getRuntime().maxMemory() / 2_048, 17 << 20));

    /** The pause after a failed allocation, which has cost a full collection. */
    private static final long RETRY_NANOS = 1_000_000_000;

    private static final AtomicInteger ROLLBACKS = new AtomicInteger();
    private static volatile SoftReference<byte @Nullable []> reserve = new SoftReference<>(null);
    private static volatile byte @Nullable [] pinned;
    private static volatile long nextAttemptNanos = System.nanoTime();

    private HeapReserve() {}

    /** Allocates the reserve if it is missing, and the heap has room for it. */
    public static void renew() {
        if (pinned != null || ROLLBACKS.get() > 0) {
            return;
        }
        byte[] bytes = reserve.get();
        try {
            if (bytes == null && System.nanoTime() - nextAttemptNanos >= 0) {
                bytes = new byte[BYTES];
                reserve = new SoftReference<>(bytes);
            }
            pinned = bytes;
        } catch (OutOfMemoryError full) {
            nextAttemptNanos = System.nanoTime() + RETRY_NANOS;
        }
    }

    public static void beginRollback() {
        ROLLBACKS.incrementAndGet();
        pinned = null;
    }

    public static void endRollback() {
        if (ROLLBACKS.decrementAndGet() == 0) {
            pinned = reserve.get();
        }
    }
}
