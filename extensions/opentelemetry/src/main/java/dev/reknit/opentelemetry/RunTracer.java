package dev.reknit.opentelemetry;

import dev.reknit.runtime.RunTracing;
import dev.reknit.runtime.context.ContextCarrier.Restored;
import dev.reknit.runtime.event.ErrorStream;
import dev.reknit.runtime.event.RuntimeCode;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.opentelemetry.context.propagation.TextMapPropagator;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Creates the spans of workflows. A context has the headers of W3C Trace Context, one {@code name: value} on each line.
 * The application's own propagators are not used: they may add baggage, and may change while a run is stored.
 */
final class RunTracer implements RunTracing.Tracer {
    private static final TextMapPropagator FORMAT = W3CTraceContextPropagator.getInstance();
    private static final String SEPARATOR = ": ";

    private static final TextMapGetter<String> HEADERS = new TextMapGetter<>() {
        @Override
        @SuppressWarnings("deprecation") // Older versions of the API require this method.
        public Iterable<String> keys(String context) {
            return FORMAT.fields();
        }

        @Override
        public @Nullable String get(@Nullable String context, String name) {
            return String.valueOf(context)
                    .lines()
                    .filter(each -> each.startsWith(name + SEPARATOR))
                    .map(each -> each.substring(name.length() + SEPARATOR.length()))
                    .findFirst()
                    .orElse(null);
        }
    };

    private final Tracer tracer;
    private final AtomicBoolean hasReported = new AtomicBoolean();

    RunTracer(Tracer tracer) {
        this.tracer = tracer;
    }

    @Override
    public RunTracing.Span begin(String name, @Nullable String parent, String link, Map<String, Object> attributes) {
        Context within = parent == null ? Context.current() : Context.current().with(spanOf(parent));
        try {
            SpanBuilder builder = tracer.spanBuilder(name).setParent(within);
            if (!link.isEmpty()) {
                builder.addLink(spanOf(link).getSpanContext());
            }
            attributes.forEach((key, value) -> {
                if (value instanceof Integer number) {
                    builder.setAttribute(key, number.longValue());
                } else {
                    builder.setAttribute(key, value.toString());
                }
            });
            return new Begun(builder.startSpan());
        } catch (RuntimeException | LinkageError broken) {
            report(broken);
            return new Begun(Span.wrap(Span.fromContext(within).getSpanContext()));
        }
    }

    @Override
    public Restored enter(String context) {
        return new Begun(spanOf(context)).enter();
    }

    private static Span spanOf(String context) {
        return Span.fromContext(FORMAT.extract(Context.root(), context, HEADERS));
    }

    /** Reports the first failure of a sampler or span processor, which must not affect a run. */
    private void report(Throwable broken) {
        if (!hasReported.getAndSet(true)) {
            ErrorStream.print(RuntimeCode.LISTENER_FAILED.with(tracer.getClass().getName(), broken));
        }
    }

    private final class Begun implements RunTracing.Span {
        private final Span span;

        Begun(Span span) {
            this.span = span;
        }

        @Override
        public String context() {
            StringJoiner lines = new StringJoiner("\n");
            FORMAT.inject(Context.root().with(span), lines, (_, name, value) -> lines.add(name + SEPARATOR + value));
            return lines.toString();
        }

        @Override
        @SuppressWarnings("MustBeClosedChecker") // closed by the caller
        public Restored enter() {
            return span.makeCurrent()::close;
        }

        @Override
        public void end(String errorType) {
            try {
                if (!errorType.isEmpty()) {
                    span.setAttribute("error.type", errorType).setStatus(StatusCode.ERROR);
                }
                span.end();
            } catch (RuntimeException | LinkageError broken) {
                report(broken);
            }
        }
    }
}
