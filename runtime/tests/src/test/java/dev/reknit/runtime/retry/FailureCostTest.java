package dev.reknit.runtime.retry;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Retry;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.time.SystemTime;
import java.lang.management.ManagementFactory;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

/** The bytes that a failed attempt allocates, with its events, but without its exception and its log lines. */
class FailureCostTest {
    private static final int CALLS = 2_000;
    private static final int MAX_BYTES = 700;
    private static final IllegalStateException FAILURE = new IllegalStateException();

    private boolean fails;

    @Retry(jitter = 0)
    void failOnce() {
        fails = !fails;
        if (fails) {
            throw FAILURE;
        }
    }

    @Test
    void callThatFailsOnce_allocatesLittle() throws Exception {
        Environment silent = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        silent.add(event -> {});
        // A platform thread, since virtual ones have no counter.
        FutureTask<Long> bytes = new FutureTask<>(() -> silent.call(() -> Math.min(bytesOfCall(), bytesOfCall())));
        new Thread(bytes).start();
        assertThat(bytes.get()).isLessThanOrEqualTo(MAX_BYTES);
    }

    private long bytesOfCall() {
        var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < CALLS; i++) {
            failOnce();
        }
        return (threads.getCurrentThreadAllocatedBytes() - before) / CALLS;
    }
}
