package dev.reknit.runtime;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A guarded call that is executed only when the work of its result is requested, such as by a subscription. */
record DeferredCall(
        Way way,
        DeferredResult<?> kind,
        @Nullable Object self,
        @Nullable Object[] arguments,
        @Nullable Attempt body) implements DeferredResult.Call<Object> {
    /** Returns a finished run whose value is the deferred result for the caller. */
    static Run answered(Way way, @Nullable Object self, @Nullable Object[] arguments, @Nullable Attempt body) {
        DeferredResult<?> kind = way.deferred();
        if (kind == null) {
            throw new IllegalArgumentException(way.method().site() + " returns when its work is done");
        }
        return new Run(way, arguments, new DeferredCall(way, kind, self, arguments, body).answer());
    }

    /** Creates the deferred result. An exception of the adapter reaches the caller. */
    private @Nullable Object answer() {
        if (kind instanceof SuspendFunction function) {
            if (body != null) {
                throw new IllegalStateException(way.method().site()
                        + " is a suspend function, which a proxy cannot guard; move its policies to a"
                        + " function with a body that calls it");
            }
            return function.calledWith(arguments).defer(this);
        }
        return defer(kind);
    }

    @SuppressWarnings("unchecked") // The adapter was selected by the declared result type.
    private <T> T defer(DeferredResult<T> of) {
        return of.defer((DeferredResult.Call<T>) this);
    }

    @Override
    public CompletableFuture<@Nullable Object> make(Function<Object, ? extends CompletionStage<?>> work) {
        return make(work, value -> null);
    }

    @Override
    public CompletableFuture<@Nullable Object> make(
            Function<Object, ? extends CompletionStage<?>> work,
            Function<Object, @Nullable CompletableFuture<?>> rest) {
        Run run = new Run(way, self, arguments, /* tickets= */ null, body, /* timedFor= */ 1);
        run.stages().deferBy(kind, work, rest);
        return new StageDriver(run).failed(Detour.TAKEN);
    }
}
