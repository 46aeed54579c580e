package dev.reknit.scenarios.policies;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.lock.Lease;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.scenarios.BeforeLoading;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Locks and leadership in one process. The test has its own environment, so that no other process holds the locks. */
@Timeout(60)
@BeforeLoading(BeforeLoading.EXCLUSIVE)
@Tag("smoke")
class ExclusiveTest {
    private final Exclusive exclusive = new Exclusive();
    private final Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
    private Environment.Binding binding;

    @BeforeEach
    void bind() {
        binding = environment.bind();
    }

    @AfterEach
    void unbind() {
        binding.close();
    }

    @Test
    void lockedMethod_getsIncreasingTokens() throws Exception {
        long first = exclusive.locked(Lease::token);
        AtomicInteger attempts = new AtomicInteger();
        assertThat(Exclusive.token(() -> attempts.incrementAndGet() < 3)).isEqualTo(first + 3);
    }

    @Test
    void stage_holdsTheLockUntilItCompletes() throws Exception {
        CompletableFuture<String> running = new CompletableFuture<>();
        CompletableFuture<String> first = exclusive.later(() -> running).toCompletableFuture();
        CompletableFuture<String> second = exclusive
                .later(() -> CompletableFuture.completedFuture(running.isDone() ? "after" : "before"))
                .toCompletableFuture();
        running.complete("first");
        assertThat(first.get()).isEqualTo("first");
        assertThat(second.get()).isEqualTo("after");
    }

    @Test
    void onlyProcess_isTheLeader() {
        AtomicInteger calls = new AtomicInteger();
        exclusive.lead(calls::incrementAndGet);
        exclusive.lead(calls::incrementAndGet);
        assertThat(calls).hasValue(2);
    }
}
