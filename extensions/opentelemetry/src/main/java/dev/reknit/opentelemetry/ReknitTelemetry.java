package dev.reknit.opentelemetry;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Tracing;
import dev.reknit.runtime.event.Listener;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Tracer;
import java.util.ArrayList;
import java.util.List;

/**
 * Exports Reknit's spans, events and metrics to OpenTelemetry until it is closed.
 *
 * <pre>{@code
 * ReknitTelemetry.with(openTelemetry).start();
 * }</pre>
 *
 * <p>This needs OpenTelemetry 1.49 or newer. While spans are exported, each run of a workflow stores the trace context
 * of its start, and continues that trace in any process.
 *
 * <p>A call whose first attempt succeeds has no spans. It is still slower, because its attempt is published.
 */
public final class ReknitTelemetry implements AutoCloseable {
    private final List<Runnable> endings;

    private ReknitTelemetry(List<Runnable> endings) {
        this.endings = endings;
    }

    /** Returns a builder with all signals enabled. */
    public static Builder with(OpenTelemetry telemetry) {
        return new Builder(telemetry);
    }

    /** Selects the exported signals. */
    public static final class Builder {
        private final OpenTelemetry telemetry;
        private Tracing.Spans spans = Tracing.Spans.RETRIED;
        private boolean events = true;
        private boolean metrics = true;

        Builder(OpenTelemetry telemetry) {
            this.telemetry = telemetry;
        }

        /** Sets whether to create spans for workflows, and for the calls whose first attempt failed. */
        public Builder spans(boolean wanted) {
            return spans(wanted ? Tracing.Spans.RETRIED : Tracing.Spans.NONE);
        }

        /** Selects the calls for which spans are created. Workflows have spans unless that is {@code NONE}. */
        public Builder spans(Tracing.Spans wanted) {
            spans = wanted;
            return this;
        }

        /**
         * Sets whether to export events as log records. Disable this if the application log already goes to
         * OpenTelemetry.
         */
        public Builder events(boolean wanted) {
            events = wanted;
            return this;
        }

        /** Sets whether to export metrics. Disable this if Micrometer already exports them. */
        public Builder metrics(boolean wanted) {
            metrics = wanted;
            return this;
        }

        /** Starts exporting for the application. */
        public ReknitTelemetry start() {
            return start(Environment.system());
        }

        /** Starts exporting for an environment. */
        public ReknitTelemetry start(Environment environment) {
            List<Runnable> endings = new ArrayList<>();
            if (spans != Tracing.Spans.NONE) {
                Tracer tracer = telemetry.getTracer(EventLog.SCOPE);
                endings.add(environment.trace(new TelemetryTracing(tracer), spans)::close);
                endings.add(TelemetryRuns.add(environment, new RunTracer(tracer)));
            }
            if (events) {
                Listener log = new EventLog(telemetry);
                environment.add(log);
                endings.add(() -> environment.remove(log));
            }
            if (metrics) {
                Instruments instruments = new Instruments(telemetry);
                endings.add(environment.metrics().subscribe(instruments)::close);
                endings.add(instruments::close);
            }
            TelemetryObserver.giveWay(environment);
            return new ReknitTelemetry(endings);
        }
    }

    @Override
    public void close() {
        endings.forEach(Runnable::run);
    }
}
