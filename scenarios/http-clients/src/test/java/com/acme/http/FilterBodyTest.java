package com.acme.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.TimeoutException;
import dev.reknit.runtime.Environment;
import dev.reknit.spring.ReknitHttp;
import dev.reknit.spring.SpringCode;
import dev.reknit.testkit.RecordedEvents;
import java.io.ByteArrayInputStream;
import java.time.Duration;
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

/** A body that a filter supplies is retried if it is the same again, however slow it is, and however far it was read. */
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
    void repeatableStream_isRetried() {
        start();
        Flux<String> slow = Flux.just("ab").delaySubscription(Duration.ofMillis(1_200));

        assertThat(put(ALL, stream(Flux.just("a", "b"), slow))).isEqualTo("200 [ab, ab]");
        assertThat(put(ALL, BodyInserters.fromMultipartData("a", "1"))).startsWith("200");
        assertThat(events.withCode(SpringCode.SPRING_RETRY_BODY_UNVERIFIED)).isEmpty();
        assertThat(put(1, stream(Flux.just("a", "b"), Flux.just("ab")))).isEqualTo("200 [a, ab]");
        assertThat(events.withCode(SpringCode.SPRING_RETRY_BODY_UNVERIFIED)).hasSize(1);
    }

    @Test
    void spentSource_isNeverSentSilently() {
        start();
        Iterator<String> source = List.of("a", "b", "c", "d").iterator();
        Flux<String> once = Flux.fromIterable(() -> source);
        assertThat(put(ALL, stream(once, once))).isEqualTo("502 [abcd]");
        assertThat(put(ALL, (message, inserting) -> {
                    message.getHeaders().setContentLength(2);
                    return stream(Flux.just("ab"), Flux.empty()).insert(message, inserting);
                }))
                .isEqualTo("502 [ab]");
        assertThat(events.withCode(SpringCode.SPRING_RETRY_DIFFERS)).hasSize(2);

        // A single value looks like a renewed token.
        Mono<byte[]> value = Mono.fromCallable(new ByteArrayInputStream(new byte[] {'a'})::readAllBytes);
        assertThat(put(ALL, BodyInserters.fromPublisher(value, byte[].class))).isEqualTo("200 [a, ]");
        Mono<String> thenNone = Mono.just("a").filter(any -> requests.get() == 1);
        assertThat(put(ALL, BodyInserters.fromPublisher(thenNone, String.class)))
                .isEqualTo("200 [a, ]");
        assertThat(events.withCode(SpringCode.SPRING_RETRY_BODY_UNVERIFIED)).hasSize(2);

        assertThatThrownBy(() -> put("localhost", ALL, stream(Flux.just("a"), Flux.never())))
                .hasCauseInstanceOf(TimeoutException.class);
    }

    @Test
    void streamThatDiffers_isSentWithAWarning_unlessTheRenewedPartsAreListed() {
        BodyInserter<?, ? super ClientHttpRequest> salted = stream(Flux.just("salt10", "a"), Flux.just("salt9", "a"));
        start();

        assertThat(put(ALL, salted)).isEqualTo("200 [salt10a, salt9a]");
        assertThat(events.withCode(SpringCode.SPRING_RETRY_BODY_UNVERIFIED)).hasSize(1);

        stop();
        start("reknit.http.renewed-headers=Authorization");
        Iterator<String> source = List.of("a", "b", "c", "d").iterator();
        Flux<String> once = Flux.fromIterable(() -> source);

        assertThat(put(1, stream(once, once))).isEqualTo("502 [a]");
    }

    @Test
    void declaredBody_mayDiffer() {
        start("reknit.http.renewed-headers=*,:body");

        assertThat(put(ALL, stream(Flux.just("a", "b"), Flux.just("c")))).isEqualTo("200 [ab, c]");
        assertThat(events.withCode(SpringCode.SPRING_RETRY_BODY_UNVERIFIED)).isEmpty();
    }

    private BodyInserter<?, ? super ClientHttpRequest> stream(Flux<String> first, Flux<String> again) {
        return BodyInserters.fromPublisher(Flux.defer(() -> requests.get() == 1 ? first : again), String.class);
    }

    private String put(long buffers, BodyInserter<?, ? super ClientHttpRequest> body) {
        return put("127.0.0.1", buffers, body);
    }

    /** Returns the status and the received bodies. The connector answers the first request with 502 after some buffers. */
    private String put(String host, long buffers, BodyInserter<?, ? super ClientHttpRequest> body) {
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
                .uri("http://" + host + "/")
                .exchangeToMono(response -> Mono.just(response.statusCode().value() + " " + received))
                .block();
    }
}
