package dev.reknit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.time.temporal.ChronoUnit;

/**
 * Provides failover, load balancing or voting across several instances, methods or replicas.
 *
 * <p><b>On a field</b> of an interface type, {@link #from()} names the source of the instances. Reknit assigns the
 * field a proxy for this pool; the class must not assign it.
 *
 * <pre>{@code
 * private final List<Mirror> mirrors = ...;
 *
 * @Redundant(from = "mirrors", strategy = Strategy.ROUND_ROBIN)
 * @Idempotent
 * private Mirror mirror;
 * }</pre>
 *
 * <p>A call goes to one instance; when it fails, to the next, until one succeeds. An instance that failed
 * {@link #ejectAfter()} times in a row is ejected for {@link #ejectionTime()}, longer each time it happens again, and
 * is then tried again. No more than {@link #maxEjectedPercent()} of the instances are ejected at once. When all fail,
 * the caller gets an {@link AllInstancesFailedException} that carries every failure. {@link Classify} and
 * {@link Idempotent}, on the field or on a method of its interface, determine what counts as a failure and whether a
 * call may be sent again. Like {@code @Resilient}, a pool classifies HTTP calls by default, and needs
 * {@code @Idempotent} for a method that shows no HTTP request.
 *
 * <p><b>On a method</b>, {@link #alternates()} names alternative implementations, and {@link #accept()} a test of the
 * result: a recovery block (Randell, <cite>System structure for software fault tolerance</cite>, 1975). They are tried
 * in their order when the method fails or its result is not accepted. An alternate without a state annotation of its
 * own has that of the method: {@link Checkpointed}, {@link Journaled} or {@link Atomic}.
 *
 * <pre>{@code
 * @Redundant(alternates = {"viaMirror", "viaCache"}, accept = "plausible")
 * Rate rate(Currency currency) throws IOException { ... }
 * }</pre>
 *
 * <p><b>On a class</b> that is {@link Checkpointed}, {@code new} constructs several {@link #replicas()} and returns a
 * proxy without state. A call that fails on one replica is rolled back and retried on the next; with
 * {@link Strategy#VOTE}, the majority decides. The attributes about failures, ejection and votes apply as on a field;
 * the methods that they name are static.
 *
 * <pre>{@code
 * @Checkpointed
 * @Redundant(replicas = 3, standby = Standby.WARM)
 * class Ledger { ... }
 * }</pre>
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.FIELD, ElementType.METHOD, ElementType.TYPE})
public @interface Redundant {

    /**
     * On a field: the name of a method without parameters, or of a field, of this class or a superclass, that supplies
     * an {@link Iterable}, an array, a {@link java.util.stream.Stream} (methods only) or a
     * {@link java.util.function.Supplier} of one of these. It is read on each call, so the instances may change at run
     * time. Static if the annotated field is. {@code dev.reknit.runtime.redundancy.Members} reads instances from a file
     * or from DNS. In a class with state annotations, mark such a field {@link Ephemeral}, unless the instances are
     * data that must be rolled back and saved.
     */
    String from() default "";

    /**
     * On a field: which instance a call goes to first. If a parameter of the interface's method has {@link Key}, calls
     * with equal keys go to the same instance as long as it is healthy, and few keys move when instances join or leave;
     * not with {@link Strategy#VOTE}.
     */
    Strategy strategy() default Strategy.FAILOVER;

    /** On a method: the names of methods of this class with the same parameters and result. */
    String[] alternates() default {};

    /**
     * The name of a method of this class that tests whether a result is accepted; empty to accept any. It takes the
     * result as its only parameter and returns {@code boolean}. On a field, it tests the results of those methods of
     * the interface whose return type it accepts; an instance whose result is not accepted has failed.
     */
    String accept() default "";

    /** The exceptions that cause a failover to the next instance or alternate, including subclasses. */
    Class<? extends Throwable>[] failOn() default {Exception.class};

    /**
     * The exceptions that reach the caller without a failover, including subclasses; takes precedence over
     * {@link #failOn()}. It also covers the {@link TimeoutException} of {@link #timeout()}.
     */
    Class<? extends Throwable>[] skipOn() default {};

    /**
     * Whether the caller gets the last attempt's own exception, with the earlier ones suppressed, instead of an {@link
     * AllInstancesFailedException}. A last result that {@link Classify} counts as failed is returned.
     */
    boolean rethrow() default false;

    /** On a field: how many instances one call tries at most; 0 for all. */
    int maxAttempts() default 0;

    /**
     * On a field: the {@linkplain Retry#budget() budget} that limits every attempt of a call after the first; empty for
     * none.
     */
    String budget() default "";

    /** On a field: see {@link Retry#budgetRatio()}. */
    double budgetRatio() default 0.2;

    /** On a field: see {@link Retry#budgetFloor()}. */
    double budgetFloor() default 10;

    /**
     * On a field: the name of a method of this class that takes an instance and returns its id as a string. The id
     * appears in events, meters and exceptions, and determines which {@link Key}s the instance serves. It must be
     * stable and free of secrets. Example: {@code id = "region"}.
     */
    String id() default "";

    /**
     * On a field: the name of a method of this class that takes an instance and probes it, for interfaces that you
     * cannot annotate. It returns one of the types listed at {@link Probe}, and may have that annotation for its
     * settings.
     */
    String probe() default "";

    /**
     * On a field with {@link Strategy#FAILOVER}: whether calls return to an earlier instance once it has recovered. If
     * false, calls stay with the current instance until that instance is ejected, down or drained.
     */
    boolean failBack() default true;

    /** On a field: the number of consecutive failures that ejects an instance; 0 for never. */
    int ejectAfter() default 5;

    /**
     * On a field: how long the first ejection lasts, in {@link #ejectionTimeUnit()}; the n-th in succession lasts n
     * times as long. An instance that asks for a shorter delay, as by {@code Retry-After}, is ejected for that delay.
     * 1 or more.
     */
    @InUnit("ejectionTimeUnit")
    long ejectionTime() default 30_000;

    /**
     * On a field: how long an ejection lasts at most, in {@link #ejectionTimeUnit()}; at least {@link #ejectionTime()}.
     */
    @InUnit("ejectionTimeUnit")
    long maxEjectionTime() default 300_000;

    /** The unit of {@link #ejectionTime()} and {@link #maxEjectionTime()}. */
    ChronoUnit ejectionTimeUnit() default ChronoUnit.MILLIS;

    /**
     * On a field: the maximum share of the instances that may be ejected at once, in percent from 0 to 100; rounded
     * down. A failing instance that cannot be ejected because of this limit is tried after the healthy instances, but
     * before the ejected instances.
     */
    int maxEjectedPercent() default 50;

    /**
     * On a field: the panic threshold, in percent from 0 to 100. While the share of instances in service is below this
     * threshold, ejected instances receive calls too, so that the others are not overloaded. With the default of 0,
     * ejected instances receive calls only when no other instance is left.
     */
    int panicPercent() default 0;

    /**
     * On a field: the time over which the traffic of a new or returning instance ramps up from a tenth to its full
     * share, in {@link #ejectionTimeUnit()}; 0 disables it.
     */
    @InUnit("ejectionTimeUnit")
    long slowStart() default 0;

    /**
     * On a field: enables outlier detection, which ejects an instance whose success rate is more than this many
     * standard deviations below the mean; 0 disables it, and 1.9 is usual. The pool needs more than factor² + 1
     * instances for that to be possible: five for 1.9, and three for 1.3.
     */
    double outlierFactor() default 0;

    /** On a field: the interval over which success rates are measured, in {@link #ejectionTimeUnit()}; 1 or more. */
    @InUnit("ejectionTimeUnit")
    long outlierInterval() default 10_000;

    /**
     * On a field: the minimum number of calls per {@code outlierInterval} for an instance's success rate to count; 1 or
     * more.
     */
    int outlierCalls() default 100;

    /**
     * On a field: the name of a method of this class that takes an instance and returns its weight, a number of 0 or
     * more; empty if all weigh the same. An instance of twice the weight gets twice the calls, or has two votes. One of
     * weight 0 gets calls only when no other is left.
     */
    String weight() default "";

    /**
     * On a field: the timeout per instance, in {@link #timeoutUnit()}; 0 for none. A late attempt is interrupted, or
     * its stage cancelled, and fails with a {@link TimeoutException}. The call fails over at once, even if the instance
     * ignores the interrupt. With a timeout, instances are called on Reknit's worker threads.
     */
    @InUnit("timeoutUnit")
    long timeout() default 0;

    /** The unit of {@link #timeout()}. */
    ChronoUnit timeoutUnit() default ChronoUnit.MILLIS;

    /**
     * On a field with {@link Strategy#FASTEST}: how long an instance may take before another is called as well, in
     * {@link #delayUnit()}. With {@link Strategy#VOTE}: how long the remaining votes are awaited in the background once
     * the caller has its answer. 0 or more.
     */
    @InUnit("delayUnit")
    long delay() default 100;

    /** The unit of {@link #delay()}. */
    ChronoUnit delayUnit() default ChronoUnit.MILLIS;

    /**
     * On a field with {@link Strategy#VOTE}: the name of a method of this class that takes two results and says whether
     * they agree; empty to compare them by {@code equals}, and arrays by their elements.
     */
    String agree() default "";

    /** On a field with {@link Strategy#VOTE}: by how much two numbers may differ and still agree; 0 or more. */
    double tolerance() default 0;

    /**
     * On a class: how many replicas each object has, the primary included; 2 to 15, and at least 3 with
     * {@link Strategy#VOTE}.
     */
    int replicas() default 3;

    /** On a class: how the other replicas follow the primary. {@link Strategy#VOTE} needs {@link Standby#HOT}. */
    Standby standby() default Standby.HOT;
}
