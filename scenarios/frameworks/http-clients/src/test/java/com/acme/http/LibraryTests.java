package com.acme.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.springframework.http.HttpMethod.GET;
import static org.springframework.http.HttpMethod.POST;
import static org.springframework.http.HttpMethod.PUT;

import dev.reknit.CircuitBreakerOpenException;
import dev.reknit.TimeoutException;
import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.event.Event;
import dev.reknit.spring.ReknitHttp;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.assertj.core.api.AbstractThrowableAssert;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.SpringVersion;
import org.springframework.core.io.InputStreamResource;
import org.springframework.core.io.Resource;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.core.io.buffer.DataBufferUtils;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** What must hold for each of Spring's clients on each client library. */
@Tag("integration")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@SuppressWarnings("removal")
abstract class LibraryTests {
    private final String library;
    private final StubServer recovering = new StubServer();
    private final StubServer leftOut = new StubServer();
    private final StubServer direct = new StubServer();

    /** Holds a port on which nothing listens. */
    private final Socket dead = new Socket();

    private ConfigurableApplicationContext context;
    private List<Client> clients;
    private StubServer server;

    LibraryTests(String library) {
        this.library = library;
    }

    @BeforeAll
    void start() throws IOException {
        dead.bind(new InetSocketAddress("127.0.0.1", 0));
        context = Application.guarded(
                Application.class,
                library,
                "reknit.http.renewed-headers=Token",
                "reknit.http.servers[" + recovering.name() + "].timeout.value=1s",
                "reknit.http.servers[" + deadName() + "].classify.connects-once=true",
                "reknit.http.servers[" + leftOut.name() + "].enabled=false",
                "reknit.http.servers[" + direct.name() + "].classify.connects-once=true");
        clients = Client.all(context);
        // Loads the classes of each client before a short time limit applies.
        for (Client each : clients) {
            each.send(PUT, direct.url(each.path("third")), "x");
            var unused = catchThrowable(() -> each.get(direct.impatient("/200")));
            // An empty stream may end before JDK 25's client has stored its subscriber, which then fails.
            each.send(PUT, direct.url("/count"), new InputStreamResource(new ByteArrayInputStream(new byte[1])));
        }
    }

    @AfterAll
    void stop() throws IOException {
        dead.close();
        Stream.of(recovering, leftOut, direct).forEach(StubServer::close);
        context.close();
    }

    @BeforeEach
    void startServer() {
        server = new StubServer();
    }

    @AfterEach
    void stopServer() {
        server.close();
    }

    private String deadName() {
        return "127.0.0.1:" + dead.getLocalPort();
    }

    private void each(Consumer<Client> check) {
        Client.together(clients, check);
    }

    @Test
    void get_isRetried_andFinallyGetsTheLastResponse() {
        each(client -> {
            assertThat(client.get(server.url(client.path("third")))).isEqualTo("ok");
            assertThatThrownBy(() -> client.get(server.url(client.path("503"))))
                    .isInstanceOf(client.ofStatus())
                    .hasFieldOrPropertyWithValue("responseBodyAsString", "status 503");
            assertThat(server.requests(client.path("503"))).hasSize(5);
        });
    }

    @Test
    void postThatMayHaveBeenExecuted_isSentOnce() {
        each(client -> {
            for (String behaviour : List.of("503", "drop", "redirect")) {
                String path = client.path(behaviour);
                assertThatThrownBy(() -> client.send(POST, server.url(path), "order"))
                        .isInstanceOf(behaviour.equals("drop") ? client.ofTransport() : client.ofStatus());
                assertThat(server.requests(path)).as(path).hasSize(1);
            }
        });
    }

    @Test
    void postGets429_isRetriedOnlyIfTheClientIsDeclaredToConnectOnce() {
        each(client -> {
            for (StubServer each : List.of(server, direct)) {
                assertThatThrownBy(() -> client.send(POST, each.url(client.path("429")), "order"))
                        .isInstanceOf(client.ofStatus());
            }
            assertThat(server.requests(client.path("429"))).hasSize(1);
            assertThat(direct.requests(client.path("429"))).hasSize(5);
        });
    }

