package dev.reknit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.time.temporal.ChronoUnit;

/**
 * Runs a method only in the process that is the leader; in the others, a call does nothing. Use it for a job that every
 * instance schedules.
 *
 * <pre>{@code
 * @LeaderOnly("cleaner")
 * void deleteOldFiles() { ... }
 * }</pre>
 *
 * <p>The first process to call a method with the name leads until it ends or loses its lease. In the second case, running
 * calls are interrupted. Inside a transaction, they also throw {@link LockedException}. The method must return {@code void}.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface LeaderOnly {
    /** The name of the leadership, 1 to 200 characters. Example: {@code "cleaner"}. */
    String value();

    /**
     * The minimum time after the start of a call before another process can lead, in {@link #minHoldUnit()}; 0 or more.
     * Example: with {@code 30}, a successor does not repeat a job if the leader ends just after running it.
     */
    @InUnit("minHoldUnit")
    long minHold() default 0;

    /** The unit of {@link #minHold()}. */
    ChronoUnit minHoldUnit() default ChronoUnit.SECONDS;
}
