package dev.reknit.opentelemetry;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.RunTracing;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.jspecify.annotations.Nullable;

/**
 * Gives workflows the tracer of the latest export that has spans.
 *
 * @hidden Internal; not part of the API.
 */
public final class TelemetryRuns implements RunTracing {
    private record Tracers(Deque<Tracer> newestFirst) {}

    @Override
    public @Nullable Tracer tracer(Environment environment) {
        if (environment == Environment.system()) {
            // A run may begin or resume before the runtime starts its observers.
            TelemetryObserver.startIfWanted(environment);
        }
        return tracers(environment).peekFirst();
    }

    /** Traces the runs of an environment until the result is run. */
    static Runnable add(Environment environment, Tracer tracer) {
        Deque<Tracer> all = tracers(environment);
        all.addFirst(tracer);
        return () -> all.remove(tracer);
    }

    private static Deque<Tracer> tracers(Environment environment) {
        return environment
                .sharedPart(Tracers.class, _ -> new Tracers(new ConcurrentLinkedDeque<>()))
                .newestFirst();
    }
}
