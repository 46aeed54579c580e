package com.acme.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.http.HttpMethod.POST;
import static org.springframework.http.HttpMethod.PUT;
import static org.springframework.test.web.client.ExpectedCount.twice;
import static org.springframework.test.web.client.match.MockRestRequestMatchers.anything;
import static org.springframework.test.web.client.response.MockRestResponseCreators.withServerError;
import static org.springframework.test.web.client.response.MockRestResponseCreators.withSuccess;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.event.Event;
import dev.reknit.spring.ReknitHttp;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.http.client.BufferingClientHttpRequestFactory;
import org.springframework.test.web.client.MockRestServiceServer;
import org.springframework.util.MultiValueMap;
import org.springframework.web.client.HttpServerErrorException;
import org.springframework.web.client.ResourceAccessException;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;

/** Calls that worked before an application set {@code reknit.http.enabled} keep working with guarded clients. */
@Tag("integration")
@SuppressWarnings("removal")
class UnchangedCallsTest {
    private static ConfigurableApplicationContext context;

    private final StubServer server = new StubServer();
    private final RestClient.Builder builder = context.getBean(RestClient.Builder.class);

    @BeforeAll
    static void start() {
        context = Application.guarded(Application.class, "jdk");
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
    void largeJsonComesFromAnIterator_eachAttemptSendsAllOfIt() {
        List<String> rows = Collections.nCopies(200_000, "1234567");
        Client client = Client.of("rest", builder.build());

        assertThat(client.send(POST, server.url("/count"), Map.of("a", rows.stream())))
                .isEqualTo("2000007");
        assertThat(client.send(PUT, server.url("/third"), Map.of("a", rows.iterator())))
                .hasSize(2_000_009)
                .matches(echo -> echo.equals("ok{\"a\":[\"" + String.join("\",\"", rows) + "\"]}"));
    }

    @Test
    void partComesFromAnIterator_isSentWithALargeFile() {
        MultiValueMap<String, Object> parts = MultiValueMap.fromMultiValue(Map.of(
                "part", List.of(Map.of("a", List.of("row").iterator()), new ByteArrayResource(new byte[2 << 20]))));
        Client client = Client.of("rest", builder.build());
        client.get(server.url("/third")); // From now on, the server returns the body that it gets.

        String echo = client.send(POST, server.url("/third"), parts);

        assertThat(echo.substring(0, 500)).contains("{\"a\":[\"row\"]}");
    }

    @Test
    void guardedFactoryIsWrappedAndGuardedAgain_makesItsAttemptsOnce() {
        RestTemplate template = Client.template(context);
        template.setRequestFactory(new BufferingClientHttpRequestFactory(template.getRequestFactory()));
        Client client = Client.of("template", ReknitHttp.guard(template));

        assertThatThrownBy(() -> client.get(server.url("/503"))).isInstanceOf(HttpServerErrorException.class);

        assertThat(server.requests("/503")).hasSize(5);
    }

    @Test
    void builderIsBoundToAMockServer_isNotGuarded() {
        MockRestServiceServer.bindTo(builder).build().expect(anything()).andRespond(withServerError());

        assertThatThrownBy(() -> Client.of("rest", builder.build()).get(server.url("/stock")))
                .isInstanceOf(HttpServerErrorException.class);
    }

    @Test
    void builderIsBoundToAMockServerInTheEnvironmentOfATest_isGuarded() throws Exception {
        MockRestServiceServer mock = MockRestServiceServer.bindTo(builder).build();
        mock.expect(twice(), anything()).andRespond(withServerError());
        mock.expect(anything()).andRespond(withSuccess().body("ok"));
        Environment system = Environment.system();

        String answer = new Environment(system.clock(), system.scheduler(), null)
                .call(() -> Client.of("rest", builder.build()).get(server.url("/stock")));

        assertThat(answer).isEqualTo("ok");
    }

    @Test
    void failureQuotesARelativeUrl_eventsOmitIt() {
        IOException failure = new IOException("Invalid redirect URI: /a b?key=secret");
        Client client = Client.of(
                "rest",
                builder.requestInterceptor((request, body, next) -> {
                            throw failure;
                        })
                        .build());
        Queue<Event> events = new ConcurrentLinkedQueue<>();

        try (Reknit.Registration unused = Reknit.addListener(events::add)) {
            assertThatThrownBy(() -> client.get(server.url("/stock")))
                    .isInstanceOf(ResourceAccessException.class)
                    .hasCause(failure);
        }

        assertThat(events.toString()).contains("IOException").doesNotContain("secret");
    }
}
