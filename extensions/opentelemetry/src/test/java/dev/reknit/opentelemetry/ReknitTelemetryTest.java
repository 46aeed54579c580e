package dev.reknit.opentelemetry;

import static dev.reknit.runtime.Guard.policy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.CircuitBreaker;
import dev.reknit.CircuitBreakerOpenException;
import dev.reknit.Fallback;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.Tracing;
import dev.reknit.runtime.metrics.Catalogue;
import dev.reknit.runtime.metrics.MeterSet;
import dev.reknit.runtime.metrics.MeterType;
import dev.reknit.runtime.metrics.Metrics;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.sdk.testing.junit5.OpenTelemetryExtension;
import io.opentelemetry.sdk.trace.data.SpanData;
import java.io.IOException;
import java.lang.ref.Reference;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The spans, log records and metrics that guarded calls export to OpenTelemetry. */
@ReknitTest
class ReknitTelemetryTest {
    @RegisterExtension
    static final OpenTelemetryExtension SDK = OpenTelemetryExtension.create();

    private final Guard fetch = Guard.of(
            "fetch",
            policy(Retry.class)
                    .with(Retry::maxRetries, 2)
                    .with(Retry::delay, 100)
                    .with(Retry::jitter, 0),
            policy(Timeout.class).with(Timeout::value, 1_000));

    private int attempts;
    private ReknitTelemetry telemetry;

    @BeforeEach
    void start() {
        telemetry = ReknitTelemetry.with(SDK.getOpenTelemetry()).start(Environment.current());
    }

    @AfterEach
    void close() {
        telemetry.close();
    }

    /** Makes a call within a span named "request". Each attempt takes 20 ms, and the first {@code failures} fail. */
    private void call(int failures, VirtualTime time) throws Exception {
        Span request =
                SDK.getOpenTelemetry().getTracer("test").spanBuilder("request").startSpan();
        try (var scope = request.makeCurrent()) {
            fetch.run(() -> {
                time.sleep(TimeUnit.MILLISECONDS.toNanos(20));
                if (attempts++ < failures) {
                    throw new IOException("busy");
                }
            });
        } finally {
            request.end();
        }
    }

    @Test
    void firstAttemptFails_eachAttemptIsASpanOfTheRequest(VirtualTime time) throws Exception {
        call(1, time);

        var spans = SDK.getSpans();
        assertThat(spans)
                .extracting(SpanData::getName)
                .containsExactly(
                        "ReknitTelemetryTest.fetch attempt",
                        "ReknitTelemetryTest.fetch attempt",
                        "ReknitTelemetryTest.fetch",
                        "request");
        SpanData failed = spans.get(0);
        SpanData call = spans.get(2);
        assertThat(call.getParentSpanId()).isEqualTo(spans.get(3).getSpanId());
        assertThat(call.getStatus().getStatusCode()).isEqualTo(StatusCode.UNSET);
        assertThat(call.getEndEpochNanos() - call.getStartEpochNanos()).isEqualTo(TimeUnit.MILLISECONDS.toNanos(140));
        assertThat(outcomes()).containsExactly("recovered");
        assertThat(failed.getParentSpanId()).isEqualTo(call.getSpanId());
        assertThat(failed.getStatus().getStatusCode()).isEqualTo(StatusCode.ERROR);
        assertThat(failed.getAttributes().get(AttributeKey.stringKey("error.type")))
                .isEqualTo("java.io.IOException");
        assertThat(failed.getEndEpochNanos() - failed.getStartEpochNanos())
                .isEqualTo(TimeUnit.MILLISECONDS.toNanos(20));
        assertThat(spans.get(1).getAttributes().get(AttributeKey.longKey("reknit.attempt")))
                .isEqualTo(2);
        assertThat(spans).allSatisfy(each -> assertThat(each.getEvents()).isEmpty());
    }

    @Test
    void firstAttemptSucceeds_hasNoSpan(VirtualTime time) throws Exception {
        call(0, time);

        assertThat(SDK.getSpans()).extracting(SpanData::getName).containsExactly("request");
    }

