package dev.reknit.runtime;

import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.internal.IncompleteRuntimeException;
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
        Run run = new Run(way.unguarded(), self, arguments, /* tickets= */ null, body, /* timedFor= */ 0);
        run.succeed(new DeferredCall(way, kind, self, arguments, body).answer());
        run.end();
        return run;
    }

    /** Creates the deferred result. If the adapter fails, publishes that and runs the body without its policies. */
    private @Nullable Object answer() {
        if (kind instanceof SuspendFunction function) {
            if (body != null) {
                throw new IllegalStateException(way.method().site()
                        + " is a suspend function, which a proxy cannot guard; move its policies to a"
                        + " function with a body that calls it");
            }
            return function.calledWith(arguments).defer(this);
        }
        try {
            return defer(kind);
        } catch (Exception | LinkageError broken) {
            IncompleteRuntimeException.throwIfCauseOf(broken);
            way.environment().publish(new Event.PlanFailed(way.method().site(), broken));
            return unguarded();
        }
    }

    @SuppressWarnings("unchecked") // The adapter was selected by the declared result type.
    private <T> T defer(DeferredResult<T> of) {
        return of.defer((DeferredResult.Call<T>) this);
    }

    private @Nullable Object unguarded() {
        try {
            return body == null ? way.method().body().invoke(self, arguments) : body.make();
        } catch (Throwable failure) {
            throw Gate.undeclared(failure);
        }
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
        run.stages().deferBy(result -> kind.type().isInstance(result) ? work.apply(result) : result, rest);
        run.stages().continueOn(kind.callersExecutor());
        return new StageDriver(run).failed(Detour.TAKEN);
    }
}
