package dev.reknit.benchmarks.pending;

import dev.reknit.Bulkhead;
import dev.reknit.CircuitBreaker;
import dev.reknit.Retry;
import io.github.resilience4j.reactor.bulkhead.operator.BulkheadOperator;
import io.github.resilience4j.reactor.circuitbreaker.operator.CircuitBreakerOperator;
import io.github.resilience4j.reactor.retry.RetryOperator;
import java.util.function.Consumer;
import java.util.function.Supplier;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** Calls of a method that returns a {@link Mono}, which the caller completes after subscribing. */
abstract class Monos implements Supplier<String> {
    private Sinks.One<String> response = Sinks.unsafe().one();
    private String received = "";
    private final Consumer<String> receiver = value -> received = value;

    /** The method that is measured. */
    abstract Mono<String> call();

    final Mono<String> send() {
        response = Sinks.unsafe().one();
        return response.asMono();
    }

    @Override
    public final String get() {
        received = "";
        var unused = call().subscribe(receiver);
        response.tryEmitValue(PendingCalls.ANSWER).orThrow();
        return received;
    }

    static final class Unguarded extends Monos {
        @Override
        Mono<String> call() {
            return send();
        }
    }

    static final class Reknit extends Monos {
        @Override
        @Retry(jitter = 0)
        @CircuitBreaker
        @Bulkhead(value = 10, waitingTaskQueue = 0)
        Mono<String> call() {
            return send();
        }
    }

    static final class Resilience4j extends Monos {
        private final PeerPolicies peer = new PeerPolicies();
        private final BulkheadOperator<String> bulkhead = BulkheadOperator.of(peer.bulkhead);
        private final CircuitBreakerOperator<String> breaker = CircuitBreakerOperator.of(peer.breaker);
        private final RetryOperator<String> retry = RetryOperator.of(peer.retry);

        @Override
        Mono<String> call() {
            return send().transformDeferred(bulkhead).transformDeferred(breaker).transformDeferred(retry);
        }
    }
}
