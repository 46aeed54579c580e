package dev.reknit.runtime.internal;

import org.jspecify.annotations.Nullable;

/** The recorded attempts of a workflow step. */
public interface DurableAttempts {
    /** Returns the number of failed attempts on record. */
    int failed();

    /** Returns the nanoseconds elapsed since the first recorded attempt. */
    long elapsedNanos();

    /** Returns whether no attempt may follow, because the step has committed or its execution has stopped. */
    boolean isOver();

    /** Records a failed attempt and waits for the next, or throws an error that suspends the run. */
    void retryAfter(long nanos, @Nullable Throwable failure);
}
