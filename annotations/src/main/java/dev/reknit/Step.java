package dev.reknit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Records the outcome of a method that a {@link Workflow} calls. A recorded step never runs again, but a step that was
 * interrupted by a crash does, unless it has begun a call that is declared {@code @Idempotent(false)}; that blocks the
 * run. A replay repeats the changes that a step has made to its arguments. An {@link Atomic} or {@link Journaled} step
 * commits together with its record, and so takes effect exactly once. It runs again if its transaction meets a
 * deadlock, a serialization failure or an outage of the store's database, unless it loses its connection five times in
 * a row. Any other step that changes a durable object must be declared {@link Idempotent}.
 *
 * <p>Policies apply inside the step. Outside of a workflow run, or within another step, the method is called like any
 * other. An override or implementation of a step or undo method inherits this annotation.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Step {
    /** The name under which the step is recorded; by default the method name. */
    String name() default "";

    /**
     * The method of the same class that compensates this step if the run fails or is cancelled. It takes the step's
     * parameters, and then its outcome: an {@link java.util.Optional} of the result, or a {@code boolean} that is true
     * if the step has returned. A failed step is compensated too, because a timeout may hide a success. Only the undo
     * method of an atomic step may omit the outcome.
     */
    String undo() default "";
}