    @Test
    void events_areLogRecordsInTheSpan(VirtualTime time) throws Exception {
        call(1, time);

        var records = SDK.getLogRecords();
        assertThat(records)
                .extracting(each -> each.getEventName())
                .containsExactly("reknit.retry.attempt_failed", "reknit.retry.call_recovered");
        assertThat(records)
                .extracting(each -> each.getAttributes().get(AttributeKey.stringKey("reknit.code")))
                .containsExactly("ATTEMPT_FAILED", "CALL_RECOVERED");
        assertThat(records.get(0).getSpanContext().getSpanId())
                .isEqualTo(SDK.getSpans().get(3).getSpanId());
        assertThat(records.get(0).getAttributes().get(AttributeKey.stringKey("exception.type")))
                .isEqualTo("java.io.IOException");
    }

    @Test
    void metrics_haveTheNamesOfMicroProfile(VirtualTime time) throws Exception {
        call(1, time);

        assertThat(SDK.getMetrics())
                .anySatisfy(each -> {
                    assertThat(each.getName()).isEqualTo("ft.retry.retries.total");
                    assertThat(each.getLongSumData()
                                    .getPoints()
                                    .iterator()
                                    .next()
                                    .getValue())
                            .isOne();
                })
                .anySatisfy(each -> {
                    assertThat(each.getName()).isEqualTo("ft.timeout.executionDuration");
                    assertThat(each.getHistogramData()
                                    .getPoints()
                                    .iterator()
                                    .next()
                                    .getSum())
                            .isEqualTo(0.04);
                });
    }

    private static List<String> outcomes() {
        return SDK.getSpans().stream()
                .map(each -> each.getAttributes().get(AttributeKey.stringKey("reknit.outcome")))
                .filter(Objects::nonNull)
                .toList();
    }

    @Test
    void spanOfTheCall_recordsItsOutcome() {
        Guard broken = Guard.of("broken", policy(CircuitBreaker.class).with(CircuitBreaker::requestVolumeThreshold, 1));
        Guard.Body<Integer, RuntimeException> fails = () -> Integer.parseInt("none");
        assertThatThrownBy(() -> broken.call(fails)).isInstanceOf(NumberFormatException.class);
        assertThatThrownBy(() -> broken.call(fails)).isInstanceOf(CircuitBreakerOpenException.class);
        Guard.of("answered", policy(Fallback.class).answer(Fallback::fallbackMethod, failure -> 0))
                .call(fails);
        fetch.stage(() -> CompletableFuture.failedFuture(new IOException("busy")))
                .toCompletableFuture()
                .cancel(true);
        try (var all = ReknitTelemetry.with(SDK.getOpenTelemetry())
                .metrics(false)
                .spans(Tracing.Spans.ALL)
                .start(Environment.current())) {
            fetch.run(() -> {});
        }
        fetch.run(() -> {});

        assertThat(outcomes()).containsExactly("gaveUp", "rejected", "fallback", "cancelled", "returned");
    }

    @Test
    void attemptAfterTheCallerHasLeft_isInItsTrace(VirtualTime time) throws Exception {
        Span request =
                SDK.getOpenTelemetry().getTracer("test").spanBuilder("request").startSpan();
        CompletionStage<Span> seen;
        try (var scope = request.makeCurrent()) {
            seen = fetch.stage(() -> attempts++ == 0
                    ? CompletableFuture.failedFuture(new IOException("busy"))
                    : CompletableFuture.completedFuture(Span.current()));
        }

        assertThat(time.await(seen)).isSameAs(request);
        assertThat(SDK.getSpans())
                .hasSize(3)
                .extracting(SpanData::getTraceId)
                .containsOnly(request.getSpanContext().getTraceId());
    }

    @Test
    void eachMeterOfTheCatalogue_isExported() {
        Metrics metrics = Environment.current().metrics();
        MeterSet all = new MeterSet(metrics, "any");
        metrics.show(all);
        for (MeterType each : Catalogue.all()) {
            String[] tags = each.tags().stream().skip(1).toArray(String[]::new);
            switch (each.kind()) {
                case COUNTER -> all.counter(each, tags).increment();
                case GAUGE -> all.gauge(each, () -> 1, tags);
                case HISTOGRAM -> {
                    var histogram = all.histogram(each, tags);
                    metrics.show(all);
                    histogram.record(1, 1);
                }
            }
        }
        metrics.show(all);

        assertThat(SDK.getMetrics())
                .extracting(each -> each.getName())
                .containsAll(Catalogue.all().stream().map(MeterType::name).toList());
        Reference.reachabilityFence(all);
    }
}
