package dev.reknit.runtime.resilient;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.BreakerScope;
import dev.reknit.Idempotent;
import dev.reknit.Key;
import dev.reknit.preset.Resilient;
import dev.reknit.runtime.Deadline;
import java.lang.management.ManagementFactory;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class WholeCallAllocationTest {
    private static final int CALLS = 20_000;

    @Resilient(timeout = 0, callTimeout = 600_000, awaitRecovery = true, answers = IllegalArgumentException.class)
    @Idempotent
    boolean call(boolean checks) {
        return checks && Deadline.remaining().isPresent();
    }

    @Resilient(timeout = 600_000, callTimeout = 900_000, awaitRecovery = true, scope = BreakerScope.KEY)
    @Idempotent
    void keyed(@Key String server) {}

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
            keyed("stock");
        }
        return threads.getCurrentThreadAllocatedBytes() - before;
    }
}
