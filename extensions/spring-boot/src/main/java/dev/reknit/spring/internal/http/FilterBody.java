package dev.reknit.spring.internal.http;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.http.HttpHeaders;
import org.springframework.http.MediaType;
import org.springframework.http.client.reactive.ClientHttpRequest;
import org.springframework.http.client.reactive.ClientHttpRequestDecorator;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Sends a body that a filter supplies, and compares it with what an earlier attempt has sent. A source that can be read
 * only once yields its remainder in a retry. The request is aborted if a stream yields nothing, or a body ends before its
 * announced length. Any other difference may be intended, and is only logged. Only the serial signals of the body
 * change the state.
 */
final class FilterBody extends ClientHttpRequestDecorator {
    private final RecordedBody ofCaller;
    private final @Nullable Progress earlier;
    private final Runnable warning;
    private final CRC32 checksum = new CRC32();
    private long compared;

    /** Null until the body is read. */
    volatile @Nullable Progress progress;

    /** Whether this is a retry whose stream has failed, or has ended early. */
    volatile boolean isAborted;

    /** The bytes that an attempt has read so far, without the boundaries of parts. */
    record Progress(long length, long checksum, boolean isComplete) {}

    /**
     * Creates the request of one attempt.
     *
     * @param earlier null for the first reading
     * @param warning is called if a retry is sent whose body is not known to be the earlier one
     */
    FilterBody(ClientHttpRequest request, RecordedBody ofCaller, @Nullable Progress earlier, Runnable warning) {
        super(request);
        this.ofCaller = ofCaller;
        this.earlier = earlier;
        this.warning = warning;
    }

    @Override
    public Mono<Void> writeWith(Publisher<? extends DataBuffer> body) {
        if (ofCaller.started) {
            return super.writeWith(body);
        }
        return super.writeWith(body instanceof Mono ? read(body).singleOrEmpty() : read(body));
    }

    @Override
    public Mono<Void> writeAndFlushWith(Publisher<? extends Publisher<? extends DataBuffer>> body) {
        return super.writeAndFlushWith(
                ofCaller.started ? body : read(Flux.concat(body)).map(Mono::just));
    }

    @Override
    public Mono<Void> setComplete() {
        if (earlier != null && earlier.length > 0) {
            warning.run();
        }
        return super.setComplete();
    }

    private Flux<DataBuffer> read(Publisher<? extends DataBuffer> body) {
        long announced = getHeaders().getContentLength();
        boolean isOpenStream = announced < 0 && !(body instanceof Mono);
        return Flux.<DataBuffer>from(body)
                .doOnSubscribe(subscription -> progress = new Progress(0, 0, false))
                .doOnNext(buffer -> {
                    if (!isOpenStream || !isBoundary(buffer)) {
                        try (DataBuffer.ByteBufferIterator chunks = buffer.readableByteBuffers()) {
                            chunks.forEachRemaining(this::add);
                        }
                    }
                })
                .doOnComplete(() -> {
                    progress = new Progress(compared, checksum.getValue(), true);
                    if (earlier != null && !earlier.equals(progress)) {
                        if (compared < (isOpenStream ? Math.min(1, earlier.length) : announced)) {
                            throw new IllegalStateException("The request body ended early in a retry");
                        }
                        warning.run();
                    }
                })
                .doOnError(failure -> isAborted = earlier != null);
    }

    private void add(ByteBuffer chunk) {
        compared += chunk.remaining();
        checksum.update(chunk);
        progress = new Progress(compared, checksum.getValue(), false);
    }

    /** Spring draws a new multipart boundary for each attempt, and writes each of its lines as one buffer. */
    private boolean isBoundary(DataBuffer buffer) {
        String type = String.valueOf(getHeaders().getFirst(HttpHeaders.CONTENT_TYPE));
        return type.startsWith("multipart/")
                && buffer.readableByteCount() < type.length()
                && buffer.toString(StandardCharsets.ISO_8859_1)
                        .startsWith("--" + MediaType.parseMediaType(type).getParameter("boundary"));
    }
}
