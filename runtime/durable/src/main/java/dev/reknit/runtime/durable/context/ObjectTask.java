package dev.reknit.runtime.durable.context;

/** Background work that needs an object between two calls, and is postponed instead of waiting for a call. */
@FunctionalInterface
public interface ObjectTask {
    /** Does the work and returns true, or returns false to be run again when the running call has ended. */
    boolean tryRun();

    /** Returns whether {@link #tryRun} would now give up, although the call is still running. Any thread may ask. */
    default boolean isOverdue() {
        return false;
    }
}
