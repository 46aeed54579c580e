package dev.reknit.benchmarks.paths;

import static java.time.temporal.ChronoUnit.HOURS;

import dev.failsafe.Failsafe;
import dev.failsafe.FailsafeExecutor;
import dev.failsafe.RetryPolicy;
import dev.reknit.Bulkhead;
import dev.reknit.CircuitBreaker;
import dev.reknit.CircuitBreakerOpenException;
import dev.reknit.RateLimit;
import dev.reknit.Retry;
import io.github.resilience4j.bulkhead.BulkheadConfig;
import io.github.resilience4j.circuitbreaker.CallNotPermittedException;
import io.github.resilience4j.ratelimiter.RateLimiter;
import io.github.resilience4j.ratelimiter.RateLimiterConfig;
import io.github.resilience4j.retry.RetryConfig;
import io.smallrye.faulttolerance.api.TypedGuard;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Calls that a policy rejects. Each list has Reknit, Resilience4j, Failsafe and SmallRye, in that order. No retry
 * repeats a rejection.
 */
final class Rejections {
    static final String REJECTED = "rejected";

    private static final int WINDOW = 20;
    private static final Duration HOUR = Duration.ofHours(1);

    /** Calls a body through the policies of one contender. */
    private interface Contender extends Function<Supplier<String>, String> {}

    private Rejections() {}

    @CircuitBreaker(delay = 1, delayUnit = HOURS)
    private String breaker(Supplier<String> body) {
        return body.get();
    }

    @Retry(jitter = 0, abortOn = CircuitBreakerOpenException.class)
    @CircuitBreaker(delay = 1, delayUnit = HOURS)
    private String breakerBehindRetry(Supplier<String> body) {
        return body.get();
    }

    @Bulkhead(1)
    private String bulkhead(Supplier<String> body) {
        return body.get();
    }

    @RateLimit(value = 1, window = 1, windowUnit = HOURS)
    private String rateLimit(Supplier<String> body) {
        return body.get();
    }

    static List<Supplier<String>> byBreaker() {
        return overload(
                Rejections::fail,
                new Rejections()::breaker,
                resilience4jBreaker()::executeSupplier,
                of(Failsafe.with(failsafeBreaker())),
                smallRyeBreaker().build()::get);
    }

    static List<Supplier<String>> byBreakerBehindRetry() {
        var breaker = resilience4jBreaker();
        var retry = io.github.resilience4j.retry.Retry.of(
                "call",
                RetryConfig.custom()
                        .intervalFunction(attempt -> 0L)
                        .ignoreExceptions(CallNotPermittedException.class)
                        .build());
        RetryPolicy<String> failsafeRetry = RetryPolicy.<String>builder()
                .abortOn(dev.failsafe.CircuitBreakerOpenException.class)
                .build();
        TypedGuard<String> smallRye = smallRyeBreaker()
                .withRetry()
                .jitter(0, HOURS)
                .abortOn(org.eclipse.microprofile.faulttolerance.exceptions.CircuitBreakerOpenException.class)
                .done()
                .build();
        return overload(
                Rejections::fail,
                new Rejections()::breakerBehindRetry,
                body -> retry.executeSupplier(() -> breaker.executeSupplier(body)),
                of(Failsafe.with(failsafeRetry, failsafeBreaker())),
                smallRye::get);
    }

    static List<Supplier<String>> byBulkhead() {
        BulkheadConfig one = BulkheadConfig.custom().maxConcurrentCalls(1).build();
        return overload(
                Rejections::occupy,
                new Rejections()::bulkhead,
                io.github.resilience4j.bulkhead.Bulkhead.of("call", one)::executeSupplier,
                of(Failsafe.with(dev.failsafe.Bulkhead.<String>of(1))),
                TypedGuard.create(String.class).withBulkhead().limit(1).done().build()::get);
    }

    static List<Supplier<String>> byRateLimit() {
        RateLimiterConfig one = RateLimiterConfig.custom()
                .limitForPeriod(1)
                .limitRefreshPeriod(HOUR)
                .timeoutDuration(Duration.ZERO)
                .build();
        return overload(
                Rejections::call,
                new Rejections()::rateLimit,
                RateLimiter.of("call", one)::executeSupplier,
                of(Failsafe.with(
                        dev.failsafe.RateLimiter.<String>burstyBuilder(1, HOUR).build())),
                TypedGuard.create(String.class)
                        .withRateLimit()
                        .limit(1)
                        .window(1, HOURS)
                        .done()
                        .build()::get);
    }

    private static io.github.resilience4j.circuitbreaker.CircuitBreaker resilience4jBreaker() {
        var breaker = io.github.resilience4j.circuitbreaker.CircuitBreaker.ofDefaults("call");
        breaker.transitionToOpenStateFor(HOUR);
        return breaker;
    }

    private static dev.failsafe.CircuitBreaker<String> failsafeBreaker() {
        return dev.failsafe.CircuitBreaker.<String>builder().withDelay(HOUR).build();
    }

    private static TypedGuard.Builder<String> smallRyeBreaker() {
        return TypedGuard.create(String.class)
                .withCircuitBreaker()
                .delay(1, HOURS)
                .done();
    }

    private static Contender of(FailsafeExecutor<String> policies) {
        return body -> policies.get(body::get);
    }

    private static List<Supplier<String>> overload(Consumer<Contender> preparation, Contender... contenders) {
        List.of(contenders).forEach(preparation);
        return Stream.of(contenders)
                .<Supplier<String>>map(each -> () -> call(each))
                .toList();
    }

    private static String call(Contender contender) {
        return call(contender, () -> "admitted");
    }

    private static String call(Contender contender, Supplier<String> body) {
        try {
            return contender.apply(body);
        } catch (RuntimeException rejection) {
            return REJECTED;
        }
    }

    private static void fail(Contender contender) {
        for (int i = 0; i < WINDOW; i++) {
            call(contender, () -> {
                throw new IllegalStateException("planned");
            });
        }
    }

    /** Holds the only permit for good, on another thread. */
    private static void occupy(Contender contender) {
        CompletableFuture<String> entered = new CompletableFuture<>();
        Thread holder = new Thread(() -> call(contender, () -> {
            entered.complete("");
            return new CompletableFuture<String>().join();
        }));
        holder.setDaemon(true);
        holder.start();
        entered.join();
    }
}
