package dev.reknit.runtime;

import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * An adapter of Reknit's own, which knows the threads and the failures of its library.
 *
 * @hidden Internal; not part of the API.
 */
public interface ReactiveResult<T> extends DeferredResult<T> {
    /** Returns the adapter of a call; null if it has none of this kind. */
    static @Nullable ReactiveResult<?> of(Run run) {
        return run.method().asynchronous() ? run.stages().adapter() : null;
    }

    /** Returns whether the library forbids the current thread to block. */
    boolean isOnEventLoop();

    /** Returns whether a value loses data unless the caller receives it in the turn of the event loop that made it. */
    default boolean isPerishable(@Nullable Object value) {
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

    /** Returns the failure of an attempt as the policies see it. */
    default Throwable wrap(Throwable failure) {
        return failure;
    }

    /** Returns the failure of a call as the caller sees it. */
    default Throwable unwrap(Throwable failure) {
        return failure;
    }
}
