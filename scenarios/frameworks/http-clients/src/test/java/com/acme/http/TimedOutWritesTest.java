package com.acme.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.http.HttpMethod.DELETE;
import static org.springframework.http.HttpMethod.PUT;

import dev.reknit.launcher.SlowExcept;
import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.event.Event;
import dev.reknit.spring.ReknitHttp;
import feign.Capability;
import feign.Feign;
import feign.Request;
import feign.RequestLine;
import feign.RetryableException;
import feign.Retryer;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.context.ConfigurableApplicationContext;

/** A write that has timed out may still be executed, even after a later one, so it is not repeated. */
@Tag("integration")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class TimedOutWritesTest {
    private final StubServer server = new StubServer();

    @AfterEach
    void stopServer() {
        server.close();
    }

    @ParameterizedTest
    @CsvSource({
        "strict, jdk, 300ms, 1h",
        "lenient, jdk, 0, 300ms",
        "lenient, http-components, 0, 300ms",
        "strict, reactor, 1h, 300ms"
    })
    @SlowExcept({1, 2})
    void putOrDeleteTimesOut_isRetriedOnlyIfDeclared(String mode, String library, String ofGuard, String ofClient) {
        try (ConfigurableApplicationContext context = Application.start(
                Application.class,
                library,
                "reknit.http.mode=" + mode,
                "reknit.http.timeout.value=" + ofGuard,
                "reknit.http.retry.max-retries=1",
                "reknit.http.retry.pause-when-futile=false",
                "reknit.http.bulkhead.enabled=false",
                "reknit.http.retried-writes=idempotent",
                "spring.http.clients.read-timeout=" + ofClient,
                "spring.http.client.read-timeout=" + ofClient,
                "spring.http.reactiveclient.read-timeout=" + ofClient)) {
            List<Client> clients = Client.all(context);
            URI url = URI.create(server.url("/hang"));

            assertThat(retries(clients, each -> each.send(PUT, url.toString(), "v1")))
                    .isZero();
            assertThat(retries(clients, each -> each.send(DELETE, url.toString(), null)))
                    .isZero();
            assertThat(retries(clients, each -> each.send(PUT, server.url("/504"), "v1")))
                    .isZero();
            assertThat(retries(
                            clients, each -> each.sender().send(PUT, url, "v1", Map.of(ReknitHttp.IDEMPOTENT, true))))
                    .isEqualTo(clients.size());
        }
    }

    private static long retries(List<Client> clients, Consumer<Client> failing) {
        Queue<Event> events = new ConcurrentLinkedQueue<>();
        try (Reknit.Registration unused = Reknit.addListener(events::add)) {
            Client.together(
                    clients,
                    each -> assertThatThrownBy(() -> failing.accept(each))
                            .isInstanceOfAny(each.ofTransport(), each.ofStatus()));
        }
        return events.stream().filter(Event.AttemptFailed.class::isInstance).count();
    }

    interface Orders {
        @RequestLine("POST")
        String place(Request.Options options);
    }

    @Test
    @SuppressWarnings("deprecation")
    void feignHasARetryer_repeatsAPostOnlyAfterItsOwnTimeout() {
        try (ConfigurableApplicationContext context = Application.guarded(Application.class, "jdk")) {
            AtomicInteger attempts = new AtomicInteger();
            Feign.Builder builder = Feign.builder()
                    .addCapability(context.getBean("reknitFeignCapability", Capability.class))
                    .retryer(new Retryer.Default(1, 1, 3))
                    .requestInterceptor(request -> attempts.incrementAndGet());

            assertThatThrownBy(() -> builder.target(Orders.class, server.impatient("/hang"))
                            .place(new Request.Options()))
                    .isInstanceOf(RetryableException.class);
            assertThat(attempts.getAndSet(0)).isEqualTo(1);

            Request.Options own = new Request.Options(Duration.ofSeconds(10), Duration.ofMillis(50), true);
            assertThatThrownBy(() ->
                            builder.target(Orders.class, server.url("/hang")).place(own))
                    .isInstanceOf(RetryableException.class);
            assertThat(attempts).hasValue(3);
        }
    }
}
