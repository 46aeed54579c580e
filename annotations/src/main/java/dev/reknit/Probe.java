package dev.reknit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.time.temporal.ChronoUnit;

/**
 * Marks the health check for the instances behind a {@link Redundant} field. Put it on a method without parameters of
 * their interface. The return type selects the kind of check:
 *
 * <ul>
 *   <li>{@code boolean}: the instance is up if it returns true;
 *   <li>{@code void}: if it returns at all;
 *   <li>{@link java.net.InetSocketAddress}: if a TCP connection to that address is accepted;
 *   <li>{@link java.net.URI}: if an HTTP GET of it has a status from 200 to 399.
 * </ul>
 *
 * <pre>{@code
 * interface Mirror {
 *     String fetch(String name);
 *
 *     @Probe(interval = 2_000)
 *     URI health();
 * }
 * }</pre>
 *
 * <p>An instance gets no calls before its first successful probe, nor while it is down, unless no other is left. Probes
 * begin one interval after the field's object was constructed, or with the first call, which then waits for them. For
 * an interface that you cannot annotate, see {@link Redundant#probe()}.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Probe {
    /** How often each instance is probed, in {@link #intervalUnit()}; 1 or more. */
    @InUnit("intervalUnit")
    long interval() default 5_000;

    /** The unit of {@link #interval()}. */
    ChronoUnit intervalUnit() default ChronoUnit.MILLIS;

    /** How long a probe may take before it has failed, in {@link #timeoutUnit()}; 1 or more. */
    @InUnit("timeoutUnit")
    long timeout() default 1_000;

    /** The unit of {@link #timeout()}. */
    ChronoUnit timeoutUnit() default ChronoUnit.MILLIS;

    /** The number of consecutive successes that marks an instance as up; 1 or more. */
    int rise() default 2;

    /** The number of consecutive failures that marks an instance as down; 1 or more. */
    int fall() default 3;

    /**
     * The threshold of a phi accrual failure detector, which replaces {@link #fall()}; 0 disables it. The detector
     * learns the intervals between successful probes, including pauses that end within the timeout, and marks an instance as down when the probability of its current
     * silence falls to 10<sup>-phi</sup>. 8 is usual with short intervals such as 100 ms (Hayashibara et al., <cite>The
     * φ accrual failure detector</cite>, 2004). {@link #fall()} still applies to an instance that has never answered.
     */
    double phi() default 0;
}
