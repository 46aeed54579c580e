package com.acme.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.springframework.http.HttpMethod.POST;
import static org.springframework.test.web.client.match.MockRestRequestMatchers.anything;
import static org.springframework.test.web.client.response.MockRestResponseCreators.withServerError;

import dev.reknit.Fallback;
import dev.reknit.Retry;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.Notice;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.spring.ReknitAutoConfiguration;
import dev.reknit.spring.ReknitHttp;
import dev.reknit.spring.SpringCode;
import feign.FeignException;
import feign.RetryableException;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cloud.openfeign.EnableFeignClients;
import org.springframework.cloud.openfeign.FeignClient;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.HttpStatus;
import org.springframework.http.client.BufferingClientHttpRequestFactory;
import org.springframework.http.client.HttpComponentsClientHttpRequestFactory;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.mock.http.client.MockClientHttpRequest;
import org.springframework.mock.http.client.MockClientHttpResponse;
import org.springframework.test.web.client.MockRestServiceServer;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.client.HttpServerErrorException;
import org.springframework.web.client.ResourceAccessException;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;

/**
 * The guarding of Spring's HTTP clients, as far as it does not depend on the underlying client library. A guarded
 * request that keeps failing makes five attempts if it is idempotent. The path selects the behaviour of the
 * {@link StubServer}.
 */
@Tag("integration")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@SuppressWarnings("removal")
class ApplicationTest {
    private static ConfigurableApplicationContext context;
    private final StubServer server = new StubServer();

    @FeignClient(name = "stock", url = "http://127.0.0.1")
    interface Stock {
        @GetMapping
        String get(URI url);

        @PostMapping
        String post(URI url, String body);
    }

    @EnableFeignClients(clients = Stock.class)
    static class WithFeign {}

