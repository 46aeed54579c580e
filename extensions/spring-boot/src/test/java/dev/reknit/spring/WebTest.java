package dev.reknit.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import dev.reknit.CircuitBreaker;
import dev.reknit.RateLimit;
import dev.reknit.RateLimitException;
import dev.reknit.Timeout;
import dev.reknit.TimeoutException;
import dev.reknit.TimeoutMode;
import dev.reknit.runtime.Reknit;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.i18n.LocaleContextHolder;
import org.springframework.samples.clinic.Visits;
import org.springframework.security.authentication.TestingAuthenticationToken;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.context.annotation.RequestScope;

/** Applications behind real servers. */
@ExtendWith(OutputCaptureExtension.class)
@org.junit.jupiter.api.Timeout(180)
@Tag("integration")
class WebTest {
    private final HttpClient client = HttpClient.newHttpClient();
    private ConfigurableApplicationContext context;

    static class Rejecting {
        @GetMapping("/limited")
        @RateLimit(value = 1, window = 10, windowUnit = ChronoUnit.MINUTES)
        String limited() {
            return "ok";
        }

        @GetMapping("/broken")
        @CircuitBreaker(requestVolumeThreshold = 1, delay = 600_000)
        CompletableFuture<String> broken() {
            return CompletableFuture.failedFuture(new ArithmeticException());
        }

        @ExceptionHandler(ArithmeticException.class)
        @GetMapping("/spare")
        String spare() {
            return "spare";
        }
    }

    @RestController
    static class Handling {
        @GetMapping("/handled")
        String handled() {
            throw new RateLimitException("limited", Duration.ofSeconds(1));
        }

        @ExceptionHandler(RateLimitException.class)
        String own() {
            return "own";
        }
    }

    @RequestScope
    static class Customer {
        private String name;

        String swap(String next) {
            String before = name;
            name = next;
            return before;
        }
    }

    @RestController
    @EnableAutoConfiguration
    @Import({Customer.class, Handling.class})
    static class Servlet extends Rejecting {
        @Autowired
        Customer customer;

        @GetMapping("/request")
        String request() {
            customer.swap("ann");
            SecurityContextHolder.getContext().setAuthentication(new TestingAuthenticationToken("bob", ""));
            return elsewhere();
        }

        @Timeout(value = 60_000, mode = TimeoutMode.ABANDON)
        String elsewhere() {
            return customer.swap("") + " " + LocaleContextHolder.getLocale() + " "
                    + SecurityContextHolder.getContext().getAuthentication().getName();
        }

        @Bean
        Visits visits() {
            return (Visits) Proxy.newProxyInstance(
                    getClass().getClassLoader(),
                    new Class<?>[] {Visits.class},
                    (proxy, method, arguments) ->
                            method.getName().equals("count") ? 1 : method.invoke(this, arguments));
        }
    }

    @RestController
    @EnableAutoConfiguration
    @Import(Handling.class)
    static class Gateway extends Rejecting {}

    @AfterEach
    void stop() {
        context.close();
        // Breakers outlive the context, and would take the next application down.
        Reknit.circuitBreakers().all().stream()
                .filter(each -> each.name().contains("WebTest"))
                .forEach(each -> each.reset());
    }

    @Test
    void servletApplication_mapsRejectionsPropagatesContextAndServesActuatorEndpoints(CapturedOutput output)
            throws Exception {
        start(
                Servlet.class,
                "spring.cloud.gateway.server.webflux.enabled=false",
                "spring.cloud.gateway.enabled=false",
                "reknit.health.breakers=WebTest$Rejecting.broken",
                "reknit.cloud.slow.timeout.value=20ms");
        assertThat(get("/actuator/health").statusCode()).isEqualTo(200);
        assertRejections();
        assertThat(output).doesNotContain(" ERROR ");
        assertThat(get("/request").body()).isEqualTo("ann fi bob");
        assertThat(get("/actuator/health").body()).contains("DOWN", "Rejecting.broken");
        assertThat(get("/actuator/prometheus").body())
                .containsPattern("ft_ratelimit_calls_total.*Servlet.limited.*rejected.* 1");
        assertThat(get("/actuator/reknit").body()).contains("limited()");

        Visits visits = context.getBean(Visits.class);
        visits.count();
        assertThatThrownBy(visits::count).isInstanceOf(RateLimitException.class);

        CompletableFuture<Object> uninterruptible = new CompletableFuture<>();
        assertThat(context.getBean(ReknitCircuitBreakerFactory.class)
                        .create("slow")
                        .run(uninterruptible::join, failure -> failure))
                .isInstanceOf(TimeoutException.class);
        uninterruptible.complete("");
    }

    /** A route whose backend never answers times out, and is then rejected; a route with a fallback gets that. */
    @Test
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    void gateway() throws Exception {
        HttpServer silent = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        silent.createContext("/", exchange -> {});
        silent.start();
        try {
            start(
                    Gateway.class,
                    "spring.config.name=gateway",
                    "backend=http://127.0.0.1:" + silent.getAddress().getPort());
            assertRejections();
            assertThat(get("/stock").statusCode()).isEqualTo(504);
            assertRejected("/stock", 503);
            assertThat(get("/backed").body()).isEqualTo("spare");
        } finally {
            silent.stop(0);
        }
    }

    private void assertRejections() throws Exception {
        assertThat(get("/limited").body()).isEqualTo("ok");
        assertRejected("/limited", 429);
        assertThat(get("/broken").body()).isEqualTo("spare");
        assertRejected("/broken", 503);
        assertThat(get("/handled").body()).isEqualTo("own");
    }

    private void assertRejected(String path, int status) throws Exception {
        HttpResponse<String> response = get(path);
        assertThat(response.statusCode()).isEqualTo(status);
        assertThat(response.headers().firstValueAsLong("Retry-After").orElse(0)).isBetween(500L, 600L);
    }

    private void start(Class<?> application, String... settings) {
        context = new SpringApplicationBuilder(application)
                .properties(settings)
                .properties(
                        // Spring Security is present only for methods.
                        "spring.autoconfigure.exclude[0]=org.springframework.boot.autoconfigure.security.servlet.SecurityAutoConfiguration",
                        "spring.autoconfigure.exclude[1]=org.springframework.boot.actuate.autoconfigure.security.servlet.ManagementWebSecurityAutoConfiguration",
                        "server.port=0",
                        "server.address=127.0.0.1",
                        "server.shutdown=immediate",
                        "spring.main.lazy-initialization=true",
                        "management.endpoints.web.exposure.include=health,prometheus,reknit",
                        "management.endpoint.health.show-details=always")
                .run();
    }

    private HttpResponse<String> get(String path) throws Exception {
        URI uri = URI.create("http://127.0.0.1:" + context.getEnvironment().getProperty("local.server.port") + path);
        return client.send(
                HttpRequest.newBuilder(uri).header("Accept-Language", "fi").build(),
                HttpResponse.BodyHandlers.ofString());
    }
}
