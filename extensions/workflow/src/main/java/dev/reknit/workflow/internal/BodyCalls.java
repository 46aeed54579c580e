package dev.reknit.workflow.internal;

import dev.reknit.workflow.ChildRun;
import dev.reknit.workflow.Workflows;
import java.time.Duration;
import java.util.Collection;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * Passes the calls for children, published values and continuations to the execution of this thread.
 *
 * @hidden Internal; not part of the API.
 */
public final class BodyCalls {
    private BodyCalls() {}

    /** Implements {@link Workflows#startChild}. */
    public static <T extends @Nullable Object> ChildRun<T> startChild(Callable<T> call) {
        return Engines.body("startChild").children.start(call);
    }

    /** Implements {@link Workflows#awaitFirst}. */
    public static <C extends ChildRun<?>> Optional<C> awaitFirst(Collection<C> children, Duration timeout) {
        return Engines.body("awaitFirst").children.awaitFirst(children, timeout);
    }

    /** Implements {@link Workflows#publish}. */
    public static void publish(Object value) {
        Execution execution = Engines.body("publish");
        Published.publish(
                execution,
                execution.workflow,
                Objects.requireNonNull(value, "The published value is null. Publish a value, such as a string"));
    }

    /** Implements {@link Workflows#continueWith}, and returns the error that the caller must throw. */
    public static Error continueWith(Workflows.Call call) {
        return Engines.body("continueWith").continuation.request(call);
    }
}
