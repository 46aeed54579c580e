package dev.reknit.samples.shop;

import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Shows the latest spans of guarded calls, so that the sample needs no trace collector. */
@RestController
class Traces implements SpanExporter {
    private static final int MOST = 50;

    private final Deque<String> lines = new ArrayDeque<>();

    @GetMapping(path = "/traces", produces = MediaType.TEXT_PLAIN_VALUE)
    synchronized String latest() {
        return String.join("", lines);
    }

    @Override
    public synchronized CompletableResultCode export(Collection<SpanData> spans) {
        for (SpanData each : spans) {
            if (each.getInstrumentationScopeInfo().getName().equals("dev.reknit")) {
                lines.addLast(each.getTraceId() + " " + each.getName() + " " + each.getAttributes() + "\n");
            }
            if (lines.size() > MOST) {
                lines.removeFirst();
            }
        }
        return CompletableResultCode.ofSuccess();
    }

    @Override
    public CompletableResultCode flush() {
        return CompletableResultCode.ofSuccess();
    }

    @Override
    public CompletableResultCode shutdown() {
        return CompletableResultCode.ofSuccess();
    }
}
