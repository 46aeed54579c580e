package dev.reknit.micrometer;

import dev.reknit.runtime.Tracing;
import io.micrometer.tracing.TraceContext;
import io.micrometer.tracing.Tracer;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sends the spans of guarded calls to Micrometer Tracing, and so to Brave or OpenTelemetry.
 *
 * <pre>{@code
 * Environment.system().trace(new MicrometerTracing(tracer), Tracing.Spans.RETRIED);
 * }</pre>
 *
 * <p>A span that failed has the tags {@code error} and {@code error.type}, both with the class of the failure. The
 * exception itself is not passed to the tracer, which would record its message, and that may contain secrets.
 */
public final class MicrometerTracing implements Tracing {
    private final Tracer tracer;

    /** Creates an adapter for a tracer. */
    public MicrometerTracing(Tracer tracer) {
        this.tracer = tracer;
    }

    @Override
    public Parent current() {
        TraceContext caller = tracer.currentTraceContext().context();
        return (name, start) -> begin(caller, name, start);
    }

    private Tracing.Span begin(@Nullable TraceContext parent, String name, Instant start) {
        var builder = tracer.spanBuilder().name(name).startTimestamp(micros(start), TimeUnit.MICROSECONDS);
        return new Begun((parent == null ? builder.setNoParent() : builder.setParent(parent)).start());
    }

    private static long micros(Instant time) {
        return ChronoUnit.MICROS.between(Instant.EPOCH, time);
    }

    private final class Begun implements Tracing.Span {
        private final io.micrometer.tracing.Span span;

        Begun(io.micrometer.tracing.Span span) {
            this.span = span;
        }

        @Override
        public Tracing.Span child(String name, Instant start) {
            return begin(span.context(), name, start);
        }

        @Override
        public void set(String key, String value) {
            span.tag(key, value);
        }

        @Override
        public void set(String key, long value) {
            span.tag(key, value);
        }

        @Override
        public void end(Instant end, @Nullable Throwable failure) {
            if (failure != null) {
                span.tag("error", failure.getClass().getName());
            }
            span.end(micros(end), TimeUnit.MICROSECONDS);
        }
    }
}
