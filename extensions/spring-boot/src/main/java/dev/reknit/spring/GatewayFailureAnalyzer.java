package dev.reknit.spring;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.core.NestedExceptionUtils;

/** Names the dependency that the circuit breaker filter of Spring Cloud Gateway needs. */
final class GatewayFailureAnalyzer implements FailureAnalyzer {
    @Override
    public @Nullable FailureAnalysis analyze(Throwable failure) {
        Throwable cause = NestedExceptionUtils.getMostSpecificCause(failure);
        return String.valueOf(cause.getMessage()).endsWith("GatewayFilterFactory with name CircuitBreaker")
                ? new FailureAnalysis(
                        "A route uses the CircuitBreaker filter, but there is no reactive circuit breaker.",
                        "Add the dependency dev.reknit:reknit-reactor.",
                        cause)
                : null;
    }
}
