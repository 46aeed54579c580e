package dev.reknit.opentelemetry;

import dev.reknit.runtime.Tracing;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Exports the spans of guarded calls to OpenTelemetry. */
record TelemetryTracing(Tracer tracer) implements Tracing {
    @Override
    public Parent current() {
        return new Within(tracer, Context.current());
    }

    /** Adapts the span that an OpenTelemetry context holds. */
    private record Within(Tracer tracer, Context context) implements Tracing.Span {
        @Override
        public Tracing.Span child(String name, Instant start) {
            return new Within(
                    tracer,
                    context.with(tracer.spanBuilder(name)
                            .setParent(context)
                            .setStartTimestamp(start)
                            .startSpan()));
        }

        @Override
        public void set(String key, String value) {
            span().setAttribute(key, value);
        }

        @Override
        public void set(String key, long value) {
            span().setAttribute(key, value);
        }

        @Override
        public void end(Instant end, @Nullable Throwable failure) {
            if (failure != null) {
                span().setStatus(StatusCode.ERROR);
            }
            span().end(end);
        }

        private io.opentelemetry.api.trace.Span span() {
            return io.opentelemetry.api.trace.Span.fromContext(context);
        }
    }
}
