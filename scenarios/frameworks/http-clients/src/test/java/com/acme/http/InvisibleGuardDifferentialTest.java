package com.acme.http;

import static com.acme.http.ScriptedServer.reply;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.http.HttpMethod.PUT;

import dev.reknit.launcher.SlowExcept;
import dev.reknit.spring.ReknitHttp;
import feign.Capability;
import feign.Feign;
import feign.FeignException;
import feign.Headers;
import feign.Request.Options;
import feign.RequestLine;
import feign.Retryer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.cloud.client.loadbalancer.reactive.LoadBalancedExchangeFilterFunction;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.core.io.Resource;
import org.springframework.http.ReactiveHttpOutputMessage;
import org.springframework.http.client.AbstractClientHttpRequestFactoryWrapper;
import org.springframework.http.client.BufferingClientHttpRequestFactory;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.http.client.HttpComponentsClientHttpRequestFactory;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.http.client.reactive.ClientHttpRequest;
import org.springframework.http.client.reactive.JdkClientHttpConnector;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestClientResponseException;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.BodyInserter;
import org.springframework.web.reactive.function.BodyInserters;
import org.springframework.web.reactive.function.BodyInserters.FormInserter;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.ExchangeFilterFunction;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.reactive.function.client.WebClientResponseException;
import reactor.core.publisher.Flux;

/** Runs programs that look into their clients, or that a retry could harm, without the guard and in both modes. */
@Tag("integration")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@SuppressWarnings({"removal", "unchecked"})
class InvisibleGuardDifferentialTest {
    private static final ThreadLocal<String> TENANT = new ThreadLocal<>();

    interface Stock {
        @RequestLine("PUT")
        @Headers("If-Match: 1")
        String put(String body);
    }

    private final Map<String, Object> results = new TreeMap<>();
    private ApplicationContext context;
    private boolean guarded;

    @ParameterizedTest
    @ValueSource(strings = {"jdk", "http-components", "reactor"})
    @SlowExcept(3)
    void programs_haveTheSameResults(String library) throws IOException {
        Map<String, Object> expected = run(library, "enabled=false");

        assertThat(run(library, "mode=lenient")).containsExactlyEntriesOf(expected);
        assertThat(run(library, "mode=strict", "timeout.value=1m")).containsExactlyEntriesOf(expected);
    }

    private Map<String, Object> run(String library, String... settings) throws IOException {
        String[] properties = Stream.concat(
                        Stream.of(settings),
                        Stream.of("retry.delay=1ms", "retry.jitter=0", "retried-writes=idempotent"))
                .map("reknit.http."::concat)
                .toArray(String[]::new);
        results.clear();
        guarded = !settings[0].equals("enabled=false");
        try (ConfigurableApplicationContext started = Application.start(Application.class, library, properties);
                StubServer server = new StubServer()) {
            context = started;
            editLists(server);
            useOwnFactories(server);
            inspectBodies(server);
            sendBodiesOnce(server);
            balance();
            writeConditionally();
        }
        return new TreeMap<>(results);
    }

    private void editLists(StubServer server) {
        String url = server.url("/200/lists");
        RestTemplate template = Client.template(context);
        for (String each : List.of("stock", "mail")) {
            template.getInterceptors().add(login(each));
            template.getForObject(url, String.class);
            results.put("interceptors with " + each, template.getInterceptors().size());
            template.getInterceptors().remove(0);
        }
        RestClient rest = rest().requestInterceptor(login("stock")).build();
        WebClient web = web().filter(header("stock")).build();
        List<Client> derived = List.of(
                Client.of(
                        "rest",
                        rest.mutate()
                                .requestInterceptors(all -> all.set(0, login("mail")))
                                .build()),
                Client.of(
                        "web",
                        web.mutate().filters(all -> all.set(0, header("mail"))).build()),
                Client.of(
                        "last",
                        web.mutate().filters(all -> all.remove(all.size() - 1)).build()));
        for (Client each : derived) {
            each.get(url);
            if (guarded) {
                assertThat(each.get(server.url(each.path("third")))).isEqualTo("ok");
            }
        }
        results.put(
                "logins",
                server.requests("/200/lists").stream()
                        .map(each -> "" + each.get("Login"))
                        .toList());
        for (Client each : Client.all(context)) {
            each.get(server.url(each.path("200")));
            for (Object body : List.of("text", Map.of("a", 1))) {
                each.send(PUT, server.url(each.path("200")), body);
            }
            results.put(
                    "headers of " + each.name(),
                    server.requests(each.path("200")).stream()
                            .map(headers -> new TreeMap<>(headers).toString().replace(server.name(), ""))
                            .toList());
        }
    }

