package dev.reknit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.time.temporal.ChronoUnit;

/**
 * Limits how often a method is called. Excess calls wait for a permit, or are rejected with {@link RateLimitException}.
 *
 * <pre>{@code
 * @RateLimit(value = 50, window = 1, windowUnit = ChronoUnit.MINUTES)
 * Quote quote(String symbol) { ... }
 * }</pre>
 *
 * <p>Names and defaults follow SmallRye Fault Tolerance, but rejected calls do not count. Each attempt of a
 * {@link Retry} takes a permit, and after a rejection {@code @Retry} waits as long as the exception says. All objects
 * of a class share the limit of a method, unless {@link #scope()} or {@link #name()} says otherwise.
 *
 * <p>On a class or interface, it applies to every instance method that is not private, abstract or synthetic, each with
 * its own limit. A method annotation replaces the class annotation. Subclasses and implementations inherit it for the
 * methods that they declare, as do implementations of an annotated abstract method; the nearest annotation wins. It
 * also works as a meta-annotation. Generated subclasses, such as proxies, are not woven.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.TYPE})
public @interface RateLimit {

    /**
     * The number of calls permitted per {@link #window()}; 1 or more. At most 1,000,000 with
     * {@link RateLimitType#ROLLING}, and at most one per microsecond of the window with {@link RateLimitType#SMOOTH}.
     */
    int value() default 100;

    /** The length of a window, in {@link #windowUnit()}; 1 or more, at most 100 years. */
    @InUnit("windowUnit")
    long window() default 1;

    /** The unit of {@link #window()}. */
    ChronoUnit windowUnit() default ChronoUnit.SECONDS;

    /**
     * The shortest time between two permitted calls, in {@link #minSpacingUnit()}; 0 or more, 0 for none. With a value
     * above 0, each call that the limit admits also reads the clock and takes a lock.
     */
    @InUnit("minSpacingUnit")
    long minSpacing() default 0;

    /** The unit of {@link #minSpacing()}. */
    ChronoUnit minSpacingUnit() default ChronoUnit.SECONDS;

    /** The rate limiting algorithm, which determines how strict the limit is and what it costs. */
    RateLimitType type() default RateLimitType.FIXED;

    /**
     * The longest wait for a permit, in {@link #maxWaitUnit()}; 0 or more, 0 for no waiting. Calls are served in the
     * order of arrival. A call that cannot get a permit within this time, or before its caller's deadline, is rejected
     * without waiting. A method that returns a stage waits without blocking a thread. If a waiting thread is
     * interrupted, the call is rejected and the interrupt flag stays set. A {@link Retry#callTimeout()} also limits
     * the wait, unless the method is asynchronous and has no {@link Timeout}.
     */
    @InUnit("maxWaitUnit")
    long maxWait() default 0;

    /** The unit of {@link #maxWait()}. */
    ChronoUnit maxWaitUnit() default ChronoUnit.MILLIS;

    /**
     * Shares the limit among all methods with this name, in any class; empty for none. Give them the same rate and
     * scope, for example by a {@linkplain Configured named configuration}. Otherwise the settings that took effect last
     * apply, and a warning is logged.
     */
    String name() default "";

    /** Selects the calls that share one limit. Example: {@code TENANT} for a limit for each tenant. */
    BreakerScope scope() default BreakerScope.METHOD;

    /**
     * With the scope {@code TENANT}, replaces {@link #value} for some tenants. Example: {@code "acme=500, globex=5"}.
     * Usually given by a setting.
     */
    String tenantValues() default "";

    /**
     * The maximum number of keys or objects whose used permits are tracked at one time; 1 or more. A key is dropped
     * only after its permits are replenished. Beyond this number, calls with new keys are rejected.
     */
    int maxKeys() default 100_000;

    /**
     * Whether all processes share the limit, through a back end such as those of {@code reknit-bucket4j}. It needs a
     * {@link #name()}, the type {@code FIXED} or {@code SMOOTH}, and no {@link #minSpacing()}. If no back end is
     * installed, calls throw an {@link IllegalStateException}.
     */
    boolean shared() default false;

    /** The behaviour of a {@link #shared()} limit while its back end is down. */
    OnOutage onOutage() default OnOutage.LOCAL;

    /**
     * The permits that each call takes; 1 to {@link #value()}. Methods that share a {@link #name()} can have different
     * weights. Example: {@code permits = 5} for a search that costs as much as five lookups.
     */
    int permits() default 1;

    /**
     * The zero-based index of a parameter that multiplies {@link #permits()}; -1 for none. The parameter is an
     * {@code int} or {@code long}, boxed or not, or an array, collection or map, whose size is used. Null and values
     * below 1 count as 1. A call that needs more permits than {@link #value()} throws {@link RefusedCallException}.
     * With this attribute, each call allocates memory.
     */
    int permitsParameter() default -1;

    /**
     * The name of a method that takes the result, and returns the amount that the call has really used, as an
     * {@code int} or {@code long}; empty for none. The amount multiplies {@link #permits()}, and a negative one means
     * that it is unknown. The permits that the attempt has taken are then only an estimate: the limit gets the surplus
     * back, and later calls wait for any deficit. For a stream, the amounts of all elements are added.
     *
     * <p>An attempt that fails costs its estimate, unless it is known not to have been executed. The type must be
     * {@code FIXED} or {@code SMOOTH}. Example: {@code permitsUsed = "tokens"} with {@code long tokens(Answer answer)}.
     */
    String permitsUsed() default "";

    /**
     * Whether a delay that the callee asks for pauses the limit for all calls that share it. The delay comes from a
     * {@link RetryAfter} failure or from a {@link Classifier}, and is capped by {@link Classify#maxRetryAfter()}.
     * During the pause, calls wait up to {@link #maxWait()} or
     * are rejected. It cannot be combined with {@link #shared()}.
     */
    boolean pauseOnRetryAfter() default false;
}
