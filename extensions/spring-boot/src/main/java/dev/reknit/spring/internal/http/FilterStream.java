package dev.reknit.spring.internal.http;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.http.client.reactive.ClientHttpRequestDecorator;
import org.springframework.web.reactive.function.client.ClientRequest;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * One attempt's reading of a stream that a filter supplies as the body. Only a second reading shows whether it is
 * repeatable, so that one aborts its request if it falls silent or ends early. Thread-safe.
 */
final class FilterStream {
    private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final HttpCall call;
    private final @Nullable FilterStream earlier;
    private final AtomicLong elements = new AtomicLong();
    private final AtomicLong bytes = new AtomicLong();
    private volatile boolean completed;
    volatile boolean started;
    volatile boolean failed;

    FilterStream(HttpCall call, @Nullable FilterStream earlier) {
        this.call = call;
        this.earlier = earlier;
    }

    /** Returns whether another reading might yield only the remainder, which nothing would reveal. */
    boolean isUnfinished() {
        return started && !completed;
    }

    /** Watches the body of a request, unless it is a single buffer or is made of the caller's recorded bytes. */
    ClientRequest watch(ClientRequest request, RecordedBody ofCaller) {
        return ClientRequest.from(request)
                .body((message, context) -> request.body()
                        .insert(
                                new ClientHttpRequestDecorator(message) {
                                    @Override
                                    public Mono<Void> writeWith(Publisher<? extends DataBuffer> body) {
                                        return super.writeWith(
                                                ofCaller.started || body instanceof Mono ? body : read(body));
                                    }

                                    @Override
                                    public Mono<Void> writeAndFlushWith(
                                            Publisher<? extends Publisher<? extends DataBuffer>> body) {
                                        return super.writeAndFlushWith(ofCaller.started ? body : read(body));
                                    }
                                },
                                context))
                .build();
    }

    private <T> Flux<T> read(Publisher<T> body) {
        Flux<T> counted = Flux.from(body)
                .doOnSubscribe(subscription -> {
                    started = true;
                    elements.set(0);
                    bytes.set(0);
                })
                .doOnNext(each -> {
                    elements.incrementAndGet();
                    bytes.addAndGet(each instanceof DataBuffer buffer ? buffer.readableByteCount() : 1);
                })
                .doOnComplete(() -> completed = true);
        FilterStream whole = earlier;
        if (whole == null) {
            return counted;
        }
        // Either measure alone may vary: a multipart boundary has a random length, and a download has random chunks.
        return PublisherWatch.download(counted, call, SILENCE_NANOS)
                .concatWith(Mono.defer(() -> elements.get() < whole.elements.get() && bytes.get() < whole.bytes.get()
                        ? Mono.error(new IOException("The request body ended early in a retry"))
                        : Mono.empty()))
                .doOnError(failure -> failed = true);
    }
}
