package dev.reknit.benchmarks.pending;

import dev.reknit.Bulkhead;
import dev.reknit.CircuitBreaker;
import dev.reknit.Retry;
import io.github.resilience4j.rxjava3.bulkhead.operator.BulkheadOperator;
import io.github.resilience4j.rxjava3.circuitbreaker.operator.CircuitBreakerOperator;
import io.github.resilience4j.rxjava3.retry.transformer.RetryTransformer;
import io.reactivex.rxjava3.core.Single;
import io.reactivex.rxjava3.core.SingleTransformer;
import io.reactivex.rxjava3.functions.Consumer;
import io.reactivex.rxjava3.subjects.SingleSubject;
import java.util.function.Supplier;

/** Calls of a method that returns a {@link Single}, which the caller completes after subscribing. */
abstract class Singles implements Supplier<String> {
    private SingleSubject<String> response = SingleSubject.create();
    private String received = "";
    private final Consumer<String> receiver = value -> received = value;

    /** The method that is measured. */
    abstract Single<String> call();

    final Single<String> send() {
        response = SingleSubject.create();
        return response;
    }

    @Override
    public final String get() {
        received = "";
        var unused = call().subscribe(receiver);
        response.onSuccess(PendingCalls.ANSWER);
        return received;
    }

    static final class Unguarded extends Singles {
        @Override
        Single<String> call() {
            return send();
        }
    }

    static final class Reknit extends Singles {
        @Override
        @Retry(jitter = 0)
        @CircuitBreaker
        @Bulkhead(value = 10, waitingTaskQueue = 0)
        Single<String> call() {
            return send();
        }
    }

    static final class Resilience4j extends Singles {
        private final PeerPolicies peer = new PeerPolicies();
        private final SingleTransformer<String, String> bulkhead = BulkheadOperator.of(peer.bulkhead);
        private final SingleTransformer<String, String> breaker = CircuitBreakerOperator.of(peer.breaker);
        private final SingleTransformer<String, String> retry = RetryTransformer.of(peer.retry);

        @Override
        Single<String> call() {
            return send().compose(bulkhead).compose(breaker).compose(retry);
        }
    }
}
