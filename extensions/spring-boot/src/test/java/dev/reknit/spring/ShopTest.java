package dev.reknit.spring;

import static dev.reknit.runtime.Guard.policy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import dev.reknit.BreakerScope;
import dev.reknit.CircuitBreaker;
import dev.reknit.CircuitBreakerOpenException;
import dev.reknit.FailedCall;
import dev.reknit.Fallback;
import dev.reknit.FallbackHandler;
import dev.reknit.Idempotent;
import dev.reknit.Key;
import dev.reknit.Redundant;
import dev.reknit.Retry;
import dev.reknit.runtime.Guard;
import java.io.IOException;
import java.lang.ref.Reference;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.openfeign.EnableFeignClients;
import org.springframework.cloud.openfeign.FeignClient;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.dao.DataAccessException;
import org.springframework.data.annotation.Id;
import org.springframework.data.jdbc.repository.config.EnableJdbcRepositories;
import org.springframework.data.repository.CrudRepository;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.support.RestClientAdapter;
import org.springframework.web.service.annotation.GetExchange;
import org.springframework.web.service.invoker.HttpServiceProxyFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Tests the starter and its Actuator endpoints in one running application, which is configured by {@code shop.yml}.
 *
 * <p>That file sets four retries, which makes five attempts, unless a method has its own setting. The server
 * {@code neighbour} answers every request with the status 500. The word "geheim" stands for a secret.
 */
@Tag("integration")
class ShopTest {
    private static final HttpClient CLIENT = HttpClient.newHttpClient();

    private static ConfigurableApplicationContext shop;

    private static final AtomicInteger REQUESTS = new AtomicInteger();
    private static HttpServer neighbour;

    record Prices(Callable<String> server) {
        @Retry
        @CircuitBreaker(requestVolumeThreshold = 2)
        String fetch() throws Exception {
            return server.call();
        }
    }

    interface Exchange {
        @GetExchange("/price")
        @Retry
        @Fallback(fallbackMethod = "closed")
        String price();

        @GetExchange("/price")
        String plain();

        default String closed() {
            return "closed";
        }
    }

    @FeignClient(name = "feigned", url = "${neighbour}")
    public interface Feigned {
        default String indirectly() {
            return price();
        }

        @GetMapping("/price")
        @Retry
        @Fallback(fallbackMethod = "closed")
        String price();

        default String closed() {
            return "closed";
        }
    }

    record Article(@Id Long id) {}

    /** There is no such table. */
    @Retry
    interface Articles extends CrudRepository<Article, Long> {
        @Override
        @Fallback(fallbackMethod = "unknown")
        long count();

        default long unknown() {
            return -1;
        }
    }

    static class Tenants {
        @Redundant(from = "all")
        @Idempotent
        Runnable mirror;

        List<Runnable> all = List.of(new Mirror("https://shop:geheim@mirror"));

        @CircuitBreaker(scope = BreakerScope.KEY, requestVolumeThreshold = 1)
        void serve(@Key String customer) {
            mirror.run();
            throw new IllegalStateException(customer);
        }
    }

    record Mirror(String url) implements Runnable {
        @Override
        public void run() {}
    }

