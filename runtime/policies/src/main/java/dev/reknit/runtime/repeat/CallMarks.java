package dev.reknit.runtime.repeat;

import java.lang.reflect.Method;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The {@link AttemptMark}s of a call that has left the fast path. A <i>mark</i> counts the non-idempotent calls that
 * have started within one attempt. A call deals with marks in two directions: each of its own attempts has a mark,
 * which nested calls increment; and if it is not idempotent, it increments the marks of the enclosing calls.
 * Thread-safe.
 */
public final class CallMarks {
    /** Stands for a first attempt without a mark. If its call may be repeated, it began before the first conflict. */
    private static final int UNMARKED = -1;

    /** The name of the call's method. */
    private final String name;

    /** The mark of the attempt within which the call was made. */
    private final AttemptMark enclosing;

    /** The mark of the latest attempt; null before the first. */
    private @Nullable AttemptMark attempt;

    /** Whether this call is counted in the marks of the enclosing calls. */
    private boolean isCounted;

    /** The number of rollback conflicts in the process when the call began, or {@link #UNMARKED}. */
    private int conflictsBefore;

    private CallMarks(String name, @Nullable AttemptMark attempt, boolean isCounted, int conflictsBefore) {
        this.conflictsBefore = conflictsBefore;
        this.name = name;
        this.attempt = attempt;
        this.isCounted = isCounted;
        this.enclosing = AttemptMark.current();
    }

    /** Returns the marks of a call that has made no attempt, and has not {@linkplain FirstAttempts#enter entered}. */
    public static CallMarks begin(String name) {
        return new CallMarks(name, /* attempt= */ null, /* isCounted= */ false, AttemptMark.conflicts());
    }

    /**
     * Returns the marks of a call that is leaving the fast path. Must be called on the thread of its first attempt.
     *
     * @param mayRepeat whether the call may be repeated, so that it needs a mark even if it began without one
     */
    public static CallMarks resume(String name, boolean mayRepeat) {
        MarkStack stack = MarkStack.ofThread();
        if (stack.isOnTop(name)) {
            // The fast path has pushed a mark for the first attempt, which this object takes over.
            boolean isCounted = stack.isTopCounted();
            AttemptMark first = stack.take();
            return new CallMarks(name, first, isCounted, first.conflictsBefore());
        }
        // The first attempt has pushed no mark, for instance because it began before marks were used.
        AttemptMark inherited = mayRepeat && AttemptMark.isUsed() ? stack.inherit() : null;
        return new CallMarks(name, inherited, /* isCounted= */ false, UNMARKED);
    }

    /** Returns whether the call was made within an attempt that has a mark. */
    public boolean isNested() {
        return !enclosing.isRoot();
    }

    /** Like {@link #latestAttempt}, for a call that has not {@linkplain #beginAttempt begun} one. Takes no lock. */
    public @Nullable AttemptMark firstAttempt() {
        return attempt;
    }

    /** Like {@link #endAttempts}, on the terms of {@link #firstAttempt}. */
    public void endFirstAttempt() {
        if (attempt != null) {
            attempt.end();
        }
    }

    /** Discards the mark of the first attempt, because that attempt never ran. */
    public synchronized void discardAttempt() {
        endAttempts();
        attempt = null;
        conflictsBefore = AttemptMark.conflicts();
    }

    /** Binds the mark of a new attempt to the current thread. */
    public AttemptMark.Binding beginAttempt() {
        AttemptMark next;
        synchronized (this) {
            // The first mark is a child of the enclosing one. It is shared, since any thread may make the attempt.
            next = attempt == null ? new AttemptMark().reset(enclosing).share() : attempt.nextAttempt();
            attempt = next;
        }
        return next.bind();
    }

    /** Like {@link #beginAttempt}, but all attempts have one mark, so that their nested calls never compete. */
    public synchronized AttemptMark.Binding beginIdempotentAttempt() {
        return attempt == null ? beginAttempt() : attempt.bind();
    }

    /**
     * Returns whether a rollback within this call has kept changes.
     *
     * @param failures all exceptions that the latest outcome refers to
     */
    public synchronized boolean hasConflict(Set<Throwable> failures) {
        if (ConflictFailures.hasAnyAfter(conflictsBefore, failures)) {
            (attempt == null ? enclosing : attempt).addConflict();
            return true;
        }
        return (attempt != null && attempt.hasConflict()) || (conflictsBefore == UNMARKED && enclosing.hasConflict());
    }

    /** Binds the mark of the latest attempt to the current thread again. */
    public synchronized AttemptMark.Binding continueAttempt() {
        return attempt == null ? AttemptMark.Binding.NONE : attempt.bind();
    }

    /** Returns the mark of the latest attempt; null if it has none. */
    public synchronized @Nullable AttemptMark latestAttempt() {
        return attempt;
    }

    /** Returns the name of a non-idempotent call within this one that may have been executed; null for none. */
    public synchronized @Nullable String executedInnerCall() {
        return attempt == null ? null : attempt.executed();
    }

    /**
     * Records in the marks of the enclosing calls that this call has started, unless that is already recorded.
     *
     * @return false if another attempt of an enclosing call has also started a non-idempotent call
     */
    public synchronized boolean markEnclosing() {
        if (isCounted) {
            return true;
        }
        isCounted = true;
        boolean hasCompetitor = enclosing.add(1, name);
        return !hasCompetitor;
    }

    /** Reports an attempt of a declared non-idempotent call to its {@linkplain AttemptMark#observe observer}. */
    public void announce(Method method) {
        Consumer<Method> observer = enclosing.observer();
        if (observer != null) {
            observer.accept(method);
        }
    }

    /** Undoes {@link #markEnclosing}, because this call was not executed, or is idempotent. */
    public synchronized void unmarkEnclosing() {
        if (isCounted) {
            isCounted = false;
            boolean _ = enclosing.add(-1, name);
        }
    }

    /** Records that the call makes no further attempt. */
    public synchronized void endAttempts() {
        if (attempt != null) {
            attempt.end();
        }
    }
}
