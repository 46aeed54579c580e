package dev.reknit.benchmarks.pending;

import io.github.resilience4j.bulkhead.Bulkhead;
import io.github.resilience4j.bulkhead.BulkheadConfig;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.retry.Retry;
import io.github.resilience4j.retry.RetryConfig;

/** The policies of Resilience4j, with the settings of Reknit's annotations. */
final class PeerPolicies {
    final Retry retry = Retry.of(
            "call",
            RetryConfig.custom().maxAttempts(4).intervalFunction(attempt -> 0L).build());

    final CircuitBreaker breaker = CircuitBreaker.of(
            "call",
            CircuitBreakerConfig.custom()
                    .slidingWindowSize(20)
                    .minimumNumberOfCalls(20)
                    .build());

    final Bulkhead bulkhead =
            Bulkhead.of("call", BulkheadConfig.custom().maxConcurrentCalls(10).build());
}
