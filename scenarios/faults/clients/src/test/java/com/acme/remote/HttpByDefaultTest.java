package com.acme.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.acme.remote.CountingServer.Behavior;
import dev.reknit.Checkpointed;
import dev.reknit.Classify;
import dev.reknit.Fallback;
import dev.reknit.Idempotent;
import dev.reknit.Redundant;
import dev.reknit.Retry;
import dev.reknit.TimeoutException;
import dev.reknit.preset.Resilient;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Guard;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import feign.Feign;
import feign.FeignException;
import feign.RequestLine;
import feign.Retryer;
import jakarta.ws.rs.WebApplicationException;
import jakarta.ws.rs.client.Client;
import jakarta.ws.rs.client.ClientBuilder;
import jakarta.ws.rs.core.Response;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Flow;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.web.client.HttpClientErrorException;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/** {@code @Resilient} and pools understand HTTP without a classifier. Any other call needs a declaration. */
@ReknitTest
@Tag("integration")
class HttpByDefaultTest {
    private final Backend backend = new Backend();
    private final Fetch fetch = new Fetch();

    static class Fetch {
        private int sent;

        @Resilient
        HttpResponse<String> send(HttpRequest request) throws Exception {
            return Backend.CLIENT.send(request, BodyHandlers.ofString());
        }

        @Resilient
        CompletableFuture<HttpResponse<String>> sendLater(HttpRequest request) {
            return Backend.CLIENT.sendAsync(request, BodyHandlers.ofString());
        }

        @Resilient
        @Classify(connectsOnce = true)
        HttpResponse<String> sendOnOneConnection(HttpRequest request) throws Exception {
            return Backend.CLIENT.send(request, BodyHandlers.ofString());
        }

        @Resilient
        @Checkpointed
        HttpResponse<String> sendAndCount(HttpRequest request) throws Exception {
            sent++;
            return Backend.CLIENT.send(request, BodyHandlers.ofString());
        }

        @Retry(jitter = 0)
        HttpResponse<String> sendWithPlainRetry(HttpRequest request) throws Exception {
            return Backend.CLIENT.send(request, BodyHandlers.ofString());
        }

        @Resilient
        @Idempotent
        @Fallback(fallbackMethod = "unknown")
        String article(URI uri) {
            return Library.Rest.REST.get().uri(uri).retrieve().body(String.class);
        }

        String unknown(URI uri) {
            return "unknown";
        }

        /** Stands for the call of a vendor's client, or any other whose code the build does not see. */
        @Resilient
        @Idempotent
        <T> T call(Callable<T> client) throws Exception {
            return client.call();
        }
    }

    interface Endpoint {
        HttpResponse<String> send(HttpRequest request) throws Exception;
    }

    static class Balanced {
        final List<Endpoint> all;

        @Redundant(from = "all")
        Endpoint pool;

        Balanced() {
            Endpoint first = request -> Backend.CLIENT.send(request, BodyHandlers.ofString());
            all = List.of(first, first::send, first::send);
        }
    }

    @Resilient
    interface Stock {
        @RequestLine("GET /")
        String list();

        @RequestLine("POST /")
        String order(String article);
    }

    @AfterEach
    void stop() {
        backend.close();
    }

    @ParameterizedTest
    @CsvSource({
        // The statuses 0 and 1 are Backend.DROP and Backend.TRUNCATE.
        "GET,503,3",
        "GET,1,3",
        "GET,404,1",
        "POST,0,1",
        "POST,1,1",
        "POST,503,1",
        "POST,429,1"
    })
    void statusAndMethod_decide(String method, int status, int requests, VirtualTime time) {
        HttpRequest request = backend.request(method);
        List<Callable<HttpResponse<String>>> calls = List.of(
                () -> fetch.send(request),
                () -> await(fetch.sendLater(request), time),
                () -> new Balanced().pool.send(request));
        for (Callable<HttpResponse<String>> each : calls) {
            backend.answer(status, status, 200);
            Throwable failure =
                    catchThrowable(() -> assertThat(each.call().statusCode()).isEqualTo(requests == 1 ? status : 200));
            assertThat(backend.requests).hasValue(requests);
            assertThat(failure != null).as("%s", failure).isEqualTo(requests == 1 && status < 100);
        }
    }

