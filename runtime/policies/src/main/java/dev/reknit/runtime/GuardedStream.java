package dev.reknit.runtime;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One subscription to a guarded stream. The policies judge each attempt by its first element. An emitted element cannot
 * be retracted, so the rest of the chosen stream, including any failure, reaches the subscriber unchanged. Permits and
 * locks are held until that stream ends, and a {@link StreamWatch} may follow it.
 *
 * <p>Each attempt gets the subscriber's demand, but at least one element. The policies normally decide inside the first
 * {@code onNext}, so no element waits. Otherwise, as while a hedge awaits its rival, the requested elements are queued.
 *
 * <p>Thread-safe. The monitor guards the mutable fields of this class and of its attempts, and is never held while the
 * subscriber or a source runs.
 *
 * @hidden Internal; not part of the API.
 */
public final class GuardedStream<T> extends LazyCall<T> implements Flow.Subscription {
    private final Function<T, Flow.Publisher<Object>> asPublisher;
    private final Consumer<Object> discardHook;
    private final Flow.Subscriber<? super Object> subscriber;

    /** The attempts that the policies may still choose. */
    private final List<OpenedStream> opened = new ArrayList<>(1);

    private @Nullable OpenedStream chosen;

    /** The sum of the subscriber's requests. */
    private long demand;

    private GuardedStream(
            ReactiveResult<T> adapter,
            Function<T, Flow.Publisher<Object>> asPublisher,
            Consumer<Object> discardHook,
            Flow.Subscriber<? super Object> subscriber) {
        super(adapter);
        this.discardHook = discardHook;
        this.asPublisher = asPublisher;
        this.subscriber = subscriber;
    }

    /** Returns a stream that makes the call for each subscription. */
    public static <T> Flow.Publisher<Object> of(
            ReactiveResult<T> adapter, DeferredResult.Call<T> call, Function<T, Flow.Publisher<Object>> asPublisher) {
        return of(adapter, call, asPublisher, /* discardHook= */ _ -> {});
    }

    /** Returns such a stream, which passes each element that its subscriber does not get to a hook. */
    public static <T> Flow.Publisher<Object> of(
            ReactiveResult<T> adapter,
            DeferredResult.Call<T> call,
            Function<T, Flow.Publisher<Object>> asPublisher,
            Consumer<Object> discardHook) {
        return subscriber -> {
            GuardedStream<T> stream = new GuardedStream<>(adapter, asPublisher, discardHook, subscriber);
            subscriber.onSubscribe(stream);
            stream.run(call);
        };
    }

    @Override
    public synchronized LazyStage apply(T result) {
        OpenedStream attempt = new OpenedStream(asPublisher.apply(result));
        opened.removeIf(OpenedStream::isDiscarded);
        opened.add(attempt);
        return attempt;
    }

    @Override
    protected void discard(Object element) {
        discardHook.accept(element);
    }

    @Override
    protected @Nullable CompletableFuture<?> rest(Object first) {
        OpenedStream attempt = beganWith(first);
        return attempt == null ? null : attempt.whole;
    }

    /** Returns the latest attempt that began with an element, or null. Earlier matches were rejected by a policy. */
    private synchronized @Nullable OpenedStream beganWith(Object first) {
        for (int i = opened.size() - 1; i >= 0; i--) {
            if (opened.get(i).first == first && !opened.get(i).isDiscarded()) {
                return opened.get(i);
            }
        }
        return null;
    }

    @Override
    protected void succeeded(@Nullable Object first) {
        if (first == null) {
            closeExcept(null);
            subscriber.onComplete();
            return;
        }
        OpenedStream attempt = beganWith(first);
        if (attempt == null) { // A policy, such as a fallback handler, has supplied the element.
            attempt = new OpenedStream(_ -> {});
            attempt.first = first;
            attempt.onComplete();
        }
        synchronized (this) {
            chosen = attempt;
        }
        closeExcept(attempt);
        attempt.drain();
        if (isCancelled()) { // The cancellation may have missed the choice.
            attempt.close();
        }
    }

    @Override
    protected void failed(Throwable failure) {
        closeExcept(null);
        subscriber.onError(failure);
    }

