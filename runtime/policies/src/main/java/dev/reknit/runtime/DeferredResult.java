package dev.reknit.runtime;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A type of results that do their work after the method has returned, such as the publishers of a reactive library. Without this, only
 * the call that gives the result is guarded, and not its work. A service for {@link java.util.ServiceLoader}, named in {@code
 * META-INF/services/dev.reknit.runtime.DeferredResult}; weaver and runtime both find it there.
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
 * @param <T> the type, which methods declare as their result; one that has type parameters
 * @apiNote SPI, for authors of extensions.
 */
public interface DeferredResult<T> {
    /** The type, without type arguments. */
    Class<?> type();

    /**
     * Whether the stage of an attempt has all that the work gives. If not, {@code @Fallback(lastKnownGood = true)} is refused: it would keep a
     * part for the whole.
     */
    default boolean givesOneValue() {
        return true;
    }

    /**
     * Makes the result that the caller of a guarded method gets.
     *
     * @param call makes the guarded call, each time that the work is asked for
     */
    T defer(Call<T> call);

    /**
     * A call of a guarded method that was not made yet.
     *
     * @param <T> the type of the results
     */
    @FunctionalInterface
    interface Call<T> {
        /**
         * Makes the call once: with as many attempts as its policies want, each of which runs the method and then the work of its result.
         *
         * @param work begins the work of a result; the stage says how it ended. Work that gives several values hands them on by itself
         * @return the value of the last stage, or the failure; cancelling it calls the attempt off
         */
        CompletableFuture<@Nullable Object> make(Function<? super T, ? extends CompletionStage<?>> work);

        /**
         * The same for work that goes on after its first value. Permits and locks are kept until it has ended.
         *
         * @param rest for the value of a stage, what completes when its work has ended; null if nothing goes on. It is cancelled if a policy
         *     rejects the value
         */
        default CompletableFuture<@Nullable Object> make(
                Function<? super T, ? extends CompletionStage<?>> work,
                Function<Object, @Nullable CompletableFuture<?>> rest) {
            return make(work);
        }
    }
}
