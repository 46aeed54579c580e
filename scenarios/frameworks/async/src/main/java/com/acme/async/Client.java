package com.acme.async;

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

/** Has a method for each result type. */
interface Client {
    Mono<String> mono();

    Flux<String> flux();

    Uni<String> uni();

    Multi<String> multi();

    Single<String> single();

    Maybe<String> maybe();

    Completable completable();

    Observable<String> observable();

    Flowable<String> flowable();

    Future<String> vertxFuture();

    RedisFuture<String> redisFuture();

    Publisher<String> publisher();

    Flow<String> kotlinFlow();
}
