package dev.reknit.runtime;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Adapts a result type that does its work after the method has returned, such as a reactive publisher. Without an
 * adapter, policies cannot reach that work. Register it in {@code META-INF/services/dev.reknit.runtime.DeferredResult},
 * where both the weaver and the runtime find it.
 *
 * <pre>{@code
 * public final class Monos implements DeferredResult<Mono<?>> {
 *     public Class<?> type() {
 *         return Mono.class;
 *     }
 *
 *     public Mono<?> defer(Call<Mono<?>> call) {
 *         return Mono.defer(() -> Mono.fromFuture(call.make(Mono::toFuture)));
 *     }
 * }
 * }</pre>
 *
 * @param <T> the generic type that methods declare as their result
 * @apiNote SPI, for authors of extensions.
 */
public interface DeferredResult<T> {
    /** The type, without type arguments. */
    Class<?> type();

    /**
     * Returns whether an attempt produces a single value. If not, {@code @Fallback(lastKnownGood = true)} is rejected,
     * because it would cache only the first.
     */
    default boolean givesOneValue() {
        return true;
    }

    /**
     * Returns the adapter for another declared type, or null. It is asked if no provider has that {@link #type}. One
     * provider can thus serve several optional libraries without loading the classes of an absent one.
     */
    default @Nullable DeferredResult<?> adapterFor(Class<?> declared) {
        return null;
    }

    /**
     * Returns the executor that runs the further attempts, the fallback and the completion of a call, such as the
     * current event loop. It is asked on the thread that invokes {@link Call#make}, which also runs the first attempt.
     * The executor must run every task, and may do so on the submitting thread.
     *
     * @return null to continue on the thread that ends an attempt or a delay
     */
    default @Nullable Executor callersExecutor() {
        return null;
    }

    /**
     * Creates the result for the caller of a guarded method.
     *
     * @param call executes the guarded call each time the work is requested
     */
    T defer(Call<T> call);

    /**
     * A call of a guarded method that has not been executed yet.
     *
     * @param <T> the type of the results
     */
    @FunctionalInterface
    interface Call<T> {
        /**
         * Executes the call with its policies. Each attempt runs the method and then the work of its result.
         *
         * @param work starts the work of a result, and returns its outcome. Work that emits several values forwards
         *     them itself
         * @return the value of the last stage, or the failure; cancelling it cancels the attempt
         */
        CompletableFuture<@Nullable Object> make(Function<? super T, ? extends CompletionStage<?>> work);

        /**
         * Executes a call whose work continues after its first value. Permits and locks are held until it finishes.
         *
         * @param rest maps the first value to a stage that completes when the work has finished, or to null if it
         *     already has. That stage is cancelled if a policy rejects the value
         */
        default CompletableFuture<@Nullable Object> make(
                Function<? super T, ? extends CompletionStage<?>> work,
                Function<Object, @Nullable CompletableFuture<?>> rest) {
            return make(work);
        }
    }
}
