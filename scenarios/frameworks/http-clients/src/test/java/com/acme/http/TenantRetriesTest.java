package com.acme.http;

import static com.acme.http.ScriptedServer.reply;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.http.HttpMethod.PUT;

import dev.reknit.spring.ReknitAutoConfiguration;
import io.micrometer.context.ContextRegistry;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cloud.client.loadbalancer.reactive.LoadBalancedExchangeFilterFunction;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.web.reactive.function.BodyInserters;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.ExchangeFilterFunction;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.reactive.function.client.WebClientRequestException;

/** A {@code WebClient} retries on another thread, where its filters do not see the caller's tenant. */
@Tag("integration")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class TenantRetriesTest {
    private static final ThreadLocal<String> TENANT = new ThreadLocal<>();
    private static ConfigurableApplicationContext context;

    private final StubServer server = new StubServer();

    @BeforeAll
    static void start() {
        context = Application.start(
                Application.class,
                "reactor",
                "reknit.http.mode=lenient",
                "reknit.http.retry.jitter=0",
                "reknit.http.renewed-headers=token",
                "reknit.http.retried-writes=idempotent",
                "reknit.http.servers.localhost.mode=strict",
                "reknit.http.servers.localhost.timeout.value=1m");
    }

    @AfterAll
    static void stop() {
        context.close();
    }

    @AfterEach
    void stopServer() {
        server.close();
    }

    @Test
    void filterOmitsTheHeader_retryHasThatOfTheCaller() {
        ExchangeFilterFunction filter =
                edit(request -> Optional.ofNullable(TENANT.get()).ifPresent(each -> request.header("Tenant", each)));

        assertThat(put(builder().filter(filter), server.url("/third"))).isEqualTo("okv1");
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(ReknitAutoConfiguration.class))
                .withPropertyValues(
                        "reknit.http.enabled=true",
                        "reknit.http.timeout.value=1m",
                        "reknit.http.retried-writes=idempotent")
                .run(strict -> put(builder().filter(filter), server.url("/third/strict")));

        assertThat(sent("/third", "Tenant"))
                .containsExactly("acme", "acme", "acme")
                .isEqualTo(sent("/third/strict", "Tenant"));
    }

    @Test
    void filterHasADefaultTenant_strictModeSendsNoRequestForIt() {
        WebClient.Builder builder = builder().filter(edit(request -> request.header("Tenant", tenant())));
        TENANT.set("acme");
        try {
            new ApplicationContextRunner()
                    .withConfiguration(AutoConfigurations.of(ReknitAutoConfiguration.class))
                    .withPropertyValues("reknit.http.enabled=true", "reknit.http.timeout.value=1m")
                    .run(strict -> assertThatThrownBy(
                                    () -> Client.of("web", builder.build()).get(server.url("/503")))
                            .hasMessageContaining("503"));
        } finally {
            TENANT.remove();
        }

        assertThat(sent("/503", "Tenant")).containsExactly("acme");
    }

    @Test
    void filterFallsBackOrFails_callerGetsTheFirstResponse() throws IOException {
        try (ScriptedServer busy = new ScriptedServer((exchange, number) -> reply(exchange, 503, "busy"))) {
            ExchangeFilterFunction header = edit(request -> request.header("Tenant", tenant()));
            List<WebClient.Builder> builders = List.of(
                    builder().filter(header),
                    builder().build().mutate().filter(header),
                    builder().filter(header).build().mutate().filters(all -> all.add(0, edit(request -> {}))),
                    builder().filter(edit(request -> request.cookie("tenant", tenant()))),
                    builder().filter(edit(request -> request.url(URI.create(busy.url() + tenant())))),
                    builder().filter(edit(request -> request.body(BodyInserters.fromValue(tenant())))),
                    builder()
                            .filter(edit(request ->
                                    request.header("Tenant", TENANT.get().strip()))));

            for (WebClient.Builder each : builders) {
                for (String url : List.of(busy.url(), busy.url().replace("127.0.0.1", "localhost"))) {
                    assertThatThrownBy(() -> put(each, url))
                            .hasFieldOrPropertyWithValue("responseBodyAsString", "busy");
                }
            }

            assertThat(busy.requests()).isEqualTo(2 * builders.size());
            assertThatThrownBy(() -> put(builders.get(0), server.url("/drop")))
                    .isInstanceOf(WebClientRequestException.class);
            assertThat(sent("/drop", "Tenant")).containsExactly("acme");
        }
    }

    @Test
    void threadLocalHasAnAccessor_retryHasTheCallersTenant() {
        // Not TENANT: a worker that is still in its attempt when the accessor is removed keeps the value for ever.
        ThreadLocal<String> propagated = new ThreadLocal<>();
        ExchangeFilterFunction filter =
                edit(request -> request.header("Tenant", Objects.requireNonNullElse(propagated.get(), "default")));
        ContextRegistry.getInstance().registerThreadLocalAccessor("tenant", propagated);
        propagated.set("acme");
        try {
            assertThat(put(builder().filter(filter), server.url("/third"))).isEqualTo("okv1");
        } finally {
            ContextRegistry.getInstance().removeThreadLocalAccessor("tenant");
        }
        assertThat(sent("/third", "Tenant")).containsExactly("acme", "acme", "acme");
    }

    @Test
    void tokenAndTraceHeader_areNewInEachAttempt() {
        AtomicInteger ids = new AtomicInteger();

        put(
                builder()
                        .filter(edit(request -> request.header("Token", "" + ids.incrementAndGet())
                                .header("traceparent", "" + ids))),
                server.url("/third"));

        assertThat(sent("/third", "Token")).containsExactly("1", "2", "3").isEqualTo(sent("/third", "traceparent"));
    }

    @Test
    void filterDropsARenewedHeader_retryLacksIt() {
        AtomicInteger attempts = new AtomicInteger();
        ExchangeFilterFunction once = edit(request -> {
            if (attempts.incrementAndGet() == 1) {
                request.header("Token", "1");
            }
        });

        put(builder().filter(once), server.url("/third"));

        assertThat(sent("/third", "Token")).containsExactly("1", null, null);
    }

    @Test
    void filterChangesTheServer_retryIsSentOnlyIfItIsALoadBalancer() throws IOException {
        try (ScriptedServer down = new ScriptedServer((exchange, number) -> reply(exchange, 503, "down"));
                ScriptedServer up = new ScriptedServer((exchange, number) -> reply(exchange, 200, "up"))) {
            AtomicInteger turn = new AtomicInteger();
            ExchangeFilterFunction rotating =
                    edit(request -> request.url(URI.create((turn.getAndIncrement() % 2 == 0 ? down : up).url())));
            LoadBalancedExchangeFilterFunction balancer = rotating::filter;

            assertThat(put(builder().filter(balancer), server.url("/"))).isEqualTo("up");
            assertThatThrownBy(() -> put(builder().filter(rotating), server.url("/")))
                    .hasFieldOrPropertyWithValue("responseBodyAsString", "down");
        }
    }

    private static String tenant() {
        return Objects.requireNonNullElse(TENANT.get(), "default");
    }

    private static WebClient.Builder builder() {
        return context.getBean(WebClient.Builder.class);
    }

    private static ExchangeFilterFunction edit(Consumer<ClientRequest.Builder> change) {
        return (request, next) -> {
            ClientRequest.Builder copy = ClientRequest.from(request);
            change.accept(copy);
            return next.exchange(copy.build());
        };
    }

    private static String put(WebClient.Builder builder, String url) {
        TENANT.set("acme");
        try {
            return Client.of("web", builder.build()).send(PUT, url, "v1");
        } finally {
            TENANT.remove();
        }
    }

    private List<String> sent(String path, String header) {
        return server.requests(path).stream().map(each -> each.getFirst(header)).toList();
    }
}
