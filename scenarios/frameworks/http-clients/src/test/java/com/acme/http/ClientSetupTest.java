package com.acme.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.http.HttpMethod.POST;
import static org.springframework.http.HttpMethod.PUT;

import dev.reknit.CircuitBreakerOpenException;
import dev.reknit.runtime.Deadline;
import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.Notice;
import dev.reknit.spring.ReknitAutoConfiguration;
import dev.reknit.spring.ReknitHttp;
import dev.reknit.spring.SpringCode;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.dynamic.loading.ClassLoadingStrategy;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.core.SpringVersion;
import org.springframework.http.client.BufferingClientHttpRequestFactory;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.mock.http.client.MockClientHttpResponse;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;

/** The settings of the modes, the messages about clients, and clients that the application changes. */
@Tag("integration")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@SuppressWarnings("removal")
class ClientSetupTest {
    private final StubServer server = new StubServer();
    private final Queue<Event> events = new ConcurrentLinkedQueue<>();
    private final Reknit.Registration listener = Reknit.addListener(events::add);
    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(ReknitAutoConfiguration.class))
            .withBean(
                    RestClient.Builder.class,
                    () -> RestClient.builder().requestFactory(new JdkClientHttpRequestFactory()));

    @AfterEach
    void stop() {
        listener.close();
        server.close();
    }

    @ParameterizedTest
    @CsvSource({
        "mode=lenient, false, false",
        "mode=strict, true, true",
        "enabled=true, true, true",
        "mode=strict enabled=false, false, false",
        "mode=lenient timeout.value=1h, true, true",
        "mode=lenient servers.localhost.mode=strict, false, true",
        "enabled=true servers[localhost].mode=lenient, true, false"
    })
    void modeSelectsTheTimeLimitOfEachServer(String settings, boolean others, boolean localhost) {
        with(settings).run(context -> {
            Client client = Client.of(
                    "rest",
                    context.getBean(RestClient.Builder.class)
                            .requestInterceptor((request, body, next) -> new MockClientHttpResponse(
                                    String.valueOf(Deadline.remaining().isPresent())
                                            .getBytes(UTF_8),
                                    200))
                            .build());

            assertThat(client.get(server.url("/"))).isEqualTo("" + others);
            assertThat(client.get(server.impatient("/"))).isEqualTo("" + localhost);
        });
        assertThat(events)
                .noneMatch(each -> each instanceof Event.PolicyWithoutEffect
                        && each.toString().contains(server.name()));
    }

    @Test
    void earlierApplicationHadNoPolicies_nextOneIsGuarded() {
        Client client = Client.of("template", ReknitHttp.guard(new RestTemplate()));
        Reknit.configuration().set("reknit/enabled", "false");
        try {
            with("enabled=true").run(context -> client.get(server.url("/200")));
        } finally {
            Reknit.configuration().remove("reknit/enabled");
        }

        with("enabled=true")
                .run(context -> assertThat(client.get(server.url("/third"))).isEqualTo("ok"));
    }

    @Test
    void modeIsUnknown_failsTheStart() {
        with("mode=lax")
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContainingAll("reknit.http.mode", "lax", "lenient, strict"));
    }

    @Test
    void lenientModeWithASettingOfTheBreaker_hasABreaker() {
        with("mode=lenient circuit-breaker.request-volume-threshold=2 circuit-breaker.delay=1h")
                .run(context -> {
                    Client client = Client.of(
                            "rest", context.getBean(RestClient.Builder.class).build());

                    assertThatThrownBy(() -> client.get(server.url("/503")))
                            .hasCauseInstanceOf(CircuitBreakerOpenException.class);
                });
    }

    static class Clients {
        @Bean
        RestClient patient(RestClient.Builder builder) {
            return builder.build();
        }

        @Bean
        RestTemplate limited() {
            SimpleClientHttpRequestFactory factory = new SimpleClientHttpRequestFactory();
            factory.setReadTimeout(1_000);
            return ReknitHttp.guard(new RestTemplate(factory));
        }

        @Bean
        RestTemplate own() {
            return new RestTemplate();
        }
    }

    @Test
    void start_logsTheClientsWithoutTimeoutOrGuard() {
        with("mode=lenient").withUserConfiguration(Clients.class).run(context -> {});
        with("mode=strict").withUserConfiguration(Clients.class).run(context -> {});

        assertThat(notices(SpringCode.SPRING_CLIENTS_WITHOUT_TIMEOUT))
                .singleElement()
                .asString()
                .contains("RestClient of bean patient")
                .doesNotContain("limited");
        assertThat(notices(SpringCode.SPRING_CLIENT_NOT_GUARDED)).hasSize(2).allMatch(each -> each.contains("own"));
    }

    @Test
    void knownClassLacksItsField_isLoggedOnce() throws Exception {
        ClientHttpRequestFactory future = new ByteBuddy()
                .subclass(ClientHttpRequestFactory.class)
                .name(JdkClientHttpRequestFactory.class.getName())
                .make()
                .load(getClass().getClassLoader(), ClassLoadingStrategy.Default.CHILD_FIRST)
                .getLoaded()
                .getConstructor()
                .newInstance();

        ReknitHttp.guard(new RestTemplate(future));
        ReknitHttp.guard(new RestTemplate(future));

        assertThat(notices(SpringCode.SPRING_CLIENT_UNSUPPORTED))
                .singleElement()
                .asString()
                .contains("readTimeout");
    }

    @Test
    void advice_namesTheSettingsOfHttpClients() {
        with("enabled=true timeout.value=100ms").run(context -> {
            Client client =
                    Client.of("rest", context.getBean(RestClient.Builder.class).build());

            assertThatThrownBy(() -> client.send(POST, server.url("/hang"), "order"))
                    .hasMessageContaining("reknit.http.servers[" + server.name() + "].timeout.value");
        });
        assertThat(events.toString()).contains("ReknitHttp.IDEMPOTENT").doesNotContain("@Idempotent");
    }

    @Test
    void clientBuffersItsContent_declarationStillCounts() {
        RestClient.Builder builder =
                ReknitHttp.guard(RestClient.builder()).requestFactory(new JdkClientHttpRequestFactory());
        if (!SpringVersion.getVersion().startsWith("6.")) {
            ReflectionTestUtils.invokeMethod(builder, "bufferContent", (BiPredicate<?, ?>) (url, method) -> true);
        }
        RestTemplate template = ReknitHttp.guard(new RestTemplate());
        template.setRequestFactory(new BufferingClientHttpRequestFactory(template.getRequestFactory()));

        for (Client client : List.of(Client.of("rest", builder.build()), Client.of("template", template))) {
            URI url = URI.create(server.url(client.path("503")));
            assertThatThrownBy(() -> client.sender().send(PUT, url, "v1", Map.of(ReknitHttp.IDEMPOTENT, false)))
                    .isInstanceOf(client.ofStatus());
            assertThat(server.requests(client.path("503"))).hasSize(1);
        }
    }

    @Test
    void interceptorsOfAUsedTemplateChange_requestsAreAsWithoutTheGuard() {
        RestTemplate template = ReknitHttp.guard(new RestTemplate());
        ClientHttpRequestInterceptor second = token("2");
        List<Runnable> changes = List.of(
                () -> template.getInterceptors().add(token("1")),
                () -> template.getInterceptors().set(0, second),
                () -> template.setInterceptors(List.of(token("3"), second)));

        for (Runnable each : changes) {
            each.run();
            template.getForObject(server.url("/200"), String.class);
        }

        assertThat(server.requests("/200"))
                .extracting(headers -> String.join(",", headers.get("Token")))
                .containsExactly("1", "2", "3,2");
    }

    @Test
    void firstInterceptorOfAUsedTemplateIsPutBackOrWrapped_stillRuns() {
        RestTemplate template = ReknitHttp.guard(new RestTemplate());
        List<ClientHttpRequestInterceptor> interceptors = template.getInterceptors();
        Runnable send = () -> template.getForObject(server.url("/200"), String.class);
        interceptors.add(token("user"));
        send.run();

        ClientHttpRequestInterceptor usual = interceptors.set(0, token("admin"));
        send.run();
        interceptors.set(0, usual);
        send.run();
        interceptors.set(0, interceptors.get(0)::intercept);
        send.run();

        assertThat(server.requests("/200"))
                .extracting(headers -> headers.get("Token"))
                .containsExactly(List.of("user"), List.of("admin"), List.of("user"), List.of("user"));
    }

    private static ClientHttpRequestInterceptor token(String value) {
        return (request, body, next) -> {
            request.getHeaders().add("Token", value);
            return next.execute(request, body);
        };
    }

    private ApplicationContextRunner with(String settings) {
        return runner.withPropertyValues(
                Stream.of(settings.split(" ")).map("reknit.http."::concat).toArray(String[]::new));
    }

    private List<String> notices(SpringCode code) {
        return events.stream()
                .filter(each -> each instanceof Notice notice && notice.condition() == code)
                .map(Object::toString)
                .toList();
    }
}
