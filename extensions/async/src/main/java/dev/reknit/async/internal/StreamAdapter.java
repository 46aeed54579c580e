package dev.reknit.async.internal;

import dev.reknit.reactor.FluxResult;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;

/** An adapter that converts its streams to a {@link Flux} and back, so that {@link FluxResult} guards them. */
abstract class StreamAdapter<T> extends Adapter<T> {
    StreamAdapter(Class<?> type) {
        super(type);
    }

    @Override
    public final boolean givesOneValue() {
        return false;
    }

    /** Returns a stream that makes the call for each subscription. */
    final Flux<Object> guard(Call<T> call, Function<T, Publisher<Object>> asPublisher) {
        return FluxResult.deferFor(this, new Converted<>(call, asPublisher));
    }

    private record Converted<T>(Call<T> call, Function<T, Publisher<Object>> asPublisher)
            implements Call<Flux<Object>> {
        @Override
        public CompletableFuture<@Nullable Object> make(
                Function<? super Flux<Object>, ? extends CompletionStage<?>> work) {
            return make(work, first -> null);
        }

        @Override
        public CompletableFuture<@Nullable Object> make(
                Function<? super Flux<Object>, ? extends CompletionStage<?>> work,
                Function<Object, @Nullable CompletableFuture<?>> rest) {
            return call.make(attempt -> work.apply(Flux.from(asPublisher.apply(attempt))), rest);
        }
    }
}
