package dev.reknit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a method to its end, even across crashes. After a restart the body runs again, and each recorded {@link Step}
 * returns its outcome instead of running. The body must therefore leave all effects to steps.
 *
 * <p>There is one run for each value of the {@link Key} parameter, or one for each call if there is none. It needs the
 * artifact {@code reknit-workflow}, and a receiver that was passed to {@code Workflows.serve}. An override or
 * implementation must repeat this annotation and the key.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Workflow {
    /** The name under which runs are stored; by default the simple class name, a dot and the method name. */
    String name() default "";

    /** Distinguishes methods with the same {@link #name}. A run resumes on the version that started it. */
    int version() default 1;

    /**
     * The exceptions that fail a run and compensate its steps, with their subclasses, such as {@code failOn =
     * Declined.class}. Any other exception that ends the body blocks the run until it is fixed. A workflow with undo
     * methods must set this attribute. While it is empty, a run that has nothing to compensate fails with any exception
     * but the typical programming errors. A call that Reknit has rejected always blocks the run, also as a cause. Only
     * the rejection of a key that is in use may be wrapped in an exception that fails the run.
     */
    Class<? extends Exception>[] failOn() default {};

    /**
     * How long an ended run and its key are retained, such as {@code 30m} or {@code 7d}; at least a second. Afterwards
     * the key starts a new run. By default, a run that holds a {@link Key} is retained until it is deleted, so a
     * repeated call always gets its outcome. Any other run, and a message that waits for a run, is retained for 24
     * hours.
     */
    String keep() default "";

    /**
     * How long a run is retained if it failed without compensating a step, so that an operator can retry the run. If
     * {@link #keep} is longer, it applies instead. Once a failed parent has been purged, only {@code keep} applies to
     * its children.
     */
    String keepFailed() default "30d";

    /**
     * Whether a call with the key of a failed run replaces that run. By default, the call throws the recorded
     * exception.
     */
    boolean restartFailed() default false;

    /**
     * The maximum number of runs of this workflow that one process executes in the background, including runs that
     * block their threads while waiting; 0 for the default of the store. Further runs stay queued. Direct calls do not
     * count.
     */
    int concurrency() default 0;

    /** The name of the store that holds the runs. */
    String store() default "default";
}
