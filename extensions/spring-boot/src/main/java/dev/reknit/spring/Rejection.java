package dev.reknit.spring;

import dev.reknit.BulkheadException;
import dev.reknit.CircuitBreakerOpenException;
import dev.reknit.RateLimitException;
import dev.reknit.spring.internal.advice.AdviceChain;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;
import org.springframework.web.server.ResponseStatusException;

/** The HTTP response for a call that a policy did not admit.  */
final class Rejection extends ResponseStatusException {
    private static final long serialVersionUID = 1;

    private final long seconds;

    private Rejection(HttpStatus status, Duration wait) {
        super(status);
        seconds = Math.max(1, wait.toSeconds() + (wait.toNanosPart() > 0 ? 1 : 0));
    }

    /**
     * Returns the response for a policy's rejection; null for any other failure, including an application's exception
     * that wraps a rejection.
     */
    static @Nullable Rejection of(@Nullable Throwable failure) {
        if (failure instanceof RateLimitException limited) {
            return new Rejection(HttpStatus.TOO_MANY_REQUESTS, limited.retryAfter());
        }
        if (failure instanceof CircuitBreakerOpenException open) {
            return new Rejection(HttpStatus.SERVICE_UNAVAILABLE, open.untilHalfOpen());
        }
        if (failure instanceof BulkheadException) {
            return new Rejection(HttpStatus.SERVICE_UNAVAILABLE, Duration.ZERO);
        }
        return failure != null && isWrapper(failure) ? of(failure.getCause()) : null;
    }

    private static boolean isWrapper(Throwable failure) {
        return failure instanceof CompletionException
                || failure instanceof ExecutionException
                || AdviceChain.is(
                        failure, "org.springframework.cloud.client.circuitbreaker.NoFallbackAvailableException");
    }

    String retryAfter() {
        return Long.toString(seconds);
    }
}
