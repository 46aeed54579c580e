package dev.reknit.runtime;

import dev.reknit.runtime.context.ContextCarrier.Captured;
import dev.reknit.runtime.context.Contexts;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Makes a deferred call with the tenant and the scoped values of its caller, whichever thread subscribes. */
record CallWithContext<T>(DeferredResult.Call<T> call, Captured declared) implements DeferredResult.Call<T> {
    @Override
    public CompletableFuture<@Nullable Object> make(Function<? super T, ? extends CompletionStage<?>> work) {
        return Contexts.callWith(declared, () -> call.make(work));
    }

    @Override
    public CompletableFuture<@Nullable Object> make(
            Function<? super T, ? extends CompletionStage<?>> work,
            Function<Object, @Nullable CompletableFuture<?>> rest) {
        return Contexts.callWith(declared, () -> call.make(work, rest));
    }
}
