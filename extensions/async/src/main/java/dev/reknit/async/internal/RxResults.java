package dev.reknit.async.internal;

import io.reactivex.rxjava3.core.BackpressureStrategy;
import io.reactivex.rxjava3.core.Completable;
import io.reactivex.rxjava3.core.Flowable;
import io.reactivex.rxjava3.core.Maybe;
import io.reactivex.rxjava3.core.Observable;
import io.reactivex.rxjava3.core.Single;
import io.reactivex.rxjava3.functions.Cancellable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Guards each subscription to a type of RxJava 3. */
final class RxResults {
    private RxResults() {}

    /**
     * Passes the outcome of a call to an emitter, and returns the action that cancels the call. RxJava's own {@code
     * fromCompletionStage} would leave it running.
     *
     * @param onFailure must ignore a failure after disposal, as {@code tryOnError} does
     */
    private static Cancellable forward(
            CompletableFuture<@Nullable Object> outcome,
            Consumer<@Nullable Object> onValue,
            Predicate<Throwable> onFailure) {
        var unused = outcome.whenComplete((value, failure) -> {
            if (failure == null) {
                onValue.accept(value);
            } else {
                boolean ignored = onFailure.test(failure);
            }
        });
        return () -> outcome.cancel(true);
    }

    static final class OfSingle extends Adapter<Single<Object>> {
        OfSingle() {
            super(Single.class);
        }

        @Override
        public Single<Object> defer(Call<Single<Object>> call) {
            return Single.create(emitter -> {
                if (!emitter.isDisposed()) {
                    emitter.setCancellable(
                            forward(make(call, Single::toCompletionStage), emitter::onSuccess, emitter::tryOnError));
                }
            });
        }
    }

    /** The policies see an empty {@link Maybe} as the value null. */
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
                if (!emitter.isDisposed()) {
                    emitter.setCancellable(forward(
                            make(call, attempt -> attempt.toCompletionStage(null)), onValue, emitter::tryOnError));
                }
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
                if (!emitter.isDisposed()) {
                    emitter.setCancellable(forward(
                            make(call, attempt -> attempt.toCompletionStage(null)),
                            none -> emitter.onComplete(),
                            emitter::tryOnError));
                }
            });
        }
    }

    static final class OfFlowable extends StreamAdapter<Flowable<Object>> {
        OfFlowable() {
            super(Flowable.class);
        }

        @Override
        public Flowable<Object> defer(Call<Flowable<Object>> call) {
            return Flowable.fromPublisher(guard(call, attempt -> attempt));
        }
    }

    /** An {@link Observable} cannot be paused, so its elements are buffered until the policies accept the first. */
    static final class OfObservable extends StreamAdapter<Observable<Object>> {
        OfObservable() {
            super(Observable.class);
        }

        @Override
        public Observable<Object> defer(Call<Observable<Object>> call) {
            // With BackpressureStrategy.BUFFER, a failure would overtake the buffered elements.
            return Observable.fromPublisher(guard(
                    call,
                    attempt -> attempt.toFlowable(BackpressureStrategy.MISSING)
                            .onBackpressureBuffer(/* delayError= */ true)));
        }
    }
}
