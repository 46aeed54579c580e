package com.acme.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.client.WebClient;

/** The read timeout of a Spring Boot HTTP client, here one hour, determines the deadline of each attempt. */
@Tag("integration")
class ClientTimeoutsTest {
    @ParameterizedTest
    @ValueSource(strings = {"jdk", "http-components", "reactor"})
    void clientHasAReadTimeout_attemptMayTakeThatLong(String library) {
        List<Duration> deadlines = new ArrayList<>();
        try (StubServer server = new StubServer();
                ConfigurableApplicationContext context = Application.start(
                        Application.class,
                        library,
                        "reknit.http.enabled=true",
                        "spring.http.clients.read-timeout=1h",
                        "spring.http.client.read-timeout=1h",
                        "spring.http.reactiveclient.read-timeout=1h")) {
            RestClient rest = context.getBean(RestClient.Builder.class)
                    .requestInterceptor((request, body, next) -> {
                        deadlines.add(Deadline.remaining().orElseThrow());
                        return next.execute(request, body);
                    })
                    .build();
            WebClient web = context.getBean(WebClient.Builder.class)
                    .filter((request, next) -> {
                        deadlines.add(Deadline.remaining().orElseThrow());
                        return next.exchange(request);
                    })
                    .build();

            Client.of("rest", rest).get(server.url("/200"));
            Client.of("web", web).get(server.url("/200"));
        }

        assertThat(deadlines)
                .extracting(each -> Math.round(each.toMinutes() / 60.0))
                .containsExactly(1L, 1L);
    }
}
