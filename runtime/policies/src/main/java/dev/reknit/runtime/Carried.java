package dev.reknit.runtime;

import org.jspecify.annotations.Nullable;

/**
 * The context that a call propagates to other threads.
 *
 * @deprecated Use {@link CapturedContext}.
 * @hidden Internal; not part of the API.
 */
@Deprecated
public final class Carried {
    private final CapturedContext context;

    private Carried(CapturedContext context) {
        this.context = context;
    }

    /** Captures the context of the current thread. */
    public static Carried of(Environment environment) {
        return new Carried(CapturedContext.of(environment, Carried.class));
    }

    /** A task with a result. */
    @FunctionalInterface
    public interface Task {
        /** Runs the task. */
        @Nullable
        Object run() throws Throwable;
    }

    /** Runs a task in the captured context, then restores the thread's own context. */
    public @Nullable Object run(Task task) throws Throwable {
        return context.run(task::run);
    }
}
