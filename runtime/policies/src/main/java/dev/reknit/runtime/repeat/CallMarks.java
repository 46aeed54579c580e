package dev.reknit.runtime.repeat;

import org.jspecify.annotations.Nullable;

/**
 * The {@link AttemptMark}s of a call that has left the fast path. This class manages the marks of the call's own
 * attempts, and the count that the call adds to the marks of the enclosing calls. Thread-safe.
 */
public final class CallMarks {
    private final String name;
    private final AttemptMark enclosing;

    /** The mark of the latest attempt; null before the first. */
    private @Nullable AttemptMark attempt;

    private boolean started;

    private CallMarks(String name, @Nullable AttemptMark attempt, boolean started) {
        this.name = name;
        this.attempt = attempt;
        this.started = started;
        this.enclosing = AttemptMark.current();
    }

    /** Returns the marks of a call that has made no attempt, and has not {@linkplain FirstAttempts#enter entered}. */
    public static CallMarks begin(String name) {
        return new CallMarks(name, null, false);
    }

    /**
     * Returns the marks of a call that is leaving the fast path. Must be called on the thread of its first attempt.
     *
     * @param repeats whether the call may be repeated, so that it needs a mark even if it began without one
     */
    public static CallMarks resume(String name, boolean repeats) {
        MarkStack stack = MarkStack.ofThread();
        if (stack.isOnTop(name)) {
            boolean started = stack.hasTopStarted();
            return new CallMarks(name, stack.take(), started);
        }
        return new CallMarks(name, repeats && AttemptMark.isUsed() ? stack.inherit() : null, false);
    }

    /** Discards the mark of the first attempt, because that attempt never ran. */
    public synchronized void forgetAttempt() {
        end();
        attempt = null;
    }

    /** Binds the mark of a new attempt to the current thread. */
    public AttemptMark.Binding beginAttempt() {
        AttemptMark next;
        synchronized (this) {
            next = attempt == null ? new AttemptMark().reset(enclosing).share() : attempt.nextAttempt();
            attempt = next;
        }
        return next.bind();
    }

    /** Binds the mark of the latest attempt to the current thread again. */
    public synchronized AttemptMark.Binding continueAttempt() {
        return attempt == null ? AttemptMark.Binding.NONE : attempt.bind();
    }

    /** Returns the name of a non-idempotent call within this one that may have been executed; null for none. */
    public synchronized @Nullable String executed() {
        return attempt == null ? null : attempt.executed();
    }

    /**
     * Records in the marks of the enclosing calls that this call has started, unless that is already recorded.
     *
     * @return false if another attempt of an enclosing call has also started a non-idempotent call
     */
    public synchronized boolean start() {
        boolean before = started;
        started = true;
        return before || !enclosing.add(1, name);
    }

    /** Removes this call's mark from the enclosing calls, because it was not executed, or is idempotent. */
    public synchronized void retract() {
        if (started) {
            started = false;
            boolean unused = enclosing.add(-1, name);
        }
    }

    /** Records that the call makes no further attempt. */
    public synchronized void end() {
        if (attempt != null) {
            attempt.end();
        }
    }
}
