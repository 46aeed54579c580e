package dev.reknit.async.internal;

import dev.reknit.runtime.GuardedStream;
import io.reactivex.rxjava3.core.BackpressureStrategy;
import io.reactivex.rxjava3.core.Completable;
import io.reactivex.rxjava3.core.CompletableObserver;
import io.reactivex.rxjava3.core.Flowable;
import io.reactivex.rxjava3.core.Maybe;
import io.reactivex.rxjava3.core.MaybeObserver;
import io.reactivex.rxjava3.core.Observable;
import io.reactivex.rxjava3.core.Single;
import io.reactivex.rxjava3.core.SingleObserver;
import io.reactivex.rxjava3.disposables.Disposable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.FlowAdapters;

/** Guards each subscription to a type of RxJava 3. */
final class RxResults {
    private RxResults() {}

    /** Forwards the signals of an attempt. The policies see an empty result as the value null. */
    private record Relay(ValueCall.Attempt attempt)
            implements SingleObserver<Object>, MaybeObserver<Object>, CompletableObserver {
        @Override
        public void onSubscribe(Disposable subscription) {
            attempt.subscribed(subscription::dispose);
        }

        @Override
        public void onSuccess(Object value) {
            attempt.complete(value);
        }

        @Override
        public void onComplete() {
            attempt.complete(null);
        }

        @Override
        public void onError(Throwable failure) {
            attempt.failed(failure);
        }
    }

    static final class OfSingle extends Adapter<Single<Object>> {
        OfSingle() {
            super(Single.class);
        }

        @Override
        public Single<Object> defer(Call<Single<Object>> call) {
            return Single.create(emitter -> {
                ValueCall<Single<Object>> subscription = new ValueCall<>(
                        this,
                        (result, attempt) -> result.subscribe(new Relay(attempt)),
                        emitter::onSuccess,
                        emitter::tryOnError);
                emitter.setCancellable(subscription::cancel);
                subscription.run(call);
            });
        }
    }

    static final class OfMaybe extends Adapter<Maybe<Object>> {
        OfMaybe() {
            super(Maybe.class);
        }

        @Override
        public Maybe<Object> defer(Call<Maybe<Object>> call) {
            return Maybe.create(emitter -> {
                Consumer<@Nullable Object> onValue = value -> {
                    if (value == null) {
                        emitter.onComplete();
                    } else {
                        emitter.onSuccess(value);
                    }
                };
                ValueCall<Maybe<Object>> subscription = new ValueCall<>(
                        this, (result, attempt) -> result.subscribe(new Relay(attempt)), onValue, emitter::tryOnError);
                emitter.setCancellable(subscription::cancel);
                subscription.run(call);
            });
        }
    }

    static final class OfCompletable extends Adapter<Completable> {
        OfCompletable() {
            super(Completable.class);
        }

        @Override
        public Completable defer(Call<Completable> call) {
            return Completable.create(emitter -> {
                ValueCall<Completable> subscription = new ValueCall<>(
                        this,
                        (result, attempt) -> result.subscribe(new Relay(attempt)),
                        none -> emitter.onComplete(),
                        emitter::tryOnError);
                emitter.setCancellable(subscription::cancel);
                subscription.run(call);
            });
        }
    }

    static final class OfFlowable extends Adapter.OfStream<Flowable<Object>> {
        OfFlowable() {
            super(Flowable.class);
        }

        @Override
        public Flowable<Object> defer(Call<Flowable<Object>> call) {
            return Flowable.fromPublisher(
                    FlowAdapters.toPublisher(GuardedStream.of(this, call, FlowAdapters::toFlowPublisher)));
        }
    }

    /** The demand of an {@link Observable} is unbounded, so its elements need no buffer. */
    static final class OfObservable extends Adapter.OfStream<Observable<Object>> {
        OfObservable() {
            super(Observable.class);
        }

        @Override
        public Observable<Object> defer(Call<Observable<Object>> call) {
            return Observable.fromPublisher(FlowAdapters.toPublisher(GuardedStream.of(
                    this,
                    call,
                    attempt -> FlowAdapters.toFlowPublisher(attempt.toFlowable(BackpressureStrategy.MISSING)))));
        }
    }
}