    private void closeExcept(@Nullable OpenedStream kept) {
        List<OpenedStream> others;
        synchronized (this) {
            others = opened.size() == 1 && opened.get(0) == kept ? List.of() : List.copyOf(opened);
        }
        for (OpenedStream each : others) {
            if (each != kept) {
                each.close();
            }
        }
    }

    @Override
    public void request(long count) {
        OpenedStream attempt;
        Flow.Subscription emitting;
        synchronized (this) {
            attempt = chosen;
            emitting = attempt != null && demand > 0 ? attempt.source : null;
            if (count > 0) {
                demand = demand + count < 0 ? Long.MAX_VALUE : demand + count;
            }
        }
        if (count > 0 && attempt != null) {
            attempt.drain();
        } else if (count <= 0 && emitting != null) {
            emitting.request(count); // Only the source can put the failure in order with its elements.
        } else if (count <= 0 && !isCancelled()) {
            cancel();
            subscriber.onError(new IllegalArgumentException("The demand must be positive (rule 3.9), not " + count));
        }
    }

    @Override
    public void cancel() {
        super.cancel();
        closeExcept(null);
        OpenedStream emitting;
        synchronized (this) {
            emitting = chosen;
        }
        if (emitting != null) { // The element of a policy is in no opened stream.
            emitting.close();
        }
    }

    /** The stream of one attempt, and the stage of its first element, which is null if the stream is empty. */
    private final class OpenedStream extends LazyStage implements Flow.Subscriber<Object> {
        private final Flow.Publisher<Object> publisher;

        /** Completes when the stream ends, before the subscriber is notified. Cancelling it cancels the stream. */
        private final CompletableFuture<@Nullable Void> whole = new CompletableFuture<>() {
            @Override
            public boolean cancel(boolean mayInterruptIfRunning) {
                close();
                return false;
            }
        };

        private Flow.@Nullable Subscription source;

        /** The sum of the requests to the source. */
        private long requested;

        private @Nullable Object first;
        private boolean isFirstEmitted;

        /** The elements that wait behind the first; null until there is one. */
        private @Nullable Queue<Object> waiting;

        /** Whether a thread is in {@link #drain}, or is about to enter it, and so emits the signals that arrive. */
        private boolean isDraining;

        /** Whether the subscriber has all elements so far, so that further ones need no lock. */
        private volatile boolean isDirect;

        private boolean isClosed;
        private boolean ended;
        private boolean isEndEmitted;
        private @Nullable Throwable failure;

        /** Null unless a layer follows the elements. Set before the start. */
        private @Nullable StreamWatch watch;

        OpenedStream(Flow.Publisher<Object> publisher) {
            this.publisher = publisher;
        }

        @Override
        StreamWatch watch(Environment environment) {
            if (watch == null) {
                watch = new StreamWatch(environment, this::abort);
            }
            return watch;
        }

        private void abort(Throwable stall) {
            Flow.Subscription from;
            synchronized (GuardedStream.this) {
                from = source;
            }
            try {
                Objects.requireNonNull(from).cancel();
            } finally {
                end(stall);
            }
        }

        @Override
        protected void begin() {
            publisher.subscribe(this);
        }

        @Override
        protected void workFailed(Throwable thrown) {
            synchronized (GuardedStream.this) {
                isDraining = false; // The subscriber may have thrown the exception.
            }
            onError(thrown);
        }

        boolean isDiscarded() {
            return isStopped() || isCompletedExceptionally();
        }

        void close() {
            boolean isChosen;
            boolean hasEnded;
            List<Object> dropped = new ArrayList<>(0);
            synchronized (GuardedStream.this) {
                isChosen = chosen == this;
                hasEnded = ended;
                isClosed = true;
                // Until a stream is chosen, its first element belongs to the call.
                if (isChosen && !isFirstEmitted && first != null) {
                    isFirstEmitted = true;
                    dropped.add(first);
                }
                while (waiting != null && !waiting.isEmpty()) {
                    dropped.add(waiting.remove());
                }
            }
            dropped.forEach(discardHook);
            if (watch != null) {
                boolean _ = watch.end(/* isComplete= */ false);
            }
            if (hasEnded) {
                onCancel(() -> {});
            }
            stop(/* here= */ isChosen);
            whole.complete(null);
        }

