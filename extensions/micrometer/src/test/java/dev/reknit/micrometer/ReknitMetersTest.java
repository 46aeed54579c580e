package dev.reknit.micrometer;

import static dev.reknit.runtime.Guard.policy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Bulkhead;
import dev.reknit.CircuitBreaker;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Guard;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.core.instrument.distribution.DistributionStatisticConfig;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The meters of guarded calls appear in a Micrometer registry with the documented names and tags. */
@ReknitTest
class ReknitMetersTest {
    private static final String METHOD = "method=\"" + ReknitMetersTest.class.getName() + ".fetch\",name=\"\"";

    private final Guard fetch = Guard.of(
            "fetch",
            policy(Retry.class).with(Retry::maxRetries, 2).with(Retry::delay, 0).with(Retry::jitter, 0),
            policy(CircuitBreaker.class).with(CircuitBreaker::requestVolumeThreshold, 4),
            policy(Timeout.class).with(Timeout::value, 1_000),
            policy(Bulkhead.class));

    private ReknitMeters meters = new ReknitMeters();

    @AfterEach
    void close() {
        meters.close();
    }

    private <R extends MeterRegistry> R bound(R registry, Tag... tags) {
        meters = new ReknitMeters(Environment.current(), List.of(tags), true);
        meters.bindTo(registry);
        return registry;
    }

    @Test
    void calls_areScrapedUnderTheDocumentedNames(VirtualTime time) throws Exception {
        PrometheusMeterRegistry registry =
                bound(new PrometheusMeterRegistry(PrometheusConfig.DEFAULT), Tag.of("team", "shop"));

        fetch.run(() -> time.sleep(TimeUnit.MILLISECONDS.toNanos(30)));
        assertThatThrownBy(() -> fetch.call(() -> {
            throw new IllegalStateException("busy");
        }));

        assertThat(registry.scrape())
                .contains(
                        "ft_retry_retries_total{" + METHOD + ",team=\"shop\"} 2.0",
                        "ft_timeout_calls_total{" + METHOD + ",team=\"shop\",timedOut=\"false\"} 4.0",
                        "ft_timeout_executionDuration_seconds_bucket{" + METHOD + ",team=\"shop\",le=\"0.025\"} 3",
                        "ft_timeout_executionDuration_seconds_bucket{" + METHOD + ",team=\"shop\",le=\"0.05\"} 4",
                        "ft_timeout_executionDuration_seconds_sum{" + METHOD + ",team=\"shop\"} 0.03",
                        "ft_circuitbreaker_state_current{" + METHOD + ",state=\"open\",team=\"shop\"} 1.0",
                        "ft_circuitbreaker_state_current{" + METHOD + ",state=\"closed\",team=\"shop\"} 0.0",
                        "ft_circuitbreaker_state_total_seconds{" + METHOD + ",state=\"closed\",team=\"shop\"} 0.03",
                        "ft_bulkhead_executionsRunning{" + METHOD + ",team=\"shop\"} 0.0");
    }

    @Test
    void filterAsksForPercentiles_timerHasThem(VirtualTime time) throws Exception {
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        registry.config().meterFilter(new MeterFilter() {
            @Override
            public DistributionStatisticConfig configure(
                    io.micrometer.core.instrument.Meter.Id id, DistributionStatisticConfig config) {
                return DistributionStatisticConfig.builder()
                        .percentiles(0.5)
                        .build()
                        .merge(config);
            }
        });
        bound(registry);

        for (long millis : new long[] {10, 20, 400}) {
            fetch.run(() -> time.sleep(TimeUnit.MILLISECONDS.toNanos(millis)));
        }

        var half = registry.get("ft.timeout.executionDuration")
                .timer()
                .takeSnapshot()
                .percentileValues()[0];
        assertThat(Duration.ofNanos((long) half.value())).isBetween(Duration.ofMillis(19), Duration.ofMillis(21));
    }

    @Test
    void namedPolicies_areFoundByName_besideUnnamedOnes() throws Exception {
        PrometheusMeterRegistry registry = bound(new PrometheusMeterRegistry(PrometheusConfig.DEFAULT));
        fetch.run(() -> {});
        Guard.of(
                        "count",
                        policy(Retry.class).with(Retry::name, "again"),
                        policy(CircuitBreaker.class).with(CircuitBreaker::name, "stock"))
                .run(() -> {});

        String count = "method=\"" + ReknitMetersTest.class.getName() + ".count\"";
        assertThat(registry.scrape())
                .contains(
                        "ft_circuitbreaker_state_current{" + count + ",name=\"stock\",state=\"closed\"} 1.0",
                        "ft_circuitbreaker_calls_total{circuitBreakerResult=\"success\"," + count
                                + ",name=\"stock\"} 1.0",
                        "ft_retry_retries_total{" + count + ",name=\"again\"} 0.0",
                        "ft_circuitbreaker_state_current{" + METHOD + ",state=\"closed\"} 1.0");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void commonTagName_staysOnUnnamedPolicies(boolean inComposite) throws Exception {
        PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        registry.config().commonTags("name", "shop");
        bound(inComposite ? new CompositeMeterRegistry().add(registry) : registry);
        fetch.run(() -> {});
        Guard.of("count", policy(Retry.class).with(Retry::name, "again")).run(() -> {});

        String retries = "ft_retry_retries_total{method=\"" + ReknitMetersTest.class.getName();
        assertThat(registry.scrape())
                .contains(retries + ".fetch\",name=\"shop\"}", retries + ".count\",name=\"again\"}")
                .doesNotContain("ft_probe");
    }

    @Test
    void nameChanges_metersFollow() throws Exception {
        SimpleMeterRegistry registry = bound(new SimpleMeterRegistry());
        fetch.run(() -> {});
        Environment.current().configuration().set("CircuitBreaker/name", "stock");
        fetch.run(() -> {});

        assertThat(registry.get("ft.circuitbreaker.opened.total").meters())
                .extracting(each -> each.getId().getTag("name"))
                .containsExactly("stock");
    }

    @Test
    void closed_nothingIsCountedAnyMore() throws Exception {
        SimpleMeterRegistry registry = bound(new SimpleMeterRegistry());
        fetch.run(() -> {});
        meters.close();

        assertThat(Environment.current().metrics().countsSuccesses()).isFalse();
        assertThat(registry.get("ft.timeout.executionDuration").timer().count()).isOne();
    }
}
