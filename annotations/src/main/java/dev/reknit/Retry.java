package dev.reknit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.time.temporal.ChronoUnit;

/**
 * Retries a call when an attempt fails.
 *
 * <pre>{@code
 * @Retry(maxRetries = 5, delay = 100, backoff = Backoff.EXPONENTIAL, retryOn = IOException.class)
 * byte[] fetch(String name) throws IOException { ... }
 * }</pre>
 *
 * <p>Names, defaults and meaning follow MicroProfile Fault Tolerance 4.1; {@link #backoff()} and the attributes after
 * it are additions. When no attempt is left, the caller gets the last exception,
 * unwrapped; earlier failures are attached to it as {@linkplain Throwable#getSuppressed() suppressed}, at most eight of
 * them.
 *
 * <p>An {@link InterruptedException} that the method throws, or that caused what it throws, is never retried unless
 * {@link #retryOn()} lists it (a superclass does not count), because the thread was asked to stop. A thread that is
 * interrupted while it waits for the next attempt stops waiting at once, keeps its interrupt flag, and the last failure
 * is thrown.
 *
 * <p>A {@link RefusedCallException} is not retried: it would be thrown again.
 *
 * <p>A failure that implements {@link RetryAfter} sets the minimum delay, and jitter is added above it.
 *
 * <p>A method that returns {@link java.util.concurrent.CompletionStage} or
 * {@link java.util.concurrent.CompletableFuture} is guarded until the stage completes. No thread waits meanwhile;
 * cancelling the returned future cancels a pending retry and the running attempt.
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
public @interface Retry {

    /**
     * The maximum number of retries after the first attempt: {@code 3} means at most four attempts. 0 means no retry,
     * -1 no limit but {@link #maxDuration()}.
     */
    int maxRetries() default 3;

    /** The wait before the first retry, in {@link #delayUnit()}; 0 or more. */
    @InUnit("delayUnit")
    long delay() default 0;

    /** The unit of {@link #delay()}. */
    ChronoUnit delayUnit() default ChronoUnit.MILLIS;

    /**
     * How long after the start of the call a retry may still begin, in {@link #durationUnit()}. 0 means no limit; any
     * other value must be greater than {@link #delay()}. A retry is not made if its wait would end after this time.
     *
     * <p>The default of three minutes is measured from the failure of the first attempt, since reading the clock
     * earlier would slow down every successful call. Any other value is measured from the start of the first attempt.
     * Unlike other values, the default does not end retries that have no wait.
     *
     * <p>Code within the call reads the time left with {@code dev.reknit.runtime.Deadline.remaining()}. The deadline of
     * an enclosing call limits retries in the same way.
     */
    @InUnit("durationUnit")
    long maxDuration() default 180_000;

    /** The unit of {@link #maxDuration()}. */
    ChronoUnit durationUnit() default ChronoUnit.MILLIS;

    /**
     * The maximum random deviation of each wait, uniformly distributed in both directions, in
     * {@link #jitterDelayUnit()}; 0 or more. A wait is never negative: with {@code delay = 0} the default jitter gives
     * waits between 0 and 200 ms.
     */
    @InUnit("jitterDelayUnit")
    long jitter() default 200;

    /** The unit of {@link #jitter()}. */
    ChronoUnit jitterDelayUnit() default ChronoUnit.MILLIS;

    /**
     * The exceptions that are retried, including subclasses. Example: {@code {IOException.class,
     * TimeoutException.class}}.
     */
    Class<? extends Throwable>[] retryOn() default {Exception.class};

    /** The exceptions that are not retried, including subclasses; takes precedence over {@link #retryOn()}. */
    Class<? extends Throwable>[] abortOn() default {};

    /** How the wait grows from one retry to the next. */
    Backoff backoff() default Backoff.FIXED;

    /**
     * The multiplier of the wait after each retry with {@link Backoff#EXPONENTIAL}; 1 or more. Without effect
     * otherwise.
     */
    double factor() default 2;

    /**
     * The longest wait that {@link #backoff()} grows to, before jitter, in {@link #delayUnit()};
     * at least {@link #delay()} unless {@code backoff} is {@link Backoff#FIXED}, where it has no effect.
     */
    @InUnit("delayUnit")
    long maxDelay() default 60_000;

    /**
     * The name of a method of this class that tests whether a result calls for a retry; empty for none. It takes the
     * result as its only parameter (for an asynchronous method the value of the stage), returns {@code boolean}, and
     * may be private or static. When no attempt is left, the last result is returned. Example: {@code on = "isStale"}.
     */
    String on() default "";

    /**
     * The name of a budget that limits the retries and hedges of all methods that name it; empty for none. When it is
     * exhausted, the call ends with the outcome of the last attempt. Example: {@code budget = "inventory"}.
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
     * The maximum random deviation of each wait as a share of that wait; 0 to 1. Above 0, it replaces
     * {@link #jitter()}. Example: with {@code jitterRatio = 0.25}, a wait of 8 seconds takes 6 to 10.
     */
    double jitterRatio() default 0;

    /**
     * Whether code within the call can read the attempt number and the last failure from
     * {@code dev.reknit.runtime.CurrentAttempt}. Each call then looks up a thread local twice.
     */
    boolean exposeAttempt() default false;

    /**
     * The name of this retry in exported meters; empty for none. With the setting {@code reknit/compatibility}, it also
     * selects the settings of that name. Methods with the same name share no state. Example: {@code name = "inventory"}.
     */
    String name() default "";

    /**
     * The exceptions that are answers of the callee, which are neither retried nor counted by a circuit breaker.
     * Subclasses are included. Example: {@code answers = NoSuchCustomer.class}.
     */
    Class<? extends Throwable>[] answers() default {};

    /**
     * How long the whole call may take, in {@link #callTimeoutUnit()}; 0 for no limit. A retry is not made if its wait
     * would use up this time, and the method's {@link Timeout} ends a running attempt when the time is up. Without a
     * {@code Timeout}, a running attempt continues. It replaces the default of {@link #maxDuration()}.
     */
    @InUnit("callTimeoutUnit")
    long callTimeout() default 0;

    /** The unit of {@link #callTimeout()}. */
    ChronoUnit callTimeoutUnit() default ChronoUnit.MILLIS;

    /**
     * Whether a call waits for the callee to recover, for up to {@link #callTimeout()}. A failed attempt then counts
     * against {@link #maxRetries()} only if the callee has answered another call since the previous attempt. A
     * rejection or a request to retry later never counts, and {@link CircuitBreakerOpenException} is retried even if
     * {@link #abortOn()} lists it.
     */
    boolean awaitRecovery() default false;

    /**
     * Whether retries pause while fewer than one in twenty succeed. This is judged separately for each exception class
     * or status, and for each attempt number. A retry succeeds if its call does. One retry a second is still
     * made, and a success ends the pause.
     */
    boolean pauseWhenFutile() default false;
}
