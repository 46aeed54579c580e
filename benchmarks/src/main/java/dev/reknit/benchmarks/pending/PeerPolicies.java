package dev.reknit.benchmarks.pending;

import io.github.resilience4j.bulkhead.Bulkhead;
import io.github.resilience4j.bulkhead.BulkheadConfig;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.retry.Retry;
import io.github.resilience4j.retry.RetryConfig;
import io.github.resilience4j.timelimiter.TimeLimiter;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.function.Supplier;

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

    /** Guards a method that returns a stage, with or without a timeout of five seconds. */
    Supplier<CompletionStage<String>> decorate(Supplier<CompletionStage<String>> method, boolean timesOut) {
        // Without this policy, each cancelled timeout would stay in the queue until it is due.
        ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, task -> {
            Thread thread = new Thread(task);
            thread.setDaemon(true);
            return thread;
        });
        timer.setRemoveOnCancelPolicy(true);
        Supplier<CompletionStage<String>> inner = Bulkhead.decorateCompletionStage(bulkhead, method);
        if (timesOut) {
            inner = TimeLimiter.of(Duration.ofSeconds(5)).decorateCompletionStage(timer, inner);
        }
        return Retry.decorateCompletionStage(retry, timer, breaker.decorateCompletionStage(inner));
    }
}
