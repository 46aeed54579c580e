package com.acme.http;

import static com.acme.http.ScriptedServer.reply;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.reknit.launcher.SlowExcept;
import dev.reknit.spring.internal.http.ClientInternals;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.ReactiveHttpOutputMessage;
import org.springframework.http.client.InterceptingClientHttpRequestFactory;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.BodyInserter;
import org.springframework.web.reactive.function.BodyInserters;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Derived clients and replaced bodies are retried, also on a JVM whose final fields the guard leaves alone. */
@Tag("integration")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@SuppressWarnings("removal")
class DerivedRetriesTest {
    private static final String FLAG = "writesFinalFields";

    private final SoftAssertions softly = new SoftAssertions();
    private final AtomicInteger passes = new AtomicInteger();

    record Text(String value) implements BodyInserter<String, ReactiveHttpOutputMessage> {
        @Override
        public Mono<Void> insert(ReactiveHttpOutputMessage message, Context context) {
            return BodyInserters.fromValue(value).insert(message, context);
        }
    }

    @ParameterizedTest
    @CsvSource({"jdk,false", "reactor,false", "http-components,false", "jdk,true"})
    @SlowExcept({2, 4})
    void retries_passInterceptorsAndFilters(String library, boolean keepsFinalFields) throws IOException {
        if (keepsFinalFields) {
            Object original = ReflectionTestUtils.getField(ClientInternals.class, FLAG);
            ReflectionTestUtils.setField(ClientInternals.class, FLAG, false);
            try {
                run(library);
            } finally {
                ReflectionTestUtils.setField(ClientInternals.class, FLAG, original);
            }
        } else {
            run(library);
        }
    }

    private void run(String library) throws IOException {
        try (ConfigurableApplicationContext context = Application.start(
                Application.class,
                library,
                "reknit.http.mode=strict",
                "reknit.http.timeout.value=0",
                "reknit.http.retried-writes=idempotent",
                "reknit.http.renewed-headers=:body",
                "reknit.http.retry.delay=1ms",
                "reknit.http.retry.jitter=0")) {
            derive(Client.template(context));
            replaceBodies(context.getBean(WebClient.Builder.class).build());
        }
        softly.assertAll();
    }

    private void derive(RestTemplate template) throws IOException {
        template.getInterceptors().add((request, body, next) -> {
            passes.incrementAndGet();
            return next.execute(request, body);
        });
        check("template", "ok [, ]", url -> template.getForObject(url, String.class));
        RestTemplate borrower = new RestTemplate(template.getRequestFactory());
        check("borrowed factory", "ok [, ]", url -> borrower.getForObject(url, String.class));
        RestClient rest = RestClient.builder(template)
                .requestFactory(new JdkClientHttpRequestFactory())
                .build();
        check(
                "other factory",
                "ok [, ]",
                url -> rest.get().uri(url).exchange((request, response) -> response.bodyTo(String.class)));

        template.setRequestFactory(((InterceptingClientHttpRequestFactory) template.getRequestFactory()).getDelegate());
        check("factory set again", "ok [, ]", url -> template.getForObject(url, String.class));

        assertThat(template.getInterceptors()).hasSize(1);
        rest.mutate().requestInterceptors(all -> assertThat(all).hasSize(1));
    }

    private void replaceBodies(WebClient web) throws IOException {
        check(
                "wrapped inserter",
                "ok [v1, v1]",
                put(
                        web,
                        request -> ClientRequest.from(request)
                                .body((message, context) -> request.body().insert(message, context))));
        Flux<String> whole = Flux.just("v", "2");
        check(
                "repeatable",
                "ok [v2, v2]",
                put(web, request -> ClientRequest.from(request).body(whole, String.class)));
        Flux<String> joined = Flux.defer(() -> passes.get() == 1 ? whole : Flux.just("v2"));
        check(
                "other chunks",
                "ok [v2, v2]",
                put(web, request -> ClientRequest.from(request).body(joined, String.class)));
        check(
                "value",
                "ok [1, 2]",
                put(web, request -> ClientRequest.from(request).body(new Text("" + passes))));
        Flux<Integer> numbers = Flux.just(1, 2);
        check(
                "flushed",
                "ok [1\n2\n, 1\n2\n]",
                put(
                        web,
                        request -> ClientRequest.from(request)
                                .header("Content-Type", "application/x-ndjson")
                                .body(numbers, Integer.class)));
        for (String again : List.of("v3", "v23", "v")) {
            Flux<String> renewed = Flux.defer(() -> passes.get() == 1 ? whole : Flux.just(again));
            check(
                    "then " + again,
                    "ok [v2, " + again + "]",
                    put(web, request -> ClientRequest.from(request).body(renewed, String.class)));
        }
    }

    private Function<String, String> put(WebClient web, Function<ClientRequest, ClientRequest.Builder> edit) {
        WebClient derived = web.mutate()
                .filter((request, next) -> {
                    passes.incrementAndGet();
                    return next.exchange(edit.apply(request).build());
                })
                .build();
        return url -> derived.put()
                .uri(url)
                .body(new Text("v1"))
                .exchangeToMono(response -> response.bodyToMono(String.class))
                .block();
    }

    /** Calls a server that fails once. Expects the caller's answer, followed by the complete request bodies. */
    private void check(String name, String expected, Function<String, String> call) throws IOException {
        List<String> bodies = new CopyOnWriteArrayList<>();
        passes.set(0);
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/", exchange -> {
            bodies.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            reply(exchange, bodies.size() == 1 ? 502 : 200, bodies.size() == 1 ? "down" : "ok");
            exchange.close();
        });
        server.start();
        try {
            String url = "http://127.0.0.1:" + server.getAddress().getPort() + "/";
            softly.assertThat(call.apply(url) + " " + bodies).as(name).isEqualTo(expected);
            softly.assertThat(passes).as(name).hasValue(2);
        } finally {
            server.stop(0);
        }
    }
}
