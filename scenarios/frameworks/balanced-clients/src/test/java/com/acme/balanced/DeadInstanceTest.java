package com.acme.balanced;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.reknit.runtime.Environment;
import dev.reknit.spring.SpringCode;
import dev.reknit.testkit.RecordedEvents;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.security.authentication.TestingAuthenticationToken;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.ExchangeFilterFunction;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.reactive.function.client.WebClientRequestException;

/**
 * One caller uses a service with two instances, one of which is dead. Without the guard, the round robin gets half of
 * the calls answered. A retry that the guard withholds must not make that much worse.
 */
@Tag("integration")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class DeadInstanceTest {
    private static final int CALLS = 60;
    private static final ThreadLocal<String> TENANT = new ThreadLocal<>();
    private static final AtomicInteger SERVICES = new AtomicInteger();

    /** The guard's state of a service outlives the application, so each test has its own. */
    private final String service = "stock" + SERVICES.incrementAndGet();

    private final RecordedEvents events = new RecordedEvents();
    private final List<String> tenants = new CopyOnWriteArrayList<>();

    /** Bound, but not listening, so that it refuses connections and nobody else gets its port. */
    private final Socket dead = new Socket();

    private HttpServer healthy;
    private ConfigurableApplicationContext context;

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {
        @Bean
        @LoadBalanced
        WebClient.Builder balanced() {
            return WebClient.builder();
        }

        @Bean
        @LoadBalanced
        WebClient.Builder tenantFirst() {
            return WebClient.builder().filter(header("X-Tenant", TENANT::get));
        }
    }

    @BeforeEach
    void startInstances() throws IOException {
        dead.bind(new InetSocketAddress("127.0.0.1", 0));
        healthy = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        healthy.createContext("/", exchange -> {
            try (exchange) {
                tenants.add(String.valueOf(exchange.getRequestHeaders().getFirst("X-Tenant")));
                exchange.sendResponseHeaders(200, 2);
                exchange.getResponseBody().write("ok".getBytes(UTF_8));
            }
        });
        healthy.start();
    }

    @AfterEach
    void stop() throws IOException {
        Environment.system().remove(events);
        context.close();
        healthy.stop(0);
        dead.close();
    }

    @Test
    void noGuard_answersHalfOfTheCalls() {
        start("reknit.http.enabled=false");

        assertThat(answered(after(header("X-Tenant", TENANT::get)), CALLS)).isEqualTo(CALLS / 2);
    }

    @ParameterizedTest
    @CsvSource({"lenient,60", "strict,60", "lenient,600", "strict,600"})
    void tenantAddedAfterTheBalancer_isAboutAsGoodAsNoGuard(String mode, int calls) {
        start("reknit.http.mode=" + mode);

        int answered = answered(after(header("X-Tenant", TENANT::get)), calls);

        // After each 100 answers, one retry tests whether the pause can end.
        assertThat(answered).isBetween(calls / 2 - 2 - calls / 400, calls / 2);
        assertThat(tenants).containsOnly("acme");
        assertThat(events.withCode(SpringCode.SPRING_RETRY_DIFFERS).get(0).toString())
                .contains("X-Tenant");
    }

    @ParameterizedTest
    @ValueSource(strings = {"lenient", "strict"})
    void filterFailsWithoutTheTenant_isAboutAsGoodAsNoGuard(String mode) {
        start("reknit.http.mode=" + mode);
        WebClient client = after(header("X-Tenant", () -> {
            if (TENANT.get() == null) {
                throw new IllegalStateException("no tenant");
            }
            return TENANT.get();
        }));

        assertThat(answered(client, CALLS)).isBetween(CALLS / 2 - 2, CALLS / 2);
    }

    @ParameterizedTest
    @CsvSource({"mode=lenient,28,30", "mode=strict,28,30", "renewed-headers=X-Request-Id,60,60"})
    void newIdInEachAttempt_isRetriedIfItMayBeRenewed(String setting, int least, int most) {
        start(
                setting.startsWith("mode") ? "reknit.http.enabled=true" : "reknit.http.mode=lenient",
                "reknit.http." + setting);
        WebClient client = after(header("X-Request-Id", () -> UUID.randomUUID().toString()));

        assertThat(answered(client, CALLS)).isBetween(least, most);
    }

    @ParameterizedTest
    @ValueSource(strings = {"lenient", "strict"})
    void tokenFromSpringSecurity_answersAllCalls(String mode) {
        start("reknit.http.mode=" + mode);
        WebClient client = after(header("Authorization", () -> {
            Authentication user = SecurityContextHolder.getContext().getAuthentication();
            return user == null ? null : "Bearer " + user.getName();
        }));

        assertThat(answered(client, CALLS)).isEqualTo(CALLS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"lenient", "strict"})
    void retriesOfOneClientArePaused_otherClientsKeepTheirs(String mode) {
        start("reknit.http.mode=" + mode);
        assertThat(answered(after(header("X-Tenant", TENANT::get)), 6)).isLessThanOrEqualTo(3);

        assertThat(answered(builder("tenantFirst").build(), CALLS)).isEqualTo(CALLS);
        assertThat(tenants).containsOnly("acme");
        assertThat(answered(builder("balanced").build(), 10)).isEqualTo(10);
    }

    @Test
    void tokenIsRenewedDuringOneRetry_laterCallsAreRetried() {
        start("reknit.http.mode=lenient");
        AtomicInteger version = new AtomicInteger();
        Thread caller = Thread.currentThread();
        WebClient client = after(header("Authorization", () -> {
            if (!Thread.currentThread().equals(caller)) {
                version.set(1);
            }
            return "Bearer " + version;
        }));

        assertThat(answered(client, CALLS)).isEqualTo(CALLS - 1);
    }

    @Test
    void requestsNoLongerDiffer_retriesResumeAfterThePause() {
        start("reknit.http.mode=lenient");
        AtomicBoolean varies = new AtomicBoolean(true);
        WebClient client = after(
                header("X-Request-Id", () -> varies.get() ? UUID.randomUUID().toString() : "1"));
        answered(client, 4);
        varies.set(false);

        assertThat(answered(client, 190)).isEqualTo(95);
        answered(client, 20);
        assertThat(answered(client, 10)).isEqualTo(10);
    }

    @Test
    void tokenChangesBetweenAttempts_isRetriedIfItMayBeRenewed() {
        start("reknit.http.mode=lenient", "reknit.http.renewed-headers=Authorization");
        AtomicInteger version = new AtomicInteger();
        Thread caller = Thread.currentThread();
        WebClient client = after(header("Authorization", () -> {
            if (!Thread.currentThread().equals(caller)) {
                version.updateAndGet(known -> Math.min(2, known + 1));
            }
            return "Bearer " + version;
        }));

        assertThat(answered(client, CALLS)).isEqualTo(CALLS);
    }

    private void start(String... settings) {
        String instances = "spring.cloud.discovery.client.simple.instances." + service;
        context = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .properties(
                        "spring.main.banner-mode=off",
                        "spring.cloud.compatibility-verifier.enabled=false",
                        "spring.cloud.client.hostname=localhost",
                        "logging.level.root=error",
                        instances + "[0].uri=http://127.0.0.1:" + dead.getLocalPort(),
                        instances + "[1].uri=http://127.0.0.1:"
                                + healthy.getAddress().getPort(),
                        "reknit.http.retry.delay=1ms",
                        "reknit.http.retry.jitter=0")
                .run(Stream.of(settings).map(each -> "--" + each).toArray(String[]::new));
        Environment.system().add(events);
    }

    private WebClient.Builder builder(String name) {
        return context.getBean(name, WebClient.Builder.class).clone();
    }

    /** Adds a filter where the builder is injected, so that it follows the load balancer. */
    private WebClient after(ExchangeFilterFunction filter) {
        return builder("balanced").filter(filter).build();
    }

    private static ExchangeFilterFunction header(String name, Supplier<@Nullable String> source) {
        return (request, next) -> {
            String value = source.get();
            return next.exchange(
                    value == null
                            ? request
                            : ClientRequest.from(request).header(name, value).build());
        };
    }

    private int answered(WebClient client, int calls) {
        TENANT.set("acme");
        SecurityContextHolder.getContext().setAuthentication(new TestingAuthenticationToken("ann", ""));
        try {
            int answered = 0;
            for (int i = 0; i < calls; i++) {
                String body = client.get()
                        .uri("http://" + service + "/")
                        .retrieve()
                        .bodyToMono(String.class)
                        .onErrorComplete(WebClientRequestException.class)
                        .onErrorComplete(failure -> "no tenant".equals(failure.getMessage()))
                        .block();
                answered += Objects.equals(body, "ok") ? 1 : 0;
            }
            return answered;
        } finally {
            TENANT.remove();
            SecurityContextHolder.clearContext();
        }
    }
}
