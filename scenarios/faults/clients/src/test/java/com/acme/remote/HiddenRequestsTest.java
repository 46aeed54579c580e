package com.acme.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.reknit.Classify;
import dev.reknit.Idempotent;
import dev.reknit.Redundant;
import dev.reknit.Retry;
import dev.reknit.preset.Resilient;
import dev.reknit.runtime.classify.HttpFailures;
import dev.reknit.runtime.event.Notice;
import dev.reknit.testkit.RecordedEvents;
import dev.reknit.testkit.ReknitTest;
import feign.Feign;
import feign.Retryer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.hc.client5.http.classic.methods.HttpPost;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.web.client.RestClient;
import org.vendor.VendorApi;

/**
 * A call is not repeated if it may have sent a request that is not idempotent, even if neither the outcome nor the
 * guarded method shows that: behind a redirect, or on another thread.
 */
@ReknitTest
@Tag("integration")
class HiddenRequestsTest {
    private final Backend backend = new Backend();
    private final Shop shop = new Shop(backend.uri);

    @Classify(HttpFailures.class)
    @Retry(jitter = 0)
    @Idempotent(false)
    record Shop(URI uri) {
        @Idempotent
        Object get(RestClient rest) {
            return rest.get().uri(uri).retrieve().toBodilessEntity();
        }

        Object post(RestClient rest) {
            return rest.post().uri(uri).retrieve().toBodilessEntity();
        }

        Object post(CloseableHttpClient apache) throws IOException {
            return apache.execute(new HttpPost(uri), response -> response);
        }

        @Classify(value = HttpFailures.class, connectsOnce = true)
        Object declared(RestClient rest) {
            return rest.post().uri(uri).retrieve().toBodilessEntity();
        }

        Object order(VendorApi vendor) {
            return vendor.order("nails");
        }
    }

    static class Sender {
        @Resilient
        Object send(HttpRequest request) throws Exception {
            return Backend.CLIENT.send(request, BodyHandlers.discarding());
        }
    }

    static class Pooled {
        List<Callable<Object>> members;

        @Redundant(from = "members")
        @Classify(HttpFailures.class)
        @Idempotent(false)
        Callable<Object> pool;
    }

    @AfterEach
    void stop() {
        backend.close();
    }

    private static RestClient following() {
        return RestClient.builder()
                .requestFactory(new JdkClientHttpRequestFactory(HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .followRedirects(HttpClient.Redirect.NORMAL)
                        .build()))
                .build();
    }

    private VendorApi vendor() {
        return Feign.builder()
                .retryer(Retryer.NEVER_RETRY)
                .client(new feign.Client.Default(null, null, false))
                .target(VendorApi.class, backend.uri.toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"Spring", "Feign", "Apache", "pool"})
    void throttledRedirect_isNoReasonToRepeatThePost(String client, RecordedEvents events) throws Exception {
        RestClient rest = following();
        URI uri = backend.uri;
        Callable<Object> member = () -> rest.post().uri(uri).retrieve().toBodilessEntity();
        Pooled pooled = new Pooled();
        pooled.members = List.of(member, () -> member.call());
        try (Backend target = new Backend();
                CloseableHttpClient apache =
                        HttpClients.custom().disableAutomaticRetries().build()) {
            target.answer(429);
            backend.answer(303);
            backend.location = target.uri.toString();
            Callable<Object> call = switch (client) {
                case "Spring" -> () -> shop.post(rest);
                case "Feign" -> () -> shop.order(vendor());
                case "Apache" -> () -> shop.post(apache);
                default -> pooled.pool;
            };
            catchThrowable(call::call);
            assertThat(target.requests).hasValue(1);
        }
        assertThat(backend.requests).hasValue(1);
        assertThat(events.of(Notice.class)).singleElement().asString().contains("REPEAT_WITHHELD", "connectsOnce");
    }

    @Test
    void throttledRequest_isRetriedIfItIsAGet_orTheClientIsDeclaredToConnectOnce() {
        backend.answer(429, 200, 429, 200);
        shop.get(following());
        shop.declared(following());
        assertThat(backend.requests).hasValue(4);
    }

    @ParameterizedTest
    @ValueSource(strings = {"QUERY", "PROPFIND"})
    void safeMethodOfAnotherSpecification_isRetried(String method) throws Exception {
        backend.answer(503, 200);
        new Sender().send(backend.request(method));
        assertThat(backend.requests).hasValue(2);
    }

    static class Payments {
        final AtomicInteger charges = new AtomicInteger();

        @Idempotent(false)
        void charge() {
            charges.incrementAndGet();
        }

        CompletableFuture<Void> chargeLater() {
            return CompletableFuture.runAsync(this::charge);
        }
    }

    record Charge(Payments payments) implements Runnable {
        @Override
        public void run() {
            payments.charge();
        }
    }

    @Retry(jitter = 0)
    record Checkout(Payments payments) {
        @Idempotent(false)
        void byAnotherClass() throws IOException {
            payments.chargeLater().join();
            throw new IOException("receipt not sent");
        }

        @Idempotent(false)
        void byATask() throws IOException {
            CompletableFuture.runAsync(new Charge(payments)).join();
            throw new IOException("receipt not sent");
        }

        @Idempotent(false)
        void byAnArgument() throws IOException {
            elsewhere(payments::charge);
            throw new IOException("receipt not sent");
        }

        void afterOtherWork(AtomicInteger attempts) throws IOException {
            elsewhere(attempts::incrementAndGet);
            if (attempts.get() == 1) {
                throw new IOException("not yet");
            }
            payments.charge();
        }

        private static void elsewhere(Runnable task) {
            CompletableFuture.runAsync(task).join();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"byAnotherClass", "byATask", "byAnArgument"})
    void chargeOnAnotherThread_isNotRepeated(String method) {
        Payments payments = new Payments();
        assertThatThrownBy(() -> Checkout.class.getDeclaredMethod(method).invoke(new Checkout(payments)))
                .hasRootCauseMessage("receipt not sent");
        assertThat(payments.charges).hasValue(1);
    }

    @Test
    void failureBeforeAChargeOnTheSameThread_isRetried() throws IOException {
        Payments payments = new Payments();
        new Checkout(payments).afterOtherWork(new AtomicInteger());
        assertThat(payments.charges).hasValue(1);
    }
}
