package com.acme.async;

import dev.reknit.Idempotent;
import dev.reknit.preset.Resilient;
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
import kotlinx.coroutines.flow.Flow;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Has the preset for remote calls. */
@Resilient(timeout = 1_000)
@Idempotent
final class ResilientClient implements Client {
    private final Client remote;

    ResilientClient(Client remote) {
        this.remote = remote;
    }

    @Override
    public Mono<String> mono() {
        return remote.mono();
    }

    @Override
    public Flux<String> flux() {
        return remote.flux();
    }

    @Override
    public Uni<String> uni() {
        return remote.uni();
    }

    @Override
    public Multi<String> multi() {
        return remote.multi();
    }

    @Override
    public Single<String> single() {
        return remote.single();
    }

    @Override
    public Maybe<String> maybe() {
        return remote.maybe();
    }

    @Override
    public Completable completable() {
        return remote.completable();
    }

    @Override
    public Observable<String> observable() {
        return remote.observable();
    }

    @Override
    public Flowable<String> flowable() {
        return remote.flowable();
    }

    @Override
    public Future<String> vertxFuture() {
        return remote.vertxFuture();
    }

    @Override
    public RedisFuture<String> redisFuture() {
        return remote.redisFuture();
    }

    @Override
    public Publisher<String> publisher() {
        return remote.publisher();
    }

    @Override
    public Flow<String> kotlinFlow() {
        return remote.kotlinFlow();
    }
}
