package com.acme.async;

import dev.reknit.Bulkhead;
import dev.reknit.CircuitBreaker;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import io.reactivex.rxjava3.core.Single;
import io.smallrye.mutiny.Uni;
import java.io.Closeable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import reactor.core.publisher.Mono;

/** Returns one value in each kind of pending result. It has one permit, and its breaker stays closed. */
@Retry(maxRetries = 1, jitter = 0)
@CircuitBreaker(requestVolumeThreshold = 1_000, failureRatio = 1)
@Timeout(60_000)
@Bulkhead(value = 1, waitingTaskQueue = 0)
final class RacedClient {
    private final Supplier<CompletableFuture<Closeable>> request;

    RacedClient(Supplier<CompletableFuture<Closeable>> request) {
        this.request = request;
    }

    public CompletableFuture<Closeable> stage() {
        return request.get();
    }

    public Mono<Closeable> mono() {
        return Mono.defer(() -> Mono.fromFuture(request.get()));
    }

    public Single<Closeable> single() {
        return Single.defer(() -> Single.fromCompletionStage(request.get()));
    }

    public Uni<Closeable> uni() {
        return Uni.createFrom().completionStage(request);
    }
}
