package dev.reknit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Makes each call of the method durable before it returns. A successful call saves exactly the changes that a failed
 * call would roll back.
 *
 * <pre>{@code
 * @Journaled
 * void place(Order order) { ... }
 * }</pre>
 *
 * <p>For instance methods of a {@link Checkpointed} class. If the body returns, its changes to the object are written
 * to the store's journal (write-ahead log) as one redo record. If it throws, or a change cannot be saved, they are
 * rolled back. Recovery applies the records and does not run the method, so the body may use clocks, randomness and
 * services. That does not hold for objects that {@linkplain JournalMode#CALLS log calls}.
 *
 * <p>A journaled method that another one of the same object calls is part of that call. To change several durable
 * objects together, use {@link Atomic}.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Journaled {

    /** Whether the call waits for the fsync. */
    Durability durability() default Durability.SYNC;

    /**
     * Whether the redo record also stores the arguments, for {@code reknit log}. Recovery does not use them. A class
     * that logs {@linkplain JournalMode#CALLS calls} always stores them.
     */
    boolean arguments() default false;

    /**
     * Whether a result that {@link Classify} counts as failed is rolled back like an exception. With {@link Retry},
     * {@link Redundant} or {@link Fallback}, it always is.
     * Example: {@code rollBackFailedResult = true}.
     */
    boolean rollBackFailedResult() default false;

    /** The name under which {@linkplain JournalMode#CALLS calls} are logged. Default: the method's name. */
    String name() default "";

    /**
     * The version under which {@linkplain JournalMode#CALLS calls} are logged. Raise it when the parameters or the
     * behaviour change. A pending call is replayed by the method with its name and version, which may be private;
     * recovery fails if there is none. Redo records need no version.
     */
    int version() default 1;
}
