package com.acme.http;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;

/** An application without annotations of Reknit, which is not woven. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
class Application {
    /**
     * Starts an application that guards its clients, and retries a PUT. Only requests to {@code localhost} have a time
     * limit that a busy machine could reach.
     */
    static ConfigurableApplicationContext guarded(Class<?> source, String library, String... properties) {
        List<String> all = new ArrayList<>(List.of(
                "reknit.http.enabled=true",
                "reknit.http.timeout.value=1m",
                "reknit.http.retry.delay=1ms",
                "reknit.http.retry.jitter=0",
                "reknit.http.retried-writes=idempotent",
                "reknit.http.servers.localhost.timeout.value=1s",
                "reknit.http.servers.localhost.retry.call-timeout=1s"));
        all.addAll(List.of(properties));
        return start(source, library, all.toArray(String[]::new));
    }

    /** Starts an application with a client library, under the names of Spring Boot 3 and 4. */
    static ConfigurableApplicationContext start(Class<?> source, String library, String... properties) {
        return new SpringApplicationBuilder(Application.class, source)
                .web(WebApplicationType.NONE)
                .properties(
                        "spring.main.banner-mode=off",
                        "spring.cloud.compatibility-verifier.enabled=false",
                        "logging.level.root=error",
                        "spring.http.client.factory=" + library,
                        "spring.http.clients.imperative.factory=" + library,
                        "spring.http.reactiveclient.connector=" + library,
                        "spring.http.clients.reactive.connector=" + library)
                .run(Stream.of(properties).map(each -> "--" + each).toArray(String[]::new));
    }
}
