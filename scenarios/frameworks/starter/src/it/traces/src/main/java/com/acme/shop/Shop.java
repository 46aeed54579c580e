package com.acme.shop;

import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.logs.LogRecordProcessor;
import io.opentelemetry.sdk.trace.SpanProcessor;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import java.util.Collection;
import java.util.List;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** Exports its spans and events to standard output. */
@SpringBootApplication
public class Shop {
    public static void main(String[] args) {
        SpringApplication.run(Shop.class, args);
    }

    @Bean
    LogRecordProcessor events() {
        return (context, record) -> System.out.println("EVENT," + record.getSpanContext().getTraceId() + ","
                + record.getAttribute(AttributeKey.stringKey("reknit.code")));
    }

    @Bean
    SpanProcessor spans() {
        return SimpleSpanProcessor.create(new SpanExporter() {
            @Override
            public CompletableResultCode export(Collection<SpanData> spans) {
                for (SpanData each : spans) {
                    List<String> links = each.getLinks().stream()
                            .map(link -> link.getSpanContext().getSpanId())
                            .toList();
                    System.out.println(String.join(
                            ",",
                            "SPAN",
                            each.getTraceId(),
                            each.getSpanId(),
                            each.getParentSpanId(),
                            each.getName(),
                            links.toString()));
                }
                return flush();
            }

            @Override
            public CompletableResultCode flush() {
                return CompletableResultCode.ofSuccess();
            }

            @Override
            public CompletableResultCode shutdown() {
                return flush();
            }
        });
    }
}
