package dev.reknit.migration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.cloud.client.circuitbreaker.CircuitBreakerFactory;
import org.springframework.cloud.client.circuitbreaker.ReactiveCircuitBreakerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The reference has a row for each of these differences, and both libraries behave as that row says. */
@Tag("integration")
@ReknitTest
class KnownDifferencesTest {
    private static final String CALLS = """
            class Calls {
                @Retry(name = "n") public Mono<String> mono(Supplier<Mono<String>> s) { return s.get(); }
                @Retry(name = "n") public Flux<String> flux(Flux<String> s) { return s; }
                @Retry(name = "n")
                public CompletableFuture<String> stage(Supplier<CompletableFuture<String>> s) { return s.get(); }
                @Retry(name = "n")
                public java.util.concurrent.Future<String> plain(Supplier<java.util.concurrent.Future<String>> s) {
                    return s.get();
                }
                @Retry(name = "random") public String random(Callable<String> s) throws Exception { return s.call(); }
                @TimeLimiter(name = "n")
                public CompletableFuture<String> timed(Callable<CompletableFuture<String>> s) throws Exception {
                    return s.call();
                }
                @TimeLimiter(name = "n") @Bulkhead(name = "one")
                public CompletableFuture<String> held(Supplier<CompletableFuture<String>> s) { return s.get(); }
                @TimeLimiter(name = "n", fallbackMethod = "unchecked")
                public CompletableFuture<String> caught(Supplier<CompletableFuture<String>> s) { return s.get(); }
                @CircuitBreaker(name = "small")
                public CompletableFuture<String> broken(Supplier<CompletableFuture<String>> s) { return s.get(); }
                @CircuitBreaker(name = "ten") public String page(Callable<String> s) throws Exception { return s.call(); }
                @CircuitBreaker(name = "ten", fallbackMethod = "cached")
                public String client(Callable<String> s) throws Exception { return s.call(); }

                private CompletableFuture<String> unchecked(RuntimeException e) {
                    return CompletableFuture.completedFuture("fallback");
                }
                private String cached(IOException e) { return "cached"; }
            }
            """;

    private static final String SETTINGS = """
            resilience4j:
              bulkhead.instances.one.maxConcurrentCalls: 1
              retry.instances.random:
                { maxAttempts: 20, waitDuration: 100ms, enableRandomizedWait: true, randomizedWaitFactor: 0.5,
                  enableExponentialBackoff: true, exponentialBackoffMultiplier: 2, exponentialMaxWaitDuration: 300ms }
              circuitbreaker.instances:
                ten.slidingWindowSize: 10
                small: { slidingWindowSize: 1, permittedNumberOfCallsInHalfOpenState: 1, waitDurationInOpenState: 1s }
            """;

    private final SoftAssertions softly = new SoftAssertions();
    private VirtualTime time;
    private BothLibraries both;

    @Test
    void eachDifference_matchesTheReference(@TempDir Path folder, VirtualTime virtual) throws Exception {
        time = virtual;
        try (BothLibraries started = new BothLibraries(List.of(CALLS), SETTINGS, Map.of(), folder, time)) {
            both = started;
            publishers();
            futures();
            timeLimits();
            breakers();
            factories();
            randomizedWaits();
        }
        softly.assertAll();
    }

    /**
     * Asserts that the reference has a row for a situation, and that the calls give each library its stated outcome.
     */
    private void row(String situation, String resilience4j, String reknit, Function<Example, String> calls)
            throws IOException {
        softly.assertThat(Files.readString(Path.of("../../../docs/reference/resilience4j.md"))
                        .contains("\n| " + situation))
                .as("a row for: %s", situation)
                .isTrue();
        softly.assertThat(both.run(calls)).as(situation).containsExactly(resilience4j, reknit);
        time.advance(Duration.ofMinutes(1));
    }

    private String outcome(CompletableFuture<?> call) {
        return Outage.outcome(time, call);
    }

    /** Returns how often a method runs its body, and the outcome. */
    private <T> String counted(Supplier<T> body, Function<Supplier<T>, CompletableFuture<?>> call) {
        AtomicInteger runs = new AtomicInteger();
        String outcome = outcome(call.apply(() -> {
            runs.incrementAndGet();
            return body.get();
        }));
        return runs + " " + outcome;
    }

    private void publishers() throws IOException {
        row(
                "a `Mono` or `Flux` is retried",
                "1 IOException",
                "3 IOException",
                example -> counted(
                        () -> Mono.error(new IOException()),
                        body -> BothLibraries.subscribe(example, "Calls.mono", body)));
        row(
                "a `Flux` fails or stalls after",
                "3 IOException",
                "1 IOException",
                example -> counted(
                        () -> Flux.just("first").concatWith(Mono.error(new IOException())),
                        source -> BothLibraries.subscribe(example, "Calls.flux", Flux.defer(source))));
    }

