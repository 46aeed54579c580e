package dev.reknit.runtime;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One subscription to a guarded lazy result. It receives the stage of its call before any work starts, so it can
 * notify its subscriber, and be cancelled, while an attempt still occupies the subscribing thread. Thread-safe.
 *
 * @param <T> the type of the method's results, which {@link #apply} turns into {@link LazyStage}s unless their value is
 *     {@linkplain #known known}
 * @hidden Internal; not part of the API.
 */
public abstract class LazyCall<T>
        implements Function<T, CompletionStage<?>>, BiConsumer<@Nullable Object, @Nullable Throwable> {
    protected final ReactiveResult<T> adapter;
    private volatile @Nullable CompletableFuture<?> call;
    private volatile boolean cancelled;

    /** The first value that an attempt has yielded and the subscriber has not received; null for none. */
    @GuardedBy("this")
    private @Nullable Object undelivered;

    /** Further such values; null until there is one. */
    @GuardedBy("this")
    private @Nullable List<Object> moreUndelivered;

    @GuardedBy("this")
    private boolean hasEnded;

    protected LazyCall(ReactiveResult<T> adapter) {
        this.adapter = adapter;
    }

    /** Receives the value of the call, unless the subscriber has cancelled. */
    protected abstract void succeeded(@Nullable Object value);

    /** Receives the failure of the call, unless the subscriber has cancelled. */
    protected abstract void failed(Throwable failure);

    /** Receives a value that neither the subscriber nor a fallback gets, so that its library can release it. */
    protected void discard(Object value) {}

    /** Records the value of an attempt, which is {@linkplain #discard discarded} unless the call ends with it. */
    public final void yielded(Object value) {
        synchronized (this) {
            if (!hasEnded) {
                if (undelivered == null || undelivered == value) {
                    undelivered = value;
                } else {
                    moreUndelivered = moreUndelivered == null ? new ArrayList<>() : moreUndelivered;
                    moreUndelivered.removeIf(each -> each == value);
                    moreUndelivered.add(value);
                }
                return;
            }
        }
        discard(value);
    }

    /** Leaves the values that a failure carries to its receiver. */
    final synchronized void handOver(Throwable failure) {
        OpenResults.carriedBy(failure).forEach(this::delivered);
    }

    @GuardedBy("this")
    private void delivered(@Nullable Object value) {
        undelivered = undelivered == value ? null : undelivered;
        if (moreUndelivered != null) {
            moreUndelivered.removeIf(each -> each == value);
        }
    }

    /** Discards all values but the call's own. Returns false if the call has ended before. */
    private boolean end(@Nullable Object value) {
        Object first;
        List<Object> more;
        synchronized (this) {
            if (hasEnded) {
                return false;
            }
            hasEnded = true;
            delivered(value);
            first = undelivered;
            more = moreUndelivered;
            undelivered = null;
            moreUndelivered = null;
        }
        if (first != null) {
            discard(first);
        }
        if (more != null) {
            more.forEach(this::discard);
        }
        return true;
    }

    /** Returns the work that continues after a value, as {@link DeferredResult.Call#make(Function, Function)} says. */
    protected @Nullable CompletableFuture<?> rest(Object value) {
        return null;
    }

    /** Returns a completed stage if a result has its value without any work, and so cannot block; otherwise null. */
    protected @Nullable CompletableFuture<?> known(T result) {
        return null;
    }

    /** Makes the call, unless the subscriber has cancelled. Call it once. */
    public final void run(DeferredResult.Call<T> guarded) {
        try {
            if (!cancelled) {
                var _ = guarded.make(this);
            }
        } catch (RuntimeException notSetUp) {
            accept(null, notSetUp);
        }
    }

    /** Returns the call of a guard whose attempts subscribe to a source, for {@link #run}. */
    @SuppressWarnings("unchecked") // The stage is only read.
    public static <T> DeferredResult.Call<T> of(Guard guard, @Nullable Object key, T source) {
        return DeferredCall.withContext(work -> {
            LazyCall<T> subscription = (LazyCall<T>) work;
            Object stage = guard.callStage(key, new Source<>(subscription, source));
            if (stage == source) { // The guard has no policies.
                stage = work.apply(source);
            }
            if (subscription.call == null) { // The call has needed no driver.
                subscription.follow((CompletableFuture<?>) Objects.requireNonNull(stage));
                LazyStage.start(stage);
            }
            return (CompletableFuture<@Nullable Object>) Objects.requireNonNull(stage);
        });
    }

    /** The body of a guard, which returns the same source for each attempt. A known value stays on the fast path. */
    record Source<T>(LazyCall<T> subscription, T source) implements Attempt {
        @Override
        public Object make() {
            return Objects.requireNonNullElse(subscription.known(source), source);
        }
    }

    /** Receives the stage of the call. */
    final void follow(CompletableFuture<?> stage) {
        var _ = stage.whenComplete(this);
        hold(stage);
    }

    /** Receives the stage of a call that passes its outcome to {@link #accept} itself. */
    final void hold(CompletableFuture<?> stage) {
        call = stage;
        if (cancelled) {
            stage.cancel(true);
        }
    }

    @Override
    public final void accept(@Nullable Object value, @Nullable Throwable failure) {
        if (cancelled) {
            return;
        }
        if (failure != null) {
            handOver(failure);
        }
        if (!end(value)) {
            return;
        }
        if (failure == null) {
            succeeded(value);
        } else {
            failed(failure);
        }
    }

    /** Cancels the call. */
    public void cancel() {
        cancelled = true;
        CompletableFuture<?> stage = call;
        if (stage != null && !stage.isDone()) {
            stage.cancel(true);
        }
        boolean _ = end(/* value= */ null);
    }

    protected final boolean isCancelled() {
        return cancelled;
    }
}
