package com.acme.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.Environment;
import dev.reknit.spring.ReknitHttp;
import dev.reknit.spring.SpringCode;
import dev.reknit.testkit.RecordedEvents;
import java.io.ByteArrayInputStream;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.HttpStatus;
import org.springframework.http.client.reactive.ClientHttpConnector;
import org.springframework.http.client.reactive.ClientHttpRequest;
import org.springframework.mock.http.client.reactive.MockClientHttpRequest;
import org.springframework.mock.http.client.reactive.MockClientHttpResponse;
import org.springframework.web.reactive.function.BodyInserter;
import org.springframework.web.reactive.function.BodyInserters;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A body that a filter supplies may be readable only once, so it is retried only if it is declared as renewed. */
@Tag("integration")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class FilterBodyTest {
    private static final long ALL = Long.MAX_VALUE;

    private final RecordedEvents events = new RecordedEvents();
    private final AtomicInteger requests = new AtomicInteger();
    private ConfigurableApplicationContext context;

    private void start(String... properties) {
        context = Application.guarded(Application.class, "jdk", properties);
        Environment.system().add(events);
    }

    @AfterEach
    void stop() {
        Environment.system().remove(events);
        context.close();
    }

    @Test
    void undeclaredBody_isNotSentAgain() {
        start();
        Iterator<String> source = List.of("a", "b", "c", "d").iterator();
        Flux<String> once = Flux.fromIterable(() -> source);
        Mono<byte[]> value = Mono.fromCallable(new ByteArrayInputStream(new byte[] {'a'})::readAllBytes);

        assertThat(put(1, stream(once, once))).isEqualTo("502 [a]");
        assertThat(put(ALL, BodyInserters.fromPublisher(value, byte[].class))).isEqualTo("502 [a]");
        assertThat(events.withCode(SpringCode.SPRING_RETRY_DIFFERS)).hasSize(2);
    }

    @Test
    void declaredBody_mayDiffer() {
        start("reknit.http.renewed-headers=:body");

        assertThat(put(ALL, stream(Flux.just("a", "b"), Flux.just("c")))).isEqualTo("200 [ab, c]");
    }

    private BodyInserter<?, ? super ClientHttpRequest> stream(Flux<String> first, Flux<String> again) {
        return BodyInserters.fromPublisher(Flux.defer(() -> requests.get() == 1 ? first : again), String.class);
    }

    /** Returns the status and the received bodies. The connector answers the first request with 502 after some buffers. */
    private String put(long buffers, BodyInserter<?, ? super ClientHttpRequest> body) {
        List<String> received = new CopyOnWriteArrayList<>();
        requests.set(0);
        ClientHttpConnector connector = (method, url, writer) -> {
            boolean isFirst = requests.incrementAndGet() == 1;
            MockClientHttpRequest request = new MockClientHttpRequest(method, url);
            request.setWriteHandler(content -> content.take(isFirst ? buffers : ALL)
                    .reduce("", (text, buffer) -> text + buffer.toString(UTF_8))
                    .doOnNext(received::add)
                    .then());
            return writer.apply(request)
                    .thenReturn(new MockClientHttpResponse(isFirst ? HttpStatus.BAD_GATEWAY : HttpStatus.OK));
        };
        return ReknitHttp.guard(WebClient.builder())
                .clientConnector(connector)
                .filter((request, next) ->
                        next.exchange(ClientRequest.from(request).body(body).build()))
                .build()
                .put()
                .uri("http://127.0.0.1/")
                .exchangeToMono(response -> Mono.just(response.statusCode().value() + " " + received))
                .block();
    }
}