        @Override
        public void onSubscribe(Flow.Subscription subscription) {
            synchronized (GuardedStream.this) {
                source = subscription;
            }
            onCancel(subscription::cancel);
            requestMore();
        }

        /** Passes on the demand that the source does not have yet. */
        private void requestMore() {
            Flow.Subscription from;
            long more;
            synchronized (GuardedStream.this) {
                long wanted = Math.max(1, demand);
                from = ended || wanted == requested ? null : source;
                more = wanted == Long.MAX_VALUE ? wanted : wanted - requested;
                requested = wanted;
            }
            if (from != null && !isStopped()) {
                if (watch != null) {
                    watch.requested(more);
                }
                from.request(more);
            }
        }

        @Override
        public void onNext(Object element) {
            if (watch == null) {
                receive(element);
            } else if (watch.arrived(element)) {
                receive(element);
                watch.handled();
            } else {
                discard(element);
            }
        }

        /** A subscriber that throws counts as having cancelled (rule 2.13), so that the call returns its permits. */
        private void emit(Object element) {
            try {
                subscriber.onNext(element);
            } catch (RuntimeException | Error thrown) {
                GuardedStream.this.cancel();
                throw thrown;
            }
        }

        private void receive(Object element) {
            if (isStopped()) {
                discard(element);
                return;
            }
            if (isDirect) {
                emit(element);
                return;
            }
            boolean isFirst;
            boolean isDropped;
            synchronized (GuardedStream.this) {
                isDropped = isClosed;
                isFirst = first == null && !isDropped;
                if (isFirst) {
                    first = element;
                    isDraining = true; // The subscriber runs on the source's stack, not on that of the policies.
                } else if (!isDropped) {
                    waiting = waiting == null ? new ArrayDeque<>() : waiting;
                    waiting.add(element);
                }
            }
            if (isDropped) {
                discard(element);
            } else if (isFirst) {
                yielded(element);
                complete(element);
                emitWaiting();
            } else {
                drain();
            }
        }

        @Override
        public void onComplete() {
            if (watch == null || watch.end(/* isComplete= */ true)) {
                end(null);
            }
        }

        @Override
        public void onError(Throwable thrown) {
            if (watch == null || watch.end(/* isComplete= */ false)) {
                end(thrown);
            }
        }

        private void end(@Nullable Throwable thrown) {
            boolean isEmpty;
            synchronized (GuardedStream.this) {
                if (ended) {
                    return;
                }
                ended = true;
                failure = thrown;
                isEmpty = first == null;
            }
            whole.complete(null);
            if (!isEmpty) {
                drain();
            } else if (thrown == null) {
                complete(null);
            } else {
                completeExceptionally(thrown);
            }
        }

        /** Emits the signals that wait, unless another thread does, and passes on new demand. */
        void drain() {
            boolean isOwner;
            synchronized (GuardedStream.this) {
                isOwner = !isDraining;
                isDraining = true;
            }
            if (isOwner) {
                emitWaiting();
            }
        }

        /** Waiting elements need no demand beyond the first: they were requested, or their source ignores demand. */
        private void emitWaiting() {
            boolean mayEmit;
            boolean emitsEnd = false;
            Object next;
            do {
                synchronized (GuardedStream.this) {
                    mayEmit = chosen == this && demand > 0 && !GuardedStream.this.isCancelled();
                    next = !mayEmit ? null : !isFirstEmitted ? first : waiting == null ? null : waiting.poll();
                    isFirstEmitted |= mayEmit;
                    isDraining = next != null;
                    if (mayEmit && next == null) {
                        isDirect = true;
                        emitsEnd = ended && !isEndEmitted;
                        isEndEmitted = ended;
                    }
                }
                if (next != null) {
                    emit(next);
                }
            } while (next != null);
            if (emitsEnd && failure != null) {
                subscriber.onError(failure);
            } else if (emitsEnd) {
                subscriber.onComplete();
            } else if (mayEmit) {
                requestMore();
            }
        }
    }
}
