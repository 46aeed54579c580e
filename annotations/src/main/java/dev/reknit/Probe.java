package dev.reknit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.time.temporal.ChronoUnit;

/**
 * Tells whether an instance behind a {@link Redundant} field is up, also while it gets no calls. It stands on a method without
 * parameters of the interface that the instances share. What the method returns is what is done:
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
 * begin one interval after the field's object was constructed, or with the first call, which then waits for them. For an
 * interface that you cannot annotate, see {@link Redundant#probe()}.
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

    /** After how many successes in a row an instance that was down is up; 1 or more. */
    int rise() default 2;

    /** After how many failures in a row an instance is down; 1 or more. */
    int fall() default 3;

    /**
     * Judges by how unusual the silence of an instance is, instead of by failures in a row. Successful probes are its
     * heartbeats; the usual time between them is learned. The instance is down when a longer silence has the probability 10<sup>-phi</sup>: 8 is usual with short intervals such as
     * 100 ms (Hayashibara et al., <cite>The φ accrual failure detector</cite>, 2004). 0, the default, for failures in a
     * row, which also judge an instance that has never answered.
     */
    double phi() default 0;
}
