package dev.reknit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.time.temporal.ChronoUnit;

/**
 * Limits concurrent attempts. Excess attempts wait, or are rejected with {@link BulkheadException}.
 *
 * <pre>{@code
 * @Bulkhead(value = 20, maxWait = 100)
 * Page render(String template) { ... }
 * }</pre>
 *
 * <p>Names, defaults and meaning follow MicroProfile Fault Tolerance 4.1; the attributes from {@link #maxWait()} on
 * are additions. Each attempt of a {@link Retry} acquires a permit, and releases it before the backoff. All objects of
 * a class share the permits of a method, unless {@link #scope()} or {@link #name()} says otherwise.
 *
 * <p>An attempt of a method that returns {@link java.util.concurrent.CompletionStage} or
 * {@link java.util.concurrent.CompletableFuture} holds its permit until the stage completes. While no permit is free,
 * it waits in the queue and no thread is blocked; cancelling the returned future removes it. Queued attempts start in
 * order of arrival, on a scheduler thread.
 *
 * <p>An attempt that timed out or was cancelled keeps its permit until its thread has finished or its stage completes,
 * at most for the {@link #gracePeriod()}. A plain {@code CompletableFuture} without dependents is not cancelled,
 * because that would complete it without stopping its work.
 *
 * <p>A call inside a call that the same bulkhead has admitted belongs to that call, and uses its permit.
 * Inner calls that are asynchronous or run on Reknit's threads use that permit one at a time; the others need
 * permits of their own.
 *
 * <p>On a class or interface, it applies to every instance method that is not private, abstract or synthetic, each with
 * its own permits. A method annotation replaces the class annotation. Subclasses and implementations inherit it for the
 * methods that they declare, as do implementations of an annotated abstract method; the nearest annotation wins. It
 * also works as a meta-annotation. Generated subclasses, such as proxies, are not woven.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.TYPE})
public @interface Bulkhead {

    /** The maximum number of concurrent attempts, 1 to 1,000,000. Example: {@code 20} for a pool of 20 connections. */
    int value() default 10;

    /**
     * The capacity of the queue, 0 to 1,000,000; further attempts are rejected at once. A blocking method queues only
     * if {@link #maxWait()} is set.
     */
    int waitingTaskQueue() default 10;

    /**
     * How long an attempt may wait for a permit before it is rejected, in {@link #maxWaitUnit()}; 0 or more. With 0, a
     * method that returns a stage waits without limit, and a blocking method does not wait. A thread that is
     * interrupted while it waits stops waiting at once, keeps its interrupt flag, and the attempt is rejected.
     */
    @InUnit("maxWaitUnit")
    long maxWait() default 0;

    /** The unit of {@link #maxWait()}. */
    ChronoUnit maxWaitUnit() default ChronoUnit.MILLIS;

    /**
     * How long work that outlives its attempt keeps the permit, in {@link #gracePeriodUnit()}; 0 or more. Such work
     * remains after a timeout or a cancellation, or is the slower attempt of a hedge. Example: {@code 60_000} for
     * queries that the database ends after a minute.
     */
    @InUnit("gracePeriodUnit")
    long gracePeriod() default 10_000;

    /** The unit of {@link #gracePeriod()}. */
    ChronoUnit gracePeriodUnit() default ChronoUnit.MILLIS;

    /**
     * Whether the limit adapts to latency. The limit stays at {@link #value()} until latency rises. It then becomes the
     * highest concurrency at which attempts are not notably slower than without load. While latency is raised, the
     * limit drops briefly every 30 seconds, to measure the latency without load. Each attempt reads the clock twice.
     * If attempts have a timeout, also set {@link #adaptToTimeouts()}.
     */
    boolean adaptive() default false;

    /**
     * Whether the limit adapts to timeouts. The limit stays at {@link #value()} until five attempts in a row time out
     * while others are running. Each timeout then lowers it and each answer raises it, so that it becomes the
     * concurrency that the callee can answer in time. Unlike {@link #adaptive()}, it never rejects a call because
     * latency alone has risen.
     */
    boolean adaptToTimeouts() default false;

    /**
     * Shares the limit among all methods with this name, in any class; empty for none. Give them the same size and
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
}
