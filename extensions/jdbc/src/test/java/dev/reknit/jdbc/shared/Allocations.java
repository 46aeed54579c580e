package dev.reknit.jdbc.shared;

import com.sun.management.ThreadMXBean;
import dev.reknit.runtime.state.PartOwners;
import java.lang.management.ManagementFactory;
import java.lang.ref.WeakReference;

/** Measures the bytes that a call allocates, whatever tests have run before in the same JVM. */
final class Allocations {
    private static final PartOwners.Owners NO_OWNER = new PartOwners.Owners(new WeakReference<>(null), null);

    /** Covers one new entry of {@link PartOwners}, and the removal of a few others. */
    private static final int BYTES_OF_AN_ADDITION = 1_000;

    private Allocations() {}

    static long allocatedBy(Runnable task) {
        removeCollectedParts();
        return measure(task);
    }

    /**
     * After a garbage collection, each access to {@link PartOwners} removes a batch of collected parts, which
     * allocates. The parts of earlier tests would thus be charged to many consecutive calls.
     */
    private static void removeCollectedParts() {
        boolean mayHaveMore = PartOwners.isUsed();
        while (mayHaveMore) {
            mayHaveMore = measure(() -> PartOwners.add(new Object(), NO_OWNER)) > BYTES_OF_AN_ADDITION;
        }
    }

    private static long measure(Runnable task) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        task.run();
        return threads.getCurrentThreadAllocatedBytes() - before;
    }
}
