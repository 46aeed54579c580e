package dev.reknit.runtime.time;

/**
 * Tracks the deadlines of the blocking calls on each thread, and interrupts a thread whose call times out. A thread
 * leaves its calls itself, in the reverse order of entering. Thread-safe.
 *
 * @hidden Internal; not part of the API.
 */
public interface Watch {
    /** The time left if there is no deadline. */
    long NEVER = Long.MAX_VALUE;

    /** The longest finite duration, in nanoseconds: 36 years. */
    long LONGEST = 1L << 60;

    /** Returns a watch for a clock and its scheduler. */
    static Watch of(Clock clock, Scheduler scheduler) {
        return clock == SystemTime.INSTANCE && scheduler == SystemTime.INSTANCE
                ? TimeoutWatchdog.INSTANCE
                : new TimerWatch(clock, scheduler);
    }

    /**
     * Registers a call on this thread.
     *
     * @param nanos how long it may take, 0 or more
     * @param interrupts whether to interrupt the thread at the deadline; if not, the call only affects
     *     {@link #nearestNanos()}
     * @return a ticket, greater than 0
     */
    long enter(long nanos, boolean interrupts);

    /**
     * Unregisters a call, which then causes no interrupt.
     *
     * @return false if it has timed out; nothing has changed then, and {@link #leaveLate} must be called
     */
    boolean leave(long ticket);

    /**
     * Unregisters a call that has timed out. Clears the interrupt flag, unless other code had set it before, or an
     * enclosing call has timed out too.
     *
     * @throws IllegalStateException if the call has not timed out, or has been left
     */
    void leaveLate(long ticket);

    /**
     * Unregisters the calls nested in a call, which a stack overflow may have kept from leaving. Their interrupts are
     * not cleared.
     */
    void forgetWithin(long ticket);

    /** Returns the time left for a call of this thread, in nanoseconds; 0 if it has timed out. */
    long leftNanos(long ticket);

    /** Returns the deadline of a call of this thread, on the scale of {@link Clock#nanoTime}. */
    long endNanos(long ticket);

    /**
     * Returns the time until the earliest deadline of this thread's calls.
     *
     * @return nanoseconds; 0 if it has passed; {@link #NEVER} if there is none
     */
    long nearestNanos();

    /** Returns whether a call of this thread has timed out. On the system clock, that is cheap while no call has. */
    default boolean isOverdue() {
        return (!(this instanceof TimeoutWatchdog) || Frame.OVERDUE.get() > 0) && nearestNanos() == 0;
    }
}
