package dev.reknit.reactor;

import dev.reknit.runtime.DeferredResult;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.context.Context;

/**
 * Guards each subscription to a {@link Flux} until its first element arrives. An emitted element cannot be retracted,
 * so the rest of the stream, including any failure, reaches the subscriber unchanged. Permits and locks are held until
 * the stream ends.
 *
 * @hidden Internal; not part of the API.
 */
public final class FluxResult implements DeferredResult<Flux<Object>> {
    @Override
    public Class<?> type() {
        return Flux.class;
    }

    @Override
    public boolean givesOneValue() {
        return false;
    }

    @Override
    public Flux<Object> defer(Call<Flux<Object>> call) {
        return Flux.deferContextual(context -> new Attempts(Context.of(context), () -> false, null).flux(call));
    }

    /**
     * Guards the stream of another adapter, whose {@linkplain #callersExecutor executor} cancels abandoned attempts.
     * The first element may have to wait for that executor, so the stream reads ahead if its demand is unbounded.
     */
    public static Flux<Object> deferFor(DeferredResult<?> adapter, Call<Flux<Object>> call) {
        return Flux.deferContextual(context -> {
            AtomicBoolean unbounded = new AtomicBoolean();
            Attempts attempts = new Attempts(Context.of(context), unbounded::get, adapter.callersExecutor());
            // The subscriber states its demand before the call begins. Without hide(), Reactor would skip this step.
            return Mono.just(call).hide().flatMapMany(attempts::flux).doOnRequest(count -> {
                if (count == Long.MAX_VALUE) {
                    unbounded.set(true);
                }
            });
        });
    }

    /**
     * The streams opened by the attempts of one call. There are several after retries, or when attempts run
     * concurrently.
     */
    private static final class Attempts {
        private final Context context;
        private final BooleanSupplier mayReadAhead;
        private final @Nullable Executor callersExecutor;
        private final Deque<OpenedStream> opened = new ConcurrentLinkedDeque<>();

        Attempts(Context context, BooleanSupplier mayReadAhead, @Nullable Executor callersExecutor) {
            this.context = context;
            this.mayReadAhead = mayReadAhead;
            this.callersExecutor = callersExecutor;
        }

        Flux<Object> flux(Call<Flux<Object>> call) {
            return Mono.fromFuture(call.make(this::open, this::restOf))
                    .doOnError(failure -> keep(null))
                    .<Flux<Object>>map(this::streamOf)
                    .switchIfEmpty(Mono.fromSupplier(() -> streamOf(null)))
                    .flatMapMany(stream -> stream)
                    .doOnCancel(() -> keep(null));
        }

        private CompletableFuture<@Nullable Object> open(Flux<Object> attempt) {
            OpenedStream next = new OpenedStream(context, mayReadAhead, callersExecutor);
            opened.removeIf(OpenedStream::isDiscarded);
            opened.addFirst(next);
            next.open(attempt);
            return next.first();
        }

        private @Nullable CompletableFuture<?> restOf(Object element) {
            OpenedStream stream = beganWith(element);
            return stream == null ? null : stream.whole();
        }

        /**
         * Returns the stream that began with an element, or just the element if a policy such as a fallback supplied
         * it.
         */
        private Flux<Object> streamOf(@Nullable Object element) {
            OpenedStream stream = beganWith(element);
            keep(stream);
            return stream != null
                    ? Flux.from(stream)
                    : Mono.justOrEmpty(element).flux();
        }

        /**
         * Returns the latest stream that began with this element, or null. Earlier matches were rejected by a policy.
         */
        private @Nullable OpenedStream beganWith(@Nullable Object element) {
            return opened.stream()
                    .filter(each -> each.beganWith(element))
                    .findFirst()
                    .orElse(null);
        }

        private void keep(@Nullable OpenedStream one) {
            for (OpenedStream each : opened) {
                if (each != one) {
                    each.cancel();
                }
            }
        }
    }
}
