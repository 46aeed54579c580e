package dev.reknit.runtime;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Where the spans of guarded calls go: a library for traces, as {@link Environment#trace} takes it. A call has a span,
 * and in it one for each attempt. Spans are made after the fact, with the times at which they began, so that a call that
 * succeeds at once needs none. What is thrown here is reported, and does not reach the call.
 *
 * @apiNote SPI, for authors of extensions.
 */
public interface Tracing {
    /** Which calls have spans. */
    enum Spans {
        /** Those that did not succeed by their first attempt. */
        RETRIED,
        /** Each. */
        ALL,
        /** None. */
        NONE
    }

    /** What the current thread is working in; asked when a call begins. */
    Parent current();

    /** What spans can be a part of. */
    interface Parent {
        /** Begins a span in it, on whichever thread. */
        Span child(String name, Instant start);
    }

    /** A span that has begun. */
    interface Span extends Parent {
        /** Sets an attribute. */
        void set(String key, String value);

        /** Sets an attribute. */
        void set(String key, long value);

        /**
         * Ends it.
         *
         * @param failure null if it has succeeded
         */
        void end(Instant end, @Nullable Throwable failure);
    }
}
