package com.acme.async;

import dev.reknit.Fallback;
import dev.reknit.Idempotent;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import io.lettuce.core.RedisFuture;
import io.reactivex.rxjava3.core.Completable;
import io.reactivex.rxjava3.core.Observable;
import io.smallrye.mutiny.Uni;
import io.vertx.core.Future;
import java.util.function.Supplier;

/** Guards the requests of real clients. */
@Idempotent
final class Prices {
    @Retry(maxRetries = 3, delay = 100, jitter = 0)
    @Timeout(1_000)
    Future<String> byFuture(Supplier<Future<String>> request) {
        return request.get();
    }

    @Retry(maxRetries = 3, delay = 100, jitter = 0)
    @Timeout(1_000)
    Uni<String> byUni(Supplier<Uni<String>> request) {
        return request.get();
    }

    @Retry(maxRetries = 3, delay = 100, jitter = 0)
    @Timeout(1_000)
    <T> RedisFuture<T> byRedis(Supplier<RedisFuture<T>> command) {
        return command.get();
    }

    @Retry(maxRetries = 1, jitter = 0, on = "isStale")
    Observable<String> freshRows(Supplier<Observable<String>> query) {
        return query.get();
    }

    boolean isStale(String row) {
        return row.equals("stale");
    }

    @Fallback(fallbackMethod = "listPrice")
    Uni<String> orListPrice(Uni<String> price) {
        return price;
    }

    Uni<String> listPrice(Uni<String> failed) {
        return Uni.createFrom().item("list price");
    }

    @Fallback(fallbackMethod = "skip")
    Completable publish(Completable work) {
        return work;
    }

    Completable skip(Completable failed) {
        return Completable.complete();
    }
}
