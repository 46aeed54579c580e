package com.acme.async;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.reknit.Retry;
import dev.reknit.preset.Resilient;
import dev.reknit.reactor.Publishers;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Guard;
import java.io.Closeable;
import java.lang.management.ManagementFactory;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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

    private long bytes(Supplier<Mono<String>> call) {
        return bytesOf(() -> call.get().subscribe(value -> values++));
    }

    /** Returns the least of several rounds, since the first ones load classes. */
    private long bytesOf(Runnable call) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long least = Long.MAX_VALUE;
        for (int round = 0; round < 4; round++) {
            values = 0;
            long before = threads.getCurrentThreadAllocatedBytes();
            for (int i = 0; i < CALLS; i++) {
                call.run();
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
        Guard resilient = Guard.of("resilient", Guard.policy(Resilient.class), Guard.idempotent(true));

        assertThat(bytes(() -> Publishers.guard(retried, CONSTANT))).isLessThan(500);
        assertThat(bytes(() -> Publishers.guard(resilient, CONSTANT))).isLessThan(500);
    }

    /** The figures include the source and the subscriber. A run with its layers would add about 1,000 bytes. */
    @ParameterizedTest
    @CsvSource({"STAGE, 750", "MONO, 1700", "SINGLE, 1700", "UNI, 1750"})
    void pendingCallThatSucceeds_needsNoRun(Pending type, long most) {
        AtomicReference<CompletableFuture<Closeable>> response = new AtomicReference<>();
        RacedClient client = new RacedClient(response::get);

        assertThat(bytesOf(() -> {
                    response.set(new CompletableFuture<>());
                    type.call(client, cancel -> {}, (value, failure) -> values += failure == null ? 1 : 0);
                    response.get().complete(() -> {});
                }))
                .isLessThan(most);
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
