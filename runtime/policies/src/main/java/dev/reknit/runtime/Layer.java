package dev.reknit.runtime;

import dev.reknit.runtime.internal.Internal;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A policy's part in one call. Attempts pass through the layer inward ({@link #before}) and, with their outcome,
 * outward ({@link #after}). Its decisions are the same for blocking and asynchronous calls. A layer is used by one
 * thread at a time, though not always by the same thread.
 *
 * @apiNote SPI, for authors of extensions.
 */
public interface Layer {
    /** A decision of {@link #after}: the outcome passes outward. */
    long PASS = -1;

    /**
     * A decision of {@link #after}: the outcome that this layer has set may be a stage, and passes outward once that
     * stage has completed. Equivalent to {@link #PASS} for a method that does not return a stage.
     */
    long AWAIT = -2;

    /**
     * Lets an attempt pass inward. Not called for a first attempt that the policy's {@link Admission} admitted.
     *
     * @return null if the attempt is admitted. For an {@linkplain Guarded#asynchronous() asynchronous} method, it may
     *     be a stage that completes on admission or fails with the rejection. If the caller stops waiting, that stage
     *     is cancelled, and {@link #abandoned()} must undo any admission
     * @throws Throwable to reject the attempt; the exception is the outcome for the layers outside
     */
    default @Nullable CompletionStage<?> before() throws Throwable {
        return null;
    }

    /**
     * Wraps the wait for an inner layer's admission; the returned stage is awaited instead. For asynchronous methods
     * only.
     *
     * @param admission the stage from that layer's {@link #before}, possibly wrapped by other inner layers
     */
    default CompletionStage<?> waiting(CompletionStage<?> admission) {
        return admission;
    }

    /**
     * Returns the deadline of the admitted attempt. Used only for asynchronous methods, and not for a first attempt;
     * blocking calls use a {@linkplain Environment#watch() watch}.
     */
    default Deadline deadline() {
        return Deadline.NONE;
    }

    /**
     * Decides how to run the attempts that have passed {@link #before}, including first attempts that took the
     * {@linkplain SlowPathSignal slow path}.
     *
     * @param attempt runs the attempt
     * @return the invoker to run instead, or the argument
     */
    default Invoker within(Invoker attempt) {
        return attempt;
    }

    /**
     * Wraps the stage that an attempt has returned; the result is awaited instead.
     *
     * @param stage the attempt's stage, possibly wrapped by inner layers
     */
    default CompletionStage<?> started(CompletionStage<?> stage) {
        return stage;
    }

    /**
     * Returns the settings with which this layer follows the stream of the current attempt; null for none.
     *
     * @hidden Internal; not part of the API.
     */
    @Internal
    default @Nullable Consumer<StreamWatch> watch() {
        return null;
    }

    /**
     * Decides on the outcome of an attempt. Read the outcome with {@link Run#failure()} and {@link Run#value()}, and
     * replace it with {@link Run#fail} or {@link Run#succeed}.
     *
     * @return {@link #PASS}, {@link #AWAIT}, or how many nanoseconds to wait (0 or more) before the attempt is retried
     *     from this layer inward
     * @throws Throwable the outcome for the enclosing layers
     */
    long after() throws Throwable;

    /** Called if the wait that {@link #after} requested was interrupted. The outcome then passes outward. */
    default void interrupted() {}

    /**
     * Called instead of {@link #after} when the caller stops waiting for an admitted or queued attempt, by cancellation
     * or {@link Run#abandon}. The attempt may still be running.
     *
     * @return an action to run when the attempt finishes, or null
     */
    default @Nullable Runnable abandoned() {
        return null;
    }

    /**
     * Returns whether the attempt holds a permit while it works. If the work continues after the first value,
     * {@link #abandoned} is called.
     */
    default boolean holdsPermit() {
        return false;
    }
}
