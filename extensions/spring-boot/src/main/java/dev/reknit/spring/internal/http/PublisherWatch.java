package dev.reknit.spring.internal.http;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.function.UnaryOperator;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Operators;
import reactor.core.publisher.Sinks;

/**
 * An {@link IdleWatch} for a reactive body. Demand shows whose turn it is: a download waits for the server while there
 * is demand, and an upload while there is none. {@code Flux.timeout} would also end a transfer that the application
 * slows down itself. Thread-safe.
 */
final class PublisherWatch {
    private final HttpCall call;
    private final long nanos;
    private final Sinks.Empty<Void> silence = Sinks.empty();
    private final IdleWatch watch;

    @GuardedBy("this")
    private long demand;

    /** Creates a watch that allows a silence of the given nanoseconds; 0 for no limit. */
    PublisherWatch(HttpCall call, long nanos) {
        this.call = call;
        this.nanos = nanos;
        this.watch = new IdleWatch(call, nanos, silence::tryEmitEmpty);
    }

    /** Returns a response body that fails if the server is silent. */
    static <T> Flux<T> download(Flux<T> body, HttpCall call, long nanos) {
        return Flux.defer(() -> {
            PublisherWatch download = new PublisherWatch(call, nanos);
            Mono<Void> silent = download.silence.asMono();
            return download.tracked(body, true)
                    .timeout(silent, each -> silent, Flux.defer(() -> Flux.error(call.silent(nanos))))
                    .doFinally(signal -> download.watch.close());
        });
    }

    /** Returns a request body whose progress {@link #limit} follows. */
    <T> Flux<T> upload(Publisher<T> body) {
        watch.waiting(true);
        return tracked(Flux.from(body), false).doFinally(signal -> watch.waiting(true));
    }

    /** Returns the response to an upload, which fails if the server neither reads nor answers. */
    <T> Mono<T> limit(Mono<T> response, UnaryOperator<Throwable> wrapper) {
        return response.timeout(silence.asMono(), Mono.error(() -> wrapper.apply(call.silent(nanos))))
                .doFinally(signal -> watch.close());
    }

    private <T> Flux<T> tracked(Flux<T> body, boolean download) {
        return body.doOnRequest(count -> changeDemand(count, download)).doOnNext(each -> changeDemand(-1, download));
    }

    private synchronized void changeDemand(long change, boolean download) {
        demand = change > 0 ? Operators.addCap(demand, change) : demand - 1;
        watch.waiting((demand > 0) == download);
    }
}
