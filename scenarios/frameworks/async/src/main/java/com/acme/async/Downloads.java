package com.acme.async;

import dev.reknit.Classify;
import dev.reknit.Fallback;
import dev.reknit.Idempotent;
import dev.reknit.Locked;
import dev.reknit.RateLimit;
import dev.reknit.Retry;
import io.smallrye.mutiny.Uni;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.http.HttpClientResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import kotlin.coroutines.Continuation;

/** Returns responses whose body has not been read. */
@Idempotent
final class Downloads {
    @Retry(maxRetries = 1, jitter = 0)
    @Fallback(fallbackMethod = "again")
    @Classify(failIf = "isUnavailable")
    Future<HttpClientResponse> fetch(Supplier<Future<HttpClientResponse>> request) {
        return request.get();
    }

    @Locked("download")
    Future<HttpClientResponse> fetchAlone(Supplier<Future<HttpClientResponse>> request) {
        return request.get();
    }

    record Download(String name, HttpClientResponse response) {}

    @Locked("download")
    Future<Download> fetchNamed(Supplier<Future<HttpClientResponse>> request) {
        return request.get().map(response -> new Download("prices", response));
    }

    @Locked("download")
    Future<Object> fetchAny(Supplier<Future<?>> request) {
        return request.get().map(value -> value);
    }

    @Locked("report")
    CompletionStage<String> stage(Supplier<CompletionStage<String>> work) {
        return work.get();
    }

    @Locked(value = "report", minHold = 1_000)
    CompletionStage<String> stageOnce() {
        return CompletableFuture.completedFuture("report");
    }

    /** Has the signature of a suspend function. */
    @Locked("report")
    Object suspending(Continuation<? super String> caller) {
        return "report";
    }

    @RateLimit(value = 5, shared = true, name = "reports")
    Future<Boolean> limited() {
        return Future.succeededFuture(Context.isOnEventLoopThread());
    }

    @Locked(value = "report", maxWait = 0)
    Uni<String> reportOrSkip() {
        return Uni.createFrom().item("report");
    }

    @Locked(value = "daily", minHold = 1_000)
    Uni<String> reportOnce() {
        return Uni.createFrom().item("report");
    }

    Future<HttpClientResponse> again(Supplier<Future<HttpClientResponse>> request) {
        return request.get();
    }

    boolean isUnavailable(HttpClientResponse response) {
        return response.statusCode() == 503;
    }
}