    private void useOwnFactories(StubServer server) {
        SimpleClientHttpRequestFactory simple = new SimpleClientHttpRequestFactory() {};
        RestTemplate template = guard(new RestTemplate(simple));

        RestTemplate buffering = guard(new RestTemplate(new BufferingClientHttpRequestFactory(simple)));

        if (guarded) {
            assertThat(((AbstractClientHttpRequestFactoryWrapper) template.getRequestFactory()).getDelegate())
                    .isSameAs(simple);
            assertThat(template.getForObject(server.url("/third/cast"), String.class))
                    .isEqualTo("ok");
            assertThat(buffering.getForObject(server.url("/third/buffered"), String.class))
                    .isEqualTo("ok");
        }
    }

    private void inspectBodies(StubServer server) {
        ExchangeFilterFunction audience = (request, next) -> next.exchange(ClientRequest.from(request)
                .body(((FormInserter<String>) request.body()).with("audience", "stock"))
                .build());
        // The server returns the body from the third request on, which the guard reaches by its retries.
        for (int i = 0; i < (guarded ? 1 : 3); i++) {
            results.put(
                    "form",
                    put(web().filter(audience), server.url("/third/form"), BodyInserters.fromFormData("a", "1")));
        }
        AtomicInteger nonces = new AtomicInteger();
        ExchangeFilterFunction nonce = (request, next) -> {
            ((FormInserter<String>) request.body()).with("nonce", "" + nonces.incrementAndGet());
            return next.exchange(request);
        };
        put(web().filter(nonce), server.url("/502/nonce"), BodyInserters.fromFormData("a", "1"));
        results.put("nonces sent", server.requests("/502/nonce").size());
        assertThat(results).containsEntry("form", "oka=1&audience=stock");
        assertThat(put(web().filter(audience), server.url("/third/form"), BodyInserters.fromMultipartData("a", "1")))
                .containsOnlyOnce("audience");
    }

    private void sendBodiesOnce(StubServer server) {
        ExchangeFilterFunction wrapping = (request, next) -> next.exchange(ClientRequest.from(request)
                .body((message, inserting) -> request.body().insert(message, inserting))
                .build());
        results.put("stream", put(web().filter(wrapping), server.url("/502/once"), once(Flux.never())));
        results.put("streams sent", server.requests("/502/once").size());
        BodyInserter<?, ReactiveHttpOutputMessage> ofFilter = once(Flux.empty());
        results.put(
                "stream of a filter",
                put(
                        web().filter(edit(request -> request.body(ofFilter))),
                        server.url("/502/filter"),
                        BodyInserters.empty()));

        InputStream stream = new ByteArrayInputStream(new byte[2 << 20]);
        Resource file = new ByteArrayResource(new byte[2 << 20]) {
            @Override
            public InputStream getInputStream() {
                return stream;
            }
        };
        Client apache = Client.of(
                "rest",
                rest().requestFactory(new HttpComponentsClientHttpRequestFactory())
                        .build());
        assertThatThrownBy(() -> apache.send(PUT, server.url("/502/file"), file))
                .hasMessageContaining(guarded ? "InputStreamResource" : "502");
    }

    /** Returns a body that can be read only once. */
    private static BodyInserter<?, ReactiveHttpOutputMessage> once(Flux<String> afterwards) {
        AtomicInteger readings = new AtomicInteger();
        return BodyInserters.fromPublisher(
                Flux.defer(() -> readings.incrementAndGet() == 1 ? Flux.just("v1") : afterwards), String.class);
    }

    private void balance() throws IOException {
        try (ScriptedServer down = new ScriptedServer((exchange, number) -> reply(exchange, 502, "down"));
                ScriptedServer up = new ScriptedServer((exchange, number) ->
                        reply(exchange, 200, "" + exchange.getRequestHeaders().get("Login")))) {
            Map<String, ExchangeFilterFunction> credentials = Map.of(
                    "header", header("secret"),
                    "cookie", edit(request -> request.cookie("login", "secret")),
                    "field",
                            (request, next) -> {
                                ((FormInserter<String>) request.body()).with("login", "secret");
                                return next.exchange(request);
                            });
            credentials.forEach((name, credential) -> results.put(
                    "credential in a " + name,
                    put(
                            web().filter(balancer(down, up))
                                    .filter((request, next) ->
                                            down.url().equals(request.url().toString())
                                                    ? credential.filter(request, next)
                                                    : next.exchange(request)),
                            down.url(),
                            BodyInserters.fromFormData("a", "1"))));
            assertThat(up.requests()).isZero();

            ExchangeFilterFunction tenant =
                    edit(request -> Stream.ofNullable(TENANT.get()).forEach(each -> request.header("Login", each)));
            TENANT.set("acme");
            assertThat(put(web().filter(tenant).filter(balancer(down, up)), down.url(), BodyInserters.fromValue("v1")))
                    .isEqualTo(guarded ? "[acme]" : "502 down");
        } finally {
            TENANT.remove();
        }
    }

