package dev.reknit.migration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.Environment;
import dev.reknit.spring.ReknitApplication;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * In generated outages, generated annotations of Spring Retry and their translations by the reference send the same
 * requests at the same times, and give each caller the same outcome.
 */
@Tag("integration")
@ReknitTest
class GeneratedRetriesTest {
    private static final int METHODS = Boolean.getBoolean("reknit.slow") ? 75 : 30;

    private static final String SLEEPER = """
            class Waits implements org.springframework.retry.backoff.Sleeper {
                public void sleep(long millis) throws InterruptedException {
                    dev.reknit.runtime.Environment.current().clock().sleep(millis * 1_000_000);
                }
            }
            """;

    /** Pairs of retried and excluded exceptions. The recipe marks an exclusion that is a superclass or a cause. */
    private static final List<List<String>> LISTS = List.of(
            List.of("", ""),
            List.of("IOException", ""),
            List.of("RuntimeException", ""),
            List.of("", "FileNotFoundException"),
            List.of("IOException", "FileNotFoundException"),
            List.of("Exception", "IllegalStateException"));

    private record Method(String springRetry, String reknit) {}

    @Test
    void bothLibraries_behaveAlike(@TempDir Path folder, VirtualTime time) throws Exception {
        long seed = Long.getLong("reknit.seed", System.nanoTime());
        System.out.println("reknit.seed = " + seed);
        Random random = new Random(seed);
        List<Method> methods = new ArrayList<>();
        for (int i = 0; i < METHODS; i++) {
            methods.add(method("Calls" + i, random));
        }
        List<String> before = Stream.concat(methods.stream().map(Method::springRetry), Stream.of(SLEEPER))
                .toList();
        List<String> after = methods.stream().map(Method::reknit).toList();
        List<String> all = new ArrayList<>();

        try (Example peer = new Example("spring-retry", before, "", Map.of(), folder);
                Example reknit = new Example("reknit", after, "reknit.compatibility: spring-retry", Map.of(), folder)) {
            Environment.Binding binding = reknit.bean(ReknitApplication.class).configure(Environment.current());
            for (int i = 0; i < METHODS; i++) {
                String name = "Calls" + i + ".call";
                long outage = random.nextLong();
                List<String> expected = Outage.play(time, outage, 100, server -> peer.start(name, server));
                assertThat(Outage.play(time, outage, 100, server -> reknit.start(name, server)))
                        .as(methods.get(i).springRetry)
                        .isEqualTo(expected);
                all.addAll(expected);
            }
            binding.close();
        }
        // Verifies that the generated cases have included a fallback, a failure and a retry.
        assertThat(String.join(" ", all)).contains("recovered", "IOException", "[0, 1003");
    }

    /** Leaves out each attribute that has Spring Retry's default, which the compatibility then supplies. */
    private static Method method(String type, Random random) {
        List<String> retryable = new ArrayList<>();
        List<String> backoff = new ArrayList<>();
        List<String> retry = new ArrayList<>();
        if (random.nextBoolean()) {
            int attempts = 1 + random.nextInt(7);
            retryable.add("maxAttempts = " + attempts);
            retry.add("maxRetries = " + (attempts - 1));
        }
        if (random.nextBoolean()) {
            String delay = "delay = " + (64 << random.nextInt(5));
            backoff.add(delay);
            retry.add(delay);
        }
        if (random.nextBoolean()) {
            int factor = 2 + random.nextInt(3);
            backoff.add("multiplier = " + factor);
            retry.add("backoff = Backoff.EXPONENTIAL, factor = " + factor);
            if (random.nextBoolean()) {
                backoff.add("maxDelay = 3000");
                retry.add("maxDelay = 3000");
            }
        }
        retryable.add("backoff = @Backoff(" + String.join(", ", backoff) + ")");
        List<String> lists = LISTS.get(random.nextInt(LISTS.size()));
        for (int i = 0; i < 2; i++) {
            if (!lists.get(i).isEmpty()) {
                retryable.add((i == 0 ? "retryFor = " : "noRetryFor = ") + lists.get(i) + ".class");
                retry.add((i == 0 ? "retryOn = " : "abortOn = ") + lists.get(i) + ".class");
            }
        }
        boolean recovers = random.nextBoolean();
        String source = """
                class %s {
                    %s(%s)
                    public String call(Callable<String> server) throws Exception { return server.call(); }
                    %s public String recover(Exception failure) { return "recovered"; }
                }
                """;
        String policies = (recovers ? "@Fallback(fallbackMethod = \"recover\") " : "")
                + "@Classify(causes = true) @Idempotent @Retry";
        return new Method(
                source.formatted(type, "@Retryable", String.join(", ", retryable), recovers ? "@Recover" : ""),
                source.formatted(type, policies, String.join(", ", retry), ""));
    }
}
