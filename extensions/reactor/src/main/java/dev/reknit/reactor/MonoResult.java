package dev.reknit.reactor;

import dev.reknit.runtime.LazyCall;
import dev.reknit.runtime.LazyStage;
import dev.reknit.runtime.ReactiveResult;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscriber;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.Fuseable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;
import reactor.core.publisher.Operators;
import reactor.util.context.Context;

/** Guards each subscription to a {@link Mono}. The subscriber's context reaches each attempt. */
final class MonoResult implements ReactiveResult<Mono<Object>> {
    static final MonoResult INSTANCE = new MonoResult();

    @Override
    public Class<?> type() {
        return Mono.class;
    }

    @Override
    public Mono<Object> defer(Call<Mono<Object>> call) {
        return Mono.create(sink -> {
            MonoCall subscription = new MonoCall(sink);
            sink.onCancel(subscription::cancel);
            subscription.run(call);
        });
    }

    private static final class MonoCall extends LazyCall<Mono<Object>> {
        private final MonoSink<Object> sink;

        MonoCall(MonoSink<Object> sink) {
            super(INSTANCE);
            this.sink = sink;
        }

        @Override
        public CompletableFuture<?> apply(Mono<Object> result) {
            CompletableFuture<?> value = known(result);
            return value != null ? value : new MonoAttempt(this, result, Context.of(sink.contextView()));
        }

        @Override
        protected @Nullable CompletableFuture<?> known(Mono<Object> result) {
            try {
                if (!(result instanceof Fuseable.ScalarCallable<?> constant)) {
                    return null;
                }
                Object value = constant.call();
                if (value != null) {
                    yielded(value);
                }
                return CompletableFuture.completedFuture(value);
            } catch (Throwable ofMonoError) {
                return null; // A subscription delivers the failure unwrapped.
            }
        }

        @Override
        protected void discard(Object value) {
            Operators.onDiscard(value, Context.of(sink.contextView()));
        }

        @Override
        protected void succeeded(@Nullable Object value) {
            sink.success(value);
        }

        @Override
        protected void failed(Throwable failure) {
            sink.error(failure);
        }
    }

    private static final class MonoAttempt extends LazyStage implements CoreSubscriber<Object> {
        private final MonoCall call;
        private final Mono<Object> source;
        private final Context context;

        MonoAttempt(MonoCall call, Mono<Object> source, Context context) {
            this.call = call;
            this.source = source;
            this.context = context;
        }

        @Override
        protected void begin() {
            // The operator also restores thread-locals from the context, if the application has enabled that.
            (context.isEmpty() ? source : source.contextWrite(context)).subscribe((Subscriber<Object>) this);
        }

        @Override
        public Context currentContext() {
            return context;
        }

        @Override
        public void onSubscribe(Subscription subscription) {
            onCancel(subscription::cancel);
            subscription.request(Long.MAX_VALUE);
        }

        @Override
        public void onNext(Object value) {
            if (isStopped()) {
                call.discard(value);
            } else {
                call.yielded(value);
                complete(value);
            }
        }

        @Override
        public void onError(Throwable failure) {
            completeExceptionally(failure);
        }

        @Override
        public void onComplete() {
            complete(null);
        }
    }
}