    @Test
    void requestDeclaresItsIdempotency_methodDoesNotDecide() {
        each(client -> {
            URI search = URI.create(server.url(client.path("third")));
            URI order = URI.create(server.url(client.path("503")));

            assertThat(client.sender().send(POST, search, " query", Map.of(ReknitHttp.IDEMPOTENT, true)))
                    .isEqualTo("ok query");
            assertThatThrownBy(() -> client.sender().send(GET, order, null, Map.of(ReknitHttp.IDEMPOTENT, false)))
                    .isInstanceOf(client.ofStatus());
            assertThat(server.requests(client.path("503"))).hasSize(1);
            assertThat(server.requests(client.path("third")))
                    .extracting(headers -> headers.get("Content-Type") + " " + headers.get("Content-Length"))
                    .hasSize(3)
                    .allMatch(headers -> headers.matches("\\[text/plain.*] \\[6]"));
        });
    }

    @Test
    void thousandAnswersOf404_causeNoRetryAndNoRejection() {
        each(client -> {
            for (int i = 0; i < 250; i++) {
                assertThatThrownBy(() -> client.get(server.url("/404"))).isInstanceOf(client.ofStatus());
            }
            assertThat(client.get(server.url("/200"))).isEqualTo("status 200");
        });
        assertThat(server.requests("/404")).hasSize(1_000);
    }

    @Test
    void aThirdOfTheRequestsFails_nearlyAllCallsAreAnswered() {
        int answered = 0;
        for (int i = 0; i < 200; i++) {
            Client client = clients.get(i % clients.size());
            try {
                answered += client.get(server.url("/lossy")).equals("ok") ? 1 : 0;
            } catch (RuntimeException failed) {
                assertThat(failed).isInstanceOf(client.ofStatus());
            }
        }
        assertThat(answered).isGreaterThanOrEqualTo(190);
    }

    @Test
    void serverIsDead_postIsRetried_breakerOpens_andAnotherServerIsServed() {
        String url = "http://" + deadName() + "/";
        for (Client client : clients) {
            Queue<Event> events = new ConcurrentLinkedQueue<>();
            try (Reknit.Registration unused = Reknit.addListener(events::add)) {
                assertThatThrownBy(() -> client.send(POST, url, "order")).isInstanceOf(client.ofTransport());
            }
            assertThat(events).as(client.name()).hasAtLeastOneElementOfType(Event.AttemptFailed.class);
        }

        each(client -> {
            Throwable cause;
            do {
                cause = assertThatThrownBy(() -> client.get(url))
                        .isInstanceOf(client.ofTransport())
                        .actual()
                        .getCause();
            } while (!(cause instanceof CircuitBreakerOpenException));
            assertThat(client.get(server.url("/200"))).isEqualTo("status 200");
        });
    }

    @Test
    void noAnswer_endsWithTheExceptionOfTheClient() {
        each(client -> {
            assertTimesOut(() -> client.send(POST, server.impatient(client.path("hang")), "order"))
                    .isInstanceOf(client.ofTransport());
            assertThat(server.requests(client.path("hang"))).hasSizeLessThan(2);
            assertThat(Thread.interrupted()).isFalse();
        });
    }

    @Test
    void firstAttemptFailsAndHangs_retryAnswers() {
        each(client -> {
            assertThat(client.get(recovering.url(client.path("hang-once")))).isEqualTo("ok");
            assertThat(client.get(recovering.url(client.path("half-503")))).isEqualTo("ok");
        });
    }

    @Test
    void bodyStopsHalfway_ends() {
        each(client -> {
            assertTimesOut(() -> client.get(server.impatient(client.path("half"))));
            assertThat(Thread.interrupted()).isFalse();
        });
    }

    @Test
    void serverDoesNotReadAnUpload_ends() {
        Client.together(
                streaming(),
                client -> assertTimesOut(() ->
                                client.send(PUT, server.impatient(client.path("deaf")), zeros(Long.MAX_VALUE, false)))
                        .isInstanceOf(client.ofTransport()));
    }