    /** Lets the waits between attempts pass, but not the timeout of a request that is on its way. */
    private static <T> T await(CompletableFuture<T> call, VirtualTime time) throws Exception {
        Eventually.holds(() -> {
            if (time.pending().stream().anyMatch(each -> each.compareTo(Duration.ofSeconds(1)) < 0)) {
                time.advanceToNext();
            }
            return call.isDone();
        });
        return call.get();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void replyToAPostIsLate_postIsSentOnce(boolean asynchronous, VirtualTime time) throws Exception {
        try (CountingServer server = new CountingServer(Behavior.HANGS)) {
            HttpRequest post = HttpRequest.newBuilder(server.uri)
                    .POST(HttpRequest.BodyPublishers.noBody())
                    .build();
            Future<?> call = asynchronous ? fetch.sendLater(post) : Eventually.call(() -> fetch.send(post));
            Eventually.holds(() -> server.executions.get() == 1);
            time.advance(Duration.ofMinutes(1));

            assertThatThrownBy(call::get).hasCauseInstanceOf(TimeoutException.class);
            assertThat(server.executions).hasValue(1);
        }
    }

    @Test
    void throttledPost_isRetriedWithConnectsOnce() throws Exception {
        backend.answer(429, 200);
        assertThat(fetch.sendOnOneConnection(backend.request("POST")).statusCode())
                .isEqualTo(200);
    }

    @Test
    void missingArticles_areAnswers() {
        backend.answer(404);
        for (int i = 0; i < 30; i++) {
            assertThatThrownBy(() -> fetch.article(backend.uri)).isInstanceOf(HttpClientErrorException.NotFound.class);
        }
        assertThat(backend.requests).hasValue(30);
    }

    @Test
    void clientInterface_showsItsMethods() {
        Stock stock = Guard.client(
                Stock.class, Feign.builder().retryer(Retryer.NEVER_RETRY).target(Stock.class, backend.uri.toString()));
        backend.answer(503, 503, 200);

        assertThatThrownBy(() -> stock.order("nails")).isInstanceOf(FeignException.ServiceUnavailable.class);
        assertThat(stock.list()).isEqualTo("ok");
        assertThat(backend.requests).hasValue(3);
    }

    @Resilient
    interface Vendor {
        String charge();
    }

    @Test
    void guardOrClientWithoutADeclaration_isRejectedWhenItIsCreated() {
        assertThatThrownBy(() -> Guard.of("pay", Guard.policy(Resilient.class)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("Guard.idempotent(false)");
        assertThatThrownBy(() -> Guard.client(Vendor.class, (Vendor) Proxy.newProxyInstance(
                        getClass().getClassLoader(), new Class<?>[] {Vendor.class}, (proxy, method, arguments) -> "")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("charge()", "@Idempotent(false)");
    }

    @Test
    void settingAddsRetriesToAnUndeclaredCall_callIsSentOnce() {
        String key = getClass().getName() + "/later/Retry/maxRetries";
        Environment.current().configuration().set(key, "0");
        Guard guard = Guard.of("later", Guard.policy(Resilient.class));
        Environment.current().configuration().set(key, "3");
        backend.answer(Backend.DROP);

        assertThatThrownBy(
                        () -> guard.call(() -> Backend.CLIENT.send(backend.request("POST"), BodyHandlers.ofString())))
                .isInstanceOf(IOException.class);
        assertThat(backend.requests).hasValue(1);
    }

    @ParameterizedTest
    @CsvSource({"402,1", "404,1", "503,5"})
    void statusOfJakartaRest_decides(int status, int requests) throws Exception {
        try (Client client = ClientBuilder.newClient()) {
            backend.answer(status);
            assertThatThrownBy(() -> fetch.call(
                            () -> client.target(backend.uri).request().get(String.class)))
                    .isInstanceOf(WebApplicationException.class);
            assertThat(backend.requests).hasValue(requests);

            backend.answer(status);
            try (Response last =
                    fetch.call(() -> client.target(backend.uri).request().get())) {
                assertThat(last.readEntity(String.class)).isEqualTo("ok");
            }
            assertThat(backend.requests).hasValue(requests);
        }
    }

    @Test
    void retriedResponseWithAPublisher_freesItsConnection() throws Exception {
        List<String> signals = new CopyOnWriteArrayList<>();
        Flow.Publisher<Object> body = subscriber -> subscriber.onSubscribe(new Flow.Subscription() {
            @Override
            public void request(long count) {
                signals.add("request");
            }

            @Override
            public void cancel() {
                signals.add("cancel");
            }
        });
        backend.answer(503, 200);

        fetch.call(
                () -> Backend.CLIENT.send(backend.request("GET"), any -> HttpResponse.BodySubscribers.replacing(body)));

        assertThat(signals).containsExactly("cancel");
    }

    @Test
    void requestTimeoutOfAws_isRetried() {
        assertThatThrownBy(() -> fetch.call(() -> {
                    fetch.sent++;
                    throw AwsServiceException.builder()
                            .statusCode(400)
                            .awsErrorDetails(AwsErrorDetails.builder()
                                    .errorCode("RequestTimeout")
                                    .build())
                            .build();
                }))
                .isInstanceOf(AwsServiceException.class);
        assertThat(fetch.sent).isEqualTo(5);
    }

    @Test
    void retriedResponse_isRolledBack() throws Exception {
        backend.answer(503, 503, 200);
        assertThat(fetch.sendAndCount(backend.request("GET")).statusCode()).isEqualTo(200);
        assertThat(fetch.sent).isOne();
    }

    @Test
    void clientOfAVendor_keepsItsRetries() throws Exception {
        try (CountingServer server = new CountingServer(Behavior.UNAVAILABLE)) {
            assertThatThrownBy(() -> fetch.call(Library.AWS.clients.apply(server.uri)::get))
                    .hasMessageContaining("503");
            assertThat(server.executions).hasValue(5);
        }
    }

    @Test
    void callWithoutHttp_keepsItsRetries() {
        assertThatThrownBy(() -> fetch.call(() -> {
                    throw new IOException("attempt " + ++fetch.sent);
                }))
                .hasMessage("attempt 5");
    }

    @Test
    void plainRetry_readsNeitherStatusNorMethod() throws Exception {
        backend.answer(Backend.DROP, 503, 200);
        assertThat(fetch.sendWithPlainRetry(backend.request("POST")).statusCode())
                .isEqualTo(503);
    }
}
