package dev.reknit.reactor;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.reactivestreams.Subscriber;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Operators;
import reactor.util.context.Context;

/**
 * A stream whose first element is prefetched to find out whether the attempt succeeded. Its single subscriber then
 * receives that element and all later ones, subject to backpressure.
 *
 * <p>There is no outstanding demand between the first element and the subscriber's first request, so only a terminal
 * signal can arrive then, and it is buffered. Safe for use by several threads.
 */
final class OpenedStream implements CoreSubscriber<Object>, Publisher<Object>, Subscription {
    private final Context context;
    private final CompletableFuture<@Nullable Object> first = new CompletableFuture<>();
    private final CompletableFuture<@Nullable Object> whole = new CompletableFuture<>();
    private volatile @Nullable Subscription source;
    private volatile @Nullable Object element;
    private final AtomicBoolean cancelled = new AtomicBoolean();

    /** The fields below are guarded by this. */
    private @Nullable Subscriber<? super Object> subscriber;

    private boolean handing;
    private boolean handed;
    private long requestedMeanwhile;
    private boolean ended;
    private @Nullable Throwable failure;

    OpenedStream(Context context) {
        this.context = context;
        cancelWith(first);
        cancelWith(whole);
    }

    private void cancelWith(CompletableFuture<?> stage) {
        var unused = stage.whenComplete((value, thrown) -> {
            if (stage.isCancelled()) {
                cancel();
            }
        });
    }

    /**
     * Returns a stage that completes when the stream terminates or is cancelled, before the subscriber is notified.
     * Cancelling the stage cancels the stream.
     */
    CompletableFuture<?> whole() {
        return whole;
    }

    /** Whether the stream was cancelled or failed before its first element, so that no call can use it. */
    boolean isDiscarded() {
        return first.isCompletedExceptionally() || cancelled.get();
    }

    /**
     * Returns a stage that completes with the first element, with null if the stream is empty, or with the stream's
     * failure. Cancelling the stage cancels the stream.
     */
    CompletableFuture<@Nullable Object> first() {
        return first;
    }

    /** Whether the first element is identical to {@code value}. Null matches an empty stream. */
    boolean beganWith(@Nullable Object value) {
        return first.isDone() && !isDiscarded() && element == value;
    }

    @Override
    public Context currentContext() {
        return context;
    }

    @Override
    public void onSubscribe(Subscription subscription) {
        source = subscription;
        if (cancelled.get()) {
            subscription.cancel();
        } else {
            subscription.request(1);
        }
    }

    @Override
    public void onNext(Object next) {
        if (element == null) {
            element = next;
            first.complete(next);
            return;
        }
        Subscriber<? super Object> to;
        synchronized (this) {
            to = subscriber;
        }
        Objects.requireNonNull(to).onNext(next);
    }

    @Override
    public void onComplete() {
        end(null);
    }

    @Override
    public void onError(Throwable thrown) {
        end(thrown);
    }

    private void end(@Nullable Throwable thrown) {
        whole.complete(null);
        Subscriber<? super Object> to;
        synchronized (this) {
            ended = true;
            failure = thrown;
            to = handed ? subscriber : null;
        }
        if (thrown == null) {
            first.complete(null);
        } else {
            first.completeExceptionally(thrown);
        }
        if (to != null) {
            signalEnd(to, thrown);
        }
    }

    private static void signalEnd(Subscriber<? super Object> to, @Nullable Throwable thrown) {
        if (thrown == null) {
            to.onComplete();
        } else {
            to.onError(thrown);
        }
    }

    @Override
    public void subscribe(Subscriber<? super Object> to) {
        boolean isEmpty = element == null;
        synchronized (this) {
            subscriber = to;
            handed = isEmpty;
        }
        to.onSubscribe(this);
        if (isEmpty) {
            signalEnd(to, failure);
        }
    }

    @Override
    public void request(long count) {
        Subscriber<? super Object> to;
        synchronized (this) {
            if (handing) {
                requestedMeanwhile = Operators.addCap(requestedMeanwhile, count);
                return;
            }
            handing = !handed;
            to = handing ? subscriber : null;
        }
        long more = to == null ? count : handFirst(to, count);
        Subscription from = source;
        if (more > 0 && from != null) {
            from.request(more);
        }
    }

    /** Emits the first element, and the terminal signal if it has arrived. Returns the remaining demand. */
    private long handFirst(Subscriber<? super Object> to, long count) {
        to.onNext(Objects.requireNonNull(element));
        boolean over;
        long more;
        synchronized (this) {
            handed = true;
            handing = false;
            over = ended;
            more = Operators.addCap(count == Long.MAX_VALUE ? count : count - 1, requestedMeanwhile);
        }
        if (over && !cancelled.get()) {
            signalEnd(to, failure);
        }
        return over ? 0 : more;
    }

    @Override
    public void cancel() {
        boolean isFirst = cancelled.compareAndSet(false, true);
        Subscription from = source;
        if (isFirst && from != null) {
            from.cancel();
        }
        whole.complete(null);
    }
}
