package dev.reknit.reactor;

import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.reactivestreams.Subscriber;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Operators;
import reactor.util.context.Context;

/**
 * A stream whose first element is prefetched to find out whether the attempt succeeded. Its single subscriber then
 * receives that element and all later ones, subject to backpressure.
 *
 * <p>Signals that arrive between the first element and the subscriber's first request are buffered. Elements arrive
 * then only if the source ignores demand, or if the stream reads ahead. Safe for use by several threads.
 */
final class OpenedStream implements CoreSubscriber<Object>, Publisher<Object>, Subscription {
    /** The most elements that wait behind the first. */
    private static final int MAX_WAITING = 1024;

    private final Context context;
    private final BooleanSupplier mayReadAhead;
    private final @Nullable Executor callersExecutor;
    private final CompletableFuture<@Nullable Object> first = new CompletableFuture<>();
    private final CompletableFuture<@Nullable Object> whole = new CompletableFuture<>();
    private volatile @Nullable Subscription source;
    private volatile @Nullable Object element;
    private volatile @Nullable Thread opening;
    private final AtomicBoolean cancelled = new AtomicBoolean();

    /** The fields below are guarded by this. */
    private @Nullable Subscriber<? super Object> subscriber;

    private @Nullable Queue<Object> waiting;
    private boolean handing;
    private boolean handed;
    private long requestedMeanwhile;
    private boolean ended;
    private @Nullable Throwable failure;

    /**
     * Creates a stream without a source.
     *
     * @param mayReadAhead whether further elements may be requested while the policies judge the first
     * @param callersExecutor cancels the source while there is no subscriber; null for the cancelling thread
     */
    OpenedStream(Context context, BooleanSupplier mayReadAhead, @Nullable Executor callersExecutor) {
        this.context = context;
        this.mayReadAhead = mayReadAhead;
        this.callersExecutor = callersExecutor;
        cancelWith(first);
        cancelWith(whole);
    }

    /** Subscribes to the source. */
    void open(Flux<Object> attempt) {
        opening = Thread.currentThread();
        try {
            attempt.subscribe(this);
        } finally {
            opening = null;
        }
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
            readAhead();
            return;
        }
        Subscriber<? super Object> to;
        synchronized (this) {
            if (ended || (!handed && (cancelled.get() || enqueue(next)))) {
                return;
            }
            to = handed ? subscriber : null;
        }
        if (to != null) {
            to.onNext(next);
            return;
        }
        Objects.requireNonNull(source).cancel();
        end(new IllegalStateException("A guarded stream has ignored backpressure and emitted more than " + MAX_WAITING
                + " further elements before its first was delivered; add onBackpressureBuffer, or onOverflow() in"
                + " Mutiny, to the stream that the method returns"));
    }

    /**
     * Keeps a source that cannot pause supplied with demand while another thread delivers the first element. Not so on
     * the thread that is still subscribing: the policies see the first element only when it returns, and a synchronous
     * source could block for the next.
     */
    @SuppressWarnings("ReferenceEquality") // Threads are compared by identity.
    private void readAhead() {
        if (!mayReadAhead.getAsBoolean() || Thread.currentThread() == opening) {
            return;
        }
        synchronized (this) {
            if (handed || cancelled.get()) {
                return;
            }
        }
        Objects.requireNonNull(source).request(MAX_WAITING);
    }

    /** Returns false if the queue is full. */
    private synchronized boolean enqueue(Object next) {
        if (waiting == null) {
            waiting = new ArrayDeque<>();
        }
        return waiting.size() < MAX_WAITING && waiting.add(next);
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
            if (ended) {
                return;
            }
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

    /**
     * Emits the first element and the buffered signals, and returns the remaining demand. Waiting elements need no
     * demand: either it is unbounded, or their source ignores it.
     */
    private long handFirst(Subscriber<? super Object> to, long count) {
        Object next = Objects.requireNonNull(element);
        boolean over;
        long more;
        do {
            to.onNext(next);
            synchronized (this) {
                next = waiting == null || cancelled.get() ? null : waiting.poll();
                handed = next == null;
                handing = !handed;
                over = ended;
                more = Operators.addCap(count == Long.MAX_VALUE ? count : count - 1, requestedMeanwhile);
            }
        } while (next != null);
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
            // A subscriber's cancellation must not wait for an executor, which its source may be occupying.
            if (callersExecutor == null || hasSubscriber()) {
                from.cancel();
            } else {
                callersExecutor.execute(from::cancel);
            }
        }
        whole.complete(null);
    }

    private synchronized boolean hasSubscriber() {
        return subscriber != null;
    }
}
