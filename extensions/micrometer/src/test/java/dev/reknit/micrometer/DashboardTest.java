package dev.reknit.micrometer;

import static dev.reknit.runtime.Guard.policy;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Bulkhead;
import dev.reknit.CircuitBreaker;
import dev.reknit.LeaderOnly;
import dev.reknit.Locked;
import dev.reknit.RateLimit;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.metrics.BackupMeters;
import dev.reknit.runtime.metrics.Catalogue;
import dev.reknit.runtime.metrics.ClusterMeters;
import dev.reknit.runtime.metrics.MeterSet;
import dev.reknit.runtime.metrics.Metrics;
import dev.reknit.runtime.metrics.StoreMeters;
import dev.reknit.runtime.quorum.Quorum;
import dev.reknit.runtime.store.Stores;
import dev.reknit.testkit.ReknitTest;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.lang.ref.Reference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The dashboard and the alerts query only series, tags and values that an application exports. */
@ReknitTest
@org.junit.jupiter.api.Timeout(60)
class DashboardTest {
    private static final Path FOLDER = Path.of("..", "..", "monitoring");
    private static final Pattern SERIES = Pattern.compile("\\b(ft_\\w+)(?:\\{([^}]*)})?");
    private static final Pattern TAG = Pattern.compile("(\\w+)=~?\\\\?\"([^\"\\\\]*)\\\\?\"");

    @Test
    void series_areFoundInAScrape(@TempDir Path folder) throws Exception {
        PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        try (ReknitMeters meters = new ReknitMeters(Environment.current(), List.of(), true);
                Quorum quorum = Quorum.create(Stream.of("a", "b", "c")
                        .map(each -> folder.resolve(each).toString())
                        .toList())) {
            meters.bindTo(registry);
            Environment.current()
                    .configuration()
                    .set(Map.of(
                            "reknit.store.shipped.folder",
                            folder.resolve("north").toString(),
                            "reknit.store.shipped.backup.to",
                            folder.resolve("backups").toString(),
                            "reknit.store.shipped.ship.to",
                            folder.resolve("south").toString()));
            Stores.of(Environment.current()).named("shipped");
            quorum.get("any");
            Object held = run();
            String scrape = registry.scrape();
            Reference.reachabilityFence(held);

            Set<String> asked = new TreeSet<>();
            for (String file : List.of("grafana-dashboard.json", "prometheus-alerts.yml")) {
                Matcher series = SERIES.matcher(Files.readString(FOLDER.resolve(file)));
                while (series.find()) {
                    asked.add(series.group(1));
                    assertThat(has(scrape, series.group(1), series.group(2) == null ? "" : series.group(2)))
                            .as(file + ": " + series.group())
                            .isTrue();
                }
            }
            assertThat(asked).hasSizeGreaterThan(12);
        }
    }

    /**
     * Makes a call with all policies, and registers the meters of pools, objects, backups and clusters directly,
     * because real ones would need woven classes and servers.
     */
    private static Object run() throws IOException {
        Guard guard = Guard.of(
                "fetch",
                policy(Retry.class),
                policy(CircuitBreaker.class),
                policy(RateLimit.class),
                policy(Timeout.class),
                policy(Bulkhead.class),
                policy(LeaderOnly.class).with(LeaderOnly::value, "prices"),
                policy(Locked.class).with(Locked::value, "prices"));
        guard.run(() -> {});
        Metrics metrics = Environment.current().metrics();
        MeterSet pool = new MeterSet(metrics, "com.acme.Shop.mirrors");
        pool.gauge(Catalogue.INSTANCES, () -> 3, "inUse");
        pool.gauge(Catalogue.INSTANCES, () -> 0, "ejected");
        pool.counter(Catalogue.FAULTS, "threw");
        metrics.show(pool);
        StoreMeters store = new StoreMeters(metrics, "default", () -> 0, () -> 1, () -> 2);
        store.written(1_000);
        MeterSet runs = new MeterSet(metrics, "default");
        WorkflowGauges.addTo(runs, 0, 0);
        metrics.show(runs);
        return List.of(
                runs,
                pool,
                store,
                new BackupMeters(metrics, "default", () -> 1),
                ClusterMeters.of(metrics, "default", any -> 1));
    }

    /**
     * Returns whether a line has the name, and one of the values for each tag. A dashboard variable matches any value.
     */
    private static boolean has(String scrape, String name, String tags) {
        return scrape.lines()
                .filter(line -> line.startsWith(name + "{"))
                .anyMatch(line -> TAG.matcher(tags)
                        .results()
                        .allMatch(tag -> tag.group(2).startsWith("$")
                                ? line.contains(tag.group(1) + "=\"")
                                : Stream.of(tag.group(2).split("\\|"))
                                        .anyMatch(value -> line.contains(tag.group(1) + "=\"" + value + "\""))));
    }
}
