package dev.reknit.runtime.retry;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Retry;
import dev.reknit.launcher.ChildJvm;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.time.SystemTime;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The bytes that a failed attempt allocates, with its events, but without its exception and its log lines. They are
 * measured in a new JVM, because a failure costs more once other tests have enabled further features, such as
 * {@code @Idempotent(false)}.
 */
@Tag("integration")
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
        Process process = ChildJvm.java()
                .main(FailureCostTest.class)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String bytes = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).isZero();
        assertThat(Long.parseLong(bytes.strip())).isLessThanOrEqualTo(MAX_BYTES);
    }

    public static void main(String[] arguments) throws Exception {
        Environment silent = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        silent.add(event -> {});
        FailureCostTest test = new FailureCostTest();
        long bytes = silent.call(() -> Math.min(test.bytesOfCall(), test.bytesOfCall()));
        System.out.println(bytes);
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
