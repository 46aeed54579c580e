package dev.reknit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.time.temporal.ChronoUnit;

/**
 * Makes each call a transaction. An exception rolls back its changes in memory, and after a crash the durable objects
 * have either all or none of them.
 *
 * <pre>{@code
 * @Atomic
 * void transfer(Account from, Account to, long cents) {
 *     from.withdraw(cents);        // @Journaled
 *     to.deposit(cents);
 * }
 * }</pre>
 *
 * <p>When the method returns, its changes to {@link Checkpointed durable} objects are committed, unless it has joined a
 * surrounding database transaction. Recovery restores the values and runs no method body. Other objects take part in
 * memory, and rows through an {@code AtomicDataSource}. A nested atomic call is part of the outer one.
 *
 * <p>Atomic calls are serializable over the durable objects that they use. A call locks its own object and its
 * arguments of woven classes at the start, and other objects when it changes them or calls their {@link Journaled} or
 * {@link Checkpointed} methods. It holds all locks until the transaction ends. If another call changes an object that
 * it has only read, it throws an {@link AtomicConflictException}. A deadlock causes a
 * {@link CheckpointDeadlockException}, and a wait beyond {@link #lockTimeout()} a {@link LockTimeoutException}. Each of
 * them rolls the call back, so {@link Retry} can retry it.
 *
 * <p>For static and instance methods of any woven class. A method that returns a stage or changes files fails the build.
 * A call from a method that is only {@link Checkpointed} or {@link Journaled} throws a {@link RefusedCallException}.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Atomic {

    /**
     * How long the call waits for the lock of one object, in {@link #lockTimeoutUnit()}; 1 or more. The same timeout
     * applies to calls outside of atomic methods that wait for an object that this call has locked.
     */
    @InUnit("lockTimeoutUnit")
    long lockTimeout() default 10;

    /** The unit of {@link #lockTimeout()}. */
    ChronoUnit lockTimeoutUnit() default ChronoUnit.SECONDS;

    /**
     * Whether arguments of unwoven classes, such as a list created by a library or an {@code AtomicInteger}, are
     * deep-copied before the call and restored if it fails. They are not locked. An argument that cannot be copied,
     * such as a stream, is rejected.
     */
    boolean arguments() default false;

    /**
     * Whether a result that {@link Classify} counts as failed is rolled back like an exception. With {@link Retry},
     * {@link Redundant} or {@link Fallback}, it always is.
     * Example: {@code rollBackFailedResult = true}.
     */
    boolean rollBackFailedResult() default false;
}
