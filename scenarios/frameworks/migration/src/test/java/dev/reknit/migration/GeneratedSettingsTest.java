package dev.reknit.migration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.SlowExcept;
import dev.reknit.runtime.Environment;
import dev.reknit.spring.ReknitApplication;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import io.github.resilience4j.retry.internal.RetryImpl;
import io.github.resilience4j.timelimiter.TimeLimiterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * For the same generated settings, both libraries make the same attempts after the same waits, and reject alike. The
 * <i>peer</i> is the application with Resilience4j.
 */
@Tag("integration")
@ReknitTest
class GeneratedSettingsTest {
    private static final List<String> BLOCKING = List.of("retried", "broken", "limited", "all");

    /** The virtual time of the peer: the sum of the waits of its retries. */
    private long peerMillis;

    static IntStream files() {
        return IntStream.range(0, Boolean.getBoolean("reknit.slow") ? 10 : 3);
    }

    @AfterEach
    void sleepAgain() {
        RetryImpl.setSleepFunction(Thread::sleep);
    }

    @ParameterizedTest
    @MethodSource("files")
    @SlowExcept(1)
    void bothLibraries_behaveAlike(int file, @TempDir Path folder, VirtualTime time) throws Exception {
        long seed = Long.getLong("reknit.seed", System.nanoTime()) + file;
        System.out.println("reknit.seed = " + (seed - file));
        GeneratedSettings settings = new GeneratedSettings(new Random(seed), file % 3 == 2);
        String yaml = settings.yaml() + "reknit.compatibility: resilience4j\n";
        String source = source();
        String translated = source.replace("@RateLimiter", "@RateLimit").replace("@TimeLimiter", "@Timeout");
        RetryImpl.setSleepFunction(millis -> peerMillis += millis);

        try (Example peer = new Example("resilience4j", List.of(source), yaml, settings.variables, folder);
                Example reknit = new Example("reknit", List.of(translated), yaml, settings.variables, folder)) {
            Environment.Binding binding = reknit.bean(ReknitApplication.class).configure(Environment.current());
            List<String> all = new ArrayList<>();
            for (int i = 0; i < GeneratedSettings.NAMES.size(); i++) {
                String name = GeneratedSettings.NAMES.get(i);
                String context = name + " of " + yaml + settings.variables;
                // An instance of the breaker and of the rate limit serves either all policies or one.
                for (String method : (i + file) % 2 == 0 ? BLOCKING.subList(0, 3) : BLOCKING.subList(3, 4)) {
                    List<String> expected = play(peer, method + i, seed + i, () -> peerMillis);
                    assertThat(play(
                                    reknit,
                                    method + i,
                                    seed + i,
                                    () -> time.now().toMillis()))
                            .as("%s, %s", method, context)
                            .isEqualTo(expected);
                    all.addAll(expected);
                }
                assertThat(admitted(reknit, i)).as(context).isEqualTo(admitted(peer, i));
                assertThat(timeout(reknit, i, time))
                        .as(context)
                        .isEqualTo(peer.bean(TimeLimiterRegistry.class)
                                .timeLimiter(name, configuration(peer, name))
                                .getTimeLimiterConfig()
                                .getTimeoutDuration());
            }
            binding.close();
            assertThat(String.join(" ", all)).contains("CircuitBreakerOpenException", "RateLimitException", "[0, ");
        }
    }

    /** Selects a configuration as Resilience4j's aspect does; an existing instance takes precedence over it. */
    private static String configuration(Example peer, String name) {
        return peer.bean(TimeLimiterRegistry.class).getConfiguration(name).isPresent() ? name : "default";
    }

    private static String source() {
        StringBuilder source = new StringBuilder("class Calls {\n");
        for (int i = 0; i < GeneratedSettings.NAMES.size(); i++) {
            source.append(
                    """
                    @Retry(name = "N") public String retried#(Callable<String> s) throws Exception { return s.call(); }
                    @CircuitBreaker(name = "N")
                    public String broken#(Callable<String> s) throws Exception { return s.call(); }
                    @RateLimiter(name = "N")
                    public String limited#(Callable<String> s) throws Exception { return s.call(); }
                    @Retry(name = "N") @CircuitBreaker(name = "N") @RateLimiter(name = "N")
                    public String all#(Callable<String> s) throws Exception { return s.call(); }
                    @Bulkhead(name = "N")
                    public CompletableFuture<String> held#(Supplier<CompletableFuture<String>> s) { return s.get(); }
                    @TimeLimiter(name = "N")
                    public CompletableFuture<String> timed#(Supplier<CompletableFuture<String>> s) { return s.get(); }
                    """.replace("#", Integer.toString(i)).replace("\"N\"", '"' + GeneratedSettings.NAMES.get(i) + '"'));
        }
        return source + "}\n";
    }

    /** Makes random calls, and returns the times of the attempts and the outcome of each. */
    private static List<String> play(Example example, String method, long seed, LongSupplier millis) {
        Random random = new Random(seed);
        List<String> scripts = Script.all("iinbw...", 3);
        List<String> calls = new ArrayList<>();
        for (int i = 0; i < 120; i++) {
            Script server = new Script(scripts.get(random.nextInt(scripts.size())));
            long start = millis.getAsLong();
            List<Long> attempts = new ArrayList<>();
            Callable<String> timed = () -> {
                attempts.add(millis.getAsLong() - start);
                return server.call();
            };
            String outcome = example.call("Calls." + method, timed);
            calls.add(attempts + " " + outcome);
        }
        return calls;
    }

    /** Returns the outcomes of concurrent calls. */
    private static List<String> admitted(Example example, int instance) {
        CompletableFuture<String> server = new CompletableFuture<>();
        Supplier<CompletableFuture<String>> pending = () -> server;
        List<CompletableFuture<?>> calls = Stream.<CompletableFuture<?>>generate(
                        () -> example.start("Calls.held" + instance, pending))
                .limit(30)
                .toList();
        server.complete("ok");
        return calls.stream().map(Example::outcome).toList();
    }

    private static Duration timeout(Example example, int instance, VirtualTime time) {
        Duration start = time.now();
        Supplier<CompletableFuture<String>> silent = CompletableFuture::new;
        CompletableFuture<?> call = example.start("Calls.timed" + instance, silent);
        while (!call.isDone()) {
            assertThat(time.advanceToNext()).isTrue();
        }
        assertThat(Example.outcome(call)).isEqualTo("TimeoutException");
        return time.now().minus(start);
    }
}
