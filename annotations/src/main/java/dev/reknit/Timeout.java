package dev.reknit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.Executor;

/**
 * Ends an attempt that takes too long: the caller gets a {@link TimeoutException}.
 *
 * <pre>{@code
 * @Timeout(250)
 * @Retry(maxRetries = 2)
 * byte[] fetch(String name) throws IOException { ... }     // each of the three attempts may take 250 ms
 * }</pre>
 *
 * <p>Names, defaults and meaning follow MicroProfile Fault Tolerance 4.1; {@link #mode()} and {@link #executor()} are
 * additions. The thread is
 * interrupted when the time is up, never earlier and never after the method has returned, and its interrupt flag is
 * cleared before the exception is thrown. A late result is discarded, unless its attempt has taken effect: the method
 * is not {@link Idempotent}, has committed a transaction, is {@link Atomic} or {@link Journaled}, or is
 * {@link Checkpointed} and has changed state. Such a method must throw if it stops early at the interrupt. An interrupt
 * from elsewhere before the timeout is preserved.
 *
 * <p>A method that returns {@link java.util.concurrent.CompletionStage} or
 * {@link java.util.concurrent.CompletableFuture} is timed until the stage completes. When the time is up the returned
 * stage fails, the method's stage is cancelled unless {@link #mode()} says {@link TimeoutMode#DETACH}, and no thread
 * has waited. The thread that calls the method is not interrupted.
 *
 * <p>Code within the call reads the time left with {@code dev.reknit.runtime.Deadline.remaining()}. No {@link Retry}
 * within the call begins an attempt after the time is up.
 *
 * <p>On a class or interface, it applies to every instance method that is not private, abstract or synthetic. A method
 * annotation replaces the class annotation. Subclasses and implementations inherit it for the methods that they
 * declare, as do implementations of an annotated abstract method; the nearest annotation wins. It also works as a
 * meta-annotation. Generated subclasses, such as proxies, are not woven.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.TYPE})
public @interface Timeout {

    /** How long an attempt may take, in {@link #unit()}; 0 or more. 0 means no limit. */
    @InUnit("unit")
    long value() default 1000;

    /**
     * How long a stream may take for each element after the first, and for its end, in {@link #unit()}; 0 for no limit.
     * Only the time in which the subscriber waits counts. A stream that exceeds it is cancelled, and its subscriber gets
     * a {@link TimeoutException} without a retry. {@link #value()} limits the time to the first element. Example:
     * {@code value = 30_000, betweenElements = 5_000}.
     */
    @InUnit("unit")
    long betweenElements() default 0;

    /** The unit of {@link #value()} and {@link #betweenElements()}. */
    ChronoUnit unit() default ChronoUnit.MILLIS;

    /** How the attempt is ended. */
    TimeoutMode mode() default TimeoutMode.INTERRUPT;

    /**
     * The executor for attempts that run outside the caller's thread. Reknit uses a bean of the given class, or else
     * creates one instance with the no-argument constructor. The default selects Reknit's own threads. If the executor
     * rejects an attempt, the call fails with {@link BulkheadException}. Time in the executor's queue counts toward the
     * timeout.
     */
    Class<? extends Executor> executor() default Executor.class;

    /**
     * The name of this timeout in exported meters; empty for none. With the setting {@code reknit/compatibility}, it also
     * selects the settings of that name. Methods with the same name share no state. Example: {@code name = "inventory"}.
     */
    String name() default "";
}
