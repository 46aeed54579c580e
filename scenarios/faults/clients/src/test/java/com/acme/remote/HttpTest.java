package com.acme.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.reknit.CircuitBreaker;
import dev.reknit.CircuitBreakerOpenException;
import dev.reknit.Classify;
import dev.reknit.Idempotent;
import dev.reknit.Redundant;
import dev.reknit.Retry;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.classify.HttpFailures;
import dev.reknit.runtime.event.Event;
import dev.reknit.testkit.RecordedEvents;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.web.client.ResourceAccessException;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.ClientResponse;
import org.springframework.web.reactive.function.client.ExchangeFunction;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.reactive.function.client.WebClientResponseException;
import org.springframework.web.service.annotation.PostExchange;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * {@link HttpFailures} decides from the status, the request method and {@code Retry-After} whether a call is repeated,
 * with the clients of the JDK and of Spring.
 */
@ReknitTest
@Tag("integration")
class HttpTest {
    private static final Guard UNDECLARED = Guard.of(
            "undeclared", Guard.policy(Retry.class).with(Retry::jitter, 0L), Guard.classify(HttpFailures.class));

    private final Backend backend = new Backend();
    private final Client client = new Client();

    @Classify(HttpFailures.class)
    static class Client {
        @Retry(jitter = 0)
        @CircuitBreaker(requestVolumeThreshold = 4)
        HttpResponse<String> send(HttpRequest request) throws Exception {
            return Backend.CLIENT.send(request, BodyHandlers.ofString());
        }

        @Retry(jitter = 0)
        @Classify(value = HttpFailures.class, connectsOnce = true)
        HttpResponse<String> sendOnOneConnection(HttpRequest request) throws Exception {
            return Backend.CLIENT.send(request, BodyHandlers.ofString());
        }

        @Retry(jitter = 0)
        CompletableFuture<HttpResponse<String>> sendAsync(HttpRequest request) {
            return Backend.CLIENT.sendAsync(request, BodyHandlers.ofString());
        }

        /** Declares nothing, so that only the outcome shows the HTTP method. */
        <T> T call(Callable<T> request) throws Exception {
            return UNDECLARED.call(request::call);
        }

        @Retry(jitter = 0)
        @Idempotent
        <T> T search(Callable<T> request) throws Exception {
            return request.call();
        }

        @Retry(jitter = 0)
        @PostExchange
        <T> T exchange(HttpMethod shown, Callable<T> request) throws Exception {
            return request.call();
        }

        @Retry(jitter = 0)
        Mono<String> reactive(HttpMethod method, Mono<String> request) {
            return request;
        }

        @Retry(jitter = 0)
        @Classify(retryIf = "isServerError")
        Mono<String> byPredicate(Mono<String> request) {
            return request;
        }

        @Retry(jitter = 0)
        Mono<ClientResponse> filter(ClientRequest request, ExchangeFunction next) {
            return next.exchange(request);
        }

        boolean isServerError(WebClientResponseException failure) {
            return failure.getStatusCode().is5xxServerError();
        }

        @Retry(jitter = 0, retryOn = ConnectException.class)
        @Classify(causes = true)
        String byCause(URI uri) {
            return rest().get().uri(uri).retrieve().body(String.class);
        }
    }

    /** By default Spring takes Apache's client from the class path, which retries by itself. */
    static RestClient rest() {
        return RestClient.builder()
                .requestFactory(new JdkClientHttpRequestFactory(Backend.CLIENT))
                .build();
    }

    @AfterEach
    void stop() {
        backend.close();
    }

    @Test
    void unavailable_honorsRetryAfterAndOpensTheBreaker(VirtualTime time) throws Exception {
        backend.answer(503);
        backend.retryAfter = "30";
        assertThat(client.send(backend.request("GET")).statusCode()).isEqualTo(503);
        assertThat(time.now()).isEqualTo(Duration.ofSeconds(90));
        assertThatThrownBy(() -> client.send(backend.request("GET"))).isInstanceOf(CircuitBreakerOpenException.class);
        assertThat(backend.requests).hasValue(4);
    }

