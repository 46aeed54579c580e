package dev.reknit.runtime.internal;

import dev.reknit.BulkheadException;
import dev.reknit.CircuitBreakerOpenException;
import dev.reknit.RateLimitException;
import dev.reknit.TimeoutException;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Recognizes exceptions of the JDK and of other libraries that are easily mistaken for those that policies throw. */
public final class ForeignFailures {
    private static final String PACKAGE = "dev.reknit.";

    private static final Map<String, Class<?>> THROWN = Map.of(
            "Timeout", TimeoutException.class,
            "CircuitBreaker", CircuitBreakerOpenException.class,
            "RateLimit", RateLimitException.class,
            "Bulkhead", BulkheadException.class);

    private static final Map<String, String> TAKEN_FOR = Map.of(
            "TimeoutException", "Timeout",
            "TimeoutExceededException", "Timeout",
            "CircuitBreakerOpenException", "CircuitBreaker",
            "CallNotPermittedException", "CircuitBreaker",
            "RateLimitException", "RateLimit",
            "RateLimitExceededException", "RateLimit",
            "RequestNotPermitted", "RateLimit",
            "BulkheadException", "Bulkhead",
            "BulkheadFullException", "Bulkhead");

    private ForeignFailures() {}

    /**
     * Returns the name of the policy whose exception the class with this binary name could be mistaken for, or null if
     * there is no such policy.
     */
    public static @Nullable String policy(String name) {
        String simple = name.substring(Math.max(name.lastIndexOf('.'), name.lastIndexOf('$')) + 1);
        return name.equals(PACKAGE + simple) ? null : TAKEN_FOR.get(simple);
    }

    /** Returns the exception class that the named policy actually throws. */
    public static Class<?> thrownBy(String policy) {
        return Objects.requireNonNull(THROWN.get(policy));
    }
}
