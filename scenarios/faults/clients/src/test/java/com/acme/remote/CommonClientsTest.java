package com.acme.remote;

import static dev.reknit.runtime.Guard.policy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.acme.remote.CountingServer.Behavior;
import dev.reknit.CircuitBreaker;
import dev.reknit.CircuitBreakerOpenException;
import dev.reknit.Classify;
import dev.reknit.Idempotent;
import dev.reknit.Redundant;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.TimeoutException;
import dev.reknit.Verdict;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.classify.HttpFailures;
import dev.reknit.runtime.event.Notice;
import dev.reknit.testkit.RecordedEvents;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import feign.Feign;
import feign.FeignException;
import feign.RequestLine;
import feign.Retryer;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.URLConnection;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import okhttp3.Interceptor;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import okhttp3.ResponseBody;
import org.apache.hc.client5.http.HttpResponseException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.http.HttpMethod;
import reactor.core.publisher.Mono;
import retrofit2.Retrofit;
import retrofit2.http.GET;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkClientException;

/** What {@link ClientMatrixTest} leaves out: clients with their own defaults, and other shapes of application code. */
@ReknitTest
@Tag("integration")
class CommonClientsTest {
    interface Tokens {
        String token();
    }

    @Classify(HttpFailures.class)
    @Retry(jitter = 0)
    @Idempotent(false)
    static class Shop {
        final URI uri;

        Shop(URI uri) {
            this.uri = uri;
        }

        @Timeout(1000)
        Mono<String> reactivePost() {
            return Library.Web.WEB.post().uri(uri).retrieve().bodyToMono(String.class);
        }

        Object postWithALocalClient() throws Exception {
            HttpClient client = HttpClient.newBuilder()
                    .followRedirects(HttpClient.Redirect.ALWAYS)
                    .build();
            return client.send(
                    HttpRequest.newBuilder(uri)
                            .POST(HttpRequest.BodyPublishers.noBody())
                            .build(),
                    BodyHandlers.discarding());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"GET", "POST"})
    void guardWithoutADeclaration_doesNotRepeatARequestThatItCannotSee(String method, RecordedEvents events)
            throws Exception {
        Guard guard = Guard.of("shop", policy(Retry.class), Guard.classify(HttpFailures.class));
        try (CountingServer server = new CountingServer(Behavior.GATEWAY_TIMEOUT)) {
            assertThatThrownBy(() -> guard.call(() -> Library.Rest.REST
                            .method(HttpMethod.valueOf(method))
                            .uri(server.uri)
                            .retrieve()
                            .toBodilessEntity()))
                    .hasMessageContaining("504");
            assertThat(server.executions).hasValue(1);
        }
        assertThat(events.only(Notice.class).text()).contains("not visible", "declare @Idempotent");
    }

    @Test
    void slowPostOfWebClient_isNotRetried(VirtualTime time) throws Exception {
        try (CountingServer server = new CountingServer(Behavior.HANGS)) {
            CompletableFuture<String> result =
                    new Shop(server.uri).reactivePost().toFuture();
            Eventually.holds(() -> server.executions.get() == 1);
            time.advance(Duration.ofMinutes(1));
            assertThatThrownBy(result::join).hasCauseInstanceOf(TimeoutException.class);
            assertThat(server.executions).hasValue(1);
        }
    }

    @ParameterizedTest
    @CsvSource({"GET,4", "POST,1"})
    void nestedRequest_preventsTheOuterRetryOnlyIfItIsNotIdempotent(String method, int executions) throws Exception {
        Guard outer = Guard.of("outer", policy(Retry.class));
        try (Backend backend = new Backend()) {
            assertThatThrownBy(() -> outer.call(() -> {
                        throw new IOException("after " + new HttpTest.Client().send(backend.request(method)));
                    }))
                    .hasMessageStartingWith("after");
            assertThat(backend.requests).hasValue(executions);
        }
    }

    static class Payments {
        List<Callable<Object>> members;

        @Redundant(from = "members")
        @Idempotent(false)
        Callable<Object> pool;

