package com.acme.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.http.HttpMethod.PUT;

import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.Events;
import dev.reknit.spring.ReknitAutoConfiguration;
import dev.reknit.spring.ReknitHttp;
import dev.reknit.spring.SpringCode;
import feign.Capability;
import feign.Feign;
import feign.Param;
import feign.RequestLine;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;

/** The settings for writes and meters, and what the log says about requests and Feign's breaker. */
@Tag("integration")
@SuppressWarnings("removal")
class GuardOptionsTest {
    private final StubServer server = new StubServer();

    interface Articles {
        @RequestLine("GET /502/feign/{id}?key=s3cret")
        String get(@Param("id") String id);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void onlyDeclaredWritesAreRetried_readsStillAre() {
        try (ConfigurableApplicationContext context = Application.start(
                Application.class, "jdk", "reknit.http.enabled=true", "reknit.http.timeout.value=1m")) {
            for (Client each : Client.all(context)) {
                URI declared = URI.create(server.url(each.path("third/declared")));

                assertThatThrownBy(() -> each.send(PUT, server.url(each.path("503")), "v1"))
                        .isInstanceOf(each.ofStatus());
                assertThat(server.requests(each.path("503"))).hasSize(1);
                assertThat(each.get(server.url(each.path("third")))).isEqualTo("ok");
                assertThat(each.sender().send(PUT, declared, "v1", Map.of(ReknitHttp.IDEMPOTENT, true)))
                        .isEqualTo("okv1");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"retried-writes, declared", "retried.writes, declared", "meters, active"})
    void valueIsUnknown_failsTheStart(String property, String allowed) {
        with(property + "=some")
                .run(context -> assertThat(context).getFailure().hasMessageContainingAll(property, "some", allowed));
    }

    @Test
    void anyHeaderMayBeRenewed_failsTheStart() {
        with("renewed-headers=*")
                .run(context ->
                        assertThat(context).getFailure().hasMessageContainingAll("renewed-headers", "list the"));
    }

    @ParameterizedTest
    @CsvSource({
        "mode=lenient, true",
        "mode=lenient meters=active, false",
        "mode=strict timeout.value=1m meters=active, true"
    })
    void metersOfDisabledPolicies_canBeDropped(String settings, boolean present) {
        with(settings).run(context -> {
            ReknitHttp.guard(new RestTemplate()).getForObject(server.url("/200"), String.class);

            String meters = Reknit.metrics().meters().stream()
                    .map(Object::toString)
                    .filter(each -> each.contains(server.name()))
                    .toList()
                    .toString();
            assertThat(meters).contains("ft.retry.");
            assertThat(List.of("ft.bulkhead.", "ft.circuitbreaker.", "ft.timeout."))
                    .allMatch(each -> meters.contains(each) == present);
        });
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void retries_logTheMethodAndTemplateWithoutValues(CapturedOutput log) {
        try (ConfigurableApplicationContext context = Application.guarded(
                Application.class, "jdk", "logging.level.reknit.retry=info", "reknit.http.retry.max-retries=1")) {
            RestClient rest = context.getBean(RestClient.Builder.class)
                    .baseUrl(server.url("/502"))
                    .build();
            WebClient web = context.getBean(WebClient.Builder.class).build();
            Articles feign = Feign.builder()
                    .addCapability(context.getBean("reknitFeignCapability", Capability.class))
                    .target(Articles.class, server.url(""));
            List<Supplier<?>> calls = List.of(
                    () -> rest.get()
                            .uri("/rest/{id}?key=s3cret", "s3cret")
                            .retrieve()
                            .toBodilessEntity(),
                    () -> rest.delete().uri("/s3cret").retrieve().toBodilessEntity(),
                    () -> web.get()
                            .uri(server.url("/502/web/{id}"), "s3cret")
                            .retrieve()
                            .toBodilessEntity()
                            .block(),
                    () -> Client.template(context)
                            .getForObject(server.url("/502/template/{id}"), String.class, "s3cret"),
                    () -> feign.get("s3cret"));
            calls.forEach(each -> assertThatThrownBy(each::get).hasMessageContaining("502"));
        }

        assertThat(log.getAll()).doesNotContain("s3cret").contains("request=DELETE");
        for (String each : List.of("rest", "web", "template", "feign")) {
            String request = ".* request=\"GET (/502)?/" + each + "/\\{id}\"";
            assertThat(log.getAll()).containsPattern("ATTEMPT_FAILED" + request).containsPattern("GAVE_UP" + request);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "true, reknit.http.mode=lenient, 1",
        "false, reknit.http.mode=lenient, 0",
        "true, reknit.cloud.stock.circuit-breaker.delay=1s, 0",
        "true, reknit.compatibility=resilience4j, 0"
    })
    void feignGetsABreakerWithoutSettings_startWarns(boolean enabled, String setting, int warnings) {
        String property = "spring.cloud.openfeign.circuitbreaker.enabled";
        List<Event> events = new CopyOnWriteArrayList<>();
        try (Reknit.Registration unused = Reknit.addListener(events::add)) {
            Application.start(ApplicationTest.WithFeign.class, "jdk", property + "=" + enabled, setting)
                    .close();
        }

        assertThat(events)
                .filteredOn(each -> each.eventCode() == SpringCode.SPRING_FEIGN_DEFAULT_BREAKER)
                .hasSize(warnings)
                .allMatch(each -> Events.values(each).toString().contains(property));
    }

    private static ApplicationContextRunner with(String settings) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(ReknitAutoConfiguration.class))
                .withPropertyValues(Stream.of(settings.split(" "))
                        .map("reknit.http."::concat)
                        .toArray(String[]::new));
    }
}
