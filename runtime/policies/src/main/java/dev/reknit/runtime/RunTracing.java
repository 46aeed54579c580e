package dev.reknit.runtime;

import dev.reknit.runtime.context.ContextCarrier.Restored;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The service by which a tracing library follows the runs of workflows. A <em>context</em> is a string that identifies
 * a span for every process and release, or is empty for no span. Must be thread-safe, and must not pass on a failure of
 * the library.
 *
 * @hidden Internal; not part of the API.
 */
public interface RunTracing {
    /** Returns the tracer of an environment; null if that exports no spans. */
    @Nullable
    Tracer tracer(Environment environment);

    /** Creates spans. */
    interface Tracer {
        /**
         * Begins a span.
         *
         * @param parent a context; empty for a new trace; null for the current span of this thread
         * @param link the context of a related span
         * @param attributes strings and integers
         */
        Span begin(String name, @Nullable String parent, String link, Map<String, Object> attributes);

        /** Makes a context the current one of this thread. */
        Restored enter(String context);
    }

    /** A span that has begun. */
    interface Span {
        /** Returns the context that identifies this span. It has no baggage. */
        String context();

        /** Makes this span the current one of this thread. */
        Restored enter();

        /** Ends this span, as failed unless {@code errorType} is empty. */
        void end(String errorType);
    }
}