        @Retry(jitter = 0)
        @Idempotent(false)
        Object pay(OkHttpClient client, URI uri) throws IOException {
            return client.newCall(new Request.Builder()
                            .url(uri.toString())
                            .post(RequestBody.EMPTY)
                            .build())
                    .execute();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void refusedReconnection_isNoReasonToFailOver(boolean feign) throws Exception {
        try (CountingServer dying = new CountingServer(Behavior.DIES)) {
            Payments payments = new Payments();
            Callable<Object> first = feign
                    ? () -> Feign.builder()
                            .retryer(new Retryer.Default(0, 0, 2))
                            .target(Library.Feigned.Api.class, dying.uri.toString())
                            .post("order")
                    : () -> {
                        URLConnection connection = dying.uri.toURL().openConnection();
                        connection.setDoOutput(true);
                        connection.getOutputStream().write('x');
                        return connection.getInputStream();
                    };
            payments.members = List.of(first, () -> "executed again");
            assertThatThrownBy(payments.pool::call).hasStackTraceContaining("ConnectException");
            assertThat(dying.executions).hasValue(1);
        }
    }

    @Test
    void redirectToARefusingPort_isNoReasonToRetry() throws Exception {
        try (Backend backend = new Backend();
                Socket refusing = Backend.refusing()) {
            backend.location = "http://127.0.0.1:" + refusing.getLocalPort();
            backend.answer(303);
            assertThatThrownBy(() -> new Payments().pay(new OkHttpClient(), backend.uri))
                    .hasStackTraceContaining("ConnectException");
            assertThatThrownBy(new Shop(backend.uri)::postWithALocalClient).hasStackTraceContaining("ConnectException");
            assertThat(backend.requests).hasValue(2);
        }
    }

    static class Retrying implements Interceptor {
        @Override
        @Retry(on = "is503", jitter = 0)
        public Response intercept(Chain chain) throws IOException {
            return chain.proceed(chain.request());
        }

        boolean is503(Response response) {
            return response.code() == 503;
        }
    }

    @Test
    void rejectedResponse_isClosedBeforeTheRetry_withoutAClassifier() throws Exception {
        OkHttpClient client =
                new OkHttpClient.Builder().addInterceptor(new Retrying()).build();
        try (CountingServer server = new CountingServer(Behavior.UNAVAILABLE);
                Response last = client.newCall(
                                new Request.Builder().url(server.uri.toString()).build())
                        .execute()) {
            assertThat(server.executions).hasValue(4);
            assertThat(last.body().string()).startsWith("<Result>");
        }
    }

    @Classify(HttpFailures.class)
    @CircuitBreaker(requestVolumeThreshold = 2)
    static class Breakers {
        Response okHttp(URI uri) throws IOException {
            return (Response) new Library.Ok(uri).get();
        }

        @CircuitBreaker
        OtherResponse other(boolean fails) throws IOException {
            if (fails) {
                throw new IOException();
            }
            return new OtherResponse(503, Map.of());
        }
    }

    public record OtherResponse(int status, Map<String, String> headers) {}

    @Test
    void unavailableResponses_openTheBreaker() throws Exception {
        try (CountingServer server = new CountingServer(Behavior.UNAVAILABLE)) {
            new Breakers().okHttp(server.uri).close();
            new Breakers().okHttp(server.uri).close();
            assertThatThrownBy(() -> new Breakers().okHttp(server.uri)).isInstanceOf(CircuitBreakerOpenException.class);
        }
    }

    @Test
    void unreadableResponse_isReportedOnce_andCountsAsASuccess(RecordedEvents events, VirtualTime time)
            throws Exception {
        Breakers breakers = new Breakers();
        for (int i = 1; i <= 2_000; i++) {
            boolean fails = i % 100 == 0;
            assertThat(catchThrowable(() -> breakers.other(fails)) instanceof IOException)
                    .isEqualTo(fails);
        }
        assertThat(events.codes()).containsExactly("RESULT_NOT_READABLE");

        for (int i = 0; i < 20; i++) {
            catchThrowable(() -> breakers.other(true));
        }
        assertThatThrownBy(() -> breakers.other(false)).isInstanceOf(CircuitBreakerOpenException.class);
        time.advance(Duration.ofSeconds(5));
        breakers.other(false);
        assertThat(Environment.current().view().breakers())
                .allMatch(each -> each.state().equals("CLOSED"));
        assertThat(events.of(Notice.class)).singleElement().asString().contains("RESULT_NOT_READABLE", "OtherResponse");
    }

    @Test
    void exceptionsWithoutARequest_giveTheirStatus() {
        HttpFailures failures = new HttpFailures();
        assertThat(failures.classify(new HttpResponseException(404, ""))).isEqualTo(Verdict.ANSWER);
        assertThat(failures.classify(new HttpResponseException(503, ""))).isEqualTo(Verdict.TRANSIENT);
        AwsServiceException throttled = AwsServiceException.builder()
                .statusCode(400)
                .awsErrorDetails(AwsErrorDetails.builder()
                        .errorCode("ThrottlingException")
                        .build())
                .build();
        assertThat(failures.classify(throttled)).isEqualTo(Verdict.NOT_EXECUTED);
        throttled.addSuppressed(SdkClientException.create("Request attempt 1 failure: Read timed out"));
        assertThat(failures.classify(throttled)).isEqualTo(Verdict.TRANSIENT);
    }

    @Classify(HttpFailures.class)
    @Retry(jitter = 0)
    interface Stock {
        @RequestLine("GET /")
        String list();

        @RequestLine("POST /")
        String order(String article);
    }

    interface Catalog {
        @RequestLine("GET /")
        @Retry(jitter = 0)
        String list();

        default String indirectly() {
            return list();
        }
    }

    @Classify(HttpFailures.class)
    @Retry(jitter = 0)
    interface Prices {
        @GET("/")
        CompletableFuture<ResponseBody> later();

        @GET("/")
        retrofit2.Call<ResponseBody> unexecuted();
    }

    interface Orders {
        @GET("/")
        retrofit2.Call<Void> list();

        @retrofit2.http.POST("/")
        retrofit2.Call<Void> place();
    }

    @Retry(jitter = 0)
    @Classify(HttpFailures.class)
    static retrofit2.Response<Void> send(retrofit2.Call<Void> call, boolean clones) throws IOException {
        return (clones ? call.clone() : call).execute();
    }

    @Test
    void callOfRetrofit_showsItsMethod_andIsExecutedOnce() throws Exception {
        try (CountingServer server = new CountingServer(Behavior.UNAVAILABLE)) {
            Orders orders = new Retrofit.Builder()
                    .baseUrl(server.uri.toString())
                    .build()
                    .create(Orders.class);

            assertThat(send(orders.list(), /* clones= */ false).code()).isEqualTo(503);
            assertThat(server.executions).hasValue(1);
            assertThat(send(orders.place(), /* clones= */ true).code()).isEqualTo(503);
            assertThat(server.executions).hasValue(2);
            assertThat(send(orders.list(), /* clones= */ true).code()).isEqualTo(503);
            assertThat(server.executions).hasValue(6);
        }
    }

    @Test
    void feignInterface_isGuardedWithoutSpring() throws Exception {
        try (CountingServer server = new CountingServer(Behavior.UNAVAILABLE)) {
            Feign.Builder feign = Feign.builder().retryer(Retryer.NEVER_RETRY);
            Stock stock = Guard.client(Stock.class, feign.target(Stock.class, server.uri.toString()));
            assertThatThrownBy(stock::list).isInstanceOf(FeignException.ServiceUnavailable.class);
            assertThat(server.executions).hasValue(4);
            assertThatThrownBy(() -> stock.order("nails")).isInstanceOf(FeignException.ServiceUnavailable.class);
            assertThat(server.executions).hasValue(5);
            assertThat(Guard.client(Stock.class, stock)).isSameAs(stock).hasToString(stock.toString());

            Catalog catalog = Guard.client(Catalog.class, feign.target(Catalog.class, server.uri.toString()));
            assertThatThrownBy(catalog::indirectly).isInstanceOf(FeignException.class);
            assertThat(server.executions).hasValue(9);
        }
    }

    @Test
    void retrofitInterface_isGuarded_andAnUnexecutedCallIsReported(VirtualTime time, RecordedEvents events)
            throws Exception {
        try (CountingServer server = new CountingServer(Behavior.UNAVAILABLE)) {
            Prices prices = Guard.client(
                    Prices.class,
                    new Retrofit.Builder()
                            .baseUrl(server.uri.toString())
                            .build()
                            .create(Prices.class));
            assertThatThrownBy(() -> time.await(prices.later())).hasCauseInstanceOf(retrofit2.HttpException.class);
            assertThat(server.executions).hasValue(4);
            assertThat(prices.unexecuted().isExecuted()).isFalse();
            assertThat(events.codes()).contains("RESULT_NOT_READABLE");
        }
    }

    @Test
    void wovenImplementation_isNotGuardedTwice_andOtherTypesAreRejected() {
        class Failing implements Catalog {
            final AtomicInteger attempts = new AtomicInteger();

            @Override
            public String list() {
                throw new IllegalStateException("attempt " + attempts.incrementAndGet());
            }
        }
        assertThatThrownBy(Guard.client(Catalog.class, new Failing())::list).hasMessage("attempt 4");
        assertThatThrownBy(() -> Guard.client(Tokens.class, () -> "")).hasMessageContaining("Tokens has no policy");
        assertThatThrownBy(() -> Guard.client(String.class, "")).hasMessageContaining("is not an interface");
    }
}