    @BeforeAll
    static void start() {
        context = Application.guarded(WithFeign.class, "jdk");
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
    void feignClient_isGuarded() {
        Stock stock = context.getBean(Stock.class);

        assertThat(stock.get(URI.create(server.url("/third")))).isEqualTo("ok");
        assertThatThrownBy(() -> stock.post(URI.create(server.url("/503")), "order"))
                .isInstanceOf(FeignException.ServiceUnavailable.class);
        assertThat(server.requests("/503")).hasSize(1);
        assertThatThrownBy(() -> stock.get(URI.create(server.impatient("/hang"))))
                .isInstanceOf(RetryableException.class);
        assertThatThrownBy(() -> stock.get(URI.create(server.impatient("/half"))))
                .isInstanceOf(FeignException.class);
    }

    @Test
    void applicationBuildsAClient_oneLineGuardsIt() {
        List<Client> clients = List.of(
                Client.of("rest", ReknitHttp.guard(RestClient.builder()).build()),
                Client.of("template", ReknitHttp.guard(new RestTemplate())),
                Client.of("web", ReknitHttp.guard(WebClient.builder()).build()));

        Client.together(clients, client -> {
            assertThat(client.get(server.url(client.path("third")))).isEqualTo("ok");
            assertThatThrownBy(() -> client.send(POST, server.impatient("/hang"), "order"))
                    .isInstanceOf(client.ofTransport());
            assertThat(catchThrowable(() -> client.get(server.impatient("/half"))))
                    .isNotNull();
        });
        assertThatThrownBy(() -> ReknitHttp.guard(RestClient.create())).hasMessageContaining("RestClient.builder()");
    }

    @Test
    void factoryBuffersResponses_longBodyCanBeReadTwice() {
        RestClient client = context.getBean(RestClient.Builder.class)
                .requestFactory(new BufferingClientHttpRequestFactory(new JdkClientHttpRequestFactory()))
                .build();
        Client.of("first use", client).get(server.url("/200"));

        Integer bytes = client.get()
                .uri(server.impatient("/stream"))
                .exchange((request, response) -> response.getBody().readAllBytes().length
                        + response.getBody().readAllBytes().length);

        assertThat(bytes).isEqualTo(2 * StubServer.CHUNKS);
    }

    @Test
    void clientIsGuardedTwice_makesItsAttemptsOnce() {
        RestClient first = context.getBean(RestClient.Builder.class)
                .requestInterceptor((request, body, next) -> next.execute(request, body))
                .build();
        WebClient web = context.getBean(WebClient.Builder.class).build();

        for (Client client : List.of(
                Client.of("rest", ReknitHttp.guard(first.mutate()).build()),
                Client.of("template", ReknitHttp.guard(Client.template(context))),
                Client.of("web", ReknitHttp.guard(web.mutate()).build()))) {
            assertThatThrownBy(() -> client.get(server.url(client.path("503")))).isInstanceOf(client.ofStatus());
            assertThat(server.requests(client.path("503"))).hasSize(5);
        }
    }

    @Test
    void ownFactoryOfApacheRepeatsRequests_isReportedWhenTheClientIsBuilt() {
        Queue<Event> events = new ConcurrentLinkedQueue<>();
        try (Reknit.Registration unused = Reknit.addListener(events::add)) {
            context.getBean(RestClient.Builder.class).build();
            assertThat(events).isEmpty();

            context.getBean(RestClient.Builder.class)
                    .requestFactory(new HttpComponentsClientHttpRequestFactory())
                    .build();
        }

        assertThat(events)
                .extracting(each -> (Object) ((Notice) each).condition())
                .containsExactly(SpringCode.SPRING_CLIENT_RETRIES);
    }

    @Test
    void templateIsBoundToAMockServer_isNotGuarded() {
        RestTemplate template = Client.template(context);
        template.getInterceptors().add((request, body, next) -> next.execute(request, body));
        assertThat(template.getForObject(server.url("/third"), String.class)).isEqualTo("ok");
        MockRestServiceServer.bindTo(template).build().expect(anything()).andRespond(withServerError());

        assertThatThrownBy(() -> template.getForObject("/stock", String.class))
                .isInstanceOf(HttpServerErrorException.class);
    }

    @Test
    void callerHasPolicies_fallsBack_multipliesTheAttemptsOfAGet_andDoesNotRepeatAPost() {
        Client client = Client.all(context).get(0);
        Guard caller = Guard.of(
                "caller",
                Guard.policy(Retry.class).with(Retry::maxRetries, 4).with(Retry::jitter, 0L),
                Guard.policy(Fallback.class).answer(Fallback::fallbackMethod, failure -> "cached"));

        assertThat(caller.call(() -> client.get(server.url("/503/get")))).isEqualTo("cached");
        assertThat(caller.call(() -> client.send(POST, server.url("/503/post"), "order")))
                .isEqualTo("cached");

        assertThat(server.requests("/503/get")).hasSize(25);
        assertThat(server.requests("/503/post")).hasSize(1);
    }

    @Test
    void thousandServers_haveBoundedMeters_andOneThatIsDeadAffectsNoOther() throws Exception {
        AtomicInteger sentToDead = new AtomicInteger();
        Client client = Client.of(
                "rest",
                context.getBean(RestClient.Builder.class)
                        .requestFactory((url, method) -> {
                            if (url.getHost().equals("dead.invalid")) {
                                sentToDead.incrementAndGet();
                                throw new IOException("refused");
                            }
                            MockClientHttpRequest request = new MockClientHttpRequest(method, url);
                            request.setResponse(new MockClientHttpResponse(new byte[] {'a'}, HttpStatus.OK));
                            return request;
                        })
                        .build());
        Environment own = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        own.configuration().set("reknit/configs/reknit-http/Retry/maxRetries", "0");
        own.configuration().set("CircuitBreaker/delay", "1h");

        own.call(() -> {
            for (int i = 0; i < 1_000; i++) {
                assertThat(client.get("http://s" + i + ".invalid/")).isEqualTo("a");
            }
            for (int i = 0; i < 150; i++) {
                assertThatThrownBy(() -> client.get("http://dead.invalid/"))
                        .isInstanceOf(ResourceAccessException.class);
            }
            return assertThat(client.get("http://s999.invalid/")).isEqualTo("a");
        });

        assertThat(sentToDead).hasValue(100);
        assertThat(own.metrics().meters().stream()
                        .map(each -> each.tags().get("method"))
                        .filter(each -> String.valueOf(each).contains("ReknitHttp"))
                        .distinct())
                .hasSize(101);
    }

    @Test
    void propertyIsNotSet_clientsAreAsBefore() {
        try (ConfigurableApplicationContext plain = Application.start(Application.class, "jdk")) {
            assertThat(plain.getBean(RestClient.Builder.class).getClass())
                    .isEqualTo(RestClient.builder().getClass());
            assertThat(Client.template(plain).getRequestFactory()).isInstanceOf(JdkClientHttpRequestFactory.class);
            for (Client client : Client.all(plain)) {
                assertThatThrownBy(() -> client.get(server.url(client.path("503"))))
                        .isInstanceOf(client.ofStatus());
                assertThat(server.requests(client.path("503"))).hasSize(1);
            }
        }
    }

    @Test
    void propertyIsNotSet_unrelatedSystemPropertyIsIgnored() {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(ReknitAutoConfiguration.class))
                .withSystemProperties("reknit.http.port=80")
                .run(started -> assertThat(started).hasNotFailed());
    }

    @Test
    void settingHasNoEffect_failsTheStart() {
        ApplicationContextRunner runner =
                new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(ReknitAutoConfiguration.class));

        for (String each : List.of("enabeld", "hedge.delay", "servers.stock.retry.max-retrys", "servers.stock")) {
            runner.withPropertyValues("reknit.http." + each + "=1")
                    .run(started -> assertThat(started).getFailure().hasMessageContaining("reknit.http." + each));
        }
    }
}
