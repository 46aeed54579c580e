package dev.reknit.benchmarks.incident;

import com.netflix.concurrency.limits.Limiter;
import com.netflix.concurrency.limits.limit.AIMDLimit;
import com.netflix.concurrency.limits.limiter.SimpleLimiter;
import dev.failsafe.Failsafe;
import dev.failsafe.Policy;
import dev.failsafe.RetryPolicy;
import dev.failsafe.spi.DefaultScheduledFuture;
import dev.failsafe.spi.Scheduler;
import dev.reknit.RetryAfter;
import dev.reknit.benchmarks.incident.KeyedServer.NoSuchKey;
import dev.reknit.benchmarks.incident.KeyedServer.TooManyRequests;
import io.github.resilience4j.bulkhead.Bulkhead;
import io.github.resilience4j.bulkhead.BulkheadConfig;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.core.IntervalFunction;
import io.github.resilience4j.retry.Retry;
import io.github.resilience4j.retry.RetryConfig;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Other libraries, on the clock of the event loop. Their tuned settings copy the retry and the breaker of
 * {@code @Resilient} as far as possible. Without a {@link Tuning}, a library has its defaults.
 */
final class Peers {
    private Peers() {}

    static Caller resilience4j(Client client, @Nullable Tuning tuning) {
        InstantSource time = () -> Instant.EPOCH.plusNanos(client.loop().nanoTime());
        CircuitBreakerConfig.Builder settings = CircuitBreakerConfig.custom().clock(time.withZone(ZoneOffset.UTC));
        if (tuning != null) {
            settings.failureRateThreshold(95)
                    .recordException(failure -> !(failure instanceof NoSuchKey))
                    .permittedNumberOfCallsInHalfOpenState(1)
                    .waitIntervalFunctionInOpenState(IntervalFunction.ofExponentialBackoff(100, 1.25, 1_000));
        }
        CircuitBreaker breaker = CircuitBreaker.of(client.name(), settings.build());
        Caller attempt = request ->
                breaker.executeCompletionStage(() -> client.send(request)).toCompletableFuture();
        if (tuning == null) {
            return retrying(RetryConfig.ofDefaults(), attempt, client);
        }
        Bulkhead bulkhead = Bulkhead.of(
                client.name(),
                BulkheadConfig.custom().maxConcurrentCalls(tuning.permits()).build());
        return retrying(
                tunedRetry(tuning),
                request -> bulkhead.executeCompletionStage(() -> attempt.call(request))
                        .toCompletableFuture(),
                client);
    }

    private static RetryConfig tunedRetry(Tuning tuning) {
        IntervalFunction backoff = IntervalFunction.ofExponentialBackoff(100, 2, Tuning.MAX_DELAY_MILLIS);
        return RetryConfig.custom()
                .maxAttempts(tuning.attempts())
                .intervalBiFunction((attempt, outcome) -> IntervalFunction.ofRandomized(backoff.apply(attempt), 0.5)
                                .apply(attempt)
                        + (outcome.getLeft() instanceof RetryAfter busy
                                ? busy.retryAfter().toMillis()
                                : 0))
                .retryOnException(tuning::retries)
                .build();
    }

    private static Caller retrying(RetryConfig settings, Caller attempt, Client client) {
        Retry retry = Retry.of(client.name(), settings);
        return request -> {
            RetriedCall call = new RetriedCall(
                    retry.asyncContext(), () -> attempt.call(request), client.loop(), new CompletableFuture<>());
            call.run();
            return call.result;
        };
    }

    /** Schedules the retries on which Resilience4j decides. */
    private record RetriedCall(
            Retry.AsyncContext<String> context,
            Supplier<CompletionStage<String>> attempt,
            EventLoop loop,
            CompletableFuture<String> result)
            implements Runnable {
        @Override
        public void run() {
            attempt.get().whenComplete((value, failure) -> {
                if (failure == null) {
                    result.complete(value);
                    return;
                }
                long delayMillis =
                        context.onError(failure instanceof CompletionException ? failure.getCause() : failure);
                if (delayMillis < 0) {
                    result.completeExceptionally(failure);
                } else {
                    loop.schedule(delayMillis * EventLoop.MILLISECOND, this);
                }
            });
        }
    }

    /** Failsafe's breaker reads the system clock, so the event loop ends its delay. */
    static Caller failsafe(Client client, @Nullable Tuning tuning) {
        long delayNanos = (tuning != null ? 1 : 60) * EventLoop.SECOND;
        AtomicReference<dev.failsafe.CircuitBreaker<String>> built = new AtomicReference<>();
        var settings = dev.failsafe.CircuitBreaker.<String>builder()
                .withDelay(Duration.ofDays(1))
                .onOpen(event -> client.loop().schedule(delayNanos, Objects.requireNonNull(built.get())::halfOpen));
        var retry = RetryPolicy.<String>builder();
        if (tuning != null) {
            settings.withFailureThreshold(95, 100)
                    .withSuccessThreshold(1)
                    .handleIf((value, failure) -> failure != null && !(failure instanceof NoSuchKey));
            retry.withMaxAttempts(tuning.attempts())
                    .withBackoff(Duration.ofMillis(100), Duration.ofMillis(Tuning.MAX_DELAY_MILLIS))
                    .withJitter(0.5)
                    .withDelayFnOn(
                            context ->
                                    context.<TooManyRequests>getLastException().retryAfter(),
                            TooManyRequests.class)
                    .abortOn(failure -> !tuning.retries(failure));
        }
        var breaker = settings.build();
        built.set(breaker);
        Scheduler scheduler = (task, delay, unit) -> {
            client.loop().schedule(unit.toNanos(delay), new FutureTask<>(task));
            return new DefaultScheduledFuture<>();
        };
        List<Policy<String>> policies = tuning != null
                ? List.of(retry.build(), dev.failsafe.Bulkhead.of(tuning.permits()), breaker)
                : List.of(retry.build(), breaker);
        var executor = Failsafe.with(policies).with(scheduler);
        return request -> executor.getStageAsync(() -> client.send(request));
    }

    /** The default is Vegas. The tuned setting is AIMD, inside Resilience4j's retry since the library has none. */
    static Caller netflix(Client client, @Nullable Tuning tuning) {
        SimpleLimiter.Builder settings = SimpleLimiter.newBuilder().nanoClock(client.loop()::nanoTime);
        if (tuning != null) {
            settings.limit(AIMDLimit.newBuilder()
                    .minLimit(1)
                    .maxLimit(2_000)
                    .timeout(client.timeoutNanos() * 4 / 5, TimeUnit.NANOSECONDS)
                    .build());
        }
        Limiter<String> limiter = settings.build();
        Caller attempt = request -> limited(limiter, () -> client.send(request));
        return tuning != null ? retrying(tunedRetry(tuning), attempt, client) : attempt;
    }

    private static CompletableFuture<String> limited(Limiter<String> limiter, Endpoint request) {
        Limiter.Listener permit = limiter.acquire("").orElse(null);
        if (permit == null) {
            return CompletableFuture.failedFuture(new RejectedExecutionException());
        }
        return request.send().whenComplete((value, failure) -> {
            if (failure == null) {
                permit.onSuccess();
            } else if (failure instanceof SocketTimeoutException) {
                permit.onDropped();
            } else {
                permit.onIgnore();
            }
        });
    }
}
