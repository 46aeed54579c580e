package dev.reknit.runtime;

import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * An adapter or provider of Reknit's own, which knows the threads of its library.
 *
 * @hidden Internal; not part of the API.
 */
public interface ReactiveResult<T> extends DeferredResult<T> {
    /** Returns the providers of this kind that a class loader sees. They answer for calls with any result type. */
    static List<ReactiveResult<?>> providers(@Nullable ClassLoader loader) {
        return DeferredResults.known(loader).stream()
                .filter(ReactiveResult.class::isInstance)
                .<ReactiveResult<?>>map(each -> (ReactiveResult<?>) each)
                .toList();
    }

    /** Returns whether a library of this provider forbids the current thread to block. */
    default boolean isOnEventLoop() {
        return false;
    }

    /** Returns whether a value may lose data unless the caller receives it in the turn of the event loop that made it. */
    default boolean isPerishable(@Nullable Object value) {
        return false;
    }

    /** Returns whether the declaration of a type shows that its values are {@linkplain #isPerishable perishable}. */
    default boolean isPerishableType(Class<?> type) {
        return false;
    }

    /**
     * Runs the task that passes a successful value on to the caller. It calls neither the method nor its fallback, so
     * it may stay on the current thread.
     *
     * @param callers the result of {@link #callersExecutor} for the call
     */
    default void deliver(Executor callers, Runnable task) {
        callers.execute(task);
    }
}
