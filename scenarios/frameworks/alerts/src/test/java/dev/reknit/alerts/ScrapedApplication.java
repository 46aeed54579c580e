package dev.reknit.alerts;

import static org.awaitility.Awaitility.await;

import dev.reknit.micrometer.ReknitMeters;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.time.Clock;
import dev.reknit.runtime.time.SystemTime;
import io.micrometer.core.instrument.Tags;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An environment whose meters are scraped without a pause, and presented to Prometheus as one scrape per minute. */
final class ScrapedApplication implements Clock, AutoCloseable {
    static final Path RULES =
            Path.of("../../../monitoring/prometheus-alerts.yml").toAbsolutePath();

    /** The length of a phase, which exceeds the longest {@code for} of the rules. */
    private static final int MINUTES = 20;

    private final AtomicLong skippedNanos = new AtomicLong();
    final Environment environment = new Environment(this, SystemTime.INSTANCE, null);
    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final ReknitMeters meters = new ReknitMeters(environment, Tags.of("job", "shop", "instance", "a"), true);
    private final Map<String, StringBuilder> series = new TreeMap<>();
    private final Path folder;
    private int scrapes;

    ScrapedApplication(Path folder) {
        this.folder = folder;
        set("store.default.folder", folder.resolve("store"));
        meters.bindTo(registry);
    }

    void set(String key, Object value) {
        environment.configuration().set("reknit." + key, value.toString());
    }

    /** Moves the clock forward. Timers keep running in real time. */
    void skip(Duration time) {
        skippedNanos.addAndGet(time.toNanos());
    }

    /** Waits until a line of the exporter matches. */
    void awaitMeter(String regex) {
        await(regex)
                .pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofMinutes(1))
                .until(() -> scrape().anyMatch(each -> each.matches(regex)));
    }

    /** Runs one phase, and expects that these alerts fire at its end, and that no other has ever fired. */
    void expect(Runnable eachMinute, String... alerts) throws IOException, InterruptedException {
        for (int i = 0; i < MINUTES; i++, scrapes++) {
            eachMinute.run();
            scrape().forEach(line -> {
                int value = line.lastIndexOf(' ');
                series.computeIfAbsent(line.substring(0, value), name -> new StringBuilder(" _".repeat(scrapes)))
                        .append(line.substring(value));
            });
        }
        String input = series.entrySet().stream()
                .map(each -> "{series: '%s', values: '%s'}".formatted(each.getKey(), each.getValue()))
                .collect(Collectors.joining(", "));
        String expected = Stream.of(alerts)
                .map("{labels: '{alertname=\"%s\", job=\"shop\"}', value: 1}"::formatted)
                .collect(Collectors.joining(", "));
        Promtool.test(folder, """
                rule_files: ['%1$s']
                tests:
                  - interval: 1m
                    input_series: [%2$s]
                    promql_expr_test:
                      - expr: max by (alertname, job) (ALERTS{alertstate="firing"})
                        eval_time: %3$dm
                        exp_samples: [%4$s]
                      - expr: max by (alertname, job) (max_over_time(ALERTS{alertstate="firing"}[1d]))
                        eval_time: %3$dm
                        exp_samples: [%4$s]
                """.formatted(RULES, input, scrapes - 1, expected));
    }

    private Stream<String> scrape() {
        return registry.scrape().lines().filter(each -> each.startsWith("ft_"));
    }

    @Override
    public long nanoTime() {
        return System.nanoTime() + skippedNanos.get();
    }

    @Override
    public Instant instant() {
        return Instant.now().plusNanos(skippedNanos.get());
    }

    @Override
    public void sleep(long nanos) throws InterruptedException {
        SystemTime.INSTANCE.sleep(nanos);
    }

    @Override
    public void close() {
        meters.close();
        Reknit.shutdown(environment);
    }
}
