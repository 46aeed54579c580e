package com.acme.async;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.reknit.Retry;
import dev.reknit.preset.Resilient;
import dev.reknit.reactor.Publishers;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Guard;
import java.lang.management.ManagementFactory;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

/** The bytes that a successful subscription allocates, with the system's scheduler and without listeners. */
class AllocationTest {
    private static final int CALLS = 500;
    private static final Mono<String> CONSTANT = Mono.just("tea");
    private static final Mono<String> COMPUTED = Mono.create(sink -> sink.success("tea"));

    private Environment.Binding binding;
    private int values;

    @BeforeEach
    void bind() {
        Environment system = Environment.system();
        binding = new Environment(system.clock(), system.scheduler(), null).bind();
    }

    @AfterEach
    void unbind() {
        binding.close();
    }

    /** Returns the least of several rounds, since the first ones load classes. */
    private long bytes(Supplier<Mono<String>> call) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long least = Long.MAX_VALUE;
        for (int round = 0; round < 4; round++) {
            values = 0;
            long before = threads.getCurrentThreadAllocatedBytes();
            for (int i = 0; i < CALLS; i++) {
                call.get().subscribe(value -> values++);
            }
            least = Math.min(least, (threads.getCurrentThreadAllocatedBytes() - before) / CALLS);
            assertThat(values).isEqualTo(CALLS);
        }
        return least;
    }

    private long bytes(Mono<String> source, String... policies) {
        return bytes(EarlyElementsTest.returning(Kind.MONO, source, policies)::mono);
    }

    @Test
    void guardOfAConstant_staysOnTheFastPath() {
        Guard retried = Guard.of("retried", Guard.policy(Retry.class));
        Guard resilient = Guard.of("resilient", Guard.policy(Resilient.class));

        assertThat(bytes(() -> Publishers.guard(retried, CONSTANT))).isLessThan(500);
        assertThat(bytes(() -> Publishers.guard(resilient, CONSTANT))).isLessThan(500);
    }

    @Test
    void timeoutOfAConstant_needsNoTimer() {
        assertThat(bytes(CONSTANT, "Retry", "Timeout")).isLessThan(1_650);
    }

    @Test
    void timeoutOfASourceThatMayBlock_addsOnlyItsTimer() {
        assertThat(bytes(COMPUTED, "Retry", "Timeout")).isLessThan(2_200);
    }
}
