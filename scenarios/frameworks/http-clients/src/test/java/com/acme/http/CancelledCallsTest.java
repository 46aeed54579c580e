package com.acme.http;

import static com.acme.http.ScriptedServer.reply;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.client.reactive.ReactorClientHttpConnector;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.netty.http.client.HttpClient;
import reactor.netty.resources.ConnectionPoolMetrics;
import reactor.netty.resources.ConnectionProvider;

/** A cancelled call of a {@code WebClient} leaves no connection in use. */
@Tag("integration")
@Timeout(value = 10, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class CancelledCallsTest {
    private static final int CALLS = Boolean.getBoolean("reknit.slow") ? 10_000 : 400;

    /** Too large for Reactor Netty to read ahead. */
    private static final String BODY = "x".repeat(100_000);

    private final Queue<ConnectionPoolMetrics> pools = new ConcurrentLinkedQueue<>();
    private final ConnectionProvider connections = ConnectionProvider.builder("test")
            .maxConnections(500)
            .metrics(true, () -> (name, id, address, metrics) -> pools.add(metrics))
            .build();

    @AfterEach
    void closeConnections() {
        connections.dispose();
    }

    @ParameterizedTest
    @ValueSource(strings = {"lenient", "strict"})
    void callsAreCancelledAtRandomMoments_allConnectionsAreReleased(String mode) throws IOException {
        long seed = Long.getLong("reknit.seed", 1);
        Random random = new Random(seed);
        try (ConfigurableApplicationContext context =
                        Application.guarded(Application.class, "reactor", "reknit.http.mode=" + mode);
                ScriptedServer server =
                        new ScriptedServer((exchange, number) -> reply(exchange, number % 3 == 0 ? 503 : 200, BODY))) {
            WebClient client = context.getBean(WebClient.Builder.class)
                    .clientConnector(new ReactorClientHttpConnector(HttpClient.create(connections)))
                    .build();
            Mono<String> reading = client.get().uri(server.url()).retrieve().bodyToMono(String.class);
            Mono<String> waiting = client.get().uri(server.url()).exchangeToMono(response -> Mono.never());
            assertThat(reading.block()).isEqualTo(BODY);

            Flux.range(0, CALLS)
                    .flatMap(
                            each -> cancelAfter(
                                    each % 2 == 0 ? reading : waiting, random.nextInt(1 << random.nextInt(18, 27))),
                            4)
                    .blockLast();

            assertThat(pools).hasSize(1);
            Awaitility.await("seed " + seed)
                    .atMost(Duration.ofSeconds(20))
                    .untilAsserted(
                            () -> assertThat(pools.element().acquiredSize()).isZero());
        }
    }

    /**
     * Starts the timer after the subscription. The timer of {@code Mono.timeout} may fire during it, and Reactor then
     * sometimes loses the cancellation before that reaches any filter.
     */
    private static Mono<Void> cancelAfter(Mono<String> call, long nanos) {
        return Mono.defer(() -> {
            CompletableFuture<String> running = call.onErrorComplete().toFuture();
            return Mono.fromFuture(running, /* suppressCancel= */ true)
                    .timeout(Duration.ofNanos(nanos), Mono.fromRunnable(() -> running.cancel(true)))
                    .then();
        });
    }
}
