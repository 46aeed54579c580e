package dev.reknit.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verifyNoInteractions;

import dev.reknit.Retry;
import io.micrometer.tracing.Tracer;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** With Micrometer's bridge to OpenTelemetry, an application has both beans, and must get each span once. */
class OpenTelemetryBeanTest {
    @Retry(maxRetries = 0)
    private static void fail() {
        throw new IllegalStateException("busy");
    }

    @Test
    void callFails_onlyOpenTelemetryGetsItsSpans() {
        InMemorySpanExporter spans = InMemorySpanExporter.create();
        SdkTracerProvider provider = SdkTracerProvider.builder()
                .addSpanProcessor(SimpleSpanProcessor.create(spans))
                .build();
        Tracer bridge = mock(Tracer.class);

        new ApplicationContextRunner()
                .withConfiguration(
                        AutoConfigurations.of(ReknitAutoConfiguration.class, ReknitTracingAutoConfiguration.class))
                .withBean(
                        OpenTelemetry.class,
                        () -> OpenTelemetrySdk.builder()
                                .setTracerProvider(provider)
                                .build())
                .withBean(Tracer.class, () -> bridge)
                .run(context -> {
                    assertThatThrownBy(OpenTelemetryBeanTest::fail).isInstanceOf(IllegalStateException.class);

                    assertThat(spans.getFinishedSpanItems())
                            .extracting(SpanData::getName)
                            .containsExactly("OpenTelemetryBeanTest.fail attempt", "OpenTelemetryBeanTest.fail");
                    SpanData call = spans.getFinishedSpanItems().get(1);
                    assertThat(call.getAttributes().get(AttributeKey.stringKey("reknit.outcome")))
                            .isEqualTo("gaveUp");
                    verifyNoInteractions(bridge);
                });
    }
}
