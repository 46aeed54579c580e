package dev.reknit.runtime;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Adapts a tracing library, for {@link Environment#trace}. A call has one span, with a child for each attempt. Spans
 * are created afterwards with their original start times, so a call that succeeds at once needs none. Exceptions of the
 * adapter are logged, and do not affect the call.
 *
 * @apiNote SPI, for authors of extensions.
 */
public interface Tracing {
    /** Which calls have spans. */
    enum Spans {
        /** Calls whose first attempt failed. */
        RETRIED,
        /** All calls. */
        ALL,
        /** None. */
        NONE
    }

    /** Returns the current trace context; called when a call begins. */
    Parent current();

    /** The parent of a span. */
    interface Parent {
        /** Starts a child span; may be called on any thread. */
        Span child(String name, Instant start);
    }

    /** A span that has begun. */
    interface Span extends Parent {
        /** Sets an attribute. */
        void set(String key, String value);

        /** Sets an attribute. */
        void set(String key, long value);

        /**
         * Ends this span.
         *
         * @param failure null if the call or attempt succeeded
         */
        void end(Instant end, @Nullable Throwable failure);
    }
}
