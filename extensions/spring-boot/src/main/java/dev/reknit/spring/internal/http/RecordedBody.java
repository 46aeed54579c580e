package dev.reknit.spring.internal.http;

import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.core.io.buffer.DataBufferUtils;
import org.springframework.http.client.reactive.ClientHttpRequest;
import org.springframework.http.client.reactive.ClientHttpRequestDecorator;
import org.springframework.util.ReflectionUtils;
import org.springframework.web.reactive.function.BodyInserter;
import org.springframework.web.reactive.function.BodyInserters;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The body of a request of a {@code WebClient}. A publisher does not show whether it can be subscribed to twice, so
 * retries send the bytes that the first attempt has recorded. Only a single, small buffer is recorded; any other body
 * is an upload.
 *
 * <p>The filters get a recording inserter, so that one that wraps the body works on the same bytes in a retry.
 */
final class RecordedBody {
    private final BodyInserter<?, ? super ClientHttpRequest> source;

    /** Whether the source has been read. */
    private volatile boolean started;

    /** The arguments with which the filters of the first attempt have added to the form. */
    private final List<List<Object>> additions = new CopyOnWriteArrayList<>();

    /** Whether the filters of a retry have added something else, which the recording lacks. */
    volatile boolean outdated;

    private volatile @Nullable Recording recording;

    /** The content, and the headers that the encoder has set. */
    @SuppressWarnings("ArrayRecordComponent")
    private record Recording(byte[] content, Map<String, List<String>> headers) {}

    RecordedBody(BodyInserter<?, ? super ClientHttpRequest> source) {
        this.source = source;
    }

    /** Returns whether the source has been used without leaving a recording. */
    boolean isSpent() {
        return started && recording == null;
    }

    /** Returns whether filters have added to the form, for example a credential. */
    boolean isEdited() {
        return !additions.isEmpty();
    }

    /** Gives an inserter the interfaces of the source, if that is a form to which filters can add fields. */
    @SuppressWarnings("unchecked") // The interfaces extend BodyInserter.
    BodyInserter<?, ? super ClientHttpRequest> forFilters(
            BodyInserter<?, ? super ClientHttpRequest> inserter, boolean isRetry) {
        if (!(source instanceof BodyInserters.FormInserter)) {
            return inserter;
        }
        Class<?> type = source.getClass();
        return (BodyInserter<?, ClientHttpRequest>) Proxy.newProxyInstance(
                type.getClassLoader(), type.getInterfaces(), (proxy, method, arguments) -> {
                    if (!BodyInserters.FormInserter.class.isAssignableFrom(method.getDeclaringClass())) {
                        return ReflectionUtils.isEqualsMethod(method)
                                ? (Object) (proxy == arguments[0])
                                : ReflectionUtils.invokeMethod(method, inserter, arguments);
                    }
                    if (isRetry) { // The form still has the fields of the first attempt.
                        outdated |= !additions.contains(Arrays.asList(arguments));
                    } else {
                        additions.add(Arrays.asList(arguments));
                        ReflectionUtils.invokeMethod(method, source, arguments);
                    }
                    return proxy;
                });
    }

    /**
     * Returns the inserter for one attempt. If a filter sends the first attempt twice, it reads the source twice.
     *
     * @param uploadBegins is called if the body turns out to be an upload
     */
    BodyInserter<Object, ClientHttpRequest> inserter(PublisherWatch upload, Runnable uploadBegins) {
        boolean mayReplay = started;
        return (request, context) -> {
            Recording recorded = mayReplay ? recording : null;
            if (recorded != null) {
                recorded.headers.forEach(request.getHeaders()::put);
                return write(request, recorded.content);
            }
            started = true;
            return source.insert(new Recorder(request, upload, uploadBegins), context);
        };
    }

    private static Mono<Void> write(ClientHttpRequest request, byte[] content) {
        return content.length == 0
                ? request.setComplete()
                : request.writeWith(Mono.just(request.bufferFactory().wrap(content)));
    }

    private final class Recorder extends ClientHttpRequestDecorator {
        private final Map<String, List<String>> before;
        private final PublisherWatch upload;
        private final Runnable uploadBegins;

        Recorder(ClientHttpRequest request, PublisherWatch upload, Runnable uploadBegins) {
            super(request);
            this.before = GuardedRequestFactory.copy(request.getHeaders());
            this.upload = upload;
            this.uploadBegins = uploadBegins;
        }

        @Override
        public Mono<Void> writeWith(Publisher<? extends DataBuffer> body) {
            if (!(body instanceof Mono<? extends DataBuffer> single)) {
                return super.writeWith(uploaded(body));
            }
            return single.singleOptional()
                    .flatMap(buffer -> buffer.isEmpty() ? setComplete() : writeSingle(buffer.get()));
        }

        private Mono<Void> writeSingle(DataBuffer buffer) {
            if (buffer.readableByteCount() <= ServerGuard.MAX_SMALL_BYTES) {
                byte[] content = take(buffer, ServerGuard.MAX_SMALL_BYTES);
                DataBufferUtils.release(buffer);
                return record(content);
            }
            int chunks = (buffer.readableByteCount() - 1) / ServerGuard.CHUNK_BYTES + 1;
            return writeWith(Flux.range(0, chunks)
                    .map(each -> bufferFactory().wrap(take(buffer, ServerGuard.CHUNK_BYTES)))
                    .doFinally(signal -> DataBufferUtils.release(buffer)));
        }

        @Override
        public Mono<Void> writeAndFlushWith(Publisher<? extends Publisher<? extends DataBuffer>> body) {
            return super.writeAndFlushWith(uploaded(body));
        }

        @Override
        public Mono<Void> setComplete() {
            return record(new byte[0]);
        }

        private Mono<Void> record(byte[] content) {
            Map<String, List<String>> headers = GuardedRequestFactory.copy(getHeaders());
            headers.entrySet().removeAll(before.entrySet());
            recording = new Recording(content, headers);
            return write(getDelegate(), content);
        }

        private <T> Flux<T> uploaded(Publisher<T> body) {
            uploadBegins.run();
            return upload.upload(body);
        }
    }

    private static byte[] take(DataBuffer buffer, int most) {
        byte[] bytes = new byte[Math.min(most, buffer.readableByteCount())];
        buffer.read(bytes);
        return bytes;
    }
}