    @Test
    void transfersLastThreeTimesTheLimit_complete() {
        WebClient web = context.getBean(WebClient.Builder.class).build();
        CompletableFuture<String> reactiveUpload = web.put()
                .uri(server.impatient("/count"))
                .body(
                        Flux.range(0, StubServer.CHUNKS)
                                .delayElements(StubServer.GAP)
                                .map(any -> "x"),
                        String.class)
                .retrieve()
                .bodyToMono(String.class)
                .toFuture();
        CompletableFuture<String> blockingUpload = blockingClientsStream()
                ? CompletableFuture.supplyAsync(
                        () -> clients.get(0).send(PUT, server.impatient("/count"), zeros(StubServer.CHUNKS, true)))
                : reactiveUpload;

        each(client -> assertThat(client.get(server.impatient("/stream"))).hasSize(StubServer.CHUNKS));

        assertThat(List.of(reactiveUpload.join(), blockingUpload.join())).containsOnly("" + StubServer.CHUNKS);
    }

    @Test
    void subscriberPausesLongerThanTheLimit_downloadCompletes() {
        WebClient web = context.getBean(WebClient.Builder.class).build();

        assertThat(web.get()
                        .uri(server.impatient("/200"))
                        .retrieve()
                        .bodyToFlux(DataBuffer.class)
                        .concatMap(
                                each -> Mono.just(DataBufferUtils.release(each)).delayElement(Duration.ofMillis(1_500)),
                                0)
                        .count()
                        .block())
                .isPositive();
    }

    @Test
    void eventStreamPausesLongerThanTheTimeout_completes() {
        each(client -> assertThat(client.get(recovering.url("/events"))).isEqualTo("x"));
    }

    @Test
    void uploadIsLargerThanTheHeap_isStreamed() {
        long size = Runtime.getRuntime().maxMemory() + 1;

        for (Client client : streaming()) {
            assertThat(client.send(POST, server.url("/count"), zeros(size, false)))
                    .isEqualTo("" + size);
        }
    }

    @Test
    void bodyCanBeReadOnce_isNotRepeated() {
        Client.together(streaming(), client -> {
            assertThatThrownBy(() -> client.send(PUT, server.url(client.path("503")), zeros(10, false)))
                    .isInstanceOf(client.ofStatus());
            assertThat(server.requests(client.path("503"))).hasSize(1);
        });
    }

    @Test
    void largeBodyInMemory_isRetriedByABlockingClient_andSentOnceByWebClient() {
        byte[] body = new byte[(1 << 20) + 1];

        for (Client client : clients) {
            String url = server.url(client.path("third-size"));
            if (client.name().equals("web")) {
                assertThatThrownBy(() -> client.send(PUT, url, body))
                        .hasFieldOrPropertyWithValue("responseBodyAsString", "" + body.length);
            } else {
                assertThat(client.send(PUT, url, body)).isEqualTo("" + body.length);
            }
        }
    }

    @Test
    void arrayHasMoreChunksThanReactorRequests_isSent() {
        byte[] body = new byte[10 << 20];

        for (Client client : clients) {
            assertThat(client.send(PUT, server.url("/count"), body)).isEqualTo("" + body.length);
        }
    }

    @Test
    void monoIsTheBody_isSubscribedToOnce_andItsBytesAreRepeated() {
        AtomicInteger subscriptions = new AtomicInteger();
        WebClient client = context.getBean(WebClient.Builder.class).build();

        assertThat(client.put()
                        .uri(server.url("/third"))
                        .body(Mono.fromSupplier(() -> " " + subscriptions.incrementAndGet()), String.class)
                        .retrieve()
                        .bodyToMono(String.class)
                        .block())
                .isEqualTo("ok 1");
    }

    @Test
    void eachAttempt_passesTheOtherInterceptors() {
        AtomicInteger[] tokens = Stream.generate(AtomicInteger::new).limit(3).toArray(AtomicInteger[]::new);
        RestTemplate template = Client.template(context);
        template.setInterceptors(List.of(token(tokens[0])));
        RestClient rest = context.getBean(RestClient.Builder.class)
                .requestInterceptor(token(tokens[1]))
                .build();
        WebClient web = context.getBean(WebClient.Builder.class)
                .filter((request, next) -> next.exchange(ClientRequest.from(request)
                        .header("Token", "" + tokens[2].incrementAndGet())
                        .build()))
                .build();

        for (Client client : List.of(Client.of("template", template), Client.of("rest", rest), Client.of("web", web))) {
            assertThat(client.get(server.url(client.path("third")))).isEqualTo("ok");
            assertThat(server.requests(client.path("third")))
                    .extracting(headers -> String.join(",", headers.get("Token")))
                    .containsExactly("1", "2", "3");
        }
    }

