package dev.reknit.migration;

import static dev.reknit.migration.GeneratedSettings.NAMES;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.SlowExcept;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.publisher.Mono;

/**
 * In generated outages and under generated settings, both libraries send the same requests at the same times, and give
 * each caller the same outcome. {@link KnownDifferencesTest} has the situations that this test leaves out.
 */
@Tag("integration")
@ReknitTest
class GeneratedOutagesTest {
    private static final int CALLS = 120;

    /** The methods for one name of the settings. {@code N} becomes that name, and {@code #} its index. */
    private static final String METHODS = """
            @CircuitBreaker(name = "N")
            public String broken#(Callable<String> s) throws Exception { return s.call(); }
            @Retry(name = "N", fallbackMethod = "cached") @CircuitBreaker(name = "N") @Bulkhead(name = "N")
            public String blocking#(Callable<String> s) throws Exception { return s.call(); }
            @Retry(name = "N", fallbackMethod = "cachedFuture") @CircuitBreaker(name = "N") @TimeLimiter(name = "N")
            public CompletableFuture<String> future#(Supplier<CompletableFuture<String>> s) { return s.get(); }
            @Retry(name = "N", fallbackMethod = "cachedMono") @CircuitBreaker(name = "N") @TimeLimiter(name = "N")
            @Bulkhead(name = "N")
            public Mono<String> mono#(Mono<String> s) { return s; }
            @Retry(name = "N") @CircuitBreaker(name = "N") @TimeLimiter(name = "N") @Bulkhead(name = "N")
            public Flux<String> flux#(Mono<String> s) { return s.flux(); }
            """;

    private static final String FALLBACKS = """
            private String cached(IOException e) { return "cached"; }
            private CompletableFuture<String> cachedFuture(IOException e) {
                return CompletableFuture.completedFuture("cached");
            }
            private Mono<String> cachedMono(IOException e) { return reactor.core.publisher.Mono.just("cached"); }
            """;

    static IntStream files() {
        return IntStream.range(0, Boolean.getBoolean("reknit.slow") ? 5 : 2);
    }

    @ParameterizedTest
    @MethodSource("files")
    @SlowExcept(1)
    void bothLibraries_behaveAlike(int file, @TempDir Path folder, VirtualTime time) throws Exception {
        long seed = Long.getLong("reknit.seed", System.nanoTime()) + file;
        System.out.println("reknit.seed = " + (seed - file));
        Random random = new Random(seed);
        GeneratedSettings settings = new GeneratedSettings(random, file % 2 == 1, true);
        String yaml = settings.yaml() + factorySettings(random);
        Set<String> seen = new TreeSet<>();

        try (BothLibraries both = new BothLibraries(List.of(source()), yaml, settings.variables, folder, time)) {
            both.peer
                    .bean(CircuitBreakerRegistry.class)
                    .getAllCircuitBreakers()
                    .forEach(each -> each.getEventPublisher()
                            .onStateTransition(
                                    event -> seen.add(event.getStateTransition().name())));
            for (int i = file % 2; i < NAMES.size(); i += 2) {
                for (var way : ways(i, random).entrySet()) {
                    long outage = random.nextLong();
                    List<List<String>> traces = both.run(example -> Outage.play(
                            time, outage, CALLS, server -> way.getValue().apply(example, server)));

                    int call = firstDifference(traces);
                    int from = Math.max(0, call - 30);
                    assertThat(traces.get(1).subList(from, call + 1))
                            .as("%s for %s of%n%s%s", way.getKey(), NAMES.get(i), yaml, settings.variables)
                            .isEqualTo(traces.get(0).subList(from, call + 1));
                    traces.get(0).forEach(each -> seen.add(each.substring(each.lastIndexOf(' ') + 1)));
                }
            }
        }
        assertThat(seen)
                .contains("HALF_OPEN_TO_OPEN", "HALF_OPEN_TO_CLOSED", "CircuitBreakerOpenException")
                .contains("TimeoutException", "cached", "ok");
    }

    /** Returns the index of the first call that differs, or else of the last call. */
    private static int firstDifference(List<List<String>> traces) {
        return IntStream.range(0, CALLS)
                .filter(i -> !traces.get(0).get(i).equals(traces.get(1).get(i)))
                .findFirst()
                .orElse(CALLS - 1);
    }

    private static Map<String, BiFunction<Example, Outage, CompletableFuture<?>>> ways(int i, Random random) {
        // Spring Cloud keeps the settings of an id's first group, so an id without an instance is used only here.
        String id = i < NAMES.indexOf("other") && random.nextBoolean() ? NAMES.get(i) : "id" + i;
        String group = random.nextInt(4) == 0 ? id : NAMES.get(NAMES.size() - 1 - random.nextInt(5));
        Map<String, BiFunction<Example, Outage, CompletableFuture<?>>> ways = new LinkedHashMap<>();
        ways.put("breaker", (example, server) -> example.start("Calls.broken" + i, server));
        ways.put("blocking", (example, server) -> example.start("Calls.blocking" + i, server));
        ways.put("future", (example, server) -> example.start("Calls.future" + i, (Supplier<?>) server::later));
        ways.put("mono", (example, server) -> BothLibraries.subscribe(example, "Calls.mono" + i, cold(server)));
        ways.put("flux", (example, server) -> BothLibraries.subscribe(example, "Calls.flux" + i, cold(server)));
        ways.put(
                "factory of " + id + " in " + group,
                (example, server) -> BothLibraries.viaCloud(example, id, group, server));
        ways.put(
                "reactive factory of " + id + " in " + group,
                (example, server) -> BothLibraries.viaReactiveCloud(example, id, group, cold(server)));
        return ways;
    }

    private static Mono<String> cold(Outage server) {
        return Mono.fromFuture(server::later);
    }

    /** A thread pool without a time limit wraps failures twice, which hides them from the lists of its breaker. */
    private static String factorySettings(Random random) {
        String pools = """
                spring.cloud.circuitbreaker.resilience4j.disable-thread-pool: %s
                """.formatted(random.nextInt(5) == 0);
        return random.nextBoolean() ? pools : pools + """
                spring.cloud.circuitbreaker.resilience4j:
                  enableSemaphoreDefaultBulkhead: true
                  disableTimeLimiter: %s
                  disableTimeLimiterMap: { a: true, b: false, id3: true, shared: %s }
                """.formatted(random.nextInt(3) == 0, random.nextBoolean());
    }

    private static String source() {
        StringBuilder source = new StringBuilder("class Calls {\n");
        for (int i = 0; i < NAMES.size(); i++) {
            source.append(METHODS.replace("#", Integer.toString(i)).replace("\"N\"", '"' + NAMES.get(i) + '"'));
        }
        return source + FALLBACKS + "}\n";
    }
}
