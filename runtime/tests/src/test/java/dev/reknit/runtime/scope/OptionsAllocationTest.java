package dev.reknit.runtime.scope;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Bulkhead;
import dev.reknit.CircuitBreaker;
import dev.reknit.Fallback;
import dev.reknit.RateLimit;
import dev.reknit.Retry;
import dev.reknit.runtime.CurrentAttempt;
import java.lang.management.ManagementFactory;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;

/** Successful calls of a woven method allocate nothing, whichever options it has. */
class OptionsAllocationTest {
    private static final int CALLS = 20_000;

    @Retry(exposeAttempt = true, jitterRatio = 0.5)
    @CircuitBreaker(minimumCalls = 5, delayFactor = 2)
    @RateLimit(value = Integer.MAX_VALUE, permits = 3, pauseOnRetryAfter = true)
    @Bulkhead(adaptive = true)
    @Fallback(fallbackMethod = "none")
    int withEveryOption() {
        return CurrentAttempt.number();
    }

    int none() {
        return 0;
    }

    @Test
    void successfulCalls_allocateNothing() throws Exception {
        // A platform thread, since virtual ones have no counter.
        ExecutorService thread = Executors.newSingleThreadExecutor();
        try {
            thread.submit(this::bytesOfCalls).get();
            assertThat(thread.submit(this::bytesOfCalls).get())
                    .as("bytes of " + CALLS + " calls")
                    .isLessThan(CALLS);
        } finally {
            thread.shutdown();
        }
    }

    private long bytesOfCalls() {
        var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
        int attempts = 0;
        long before = threads.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < CALLS; i++) {
            attempts += withEveryOption();
        }
        long bytes = threads.getCurrentThreadAllocatedBytes() - before;
        assertThat(attempts).isEqualTo(CALLS);
        return bytes;
    }
}
