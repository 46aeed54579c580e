package dev.reknit.workflow;

import org.jspecify.annotations.Nullable;

/**
 * A run that a workflow's body has started with {@link Workflows#startChild}. Only that body may await it.
 *
 * @param <T> the result of its workflow
 */
public interface ChildRun<T extends @Nullable Object> {
    /** Returns its key, by which a step can find it or send it a message. */
    String key();

    /**
     * Waits for its end, and returns the result or throws the exception of its workflow method, even a checked one. The
     * wait lasts while the child is blocked; {@link Workflows#awaitFirst} has a timeout.
     *
     * @throws WorkflowException if it was cancelled or abandoned
     */
    T await();
}
