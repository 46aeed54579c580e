package dev.reknit.runtime;

import static java.util.Objects.requireNonNull;

import dev.reknit.runtime.context.ContextCarrier.Captured;
import dev.reknit.runtime.context.Contexts;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A guarded call that is executed only when the work of its result is requested, such as by a subscription. */
record DeferredCall(
        PolicyChain chain,
        DeferredResult<?> kind,
        @Nullable Object self,
        @Nullable Object[] arguments,
        @Nullable Attempt body)
        implements DeferredResult.Call<Object> {
    /** Returns a finished run whose value is the deferred result for the caller. */
    static Run answered(
            PolicyChain chain, @Nullable Object self, @Nullable Object[] arguments, @Nullable Attempt body) {
        DeferredResult<?> kind = chain.deferred();
        if (kind == null) {
            throw new IllegalArgumentException(chain.method().site() + " returns when its work is done");
        }
        return new Run(chain, arguments, new DeferredCall(chain, kind, self, arguments, body).answer());
    }

    /** Creates the deferred result. An exception of the adapter reaches the caller. */
    private @Nullable Object answer() {
        if (kind instanceof SuspendFunction function) {
            if (body != null) {
                throw new IllegalStateException(chain.method().site()
                        + " is a suspend function, which a proxy cannot guard; move its policies to a"
                        + " function with a body that calls it");
            }
            return function.calledWith(arguments).defer(this);
        }
        return defer(kind);
    }

    @SuppressWarnings("unchecked") // The adapter was selected by the declared result type.
    private <T> T defer(DeferredResult<T> of) {
        return of.defer(withContext((DeferredResult.Call<T>) this));
    }

    /** Lets each subscription see the tenant and the scoped values that this thread has now. */
    static <T> DeferredResult.Call<T> withContext(DeferredResult.Call<T> call) {
        Captured declared = Contexts.captureDeclared();
        return declared == null ? call : new CallWithContext<>(call, declared);
    }

    @Override
    @SuppressWarnings("unchecked") // PendingCall checks the type of the result.
    public CompletableFuture<@Nullable Object> make(Function<Object, ? extends CompletionStage<?>> work) {
        PolicyChain direct = work instanceof LazyCall<?> subscription && PendingCall.suits(subscription)
                ? chain.ofSubscription()
                : null;
        return direct == null ? make(work, value -> null) : makeOnFastPath(direct, (LazyCall<Object>) work);
    }

    /** Makes the first attempt as the wrapper of a method that returns a stage does. */
    private CompletableFuture<@Nullable Object> makeOnFastPath(PolicyChain direct, LazyCall<Object> subscription) {
        PendingPath path = direct.pendingPath();
        long[] tickets = path.newTickets();
        Object result;
        try {
            path.enter(tickets, self, arguments);
            result = body == null ? chain.method().body().invoke(self, arguments) : body.make();
        } catch (Throwable failure) {
            int timedFor = failure instanceof SlowPathSignal signal ? signal.timedFor : 0;
            return requireNonNull(
                    driver(direct, tickets, subscription, timedFor).failed(failure));
        }
        PendingCall pending = PendingCall.begin(direct, tickets, result, self, arguments, body, subscription);
        return pending != null
                ? pending
                : requireNonNull(
                        driver(direct, tickets, subscription, /* timedFor= */ 0).follow(result));
    }

    private StageDriver driver(PolicyChain direct, long[] tickets, LazyCall<Object> subscription, int timedFor) {
        Run run;
        try {
            run = new Run(direct, self, arguments, tickets, body, timedFor);
        } catch (VirtualMachineError outOfSpace) {
            direct.leave(tickets, self, arguments);
            throw outOfSpace;
        }
        run.stages().deferBy(kind, subscription, /* rest= */ null);
        return new StageDriver(run);
    }

    @Override
    public CompletableFuture<@Nullable Object> make(
            Function<Object, ? extends CompletionStage<?>> work,
            Function<Object, @Nullable CompletableFuture<?>> rest) {
        Run run = new Run(chain, self, arguments, /* tickets= */ null, body, /* timedFor= */ 1);
        run.stages().deferBy(kind, work, rest);
        return requireNonNull(new StageDriver(run).failed(SlowPathSignal.TAKEN));
    }
}
