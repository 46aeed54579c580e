package dev.reknit.migration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.circuitbreaker.CircuitBreakers.Control;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Each pair of examples in {@code resilience4j.md} behaves alike. The <i>peer</i> is the example with Resilience4j.
 *
 * <p>A string such as {@code "i."} is the {@link Script} of one call. A result such as {@code "1 ok"} has the number of
 * attempts and the outcome.
 */
@Tag("integration")
class Resilience4jTest {
    private static Example peer;
    private static Example reknit;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        peer = new Example("setup/resilience4j.md", "resilience4j", folder);
        reknit = new Example("setup/resilience4j.md", "reknit", folder);
    }

    @AfterAll
    static void stop() throws Exception {
        reknit.close();
        peer.close();
    }

    @BeforeEach
    void closeBreakers() {
        peer.bean(CircuitBreakerRegistry.class).getAllCircuitBreakers().forEach(CircuitBreaker::reset);
        Reknit.circuitBreakers().all().forEach(Control::reset);
    }

    /** Makes the calls with both libraries, asserts that the results are equal, and returns them. */
    private static List<String> alike(Function<Example, List<String>> calls) {
        List<String> expected = calls.apply(peer);
        assertThat(calls.apply(reknit)).isEqualTo(expected);
        return expected;
    }

    private static List<String> alike(String method, String... scripts) {
        return alike(example -> Script.play(example, method, List.of(scripts)));
    }

    @Test
    void retryBreakerAndFallback() {
        assertThat(alike("Inventory.stock", "n")).containsExactly("1 unknown");
        closeBreakers();
        assertThat(alike("Inventory.stock", "i", "b", "i.", "."))
                .containsExactly(
                        "3 unknown",
                        "1 IllegalStateException",
                        "1 CircuitBreakerOpenException",
                        "0 CircuitBreakerOpenException");
    }

    @Test
    void randomCalls_openTheBreakerAtTheSameAttempt() {
        long seed = Long.getLong("reknit.seed", System.nanoTime());
        System.out.println("reknit.seed = " + seed);
        Random random = new Random(seed);
        List<String> scripts = Script.all("iib..", 3);
        for (int round = 0; round < 8; round++) {
            closeBreakers();
            alike(
                    "Inventory.stock",
                    Stream.generate(() -> scripts.get(random.nextInt(scripts.size())))
                            .limit(15)
                            .toArray(String[]::new));
        }
    }

    @Test
    void bulkheadAndRateLimit() {
        assertThat(alike(example -> {
                    Callable<String> third =
                            onAnotherThread(() -> example.call("Inventory.reserve", (Callable<String>) () -> "ok"));
                    Callable<String> second = onAnotherThread(() -> example.call("Inventory.reserve", third));
                    List<String> calls = new ArrayList<>(List.of(example.call("Inventory.reserve", second)));
                    calls.addAll(Script.play(example, "Inventory.reserve", List.of(".", "i", ".")));
                    return calls;
                }))
                .containsExactly("BulkheadException", "1 ok", "1 IOException", "0 RateLimitException");
    }

    private static Callable<String> onAnotherThread(Callable<String> call) {
        return () -> {
            FutureTask<String> task = new FutureTask<>(call);
            new Thread(task).start();
            return task.get();
        };
    }

    @Test
    void timeout_countsForTheSharedBreaker() {
        Supplier<CompletableFuture<String>> silent = CompletableFuture::new;
        alike("Inventory.stock", "i", ".");
        assertThat(alike(example -> List.of(example.call("Inventory.forecast", silent))))
                .containsExactly("TimeoutException");
        assertThat(alike("Inventory.stock", ".")).containsExactly("0 CircuitBreakerOpenException");
    }

    @Test
    void fallbackInsideTheRetry() {
        assertThat(alike("Orders.place", "i.", ".")).containsExactly("1 queued", "1 ok");
    }

    @Test
    void threadPoolBulkhead() {
        CountDownLatch end = new CountDownLatch(1);
        Callable<String> blocked = () -> {
            end.await();
            return "late";
        };
        try {
            assertThat(alike(example -> List.of(example.call("Reports.render", blocked))))
                    .containsExactly("TimeoutException");
        } finally {
            end.countDown();
        }
    }

    @Test
    void decorator() {
        assertThat(alike("Quotes.read", Script.all("ib.", 2).toArray(String[]::new)))
                .contains("4 IOException", "2 ok");
    }

    @Test
    void oneFailedTrial_leavesTheBreakerHalfOpen() {
        CircuitBreaker other = peer.bean(CircuitBreakerRegistry.class).circuitBreaker("orders");
        other.transitionToOpenState();
        other.transitionToHalfOpenState();
        Reknit.circuitBreakers().named("orders").forEach(Control::halfOpen);

        assertThat(alike("Orders.place", "i", ".")).containsExactly("1 queued", "1 ok");
    }

    @Test
    void ignoredException_isNotCounted() {
        assertThat(alike("Orders.place", "nninninninninni.".split(""))).last().isEqualTo("0 queued");
    }
}