    /** Needs something that only Spring can give. */
    record Cached(String answer) implements FallbackHandler<String> {
        @Override
        public String handle(FailedCall call) {
            return answer;
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @EnableFeignClients(clients = Feigned.class)
    @EnableJdbcRepositories(considerNestedRepositories = true)
    static class Shop {
        @Bean
        @ConditionalOnMissingClass(HttpServicesTest.GROUPS)
        Exchange exchange(@Value("${neighbour}") String url) {
            return HttpServiceProxyFactory.builderFor(RestClientAdapter.create(RestClient.create(url)))
                    .build()
                    .createClient(Exchange.class);
        }

        @Bean
        Cached cached() {
            return new Cached("from the bean");
        }
    }

    @BeforeAll
    static void start() throws IOException {
        neighbour = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        neighbour.createContext("/", exchange -> {
            REQUESTS.incrementAndGet();
            exchange.sendResponseHeaders(500, -1);
            exchange.close();
        });
        neighbour.start();
        shop = SpringApplication.run(
                Shop.class,
                "--spring.config.name=shop",
                "--spring.main.sources=" + (HttpServicesTest.HAS_GROUPS ? "dev.reknit.spring.ImportedClients" : ""),
                "--neighbour=http://127.0.0.1:" + neighbour.getAddress().getPort());
    }

    @AfterAll
    static void stop() {
        shop.close();
        neighbour.stop(0);
    }

    private static HttpResponse<String> send(HttpRequest.Builder request, String path) throws Exception {
        String port = shop.getEnvironment().getProperty("local.server.port");
        return CLIENT.send(
                request.uri(URI.create("http://127.0.0.1:" + port + "/actuator/" + path))
                        .build(),
                BodyHandlers.ofString());
    }

    private static String get(String path) throws Exception {
        return send(HttpRequest.newBuilder(), path).body();
    }

    @Test
    void settingsOfTheFile_areThoseOfTheMethod() throws Exception {
        int[] attempts = new int[1];
        Prices prices = new Prices(() -> {
            attempts[0]++;
            throw new IOException("password=geheim");
        });

        assertThatThrownBy(prices::fetch).isInstanceOf(IOException.class);

        assertThat(attempts[0]).isEqualTo(5);
        assertThat(get("reknit"))
                .contains("{\"attribute\":\"maxRetries\",\"value\":\"4\",\"from\":"
                        + "\"reknit.overrides.retry.max-retries in shop.yml:6\"}");
        assertThat(get("reknitevents?code=GAVE_UP")).contains("GAVE_UP").doesNotContain("ATTEMPT_FAILED");
        assertThat(get("reknitevents?topic=retry&method=ShopTest$Prices.fetch"))
                .contains("\"code\":\"GAVE_UP\"", "\"failure\":\"java.io.IOException\"", "\"attempts\":5")
                .doesNotContain("geheim");
        assertThat(
                        get(
                                "metrics/ft.retry.retries.total?tag=method:dev.reknit.spring.ShopTest$Prices.fetch&tag=team:shop"))
                .contains("\"value\":4.0");
    }

    @Test
    void handlerOfFallback_isTheBean() {
        Guard guard = Guard.of(
                "answered",
                policy(Retry.class).with(Retry::maxRetries, 0),
                policy(Fallback.class).with(Fallback::value, Cached.class));

        String answer = guard.call(() -> {
            throw new IllegalStateException("busy");
        });

        assertThat(answer).isEqualTo("from the bean");
    }

    @Test
    void breakerIsOpen_applicationIsUp_andOnlyWhoMayActCanCloseIt() throws Exception {
        Guard guard = Guard.of("broken", policy(CircuitBreaker.class).with(CircuitBreaker::requestVolumeThreshold, 1));
        assertThatThrownBy(() -> guard.run(() -> {
            throw new IOException("busy");
        }));

        assertThat(get("health")).startsWith("{").containsPattern("openBreakers[^]]*ShopTest.broken");
        assertThat(send(HttpRequest.newBuilder(), "health").statusCode()).isEqualTo(200);
        assertThat(get("reknit/breakers/ShopTest.broken")).contains("\"state\":\"OPEN\"");
        HttpRequest.Builder reset = HttpRequest.newBuilder()
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString("{\"state\":\"RESET\"}"));
        assertThat(send(reset, "reknit/breakers/ShopTest.broken").statusCode()).isEqualTo(405);
        assertThat(get("reknit/breakers/ShopTest.broken")).contains("\"state\":\"OPEN\"");
    }

    private static int attempts(String name) {
        int[] attempts = new int[1];
        Guard guard = Guard.of(name, policy(Retry.class));
        assertThatThrownBy(() -> guard.run(() -> {
            attempts[0]++;
            throw new IOException("busy");
        }));
        return attempts[0];
    }

    private static void change(Map<String, Object> settings) {
        MutablePropertySources sources = shop.getEnvironment().getPropertySources();
        sources.remove("changed");
        sources.addFirst(new MapPropertySource("changed", settings));
        shop.publishEvent(new EnvironmentChangeEvent(settings.keySet()));
    }

