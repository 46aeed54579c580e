package dev.reknit.runtime.resilient;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Idempotent;
import dev.reknit.preset.Resilient;
import dev.reknit.runtime.Deadline;
import java.lang.management.ManagementFactory;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class ResilientAllocationTest {
    private static final int CALLS = 20_000;

    @Resilient(timeout = 600_000)
    @Idempotent
    boolean call(boolean checks) {
        return checks && Deadline.remaining().isPresent();
    }

    @Test
    void successfulCalls_allocateNothing() throws Exception {
        assertThat(call(true)).isTrue();
        FutureTask<Long> bytes = new FutureTask<>(() -> Math.min(bytesOfCalls(), bytesOfCalls()));
        // A platform thread, since virtual ones have no counter.
        new Thread(bytes).start();
        assertThat(bytes.get()).isLessThan(CALLS);
    }

    private long bytesOfCalls() {
        var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < CALLS; i++) {
            call(false);
        }
        return threads.getCurrentThreadAllocatedBytes() - before;
    }
}
