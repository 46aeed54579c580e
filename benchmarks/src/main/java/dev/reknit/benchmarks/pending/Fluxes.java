package dev.reknit.benchmarks.pending;

import dev.reknit.Bulkhead;
import dev.reknit.CircuitBreaker;
import dev.reknit.Retry;
import io.github.resilience4j.reactor.bulkhead.operator.BulkheadOperator;
import io.github.resilience4j.reactor.circuitbreaker.operator.CircuitBreakerOperator;
import io.github.resilience4j.reactor.retry.RetryOperator;
import java.util.Collections;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;

/** Calls of a method that returns a {@link Flux}, whose elements the caller releases after subscribing. */
abstract class Fluxes implements Supplier<String> {

    private final Flux<String> elements;
    private Sinks.One<Flux<String>> response = Sinks.unsafe().one();
    private String received = "";
    private final Consumer<String> receiver = value -> received = value;

    Fluxes(int size) {
        elements = Flux.fromIterable(Collections.nCopies(size, PendingCalls.ANSWER))
                .hide();
    }

    /** The method that is measured. */
    abstract Flux<String> call();

    final Flux<String> send() {
        response = Sinks.unsafe().one();
        return response.asMono().flatMapMany(Function.identity());
    }

    @Override
    public final String get() {
        received = "";
        var _ = call().subscribe(receiver);
        response.tryEmitValue(elements).orThrow();
        return received;
    }

    static final class Unguarded extends Fluxes {
        Unguarded(int size) {
            super(size);
        }

        @Override
        Flux<String> call() {
            return send();
        }
    }

    static final class Reknit extends Fluxes {
        Reknit(int size) {
            super(size);
        }

        @Override
        @Retry(jitter = 0)
        @CircuitBreaker
        @Bulkhead(value = 10, waitingTaskQueue = 0)
        Flux<String> call() {
            return send();
        }
    }

    static final class Resilience4j extends Fluxes {
        private final PeerPolicies peer = new PeerPolicies();
        private final BulkheadOperator<String> bulkhead = BulkheadOperator.of(peer.bulkhead);
        private final CircuitBreakerOperator<String> breaker = CircuitBreakerOperator.of(peer.breaker);
        private final RetryOperator<String> retry = RetryOperator.of(peer.retry);

        Resilience4j(int size) {
            super(size);
        }

        @Override
        Flux<String> call() {
            return send().transformDeferred(bulkhead).transformDeferred(breaker).transformDeferred(retry);
        }
    }
}
