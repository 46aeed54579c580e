package com.acme.async;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.Environment;
import dev.reknit.samples.postgres.RedisServer;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.RedisFuture;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.async.RedisAsyncCommands;
import io.lettuce.core.api.sync.RedisCommands;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpResponseExpectation;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.client.HttpResponse;
import io.vertx.ext.web.client.WebClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Real clients, whose servers fail, hang and then answer. Only the timers of the policies are virtual. */
@ReknitTest(manual = true)
@Timeout(300)
class RealServersTest {
    private static final Duration DELAY = Duration.ofMillis(100);
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final Prices prices = new Prices();
    private VirtualTime time;

    @BeforeEach
    void keep(VirtualTime virtual) {
        time = virtual;
    }

    /** Waits until the call has set a timer, and lets that expire. */
    private void pass(Duration timer) throws InterruptedException {
        while (!time.pending().contains(timer)) {
            if (Thread.interrupted()) {
                throw new InterruptedException("no timer of " + timer + " among " + time.pending());
            }
            LockSupport.parkNanos(1_000_000);
        }
        time.advance(timer);
    }

    @ParameterizedTest
    @EnumSource(names = {"VERTX_FUTURE", "UNI"})
    void webClient_survivesAnErrorAClosedConnectionAndAHang(Kind kind, Environment environment) throws Exception {
        Vertx vertx = Vertx.vertx();
        try {
            BlockingQueue<HttpServerRequest> requests = new LinkedBlockingQueue<>();
            int port = await(vertx.createHttpServer()
                            .requestHandler(requests::add)
                            .listen(0, "127.0.0.1"))
                    .actualPort();
            WebClient client = WebClient.create(vertx);
            Context context = vertx.getOrCreateContext();
            List<Boolean> onContext = new CopyOnWriteArrayList<>();
            Runnable record = () -> onContext.add(Vertx.currentContext() == context && Context.isOnEventLoopThread());
            CompletableFuture<String> result = new CompletableFuture<>();
            context.runOnContext(started -> {
                try (Environment.Binding ignored = environment.bind()) {
                    CompletionStage<String> price =
                            kind == Kind.UNI ? byUni(client, port, record) : byFuture(client, port, record);
                    price.whenComplete((value, failure) -> {
                        record.run();
                        result.complete(failure == null ? value : failure.toString());
                    });
                }
            });

            requests.take().response().setStatusCode(503).end();
            pass(DELAY);
            requests.take().connection().close();
            pass(DELAY);
            requests.take();
            pass(TIMEOUT);
            pass(DELAY);
            requests.take().response().end("995");

            assertThat(result.get()).isEqualTo("995");
            assertThat(onContext).hasSize(5).containsOnly(true);
        } finally {
            await(vertx.close());
        }
    }

    private CompletionStage<String> byFuture(WebClient client, int port, Runnable onAttempt) {
        return prices.byFuture(() -> {
                    onAttempt.run();
                    return client.get(port, "127.0.0.1", "/")
                            .send()
                            .expecting(HttpResponseExpectation.SC_OK)
                            .map(HttpResponse::bodyAsString);
                })
                .toCompletionStage();
    }

    private CompletionStage<String> byUni(WebClient client, int port, Runnable onAttempt) {
        return prices.byUni(() -> {
                    onAttempt.run();
                    return io.vertx.mutiny.ext.web.client.WebClient.newInstance(client)
                            .get(port, "127.0.0.1", "/")
                            .send()
                            .invoke(response -> {
                                if (response.statusCode() != 200) {
                                    throw new IllegalStateException("status " + response.statusCode());
                                }
                            })
                            .map(response -> response.bodyAsString());
                })
                .subscribeAsCompletionStage();
    }

    private static <T> T await(Future<T> future) throws Exception {
        return future.toCompletionStage().toCompletableFuture().get();
    }

    @Test
    @EnabledIf("dev.reknit.samples.postgres.RedisServer#isAvailable")
    void lettuce_survivesAnErrorAndAHang_andReportsTheServersError() throws Exception {
        try (RedisServer server = RedisServer.start();
                RedisClient client = RedisClient.create(RedisURI.create("127.0.0.1", server.port()))) {
            RedisCommands<String, String> admin = client.connect().sync();
            RedisAsyncCommands<String, String> redis = client.connect().async();
            List<RedisFuture<String>> commands = new CopyOnWriteArrayList<>();
            admin.configSet("maxmemory", "1");

            RedisFuture<String> stored = prices.byRedis(() -> {
                if (commands.size() == 1) {
                    admin.configSet("maxmemory", "0");
                    redis.blpop(
                            0, "gate"); // The server answers nothing on this connection until the list has an element.
                }
                RedisFuture<String> command = redis.set("tea", "995");
                commands.add(command);
                return command;
            });
            assertThat(commands).as("an eager type has begun").hasSize(1);
            pass(DELAY);
            assertThat(commands.get(0).getError()).startsWith("OOM");
            pass(TIMEOUT);
            assertThat(commands.get(1).isCancelled()).isTrue();
            assertThat(stored.await(0, SECONDS)).isFalse();
            admin.lpush("gate", "open");
            pass(DELAY);
            assertThat(stored.get()).isEqualTo("OK");
            assertThat(stored.getError()).isNull();

            RedisFuture<Long> wrongType = prices.byRedis(() -> redis.llen("tea"));
            for (int i = 0; i < 3; i++) {
                pass(DELAY);
            }
            assertThat(wrongType.await(60, SECONDS)).isTrue();
            assertThat(wrongType.getError()).startsWith("WRONGTYPE");
            assertThatThrownBy(wrongType::get).hasCauseInstanceOf(RedisCommandExecutionException.class);
        }
    }
}
