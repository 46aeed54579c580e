package com.acme.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.CircuitBreakerOpenException;
import dev.reknit.runtime.Environment;
import dev.reknit.spring.ReknitHttp;
import dev.reknit.spring.test.AutoConfigureReknit;
import dev.reknit.testkit.Breakers;
import dev.reknit.testkit.Chaos;
import java.io.IOException;
import java.net.URI;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.http.server.LocalTestWebServer;
import org.springframework.boot.test.http.server.LocalTestWebServer.Scheme;
import org.springframework.context.ApplicationContext;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.web.client.HttpServerErrorException;
import org.springframework.web.client.ResourceAccessException;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.service.annotation.GetExchange;
import org.springframework.web.service.registry.HttpServiceGroup.ClientType;
import org.springframework.web.service.registry.ImportHttpServices;
import reactor.core.publisher.Mono;

/** Groups of HTTP interfaces, in the environment of a test. */
@Tag("integration")
@SpringBootTest(
        classes = {Application.class, ServiceGroupsTest.Groups.class},
        webEnvironment = SpringBootTest.WebEnvironment.NONE,
        properties = {"reknit.http.enabled=true", "reknit.http.timeout.value=1m", "logging.level.root=error"})
@AutoConfigureReknit
@DirtiesContext
class ServiceGroupsTest {
    private static final StubServer SERVER = new StubServer();

    interface Blocking {
        @GetExchange("/third/blocking")
        String flaky();

        @GetExchange("/200")
        String healthy();
    }

    interface Reactive {
        @GetExchange("/third/reactive")
        Mono<String> flaky();
    }

    @ImportHttpServices(group = "blocking", types = Blocking.class)
    @ImportHttpServices(group = "reactive", types = Reactive.class, clientType = ClientType.WEB_CLIENT)
    static class Groups {}

    @DynamicPropertySource
    static void servers(DynamicPropertyRegistry properties) {
        properties.add("spring.http.serviceclient.blocking.base-url", () -> SERVER.url(""));
        properties.add("spring.http.serviceclient.reactive.base-url", () -> SERVER.url(""));
    }

    @AfterAll
    static void stop() {
        SERVER.close();
    }

    @Test
    void blockingGroup_isRetried(@Autowired Blocking client) {
        assertThat(client.flaky()).isEqualTo("ok");
    }

    @Test
    void reactiveGroup_isRetried(@Autowired Reactive client) throws Exception {
        assertThat(Environment.system().call(() -> client.flaky().block())).isEqualTo("ok");
    }

    @Test
    @SuppressWarnings("removal")
    void templateCallsTheServerOfATest_isNotGuarded(@Autowired ApplicationContext context) {
        RestTemplate template = Client.template(context);
        int port = URI.create(SERVER.url("")).getPort();
        template.setUriTemplateHandler(LocalTestWebServer.of(Scheme.HTTP, port).uriBuilderFactory());

        assertThatThrownBy(() -> template.getForObject("/503", String.class))
                .isInstanceOf(HttpServerErrorException.class);
        assertThat(SERVER.requests("/503")).hasSize(1);
    }

    @Test
    void testOpensTheBreaker_requestIsRejected(@Autowired Blocking client, Breakers breakers) {
        breakers.of(ReknitHttp.class, SERVER.name()).forceOpen();

        assertThatThrownBy(client::healthy)
                .isInstanceOf(ResourceAccessException.class)
                .hasCauseInstanceOf(CircuitBreakerOpenException.class);
    }

    @Test
    void testInjectsFaults_requestIsRetried(@Autowired Blocking client, Chaos chaos) {
        chaos.in(ReknitHttp.class).first(2).fail(() -> new IOException("reset"));

        assertThat(client.healthy()).isEqualTo("status 200");
        assertThat(chaos.struck()).isEqualTo(2);
    }
}