    private static LoadBalancedExchangeFilterFunction balancer(ScriptedServer first, ScriptedServer next) {
        AtomicInteger turn = new AtomicInteger();
        return edit(request -> request.url(URI.create((turn.getAndIncrement() == 0 ? first : next).url())))::filter;
    }

    private void writeConditionally() throws IOException {
        List<Client> clients = new ArrayList<>(Client.all(context));
        Feign.Builder feign = Feign.builder().retryer(Retryer.NEVER_RETRY);
        context.getBeanProvider(Capability.class).forEach(feign::addCapability);
        clients.add(new Client(
                "feign",
                null,
                null,
                (method, url, body, attributes) ->
                        feign.target(Stock.class, url.toString()).put("v1")));
        clients.add(Client.of(
                "throwing interceptor",
                rest().requestInterceptor((request, body, next) -> {
                            throw new IllegalStateException(
                                    "" + next.execute(request, body).getStatusCode());
                        })
                        .build()));
        clients.add(Client.of(
                "throwing filter",
                web().filter((request, next) -> next.exchange(request).flatMap(response -> response.createError()))
                        .build()));
        for (Client each : clients) {
            results.put("executed write of " + each.name(), write(each, 502, 500, 412));
            results.put("conflict of " + each.name(), write(each, 412));
            if (guarded) {
                assertThat(write(each, 408, 412)).as(each.name()).startsWith("412");
                assertThat(write(each, 502, 200)).as(each.name()).matches("answer 2|200 .*");
            }
        }
        if (guarded) {
            try (StubServer stalling = new StubServer()) {
                Stock patient = feign.options(new Options(Duration.ZERO, Duration.ZERO, true))
                        .target(Stock.class, stalling.url("/half-503"));
                assertThat(patient.put("v1")).isEqualTo("ok");
            }
        }
        // The JDK's client does not repeat a write by itself when the connection closes.
        for (Client each : List.of(
                Client.of(
                        "rest",
                        rest().requestFactory(new JdkClientHttpRequestFactory()).build()),
                Client.of(
                        "web",
                        web().clientConnector(new JdkClientHttpConnector()).build()))) {
            assertThatThrownBy(() -> write(each, 0, 412)).isInstanceOf(each.ofTransport());
        }
    }

    /** Sends a PUT to a server that answers with the statuses in turn, and closes the connection for 0. */
    private static String write(Client client, int... statuses) throws IOException {
        try (ScriptedServer server = new ScriptedServer((exchange, number) -> {
            if (statuses[number - 1] > 0) {
                reply(exchange, statuses[number - 1], "answer " + number);
            }
        })) {
            return outcome(() -> client.send(PUT, server.url(), "v1"));
        }
    }

    private static String put(WebClient.Builder builder, String url, BodyInserter<?, ? super ClientHttpRequest> body) {
        return outcome(builder.build().put().uri(url).body(body).retrieve().bodyToMono(String.class)::block);
    }

    private static String outcome(Supplier<String> call) {
        try {
            return call.get();
        } catch (RestClientResponseException failure) {
            return failure.getStatusCode().value() + " " + failure.getResponseBodyAsString();
        } catch (WebClientResponseException failure) {
            return failure.getStatusCode().value() + " " + failure.getResponseBodyAsString();
        } catch (FeignException failure) {
            return "" + failure.status(); // The body may not have arrived before the retry.
        } catch (IllegalStateException ofInterceptor) {
            return ofInterceptor.getMessage();
        }
    }

    private static ClientHttpRequestInterceptor login(String value) {
        return (request, body, next) -> {
            request.getHeaders().add("Login", value);
            return next.execute(request, body);
        };
    }

    private static ExchangeFilterFunction header(String value) {
        return edit(request -> request.header("Login", value));
    }

    private static ExchangeFilterFunction edit(Consumer<ClientRequest.Builder> change) {
        return (request, next) -> {
            ClientRequest.Builder copy = ClientRequest.from(request);
            change.accept(copy);
            return next.exchange(copy.build());
        };
    }

    private RestTemplate guard(RestTemplate template) {
        return guarded ? ReknitHttp.guard(template) : template;
    }

    private RestClient.Builder rest() {
        return context.getBean(RestClient.Builder.class);
    }

    private WebClient.Builder web() {
        return context.getBean(WebClient.Builder.class);
    }
}