    @ParameterizedTest
    @ValueSource(strings = {"86400", "Tue, 31 Dec 2999 23:59:59 GMT"})
    void longRetryAfter_endsTheRetries(String value, VirtualTime time) throws Exception {
        backend.answer(429, 200);
        backend.retryAfter = value;
        assertThat(client.send(backend.request("GET")).statusCode()).isEqualTo(429);
        assertThat(backend.requests).hasValue(1);
        assertThat(time.now()).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        // The statuses 0 and 1 are Backend.DROP and Backend.TRUNCATE.
        "GET,404,1",
        "GET,408,2",
        "GET,500,2",
        "GET,413,1",
        "DELETE,599,2",
        "LOCK,503,1",
        "GET,501,1",
        "PUT,503,2",
        "POST,503,1",
        "PATCH,502,1",
        "POST,429,1",
        "POST,0,1",
        "POST,1,1",
        "PUT,0,2"
    })
    void statusAndMethod_decideForEveryClient(String method, int status, int requests) {
        HttpRequest request = backend.request(method);
        HttpMethod verb = HttpMethod.valueOf(method);
        RestTemplate template = new RestTemplate(new JdkClientHttpRequestFactory(Backend.CLIENT));
        Map<String, Callable<?>> clients = Map.of(
                "JDK",
                () -> client.send(request),
                "JDK, asynchronous",
                () -> client.sendAsync(request).get(),
                "RestTemplate",
                () -> client.call(() -> template.exchange(backend.uri, verb, null, String.class)),
                "WebClient filter",
                () -> WebClient.builder()
                        .filter(client::filter)
                        .build()
                        .method(verb)
                        .uri(backend.uri)
                        .retrieve()
                        .bodyToMono(String.class)
                        .block(),
                "WebClient",
                () -> client.reactive(verb, webClient(verb)).block());
        clients.forEach((name, call) -> {
            backend.answer(status, 200);
            Throwable failure = catchThrowable(call::call);
            assertThat(backend.requests).as("%s: %s", name, failure).hasValue(requests);
        });
    }

    @Test
    void contentTooLarge_isRetriedIfItIsTemporary() throws Exception {
        backend.answer(413, 200);
        backend.retryAfter = "1";
        assertThat(client.sendOnOneConnection(backend.request("POST")).statusCode())
                .isEqualTo(200);
    }

    @Test
    void truncatedBody_isNoAnswer() {
        backend.answer(Backend.TRUNCATE, 200);
        assertThat(client.reactive(HttpMethod.GET, webClient(HttpMethod.GET)).block())
                .isEqualTo("ok");
    }

    @Test
    void filter_honorsRetryAfterAndReleasesRetriedBodies(VirtualTime time) {
        AtomicInteger released = new AtomicInteger();
        ExchangeFunction busy = request -> Mono.just(ClientResponse.create(HttpStatus.TOO_MANY_REQUESTS)
                .header("Retry-After", "5")
                .body(Flux.<DataBuffer>empty().doOnComplete(released::incrementAndGet))
                .build());
        CompletableFuture<ClientResponse> last = client.filter(
                        ClientRequest.create(HttpMethod.GET, backend.uri).build(), busy)
                .toFuture();
        time.advance(Duration.ofSeconds(14));
        assertThat(last).isNotDone();
        time.advance(Duration.ofSeconds(1));
        assertThat(last).isCompleted();
        assertThat(released).hasValue(3);
    }

    private Mono<String> webClient(HttpMethod method) {
        return WebClient.create().method(method).uri(backend.uri).retrieve().bodyToMono(String.class);
    }

    @Test
    void post_isSeenInTheResponseOrAnnotation_unlessDeclaredIdempotent() throws Exception {
        Callable<HttpResponse<String>> post =
                () -> Backend.CLIENT.send(backend.request("POST"), BodyHandlers.ofString());
        backend.answer(503, 503, 503, 200);
        assertThat(client.call(post).statusCode()).isEqualTo(503);
        assertThatThrownBy(() -> client.exchange(
                        HttpMethod.GET,
                        () -> rest().post().uri(backend.uri).retrieve().body(String.class)))
                .hasMessageContaining("503");
        assertThat(client.search(post).statusCode()).isEqualTo(200);
        assertThat(backend.requests).hasValue(4);
    }

    @Test
    void refusedConnection_isRetriedForPostAndByCause(RecordedEvents events) throws Exception {
        try (Socket port = Backend.refusing()) {
            URI uri = URI.create("http://127.0.0.1:" + port.getLocalPort());
            assertThatThrownBy(() -> client.sendOnOneConnection(HttpRequest.newBuilder(uri)
                            .POST(BodyPublishers.noBody())
                            .build()))
                    .isInstanceOf(ConnectException.class);
            assertThatThrownBy(() -> client.byCause(uri)).isInstanceOf(ResourceAccessException.class);
        }
        assertThat(events.of(Event.AttemptFailed.class)).hasSize(6);
    }

    @Test
    void restClient_honorsRetryAfterInExceptionsAndEntities(VirtualTime time) throws Exception {
        backend.answer(429, 200, 503, 200);
        backend.retryAfter = "3";
        RestClient rest = rest().mutate().baseUrl(backend.uri).build();
        assertThat(client.search(() -> rest.get().retrieve().body(String.class)))
                .isEqualTo("ok");
        ResponseEntity<String> entity = client.search(() -> rest.get()
                .retrieve()
                .onStatus(any -> true, (request, response) -> {})
                .toEntity(String.class));
        assertThat(entity.getStatusCode().value()).isEqualTo(200);
        assertThat(time.now()).isEqualTo(Duration.ofSeconds(6));
    }

    @Test
    void predicate_selectsAnyServerError() {
        backend.answer(507, 404, 200);
        assertThatThrownBy(() -> client.byPredicate(webClient(HttpMethod.GET)).block())
                .isInstanceOf(WebClientResponseException.NotFound.class);
    }

    @Test
    void streamedBody_isClosedBeforeTheRetry_butNotTheLast() throws Exception {
        backend.answer(503);
        List<InputStream> bodies = new ArrayList<>();
        HttpResponse<InputStream> last = client.call(() -> {
            bodies.forEach(each -> assertThatThrownBy(each::read).isInstanceOf(IOException.class));
            HttpResponse<InputStream> response =
                    Backend.CLIENT.send(backend.request("GET"), BodyHandlers.ofInputStream());
            bodies.add(response.body());
            return response;
        });
        assertThat(bodies).hasSize(4);
        assertThat(last.body()).hasContent("ok");
    }

    interface Endpoint {
        HttpResponse<String> send(HttpMethod method) throws Exception;
    }

    @Classify(HttpFailures.class)
    static class Balanced {
        final List<Endpoint> all;

        @Redundant(from = "all")
        Endpoint pool;

        Balanced(Backend... backends) {
            all = Stream.of(backends)
                    .<Endpoint>map(
                            each -> method -> Backend.CLIENT.send(each.request(method.name()), BodyHandlers.ofString()))
                    .toList();
        }

        @Retry(jitter = 0)
        int status(HttpMethod method) throws Exception {
            return pool.send(method).statusCode();
        }
    }

    @Test
    void pool_failsOverAfterALongRetryAfter() throws Exception {
        try (Backend second = new Backend()) {
            backend.answer(503);
            backend.retryAfter = "3600";
            assertThat(new Balanced(backend, second).status(HttpMethod.GET)).isEqualTo(200);
        }
    }

    @Test
    void pool_failsOverGetButNotPost_andTheRetryWaitsForTheFirstMember(VirtualTime time) throws Exception {
        try (Backend second = new Backend()) {
            backend.answer(503);
            backend.retryAfter = "20";
            second.answer(503, 200);
            second.retryAfter = "7";
            Balanced balanced = new Balanced(backend, second);
            assertThat(balanced.status(HttpMethod.POST)).isEqualTo(503);
            assertThat(second.requests).hasValue(0);
            assertThat(balanced.status(HttpMethod.GET)).isEqualTo(200);
            assertThat(time.now()).isEqualTo(Duration.ofSeconds(7));
        }
    }
}
