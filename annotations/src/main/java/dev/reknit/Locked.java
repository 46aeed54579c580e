package dev.reknit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.time.temporal.ChronoUnit;

/**
 * Lets one attempt at a time run of all methods with a name, in all programs that keep their locks in the same place: those of one machine, or
 * of one database.
 *
 * <pre>{@code
 * @Locked("invoices")
 * void sendInvoices() { ... }
 * }</pre>
 *
 * <p>The lock is a lease, which is renewed as long as the method runs. If that is late, the thread is interrupted, the call throws {@link
 * LockedException}, and durable objects take nothing more from it. Other systems can tell a late write by its {@code Lease.token()}: each holder has a
 * higher one than those before it.
 *
 * <p>Each attempt of a {@link Retry} takes the lock anew. An attempt of a method that returns a stage holds it until the stage completes, and waits for
 * it without a thread. A call within another one that has the same lock goes on with that. Within a transaction, the lock is held until that ends.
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
}
