package dev.reknit.micrometer;

import static dev.reknit.runtime.Guard.policy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.reknit.CircuitBreaker;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.metrics.Catalogue;
import dev.reknit.runtime.metrics.MeterSet;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import io.micrometer.core.instrument.Tags;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.lang.ref.Reference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Scrapes half an hour of virtual time, and has Prometheus evaluate the alert rules on it. */
@ReknitTest(leakCheck = false)
@EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
@Tag("integration")
class AlertRulesTest {
    private static final Path RULES =
            Path.of("../../monitoring/prometheus-alerts.yml").toAbsolutePath();
    private static final int SECONDS = 1800;
    private static final int INTERVAL = 15;

    @TempDir
    static Path folder;

    private static String promtool = "/usr/bin/promtool";

    private final Guard breaker = Guard.of(
            "fetch",
            policy(CircuitBreaker.class).with(CircuitBreaker::requestVolumeThreshold, 2),
            policy(Timeout.class).with(Timeout::value, 5000L));
    private VirtualTime time;

    /** Unpacks Debian's package, because installing it would start a server. */
    @BeforeAll
    static void findPromtool() throws Exception {
        if (!Files.isExecutable(Path.of(promtool))) {
            run(
                    "sh",
                    "-c",
                    "(apt-get download promtool || apt-get download prometheus || (apt-get update && apt-get download prometheus)) && dpkg-deb -x *.deb .");
            promtool = folder + promtool;
        }
    }

    @BeforeEach
    void begin(VirtualTime virtual) {
        time = virtual;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 60})
    void serverHangs_fires(int secondsBetweenCalls) throws Exception {
        assertAlerts(
                second -> {
                    if (second % secondsBetweenCalls == 0) {
                        breaker.stage(CompletableFuture::new);
                    }
                },
                "BreakerOpen");
    }

    @Test
    void twoFailuresAndNoMoreCalls_isSilent() throws Exception {
        assertAlerts(second -> {
            if (second > 60 && second < 65) {
                call(breaker, true);
            }
        });
    }

    @Test
    void outageOfOneMinute_isSilent() throws Exception {
        assertAlerts(second -> call(breaker, second > 300 && second < 360));
    }

    @Test
    void constantRetries_fire() throws Exception {
        Guard retry = Guard.of("retry", policy(Retry.class).with(Retry::jitter, 0L));
        assertAlerts(second -> call(retry, second % 5 == 0), "ManyRetries");
    }

    /** The values are set by hand; names, labels and units are those of the exporter. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void storesPoolsAndClusters_fireOnlyIfBroken(int broken) throws Exception {
        MeterSet set = new MeterSet(Reknit.metrics(), "orders");
        set.gauge(Catalogue.STORE_ENDED, () -> broken);
        set.gauge(Catalogue.STORE_UNAVAILABLE, () -> broken);
        set.gauge(Catalogue.BACKUP_AGE, () -> broken * 100_000L);
        set.gauge(Catalogue.BACKUP_OFFSITE_AGE, () -> broken * 100_000L);
        set.gauge(Catalogue.CLUSTER_HEALTHY, () -> 1 - broken);
        set.gauge(Catalogue.CLUSTER_QUORUM, () -> 1 - broken);
        set.gauge(Catalogue.CLUSTER_STOPPED, () -> broken);
        set.gauge(Catalogue.CLUSTER_MEMBERS, () -> broken, "unreachable");
        set.gauge(Catalogue.SHIP_LAG, () -> TimeUnit.SECONDS.toNanos(1 + broken * 100L));
        set.gauge(Catalogue.QUORUM_MEMBER_UP, () -> 1 - broken);
        WorkflowGauges.addTo(set, broken, 1 + broken * 100L);
        // Idle pools and leaderships look like failed ones.
        set.gauge(Catalogue.INSTANCES, () -> 0, "inUse");
        set.gauge(Catalogue.LEADER, () -> 0);
        var counters = List.of(
                set.counter(Catalogue.FAULTS, "threw"),
                set.counter(Catalogue.INVOCATIONS, "valueReturned", "notDefined"),
                set.counter(Catalogue.STORE_CHECKPOINTS, "failed"),
                set.counter(Catalogue.BACKUP_RUNS, "failed"));
        Reknit.metrics().show(set);
        String[] others = Pattern.compile("alert: Reknit(?!BreakerOpen|ManyRetries)(\\w+)")
                .matcher(Files.readString(RULES))
                .results()
                .map(each -> each.group(1))
                .filter(each -> broken == 1)
                .toArray(String[]::new);
        assertAlerts(second -> counters.stream().filter(each -> broken == 1).forEach(each -> each.increment()), others);
        Reference.reachabilityFence(set);
    }

    private static void call(Guard guard, boolean fails) {
        catchThrowable(() -> guard.run(() -> {
            if (fails) {
                throw new IOException();
            }
        }));
    }

    /** Expects that these alerts fire at the end with the application's name, and that no other ever fires. */
    private void assertAlerts(IntConsumer eachSecond, String... alerts) throws Exception {
        String input = scrape(eachSecond).entrySet().stream()
                .map(each -> "{series: '%s', values: '%s'}".formatted(each.getKey(), each.getValue()))
                .collect(Collectors.joining(", "));
        String expected = Stream.of(alerts)
                .map("{labels: '{alertname=\"Reknit%s\", job=\"shop\"}', value: 1}"::formatted)
                .collect(Collectors.joining(", "));
        Files.writeString(folder.resolve("test.yml"), """
    rule_files: ['%1$s']
    evaluation_interval: %2$ds
    tests:
      - interval: %2$ds
        input_series: [%3$s]
        promql_expr_test:
          - expr: max by (alertname, job) (ALERTS{alertstate="firing"})
            eval_time: %4$ds
            exp_samples: [%5$s]
          - expr: max by (alertname, job) (max_over_time(ALERTS{alertstate="firing"}[1h]))
            eval_time: %4$ds
            exp_samples: [%5$s]
    """.formatted(RULES, INTERVAL, input, SECONDS, expected));
        run(promtool, "test", "rules", "test.yml");
    }

    private Map<String, StringBuilder> scrape(IntConsumer eachSecond) {
        Map<String, StringBuilder> series = new TreeMap<>();
        PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        try (ReknitMeters meters =
                new ReknitMeters(Environment.current(), Tags.of("job", "shop", "instance", "a"), true)) {
            meters.bindTo(registry);
            for (int second = 0; second <= SECONDS; second++) {
                eachSecond.accept(second);
                time.advance(Duration.ofSeconds(1));
                if (second % INTERVAL == 0) {
                    String missed = " _".repeat(second / INTERVAL);
                    registry.scrape()
                            .lines()
                            .filter(line -> line.startsWith("ft_"))
                            .forEach(line -> {
                                int value = line.lastIndexOf(' ');
                                series.computeIfAbsent(line.substring(0, value), name -> new StringBuilder(missed))
                                        .append(line.substring(value));
                            });
                }
            }
        }
        return series;
    }

    private static void run(String... command) throws Exception {
        Process process = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes());
        assertThat(process.waitFor()).as(output).isZero();
    }
}
