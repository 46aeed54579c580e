package com.acme.async;

import io.reactivex.rxjava3.core.SingleObserver;
import io.reactivex.rxjava3.disposables.Disposable;
import io.smallrye.mutiny.subscription.UniSubscriber;
import io.smallrye.mutiny.subscription.UniSubscription;
import java.io.Closeable;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** The methods of {@link RacedClient}. */
enum Pending {
    STAGE {
        @Override
        void call(RacedClient client, Consumer<Runnable> onCall, BiConsumer<Closeable, Throwable> onOutcome) {
            CompletableFuture<Closeable> stage = client.stage();
            var unused = stage.handle((value, failure) -> {
                if (!stage.isCancelled()) {
                    onOutcome.accept(value, failure);
                }
                return null;
            });
            onCall.accept(() -> stage.cancel(true));
        }
    },
    MONO {
        @Override
        void call(RacedClient client, Consumer<Runnable> onCall, BiConsumer<Closeable, Throwable> onOutcome) {
            var unused = client.mono()
                    .subscribe(
                            value -> onOutcome.accept(value, null),
                            failure -> onOutcome.accept(null, failure),
                            null,
                            subscription -> {
                                onCall.accept(subscription::cancel);
                                subscription.request(1);
                            });
        }
    },
    SINGLE {
        @Override
        void call(RacedClient client, Consumer<Runnable> onCall, BiConsumer<Closeable, Throwable> onOutcome) {
            client.single().subscribe(new SingleObserver<>() {
                @Override
                public void onSubscribe(Disposable subscription) {
                    onCall.accept(subscription::dispose);
                }

                @Override
                public void onSuccess(Closeable value) {
                    onOutcome.accept(value, null);
                }

                @Override
                public void onError(Throwable failure) {
                    onOutcome.accept(null, failure);
                }
            });
        }
    },
    UNI {
        @Override
        void call(RacedClient client, Consumer<Runnable> onCall, BiConsumer<Closeable, Throwable> onOutcome) {
            client.uni().subscribe().withSubscriber(new UniSubscriber<Closeable>() {
                @Override
                public void onSubscribe(UniSubscription subscription) {
                    onCall.accept(subscription::cancel);
                }

                @Override
                public void onItem(Closeable value) {
                    onOutcome.accept(value, null);
                }

                @Override
                public void onFailure(Throwable failure) {
                    onOutcome.accept(null, failure);
                }
            });
        }
    };

    /**
     * Makes a call, and starts its work.
     *
     * @param onCall receives the action that cancels the call, as early as the type permits
     * @param onOutcome receives the value or the failure, unless the call was cancelled
     */
    abstract void call(RacedClient client, Consumer<Runnable> onCall, BiConsumer<Closeable, Throwable> onOutcome);
}
