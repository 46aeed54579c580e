package com.acme.async;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Context;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.ext.web.client.WebClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A verticle with virtual threads runs one task at a time, so a call that waits must let the others run. */
@Timeout(60)
class VirtualVerticleTest {
    private final Vertx vertx = Vertx.vertx();
    private final Worker worker = new Worker();
    private Context verticle;

    @BeforeEach
    void deploy() {
        vertx.deployVerticle(
                        context -> {
                            verticle = context;
                            return Future.succeededFuture();
                        },
                        new DeploymentOptions().setThreadingModel(ThreadingModel.VIRTUAL_THREAD))
                .await();
    }

    @AfterEach
    void close() {
        vertx.close().await();
    }

    private CompletableFuture<Void> handle(Runnable request) {
        return CompletableFuture.runAsync(request, task -> verticle.runOnContext(any -> task.run()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void secondCallWaitsForTheFirst_bothReturn(boolean forLock) throws Exception {
        Consumer<Runnable> call = forLock ? worker::checkpointed : worker::limited;
        Promise<Void> released = Promise.promise();

        CompletableFuture<Void> first =
                handle(() -> call.accept(() -> released.future().await()));
        CompletableFuture<Void> second = handle(() ->
                call.accept(() -> assertThat(released.future().isComplete()).isTrue()));
        handle(released::complete).get();

        CompletableFuture.allOf(first, second).get();
    }

    @Test
    void retryWaits_otherRequestsAreServed() throws Exception {
        AtomicBoolean isServed = new AtomicBoolean();

        CompletableFuture<Void> retried = handle(() -> worker.retried(() -> {
            if (!isServed.get()) {
                throw new IllegalStateException("not yet");
            }
        }));
        handle(() -> isServed.set(true)).get();

        assertThat(retried).succeedsWithin(Duration.ofSeconds(50));
    }

    @ParameterizedTest
    @CsvSource({"402,1", "503,2"})
    void statusOfAResponse_decides(int status, int expected) throws Exception {
        AtomicInteger requests = new AtomicInteger();
        int port = vertx.createHttpServer()
                .requestHandler(request -> request.response()
                        .setStatusCode(requests.incrementAndGet() == 1 ? status : 200)
                        .end())
                .listen(0, "127.0.0.1")
                .await()
                .actualPort();
        WebClient client = WebClient.create(vertx);
        List<Callable<Object>> calls = List.of(
                () -> client.get(port, "127.0.0.1", "/").send().await(),
                () -> io.vertx.mutiny.ext.web.client.WebClient.newInstance(client)
                        .get(port, "127.0.0.1", "/")
                        .sendAndAwait());

        for (Callable<Object> each : calls) {
            requests.set(0);
            worker.fetch(each);
            assertThat(requests).hasValue(expected);
        }
    }
}
