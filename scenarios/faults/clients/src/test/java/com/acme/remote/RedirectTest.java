package com.acme.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Classify;
import dev.reknit.Idempotent;
import dev.reknit.Redundant;
import dev.reknit.Retry;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.classify.HttpFailures;
import dev.reknit.testkit.ReknitTest;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.URLConnection;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.support.RestClientAdapter;
import org.springframework.web.service.annotation.PostExchange;
import org.springframework.web.service.invoker.HttpServiceProxyFactory;

/**
 * A refused connection does not prove that a call was not executed. Here, the server executes a POST and redirects to a
 * port that refuses connections, so the call must not be repeated.
 */
@ReknitTest
@Tag("integration")
class RedirectTest {
    private final Backend backend = new Backend();
    private Socket refusing;

    interface Payment {
        @PostExchange
        @Idempotent(false)
        Object pay() throws Exception;
    }

    record Checkout(Callable<?> request) {
        @Retry
        @Idempotent(false)
        Object pay() throws Exception {
            return request.call();
        }
    }

    static class Statically {
        private static final HttpClient CLIENT = following();

        @Retry
        @Classify(HttpFailures.class)
        static CompletableFuture<?> send(HttpRequest request) {
            return CLIENT.sendAsync(request, BodyHandlers.discarding());
        }
    }

    static class Pooled {
        List<Payment> members;

        @Redundant(from = "members")
        Payment payment;

        @Redundant(from = "members")
        @Classify(connectsOnce = true)
        Payment onOneConnection;
    }

    private static HttpClient following() {
        return HttpClient.newBuilder()
                .followRedirects(HttpClient.Redirect.NORMAL)
                .build();
    }

    @BeforeEach
    void redirect() throws IOException {
        refusing = Backend.refusing();
        backend.location = "http://127.0.0.1:" + refusing.getLocalPort();
    }

    @AfterEach
    void stop() throws IOException {
        backend.close();
        refusing.close();
    }

    private void assertExecutedOnce(ThrowingCallable call) {
        backend.answer(303);
        assertThatThrownBy(call).hasStackTraceContaining("ConnectException");
        assertThat(backend.requests).hasValue(1);
    }

    @Test
    void jdkClients_areNotRetried() {
        HttpClient client = following();
        HttpRequest post = backend.request("POST");
        assertExecutedOnce(new Checkout(() -> client.send(post, BodyHandlers.discarding()))::pay);
        assertExecutedOnce(() -> Statically.send(post).get(1, TimeUnit.MINUTES));
        assertExecutedOnce(() -> Guard.of(
                        "pay",
                        Guard.policy(Retry.class),
                        Guard.policy(Idempotent.class).with(Idempotent::value, false))
                .call(() -> client.send(post, BodyHandlers.discarding())));
        assertExecutedOnce(new Checkout(() -> {
            URLConnection connection = backend.uri.toURL().openConnection();
            connection.setDoOutput(true);
            connection.getOutputStream().close();
            return connection.getInputStream();
        })::pay);
    }

    @Test
    void springClients_areNotRetried() {
        RestClient rest = RestClient.builder()
                .baseUrl(backend.uri)
                .requestFactory(new JdkClientHttpRequestFactory(following()))
                .build();
        Payment proxy = HttpServiceProxyFactory.builderFor(RestClientAdapter.create(rest))
                .build()
                .createClient(Payment.class);
        assertExecutedOnce(new Checkout(() -> rest.post().retrieve().toBodilessEntity())::pay);
        assertExecutedOnce(new Checkout(proxy::pay)::pay);
    }

    @Test
    void pool_failsOverOnlyIfTheClientIsDeclaredToConnectOnce() throws Exception {
        assertExecutedOnce(
                () -> pool(following(), backend.request("POST")).payment.pay());
        HttpRequest refused =
                HttpRequest.newBuilder(URI.create(backend.location)).build();
        assertThat(pool(Backend.CLIENT, refused).onOneConnection.pay()).isEqualTo("second");
    }

    private static Pooled pool(HttpClient client, HttpRequest request) {
        Pooled pooled = new Pooled();
        pooled.members = List.of(() -> client.send(request, BodyHandlers.discarding()), () -> "second");
        return pooled;
    }
}
