package dev.reknit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.time.temporal.ChronoUnit;

/**
 * Runs one attempt at a time of all methods with the same lock name, in all processes that share a lock store: a folder,
 * a database, a quorum or a cluster. Unless a store of durable objects is in a database or cluster, set
 * {@code reknit.locks.type}; otherwise the call throws {@link RefusedCallException}.
 *
 * <pre>{@code
 * @Locked("invoices")
 * void sendInvoices() { ... }
 * }</pre>
 *
 * <p>The lock is a lease that is renewed while the method runs. If it is lost, the thread is interrupted, the call throws
 * {@link LockedException}, and durable objects reject its writes. Other systems can reject a late write by the fencing
 * token, {@code Lease.token()}, which rises with each holder.
 *
 * <p>The lock is reentrant. Each attempt of a {@link Retry} acquires it again. A method that returns a stage holds it
 * until the stage completes. Inside a transaction, it is held until the transaction ends.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Locked {
    /** The name of the lock, 1 to 200 characters. Example: {@code "invoices"}. */
    String value();

    /**
     * Divides the name into independent locks. {@code METHOD} is one lock for all methods with the name, {@code CLASS}
     * one for each class, {@code INSTANCE} one for each object, and {@code KEY} one for each value of the {@link Key}
     * parameter. Locks of different scopes do not exclude each other.
     *
     * <p>A key is a string, number, boolean, enum, UUID, URI, path or date of {@code java.time}, or a record or list of
     * these. It becomes part of the lock's name, which appears in logs and in the lock store.
     */
    BreakerScope scope() default BreakerScope.METHOD;

    /**
     * How long an attempt may wait for the lock before it is rejected with {@link LockedException}, in {@link #maxWaitUnit()}; 0 or more. With 0 it
     * does not wait.
     */
    @InUnit("maxWaitUnit")
    long maxWait() default 10;

    /** The unit of {@link #maxWait()}. */
    ChronoUnit maxWaitUnit() default ChronoUnit.SECONDS;

    /**
     * The minimum time for which the lock stays taken after an attempt begins, in {@link #minHoldUnit()}; 0 or more. It
     * applies even if the attempt fails or the process ends, and the caller does not wait for it. Example: {@code maxWait
     * = 0, minHold = 30} runs a scheduled job once per firing on instances whose clocks differ by less than 30 seconds.
     */
    @InUnit("minHoldUnit")
    long minHold() default 0;

    /** The unit of {@link #minHold()}. */
    ChronoUnit minHoldUnit() default ChronoUnit.SECONDS;
}
