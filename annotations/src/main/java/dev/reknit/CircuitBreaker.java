package dev.reknit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.time.temporal.ChronoUnit;

/**
 * Rejects calls for a while when too many recent calls have failed, so that the callee can recover and callers fail
 * fast.
 *
 * <pre>{@code
 * @CircuitBreaker(requestVolumeThreshold = 10, failureRatio = 0.5, delay = 2000, failOn = IOException.class)
 * byte[] fetch(String name) throws IOException { ... }
 * }</pre>
 *
 * <p>While <em>closed</em>, the breaker admits calls and records their outcomes. When the failure ratio is reached, it
 * <em>opens</em> and rejects calls with {@link CircuitBreakerOpenException}. The first call after {@link #delay()}
 * makes it <em>half-open</em>, and it admits {@link #successThreshold()} trial calls. If one fails, it opens again; if
 * all succeed, it closes with an empty window. A call that began before the last state change is not counted.
 *
 * <p>Names, defaults and meaning follow MicroProfile Fault Tolerance 4.1; the attributes from {@link #slowCall()} on
 * are additions. The breaker counts each attempt of a {@link Retry}; a rejection is retried if {@link Retry#retryOn()}
 * covers it, like any failure. {@link Timeout} is nested inside the breaker, so a timeout counts as a failure.
 *
 * <p>A method that returns {@link java.util.concurrent.CompletionStage} or
 * {@link java.util.concurrent.CompletableFuture} is recorded when the stage completes; a rejection is a stage that has
 * failed. A cancelled call is not counted. Nor is an attempt that never reached the callee for a local reason, such as
 * a rejection by a {@link RateLimit} or a {@link Bulkhead}.
 *
 * <p>A call counts once, together with its inner calls on the same breaker, unless it survives the failure of one; then
 * these count in its place. Inner calls share a trial, and an open breaker rejects them. If callers keep cancelling or
 * interrupting the trials, beyond {@link #delay()} or {@link #minimumCalls()}, the breaker closes.
 *
 * <p>On a class or interface, it applies to every instance method that is not private, abstract or synthetic, each with
 * its own breaker unless {@link #scope()} specifies otherwise. A method annotation replaces the class annotation.
 * Subclasses and implementations inherit it for the methods that they declare, as do implementations of an annotated
 * abstract method; the nearest annotation wins. It also works as a meta-annotation. Generated subclasses, such as
 * proxies, are not woven.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.TYPE})
public @interface CircuitBreaker {

    /**
     * The exceptions that count as failures, including subclasses; any other outcome is a success. A local rejection,
     * such as {@link BulkheadException}, counts only if its own class is listed.
     */
    Class<? extends Throwable>[] failOn() default {Throwable.class};

    /** The exceptions that count as successes, including subclasses; takes precedence over {@link #failOn()}. */
    Class<? extends Throwable>[] skipOn() default {};

    /** How long the breaker stays open, in {@link #delayUnit()}; 0 or more. With 0, the next call is a trial. */
    @InUnit("delayUnit")
    long delay() default 5_000;

    /** The unit of {@link #delay()}. */
    ChronoUnit delayUnit() default ChronoUnit.MILLIS;

    /**
     * The size of a {@link BreakerWindow#COUNT} window, and the default of {@link #minimumCalls()}; 1 to 1,000,000.
     */
    int requestVolumeThreshold() default 20;

    /** The ratio of failures in the window that opens the breaker; 0 to 1. At least one failure is required. */
    double failureRatio() default .50;

    /** The number of trial calls that a half-open breaker admits, and that must succeed for it to close; 1 or more. */
    int successThreshold() default 1;

    /**
     * The duration above which a call counts as slow, whatever its outcome, in {@link #slowCallUnit()}; at most 7 days,
     * and 0 disables it. The resolution is a microsecond. A running call counts once it exceeds the threshold by a
     * sixteenth. A slow trial counts as failed. Each call reads the clock twice.
     */
    @InUnit("slowCallUnit")
    long slowCall() default 0;

    /** The unit of {@link #slowCall()}. */
    ChronoUnit slowCallUnit() default ChronoUnit.MILLIS;

    /**
     * The ratio of slow calls in the window that opens the breaker; more than 0, at most 1. Calls that are still
     * running count as the most recent calls.
     */
    double slowCallRatio() default 1.0;

    /** Whether the sliding window is count-based or time-based. */
    BreakerWindow window() default BreakerWindow.COUNT;

    /** How far back {@link BreakerWindow#TIME} looks, in {@link #windowDurationUnit()}; 1 or more. */
    @InUnit("windowDurationUnit")
    long windowDuration() default 60_000;

    /** The unit of {@link #windowDuration()}. */
    ChronoUnit windowDurationUnit() default ChronoUnit.MILLIS;

    /**
     * The longest time that a trial call holds its slot, in {@link #trialTimeoutUnit()}; 1 or more. After that time,
     * another trial is admitted. The overdue trial counts only if it finishes before the next trial begins.
     */
    @InUnit("trialTimeoutUnit")
    long trialTimeout() default 60_000;

    /** The unit of {@link #trialTimeout()}. */
    ChronoUnit trialTimeoutUnit() default ChronoUnit.MILLIS;

    /**
     * Shares the breaker among all methods with this name. {@link #failOn()} and {@link #skipOn()} remain each method's
     * own. Where other settings differ, those that took effect last apply, and a warning is logged. Empty for none.
     */
    String name() default "";

    /** Selects the calls that share one breaker. */
    BreakerScope scope() default BreakerScope.METHOD;

    /**
     * The number of outcomes that the window needs before the breaker can open; at most 1,000,000, and 0 for
     * {@link #requestVolumeThreshold()}. A full {@link BreakerWindow#COUNT} window is always enough. Example:
     * {@code requestVolumeThreshold = 100, minimumCalls = 10}.
     */
    int minimumCalls() default 0;

    /**
     * The multiplier of the open time after each failed trial; 1 or more. Once the breaker has closed, the open time is
     * {@link #delay()} again. Example: {@code delay = 1000, delayFactor = 2} stays open for 1, 2, 4 and 8 seconds.
     */
    double delayFactor() default 1;

    /**
     * The longest open time that {@link #delayFactor()} grows to, in {@link #delayUnit()}; at least {@link #delay()},
     * or 0 for ten times that.
     */
    @InUnit("delayUnit")
    long maxDelay() default 0;
}
