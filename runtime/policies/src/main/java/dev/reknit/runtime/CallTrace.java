package dev.reknit.runtime;

import dev.reknit.runtime.Tracing.Span;
import dev.reknit.runtime.Tracing.Spans;
import dev.reknit.runtime.context.Contexts;
import dev.reknit.runtime.event.Site;
import java.time.Instant;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;

/** The spans of one {@link Run}. Used by one thread at a time. */
final class CallTrace {
    private static final String FUNCTION = "code.function.name";

    private final Environment environment;
    private final Subscription subscription;
    private final Site site;
    private final String tenant = Contexts.tenant();
    private final Tracing.Parent caller;
    private final long beganNanos;

    /** The span of the call, which is the parent of those of its attempts; null until a span is written. */
    private @Nullable Span call;

    private int attempts;

    /**
     * The latest attempt, as long as it has no span. Its span is deferred because a policy may still reject its result.
     */
    private @Nullable Ended pending;

    /** A tracing adapter, and the calls for which it wants spans. */
    record Subscription(Tracing tracing, Spans spans) {}

    private record Ended(
            int number,
            long beganNanos,
            long endedNanos,
            @Nullable Throwable failure) {}

    private CallTrace(Environment environment, Subscription subscription, Site site) {
        this.environment = environment;
        this.subscription = subscription;
        this.site = site;
        this.caller = subscription.tracing().current();
        this.beganNanos = environment.clock().nanoTime();
    }

    /** Starts the trace of a call on the caller's thread; returns null if tracing is off or fails. */
    static @Nullable CallTrace begin(Environment environment, Site site) {
        Subscription subscription = environment.tracing();
        if (subscription == null) {
            return null;
        }
        try {
            return new CallTrace(environment, subscription, site);
        } catch (RuntimeException | LinkageError broken) {
            environment.reportBrokenListener(subscription.tracing(), broken);
            return null;
        }
    }

    void attemptEnded(long sinceNanos, @Nullable Throwable failure) {
        try {
            writePending();
        } catch (RuntimeException | LinkageError broken) {
            environment.reportBrokenListener(subscription.tracing(), broken);
        }
        pending = new Ended(++attempts, sinceNanos, environment.clock().nanoTime(), failure);
    }

    /** Writes the spans of a finished call. */
    void ended(@Nullable Throwable failure, boolean fallback) {
        if (failure != null) {
            end(attempts == 0 ? "rejected" : "gaveUp", failure);
        } else if (fallback) {
            end("fallback", null);
        } else if (attempts > 1) {
            end("recovered", null);
        } else if (subscription.spans() == Spans.ALL) {
            end("returned", null);
        }
    }

    /** Writes the spans of a call that the caller has cancelled. */
    void cancelled() {
        if (call != null || (pending != null && isFault(pending.failure())) || subscription.spans() == Spans.ALL) {
            end("cancelled", null);
        }
    }

    private static boolean isFault(@Nullable Throwable failure) {
        return failure != null && !(failure instanceof CancellationException);
    }

    private void end(String outcome, @Nullable Throwable failure) {
        try {
            writePending();
            Span callSpan = call();
            callSpan.set("reknit.attempts", attempts);
            callSpan.set("reknit.outcome", outcome);
            close(callSpan, environment.clock().instant(), failure);
        } catch (RuntimeException | LinkageError broken) {
            environment.reportBrokenListener(subscription.tracing(), broken);
        }
    }

    private void writePending() {
        Ended ended = pending;
        pending = null;
        if (ended != null) {
            Span attempt = open(call(), " attempt", ended.beganNanos());
            attempt.set("reknit.attempt", ended.number());
            close(attempt, at(ended.endedNanos()), isFault(ended.failure()) ? ended.failure() : null);
        }
    }

    private Span call() {
        if (call == null) {
            call = open(caller, "", beganNanos);
        }
        return call;
    }

    private Span open(Tracing.Parent parent, String suffix, long nanos) {
        Span span = parent.child(withoutParameters(site.toString()) + suffix, at(nanos));
        span.set(FUNCTION, site.owner().getName() + "." + withoutParameters(site.member()));
        if (!tenant.isEmpty()) {
            span.set("reknit.tenant", tenant);
        }
        return span;
    }

    private static void close(Span span, Instant end, @Nullable Throwable failure) {
        if (failure != null) {
            span.set("error.type", failure.getClass().getName());
        }
        span.end(end, failure);
    }

    private Instant at(long nanos) {
        return environment.clock().instant().minusNanos(environment.clock().nanoTime() - nanos);
    }

    private static String withoutParameters(String method) {
        int open = method.indexOf('(');
        return open < 0 ? method : method.substring(0, open);
    }
}
