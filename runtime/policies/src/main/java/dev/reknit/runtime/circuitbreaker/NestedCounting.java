package dev.reknit.runtime.circuitbreaker;

import dev.reknit.runtime.FailureMatcher;
import dev.reknit.runtime.internal.AdmissionStack;
import dev.reknit.runtime.internal.AdmittedAttempt;
import dev.reknit.runtime.time.Clock;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides which outcomes of nested calls one breaker counts. An <i>inner</i> call is made within another call of the
 * same breaker. A call counts once, together with its inner calls, unless it survives the failure of one of them; then
 * these count in its place. If {@code page()} calls {@code fetch()} three times:
 *
 * <pre>
 * all succeed                             one success
 * the third fails, and so does page()     one failure
 * the third fails, and page() catches it  two successes and one failure
 * </pre>
 *
 * <p>Counting every call would let successful helpers hide an outage, and multiply a failure by the depth of a
 * recursion. Counting only the outermost call would hide the failures that it handles.
 *
 * <p>An inner failure counts in either case, so it is recorded at once. An inner success is <i>held</i> in the
 * enclosing attempt's <i>tally</i> ({@link InnerTally}) until that attempt is known to have survived a failure. Inner
 * calls find the tally through the attempt's <i>frame</i>, its entry in the {@link AdmissionStack}.
 *
 * <p>The breaker is <i>quiet</i> while a success would not change its window. A blocking call that begins then is
 * <i>frameless</i>, and uses {@link #talliesByThread} instead. A <i>method</i> is given by its positive number.
 * Thread-safe.
 */
final class NestedCounting {
    /** The outcome of an attempt. */
    enum Ending {
        SUCCESS,
        FAILURE,
        /** The attempt says nothing about the callee. */
        NEUTRAL,
        /** The caller has cancelled or interrupted the attempt. */
        CANCELLED
    }

    private final Breaker breaker;

    /**
     * The tallies of frameless calls. Such a call began while the breaker was quiet, so every outcome that its thread
     * has had since the breaker was last quiet is that of an inner call. {@link #noteFailure} starts a new map with
     * each failure that finds the breaker quiet; null before the first.
     */
    private volatile @Nullable Map<Thread, Long> talliesByThread;

    /**
     * The method that has failed last: its number if that was an inner call, and otherwise the negated number. A
     * failure overwrites it at each level that it passes, so it stays positive only if an enclosing call handles the
     * failure.
     */
    private volatile int lastFailedMethod;

    NestedCounting(Breaker breaker) {
        this.breaker = breaker;
    }

    /** Returns the ticket that a frameless call on this thread would have got with a frame. */
    long ticketWithFrame(long frameless) {
        long generation = Ticket.number(frameless);
        return AdmissionStack.contains(AdmissionStack.ofThread(), breaker.id)
                ? Ticket.nested(generation)
                : Ticket.counted(generation);
    }

    /** Returns the tally of a frameless call on this thread. */
    long framelessTally() {
        Map<Thread, Long> tallies = talliesByThread;
        return tallies == null || breaker.isQuiet() ? 0 : tallies.getOrDefault(Thread.currentThread(), 0L);
    }

    /**
     * Returns whether the failure of a frameless call is caused by the failure that another method has just had,
     * perhaps on the application's executor. That failure has already been counted.
     */
    boolean isCausedByOtherMethod(Throwable failure, int method) {
        Throwable last = breaker.lastFailure();
        return !breaker.isQuiet()
                && Math.abs(lastFailedMethod) != method
                && FailureMatcher.hasCause(failure, each -> each == last);
    }

    /** Records the success of a frameless call on this thread, after the breaker has ceased to be quiet. */
    void framelessSucceeded(long ticket, int method, Clock clock) {
        long tally = framelessTally();
        if (InnerTally.hasFailure(tally)) {
            framelessHandledFailure();
        }
        succeeded(ticketWithFrame(ticket), tally, method, clock);
        Map<Thread, Long> tallies = talliesByThread;
        if (tallies != null) {
            // The frameless calls around this one must not add their successes to the one that was just handled.
            tallies.putIfAbsent(Thread.currentThread(), InnerTally.COUNTED);
        }
    }

    /** Marks the latest failure as that of an inner call. Its call could not know that, since it found no frame. */
    private void framelessHandledFailure() {
        lastFailedMethod = Math.abs(lastFailedMethod);
    }

    /** Records a success of a first attempt on this thread. */
    void succeeded(long ticket, long tally, int method, Clock clock) {
        ended(ticket, tally, Ending.SUCCESS, method, /* enclosing= */ null, Thread.currentThread(), clock);
    }

    /**
     * Notes the start of an inner attempt that may outlive the enclosing one, or end without an outcome. If its success
     * would be recorded at once, the enclosing attempt must know now, so that it does not add its own success.
     */
    void innerBegan(long ticket, int method, AdmittedAttempt enclosing) {
        if (countsAtOnce(ticket, method)) {
            long _ = addToEnclosing(enclosing, InnerTally.COUNTED);
        }
    }

    /**
     * Records the outcome of an attempt.
     *
     * @param tally the outcomes of its own inner calls
     * @param method the positive number of its method
     * @param enclosing the enclosing attempt of a nested ticket; null to find it on this thread
     * @param caller the thread that made the call
     */
    void ended(
            long ticket,
            long tally,
            Ending ending,
            int method,
            @Nullable AdmittedAttempt enclosing,
            Thread caller,
            Clock clock) {
        boolean failed = ending == Ending.FAILURE;
        boolean innerFailed = InnerTally.hasFailure(tally);
        if (failed) {
            lastFailedMethod = Ticket.isNested(ticket) ? method : -method;
        } else if (innerFailed && ending == Ending.SUCCESS) {
            if ((tally & InnerTally.FRAMELESS) != 0) {
                framelessHandledFailure();
            }
            // The attempt has survived a failure, so the successes that it holds count.
            breaker.innerEnded(ticket, /* failed= */ false, InnerTally.held(tally), clock);
        }
        if (!Ticket.isNested(ticket)) {
            if (failed || innerFailed) {
                noteFailure(caller);
            }
            unnestedEnded(ticket, tally, ending, clock);
        } else if (failed || innerFailed) {
            innerHadFailure(ticket, tally, method, enclosing, caller, clock);
        } else if (ending == Ending.SUCCESS) {
            innerSucceeded(ticket, tally, method, enclosing, clock);
        }
    }

    /** Ends an attempt that has found no frame of an enclosing attempt. */
    private void unnestedEnded(long ticket, long tally, Ending ending, Clock clock) {
        boolean failed = ending == Ending.FAILURE;
        boolean trial = Ticket.isTrial(ticket);
        if (trial && InnerTally.hasFailure(tally)) {
            // A trial that has handled inner failures succeeds only if an inner call has succeeded too.
            breaker.ended(ticket, failed || !breaker.hasInnerSuccess(ticket), clock);
        } else if (ending == Ending.CANCELLED) {
            breaker.cancelled(ticket, clock);
        } else if (ending == Ending.NEUTRAL) {
            breaker.forget(ticket, clock);
        } else if (!trial && innerCallsCountInstead(tally, failed)) {
            // A frameless call may be within other frameless calls, which it cannot see.
            boolean isSurelyOutermost = (tally & InnerTally.FRAMELESS) == 0;
            breaker.replacedOuterEnded(ticket, failed, isSurelyOutermost, clock);
        } else {
            breaker.ended(ticket, failed, clock);
        }
    }

    /** Returns whether what was recorded for the inner calls already stands for the attempt's own outcome. */
    private static boolean innerCallsCountInstead(long tally, boolean failed) {
        return failed ? InnerTally.hasFailure(tally) : InnerTally.replacesSuccess(tally);
    }

    /** Ends an inner attempt that has failed, or within which a call has failed. */
    private void innerHadFailure(
            long ticket, long tally, int method, @Nullable AdmittedAttempt enclosing, Thread caller, Clock clock) {
        long enclosingTally = addToEnclosing(enclosing, InnerTally.failure(method));
        // If the enclosing attempt has evidently survived an earlier failure, the successes that it holds count now.
        breaker.innerEnded(ticket, /* failed= */ false, InnerTally.releasedByFailure(enclosingTally, method), clock);
        noteFailure(caller);
        // A failure counts once. It has been counted if a deeper call has failed, or if the enclosing attempt has ended
        // in a failure while this one was still running.
        if (!InnerTally.hasFailure(tally) && !InnerTally.hasEndedInFailure(enclosingTally)) {
            breaker.innerEnded(ticket, /* failed= */ true, /* calls= */ 1, clock);
        }
    }

    /** Ends an inner attempt that has succeeded without any failure within it. Its success is held or recorded. */
    private void innerSucceeded(long ticket, long tally, int method, @Nullable AdmittedAttempt enclosing, Clock clock) {
        boolean replaced = InnerTally.replacesSuccess(tally);
        boolean atOnce = countsAtOnce(ticket, method);
        long enclosingTally =
                addToEnclosing(enclosing, replaced || atOnce ? InnerTally.COUNTED : InnerTally.success(method));
        if (replaced || InnerTally.hasEndedInFailure(enclosingTally)) {
            return; // Its own inner calls, or the failure of the enclosing attempt, count in its place.
        }
        // An enclosing attempt that has ended cannot hold the success.
        if (atOnce || InnerTally.hasEnded(enclosingTally)) {
            breaker.innerEnded(ticket, /* failed= */ false, /* calls= */ 1, clock);
        }
    }

    /**
     * Returns whether the successes of an inner method are recorded at once instead of being held. They are if the
     * latest failure was a handled one of this method. The window would otherwise see only the failures of many
     * concurrent loops that call it.
     */
    private boolean countsAtOnce(long ticket, int method) {
        return method == lastFailedMethod && !breaker.isOnTrial(ticket);
    }

    /** Adds an outcome to the tally of the enclosing attempt, and returns the previous tally. */
    private long addToEnclosing(@Nullable AdmittedAttempt enclosing, long outcome) {
        return enclosing == null
                ? AdmissionStack.accumulate(breaker.id, outcome, InnerTally::add)
                : enclosing.tally().getAndAccumulate(outcome, InnerTally::add);
    }

    /**
     * Notes a failure for the frameless calls of a thread, before it is recorded. If two threads find the breaker
     * quiet, one note may be lost, and that failure then counts at most twice.
     */
    private void noteFailure(Thread caller) {
        if (breaker.isQuiet()) {
            talliesByThread = Collections.synchronizedMap(new WeakHashMap<>(2));
        }
        Map<Thread, Long> tallies = talliesByThread;
        if (tallies != null) {
            tallies.put(caller, InnerTally.FAILED);
            if (caller == Thread.currentThread()) {
                // If this is a worker thread, the thread for which it works may be in a frameless call too.
                tallies.put(AdmissionStack.origin(), InnerTally.FAILED);
            }
        }
    }
}
