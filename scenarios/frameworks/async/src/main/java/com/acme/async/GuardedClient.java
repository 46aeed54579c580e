package com.acme.async;

import dev.reknit.Bulkhead;
import dev.reknit.CircuitBreaker;
import dev.reknit.Fallback;
import dev.reknit.Hedge;
import dev.reknit.Idempotent;
import dev.reknit.Locked;
import dev.reknit.RateLimit;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import io.lettuce.core.RedisFuture;
import io.reactivex.rxjava3.core.Completable;
import io.reactivex.rxjava3.core.Flowable;
import io.reactivex.rxjava3.core.Maybe;
import io.reactivex.rxjava3.core.Observable;
import io.reactivex.rxjava3.core.Single;
import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.Uni;
import io.vertx.core.Future;
import java.util.concurrent.Flow.Publisher;
import java.util.function.Supplier;
import kotlinx.coroutines.flow.Flow;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Has all call policies. A test enables those that it needs. */
@Fallback(fallbackMethod = "substitute")
@Retry(maxRetries = 2, delay = 100, jitter = 0)
@CircuitBreaker(requestVolumeThreshold = 2, delay = 5_000)
@RateLimit(2)
@Timeout(1_000)
@Hedge(delay = 50)
@Bulkhead(value = 1, waitingTaskQueue = 1)
@Idempotent
final class GuardedClient implements Client {
    private final Client remote;
    private final Supplier<Object> substitutes;

    GuardedClient(Client remote, Supplier<Object> substitutes) {
        this.remote = remote;
        this.substitutes = substitutes;
    }

    @Override
    @Locked("client")
    public Mono<String> mono() {
        return remote.mono();
    }

    @Override
    @Locked("client")
    public Flux<String> flux() {
        return remote.flux();
    }

    @Override
    @Locked("client")
    public Uni<String> uni() {
        return remote.uni();
    }

    @Override
    @Locked("client")
    public Multi<String> multi() {
        return remote.multi();
    }

    @Override
    @Locked("client")
    public Single<String> single() {
        return remote.single();
    }

    @Override
    @Locked("client")
    public Maybe<String> maybe() {
        return remote.maybe();
    }

    @Override
    @Locked("client")
    public Completable completable() {
        return remote.completable();
    }

    @Override
    @Locked("client")
    public Observable<String> observable() {
        return remote.observable();
    }

    @Override
    @Locked("client")
    public Flowable<String> flowable() {
        return remote.flowable();
    }

    @Override
    @Locked("client")
    public Future<String> vertxFuture() {
        return remote.vertxFuture();
    }

    @Override
    @Locked("client")
    public RedisFuture<String> redisFuture() {
        return remote.redisFuture();
    }

    @Override
    @Locked("client")
    public Publisher<String> publisher() {
        return remote.publisher();
    }

    @Override
    @Locked("client")
    public Flow<String> kotlinFlow() {
        return remote.kotlinFlow();
    }

    @SuppressWarnings({"unchecked", "unused"})
    private <T> T substitute() {
        return (T) substitutes.get();
    }
}