    private static ClientHttpRequestInterceptor token(AtomicInteger tokens) {
        return (request, body, next) -> {
            request.getHeaders().add("Token", "" + tokens.incrementAndGet());
            return next.execute(request, body);
        };
    }

    @Test
    void interceptorThrowsForAStatus_theStatusDecides_andTheCallerGetsThatException() {
        RestClient rest = context.getBean(RestClient.Builder.class)
                .requestInterceptor((request, body, next) -> {
                    ClientHttpResponse response = next.execute(request, body);
                    throw new IllegalStateException(
                            "own " + response.getStatusCode().value());
                })
                .build();
        WebClient web = context.getBean(WebClient.Builder.class)
                .filter((request, next) -> next.exchange(request)
                        .flatMap(response -> response.releaseBody()
                                .then(Mono.error(new IllegalStateException(
                                        "own " + response.statusCode().value())))))
                .build();

        for (Client client : List.of(Client.of("rest", rest), Client.of("web", web))) {
            for (String status : List.of("404", "503")) {
                assertThatThrownBy(() -> client.get(server.url(client.path(status))))
                        .hasMessage("own " + status);
                assertThat(server.requests(client.path(status))).hasSize(status.equals("404") ? 1 : 5);
            }
        }
    }

    @Test
    void serverIsLeftOut_getsOneRequest() {
        each(client -> {
            assertThatThrownBy(() -> client.get(leftOut.url(client.path("500"))))
                    .isInstanceOf(client.ofStatus());
            assertThat(leftOut.requests(client.path("500"))).hasSize(1);
        });
    }

    @Test
    void eventsAndMeters_nameTheServer_andNothingElseOfTheRequest() {
        Queue<Event> events = new ConcurrentLinkedQueue<>();
        try (Reknit.Registration unused = Reknit.addListener(events::add)) {
            each(client -> Stream.of("/503", "/drop", "/loop")
                    .map(path -> server.url(path + "?customer=s3cret"))
                    .flatMap(url -> Stream.of(url, url.replace("//", "//ann:s3cret@")))
                    .forEach(url -> {
                        var unusedOutcome = catchThrowable(() -> client.get(url));
                    }));
        }

        assertThat(events.toString()).contains("ReknitHttp." + server.name()).doesNotContain("s3cret");
        assertThat(Reknit.metrics().meters().stream().map(each -> "" + each.tags()))
                .anyMatch(each -> each.contains(server.name()))
                .noneMatch(each -> each.contains("s3cret"));
    }

    private List<Client> streaming() {
        return clients.subList(blockingClientsStream() ? 0 : 2, 3);
    }

    /** With Reactor Netty, the blocking clients of Spring 6 deadlock in a long stream, also without a guard. */
    private boolean blockingClientsStream() {
        return !library.equals("reactor") || !SpringVersion.getVersion().startsWith("6.");
    }

    private static AbstractThrowableAssert<?, ? extends Throwable> assertTimesOut(ThrowingCallable call) {
        return assertThatThrownBy(call)
                .satisfies(failure -> assertThat(Stream.iterate(failure, each -> each != null, Throwable::getCause))
                        .hasAtLeastOneElementOfType(TimeoutException.class));
    }

    /** Returns a body that can be read once. A slow one delivers a byte at a time. */
    private Resource zeros(long size, boolean slow) {
        return new InputStreamResource(new InputStream() {
            private long left = size;

            @Override
            public int read() {
                return left-- > 0 ? 0 : -1;
            }

            @Override
            public int read(byte[] bytes, int offset, int length) {
                int count = (int) Math.min(slow ? 1 : length, left);
                left -= count;
                if (slow) {
                    server.pause(StubServer.GAP);
                }
                return count == 0 ? -1 : count;
            }
        });
    }
}
