package dev.reknit.async.internal;

import dev.reknit.runtime.LazyCall;
import dev.reknit.runtime.LazyStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One subscription to a guarded result with at most one value, in terms of callbacks. */
final class ValueCall<T> extends LazyCall<T> {
    private final BiConsumer<T, Attempt> subscribe;
    private final Consumer<@Nullable Object> onValue;
    private final Consumer<Throwable> onFailure;

    /**
     * Creates a subscription.
     *
     * @param subscribe subscribes an attempt to its result
     */
    ValueCall(
            Adapter<T> adapter,
            BiConsumer<T, Attempt> subscribe,
            Consumer<@Nullable Object> onValue,
            Consumer<Throwable> onFailure) {
        super(adapter);
        this.subscribe = subscribe;
        this.onValue = onValue;
        this.onFailure = onFailure;
    }

    @Override
    public LazyStage apply(T result) {
        return new Attempt() {
            @Override
            protected void begin() {
                subscribe.accept(result, this);
            }
        };
    }

    @Override
    protected void succeeded(@Nullable Object value) {
        onValue.accept(value);
    }

    @Override
    protected void failed(Throwable failure) {
        onFailure.accept(failure);
    }

    /** Receives the signals of one attempt. */
    abstract static class Attempt extends LazyStage {
        final void subscribed(Runnable cancel) {
            onCancel(cancel);
        }

        final void failed(Throwable failure) {
            completeExceptionally(failure);
        }
    }
}