    @Test
    void environmentIsRefreshed_settingsChangeAtOnce_unlessOneIsWrong() {
        assertThat(attempts("refreshed")).isEqualTo(5);
        try {
            change(Map.of("reknit.overrides.retry.max-retries", "1"));
            assertThat(attempts("refreshed")).isEqualTo(2);

            change(Map.of("reknit.overrides.retry.max-retries", "none"));
            assertThat(attempts("refreshed")).isEqualTo(2);
        } finally {
            change(Map.of());
        }
        assertThat(attempts("refreshed")).isEqualTo(5);
    }

    @Test
    void clientsOfHttpExchangeAndFeign_areGuarded() throws Exception {
        assertThat(shop.getBean(Exchange.class).price()).isEqualTo("closed");
        assertThat(REQUESTS.getAndSet(0)).isEqualTo(5);
        assertThat(shop.getBean(Feigned.class).indirectly()).isEqualTo("closed");
        assertThat(REQUESTS.getAndSet(0)).isEqualTo(5);
        assertThatThrownBy(shop.getBean(Exchange.class)::plain).hasMessageContaining("500");
        assertThat(REQUESTS).hasValue(1);
        assertThat(get("reknit/breakers")).as("Feign takes the factory").contains("CloudGuards.Feigned");
    }

    @Test
    void repository_isGuarded_alsoInWhatItInherits() throws Exception {
        Articles articles = shop.getBean(Articles.class);

        assertThat(articles.count()).isEqualTo(-1);
        assertThatThrownBy(() -> articles.findById(1L)).isInstanceOf(DataAccessException.class);

        assertThat(get("reknitevents?method=ShopTest$Articles.count")).contains("\"attempts\":5");
        assertThat(get("reknitevents?method=ShopTest$Articles.findById")).contains("\"attempts\":2");
    }

    @Test
    void circuitBreakersOfSpringCloud_haveTheirSettings_andOneState() {
        var blocking = shop.getBean(ReknitCircuitBreakerFactory.class).create("stock-service");
        var reactive = shop.getBean(ReknitReactiveCircuitBreakerFactory.class).create("stock-service");

        assertThat(blocking.<Object>run(() -> Integer.parseInt("busy"), failure -> failure))
                .isInstanceOf(NumberFormatException.class);
        assertThat(reactive.run(Mono.<Object>just(1), Mono::just).block())
                .isInstanceOf(CircuitBreakerOpenException.class);
        assertThat(reactive.run(Flux.<Object>just(1), Flux::just).blockLast())
                .isInstanceOf(CircuitBreakerOpenException.class);
    }

    @Test
    void idOfAFeignMethod_hasItsSettings() {
        AtomicInteger attempts = new AtomicInteger();

        shop.getBean(ReknitCircuitBreakerFactory.class)
                .create("Demo#get(String,int)")
                .run(() -> Integer.parseInt("busy " + attempts.incrementAndGet()), failure -> 0);

        assertThat(attempts).hasValue(2);
    }

    @Test
    void keysAndNamesOfInstances_areHiddenUnlessAskedFor() throws Exception {
        Tenants tenants = new Tenants();
        assertThatThrownBy(() -> tenants.serve("<b>geheim</b>")).isInstanceOf(IllegalStateException.class);

        for (String each : List.of("reknit", "reknitevents", "health", "prometheus")) {
            assertThat(get(each)).as(each).contains("Tenants.serve").doesNotContain("geheim");
        }
        assertThat(send(HttpRequest.newBuilder().header("Accept", "text/html, */*;q=0.8"), "reknitevents")
                        .headers()
                        .firstValue("Content-Type"))
                .get()
                .asString()
                .contains("json");
        assertThat(new ReknitEndpoint(anybody -> true).program(SecurityContext.NONE))
                .asString()
                .contains("#" + Integer.toHexString("<b>geheim</b>".hashCode()), "Mirror#0")
                .doesNotContain("geheim");
        Reference.reachabilityFence(tenants);
    }
}
