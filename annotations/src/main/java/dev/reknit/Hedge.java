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
 * Starts a second attempt when the first is slow. The first result wins, and the other attempt is cancelled. Both may
 * run at the same time, so the method must be idempotent.
 *
 * <pre>{@code
 * @Hedge(delay = 50, quantile = 0.95, budget = "search")
 * Hits search(String words) { … }
 * }</pre>
 *
 * <p>For a blocking method, the first attempt runs on the caller's thread and the second on a daemon thread. If the
 * second is faster, the first is interrupted, and the call returns once it has stopped; {@link #mode()}
 * can leave it behind instead. For a method that returns a
 * stage or a future, the slower stage is cancelled. If one attempt fails while the other is running, the other decides
 * the outcome; otherwise the failure ends the call.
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
public @interface Hedge {
    /** How long an attempt may take before a second one is started, in {@link #delayUnit()}; 0 or more. */
    @InUnit("delayUnit")
    long delay() default 100;

    /** The unit of {@link #delay()}. */
    ChronoUnit delayUnit() default ChronoUnit.MILLIS;

    /**
     * The latency quantile of the last 128 calls to use as the delay; 0 or more, and less than 1. {@link #delay()}
     * applies until 20 calls are measured, and always with the default of 0. Example: {@code quantile = 0.95} hedges
     * the slowest 5% of calls.
     */
    double quantile() default 0;

    /**
     * The name of a budget that limits the hedges and retries of all methods that name it; empty for none. When it is
     * exhausted, no second attempt starts.
     */
    String budget() default "";

    /**
     * The permitted ratio of retries and hedges to calls over any ten seconds; 0 to 1. If methods that share a budget
     * disagree, the smallest value applies.
     */
    double budgetRatio() default 0.2;

    /** The number of retries and hedges per second that the budget permits regardless of traffic; 0 or more. */
    double budgetFloor() default 10;

    /**
     * How the slower attempt of a blocking method ends. With {@link TimeoutMode#INTERRUPT}, the first attempt runs on
     * the caller's thread. With the other modes, both run on other threads, and the call returns with the first result.
     * Use {@link TimeoutMode#ABANDON} for clients whose reads ignore interrupts. {@link TimeoutMode#DETACH} neither
     * interrupts the slower attempt nor cancels its stage.
     */
    TimeoutMode mode() default TimeoutMode.INTERRUPT;

    /**
     * The executor for attempts that run outside the caller's thread. Reknit uses a bean of the given class, or else
     * creates one instance with the no-argument constructor. The default selects Reknit's own threads. If the executor
     * rejects the second attempt, the first attempt continues alone.
     */
    Class<? extends Executor> executor() default Executor.class;
}
