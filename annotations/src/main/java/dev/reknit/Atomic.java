package dev.reknit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.time.temporal.ChronoUnit;

/**
 * All that a call changes is kept, or nothing: in memory if the method throws, and in the stores of all durable objects that it
 * changed if the process ends at any moment.
 *
 * <pre>{@code
 * @Atomic
 * void transfer(Account from, Account to, long cents) {
 *     from.withdraw(cents);        // @Journaled
 *     to.deposit(cents);
 * }
 * }</pre>
 *
 * <p>When the method returns, the new values of all {@link Checkpointed durable} objects are safe on the disk. Recovery puts them back, and runs
 * no body again. Objects that are not durable take part in memory. A method that is called within and is atomic, too, is part of the same unit.
 *
 * <p>The unit locks the object of the method and the arguments of woven classes when it begins, and others when a {@link Journaled}
 * or {@link Checkpointed} method of theirs is called. It keeps all locks to its end. If units wait for each other in a circle, one gets a {@link
 * CheckpointDeadlockException}; if one waits for longer than {@link #lockTimeout()}, a {@link LockTimeoutException}. Both leave everything as it
 * was, and {@link Retry} may make the call again.
 *
 * <p>For static methods and instance methods of any woven class. Methods that return a stage or change files are refused, and so are calls within a method that
 * is only {@link Checkpointed} or {@link Journaled}.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Atomic {

    /**
     * How long the unit waits for the lock of one object, in {@link #lockTimeoutUnit()}; 1 or more. Calls outside of atomic methods wait as long for
     * an object that the unit holds.
     */
    @InUnit("lockTimeoutUnit")
    long lockTimeout() default 10;

    /** The unit of {@link #lockTimeout()}. */
    ChronoUnit lockTimeoutUnit() default ChronoUnit.SECONDS;

    /**
     * Whether arguments of classes that are not woven are copied before the call, with all that they hold, and restored if it fails: a list that a library has
     * made, an {@code AtomicInteger}. They are not locked. One that cannot be copied, such as a stream, is refused.
     */
    boolean arguments() default false;
}