    private void futures() throws IOException {
        Supplier<CompletableFuture<String>> throwing = () -> {
            throw new IllegalStateException();
        };
        String row = "a method throws before it returns its stage, or a plain `Future` fails";
        row(
                row,
                "1 IllegalStateException",
                "3 IllegalStateException",
                example -> counted(throwing, body -> example.start("Calls.stage", body)));
        Supplier<Future<String>> failing = () -> CompletableFuture.failedFuture(new IOException());
        row(
                row,
                "1 IOException",
                "3 IOException",
                example -> counted(failing, body -> example.start("Calls.plain", body)));
    }

    private void timeLimits() throws IOException {
        Callable<CompletableFuture<String>> blocksFirst = () -> {
            time.sleep(TimeUnit.MILLISECONDS.toNanos(700));
            return after(700);
        };
        row(
                "the time before a stage is returned",
                "ok",
                "TimeoutException",
                example -> outcome(example.start("Calls.timed", blocksFirst)));
        Supplier<CompletableFuture<String>> slow = () -> after(30_000);
        row(
                "a stage times out in a bulkhead",
                "TimeoutException BulkheadException",
                "TimeoutException TimeoutException",
                example -> {
                    String first = outcome(example.start("Calls.held", slow));
                    time.advance(Duration.ofSeconds(11));
                    return first + " " + outcome(example.start("Calls.held", slow));
                });
        row(
                "a fallback or `catch` for `RuntimeException`",
                "TimeoutException",
                "fallback",
                example -> outcome(example.start("Calls.caught", slow)));
    }

    private CompletableFuture<String> after(long millis) {
        CompletableFuture<String> reply = new CompletableFuture<>();
        time.schedule(TimeUnit.MILLISECONDS.toNanos(millis), () -> reply.complete("ok"));
        return reply;
    }

    private void breakers() throws IOException {
        row("a call ends after its breaker has changed", "CircuitBreakerOpenException", "ok", example -> {
            CompletableFuture<String> early = new CompletableFuture<>();
            Function<CompletableFuture<String>, CompletableFuture<?>> call =
                    reply -> example.start("Calls.broken", (Supplier<?>) () -> reply);
            var unused = call.apply(early);
            unused = call.apply(CompletableFuture.failedFuture(new IOException()));
            time.advance(Duration.ofSeconds(2));
            unused = call.apply(CompletableFuture.completedFuture("trial"));
            early.completeExceptionally(new IOException());
            return outcome(call.apply(CompletableFuture.completedFuture("ok")));
        });
        // The fallback of the inner call hides its failure from the outer one. Both breakers open alike.
        row("calls on one breaker nest", "5", "5", example -> {
            Script server = new Script("i");
            List<String> outcomes = new ArrayList<>();
            for (int i = 0; i < 40; i++) {
                outcomes.add(example.call("Calls.page", (Callable<String>) () -> example.call("Calls.client", server)));
            }
            assertThat(outcomes).endsWith("CircuitBreakerOpenException");
            return String.valueOf(outcomes.stream().filter("cached"::equals).count());
        });
    }

    /** This is no difference: the maximum applies to the randomized wait. */
    private void randomizedWaits() {
        List<List<Long>> waits = both.run(example -> {
            List<Long> starts = new ArrayList<>();
            var unused = outcome(example.start("Calls.random", (Callable<String>) () -> {
                starts.add(TimeUnit.NANOSECONDS.toMillis(time.nanoTime()));
                throw new IOException();
            }));
            return IntStream.range(1, starts.size())
                    .mapToObj(i -> starts.get(i) - starts.get(i - 1))
                    .toList();
        });
        for (List<Long> each : waits) {
            softly.assertThat(each).hasSize(19).allMatch(wait -> wait >= 50 && wait <= 300);
            softly.assertThat(each.subList(3, each.size())).containsOnly(300L);
        }
    }

    private void factories() throws IOException {
        Supplier<String> failing = () -> {
            throw new IllegalStateException();
        };
        row(
                "Spring Cloud's blocking call fails",
                "ExecutionException",
                "IllegalStateException",
                example -> example.bean(CircuitBreakerFactory.class)
                        .create("stock")
                        .run(failing, failure -> failure.getClass().getSimpleName()));
        Flux<String> stalling = Flux.just("first").concatWith(Mono.fromFuture(() -> after(5_000)));
        row(
                "a `Flux` fails or stalls after",
                "[first, fallback]",
                "[first, ok]",
                example -> outcome(example.bean(ReactiveCircuitBreakerFactory.class)
                        .create("prices")
                        .run(stalling, failure -> Flux.just("fallback"))
                        .collectList()
                        .toFuture()));
    }
}
