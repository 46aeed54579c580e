package com.acme.http;

import static com.acme.http.ScriptedServer.reply;
import static com.acme.http.ScriptedServer.work;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.http.HttpMethod.POST;

import dev.reknit.Retry;
import dev.reknit.runtime.Guard;
import feign.FeignException;
import feign.RetryableException;
import io.netty.handler.timeout.ReadTimeoutHandler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.http.client.HttpComponentsClientHttpRequestFactory;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.http.client.reactive.ReactorClientHttpConnector;
import org.springframework.mock.http.client.MockClientHttpResponse;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Mono;
import reactor.netty.http.client.HttpClient;

/** Runs the same programs without the guard and in lenient mode. All run at once, each with its own server. */
@Tag("integration")
@Timeout(value = 10, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@SuppressWarnings("removal")
class LenientDifferentialTest {
    /** Longer than an attempt may take in strict mode, or than the whole call. */
    private static final long SLOW_MILLIS = Boolean.getBoolean("reknit.slow") ? 31_000 : 5_500;

    private static final Duration MAX_WAIT = Duration.ofMinutes(5);

    private static final ScriptedServer.Script FAST = (exchange, number) -> reply(exchange, 200, "ok");

    private static final ScriptedServer.Script SLOW = (exchange, number) -> {
        work(SLOW_MILLIS);
        reply(exchange, 200, "ok");
    };

    private static final ScriptedServer.Script QUIET = (exchange, number) -> {
        exchange.getResponseHeaders()
                .set("Content-Type", "text/" + exchange.getRequestURI().getQuery());
        exchange.sendResponseHeaders(200, 0);
        exchange.getResponseBody().write("data:o".getBytes(UTF_8));
        exchange.getResponseBody().flush();
        work(SLOW_MILLIS);
        exchange.getResponseBody().write("k\n\n".getBytes(UTF_8));
    };

    private final ExecutorService threads = Executors.newCachedThreadPool();

    @Test
    void whateverSucceedsWithoutTheGuard_hasTheSameResult_andIsSentOnce() throws Exception {
        Deque<ConfigurableApplicationContext> contexts = new ArrayDeque<>();
        Programs plain = new Programs();
        Programs lenient = new Programs();
        try {
            for (Programs each : List.of(plain, lenient)) {
                for (String library : List.of("jdk", "http-components", "reactor")) {
                    contexts.push(Application.start(
                            ApplicationTest.WithFeign.class,
                            library,
                            each == plain ? "reknit.http.enabled=false" : "reknit.http.mode=lenient"));
                    each.addLibrary(library, contexts.getFirst());
                }
                each.addTimeouts(contexts.getFirst());
                each.addFeign(contexts.getFirst());
                contexts.push(Application.start(
                        ApplicationTest.WithFeign.class,
                        "jdk",
                        each == plain ? "reknit.http.enabled=false" : "reknit.http.mode=lenient",
                        "reknit.configs.default.timeout.value=1s",
                        "reknit.configs.default.retry.call-timeout=1s",
                        "spring.http.clients.read-timeout=5m",
                        "spring.http.client.read-timeout=5m",
                        "spring.http.reactiveclient.read-timeout=5m",
                        "spring.cloud.openfeign.client.config.default.read-timeout=60000"));
                Client.all(contexts.getFirst()).forEach(client -> each.addSlowPost("properties", client));
                each.addSlowPost("properties", feign(contexts.getFirst()));
            }

            Map<String, String> expected = plain.run();
            assertThat(lenient.run()).containsExactlyEntriesOf(expected);
            try (StubServer server = new StubServer()) {
                assertThat(feign(contexts.getFirst()).get(server.url("/third")))
                        .as("is guarded")
                        .isEqualTo("ok");
            }
        } finally {
            contexts.forEach(ConfigurableApplicationContext::close);
            threads.shutdownNow();
        }
    }

    private static Client feign(ConfigurableApplicationContext context) {
        ApplicationTest.Stock stock = context.getBean(ApplicationTest.Stock.class);
        return new Client(
                "feign",
                FeignException.class,
                RetryableException.class,
                (method, url, body, attributes) -> body == null ? stock.get(url) : stock.post(url, (String) body));
    }

    private final class Programs {
        private final Map<String, Callable<String>> programs = new TreeMap<>();

        Map<String, String> run() throws InterruptedException {
            Map<String, Future<String>> running = new TreeMap<>();
            programs.forEach((name, program) -> running.put(name, threads.submit(program)));
            Map<String, String> results = new TreeMap<>();
            for (Map.Entry<String, Future<String>> each : running.entrySet()) {
                try {
                    results.put(each.getKey(), each.getValue().get());
                } catch (ExecutionException failed) {
                    throw new AssertionError(each.getKey(), failed);
                }
            }
            return results;
        }

        void addLibrary(String library, ConfigurableApplicationContext context) {
            Client.all(context).forEach(client -> addClient(library, client));
            Client reading = Client.of(
                    "reading",
                    rest(context)
                            .requestInterceptor((request, body, next) -> {
                                try (ClientHttpResponse response = next.execute(request, body)) {
                                    return new MockClientHttpResponse(
                                            response.getBody().readAllBytes(), response.getStatusCode());
                                }
                            })
                            .build());
            add(library + " reading interceptor", QUIET, url -> reading.get(url + "?plain"));
            Mono<Long> wait = Mono.delay(Duration.ofMillis(SLOW_MILLIS));
            add(
                    library + " waiting interceptor",
                    FAST,
                    Client.of(
                            "rest",
                            rest(context)
                                    .requestInterceptor((request, body, next) -> {
                                        wait.block();
                                        return next.execute(request, body);
                                    })
                                    .build())::get);
            add(
                    library + " waiting filter",
                    FAST,
                    Client.of(
                            "web",
                            web(context)
                                    .filter((request, next) -> wait.then(next.exchange(request)))
                                    .build())::get);

            Client client = Client.of("rest", rest(context).build());
            Guard caller = Guard.of("caller", Guard.policy(Retry.class).with(Retry::maxDuration, 1_000L));
            add(library + " maxDuration of the caller", SLOW, url -> caller.call(() -> client.get(url)));
            if (library.equals("http-components")) {
                add(
                        "Apache repeats a POST",
                        (exchange, number) -> reply(exchange, number == 1 ? 429 : 200, "ok"),
                        url -> client.send(POST, url, "order"));
            }
        }

        void addFeign(ConfigurableApplicationContext context) {
            addClient("default", feign(context));
        }

        private void addClient(String library, Client client) {
            String name = library + " " + client.name();
            addSlowPost(library, client);
            add(name + " long poll", SLOW, client::get);
            add(name + " quiet body", QUIET, url -> client.get(url + "?plain"));
            add(name + " quiet events", QUIET, url -> client.get(url + "?event-stream"));
            Semaphore workers = new Semaphore(5);
            add(
                    name + " burst",
                    (exchange, number) -> {
                        workers.acquire();
                        work(SLOW_MILLIS / 3);
                        workers.release();
                        reply(exchange, 200, "ok");
                    },
                    url -> {
                        Client.together(
                                Collections.nCopies(15, client),
                                each -> assertThat(each.get(url)).isEqualTo("ok"));
                        return "ok";
                    });
            add(
                    name + " failing route",
                    (exchange, number) ->
                            reply(exchange, exchange.getRequestURI().getPath().equals("/bad") ? 500 : 200, "ok"),
                    url -> {
                        for (int i = 0; i < 105; i++) {
                            assertThatThrownBy(() -> client.send(POST, url + "bad", "order"))
                                    .isInstanceOf(client.ofStatus());
                        }
                        return client.send(POST, url, "order");
                    });
        }

        void addTimeouts(ConfigurableApplicationContext context) {
            JdkClientHttpRequestFactory jdk = new JdkClientHttpRequestFactory();
            jdk.setReadTimeout(MAX_WAIT);
            SimpleClientHttpRequestFactory simple = new SimpleClientHttpRequestFactory();
            simple.setReadTimeout(MAX_WAIT);
            HttpComponentsClientHttpRequestFactory apache = new HttpComponentsClientHttpRequestFactory();
            apache.setReadTimeout(MAX_WAIT);
            for (ClientHttpRequestFactory each : List.of(jdk, simple, apache)) {
                addSlowPost(
                        each.getClass().getSimpleName(),
                        Client.of("rest", rest(context).requestFactory(each).build()));
            }
            Map.of(
                            "responseTimeout", HttpClient.create().responseTimeout(MAX_WAIT),
                            "handler",
                                    HttpClient.create()
                                            .doOnConnected(each -> each.addHandlerLast(new ReadTimeoutHandler(300))))
                    .forEach((name, netty) -> addSlowPost(
                            name,
                            Client.of(
                                    "web",
                                    web(context)
                                            .clientConnector(new ReactorClientHttpConnector(netty))
                                            .build())));
            WebClient web = web(context).build();
            add(
                    "Mono.timeout",
                    SLOW,
                    url -> web.post()
                            .uri(url)
                            .retrieve()
                            .bodyToMono(String.class)
                            .timeout(MAX_WAIT)
                            .block());
        }

        void addSlowPost(String name, Client client) {
            add(name + " " + client.name() + " slow answer", SLOW, url -> client.send(POST, url, "order"));
        }

        private void add(String name, ScriptedServer.Script script, UnaryOperator<String> program) {
            programs.put(name, () -> {
                try (ScriptedServer server = new ScriptedServer(script)) {
                    return program.apply(server.url()) + " after " + server.requests() + " requests";
                }
            });
        }
    }

    private static RestClient.Builder rest(ConfigurableApplicationContext context) {
        return context.getBean(RestClient.Builder.class);
    }

    private static WebClient.Builder web(ConfigurableApplicationContext context) {
        return context.getBean(WebClient.Builder.class);
    }
}
