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
 * Decides which outcomes of nested calls one breaker counts. A call counts once, together with its inner calls, unless
 * it survives the failure of one of them; then these count in its place. Counting every call would let successful
 * helpers hide an outage, and multiply a failure by the depth of a recursion. Counting only the outermost call would
 * hide the failures that it handles. Thread-safe.
 *
 * <p>An attempt's <i>frame</i> is its entry in the {@link AdmissionStack}, by which inner calls find it. Its
 * <i>tally</i> sums up their outcomes, in the form of an {@link InnerTally}. A <i>method</i> is given by its positive
 * {@linkplain BreakerPolicy#number number}.
 *
 * <p>A failure counts in both cases, so it is recorded at once, and the enclosing attempts do not record it again.
 * Successes are held in the {@link InnerTally} of the enclosing attempt until that attempt is known to have survived.
 * The exception is the inner method at which the latest failure has stopped. Its successes are recorded at once too,
 * since the window would otherwise see only the failures of many concurrent loops.
 *
 * <p>While the window is clean, successes change nothing, so a blocking call gets a {@linkplain Ticket#quiet quiet}
 * ticket and no frame in the {@link AdmissionStack}. If the window is not clean when that call ends, every outcome that
 * its thread has had since the window was last clean is that of an inner call. These outcomes replace its tally.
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

    /** The tallies of quiet calls, by thread; null until a failure is recorded in a clean window. */
    private volatile @Nullable Map<Thread, Long> quietTallies;

    /** The number of the method that has failed last; negated unless that was an inner call. */
    private volatile int lastFailed;

    NestedCounting(Breaker breaker) {
        this.breaker = breaker;
    }

    /** Returns the ticket that a quiet call on this thread would have got with a frame. */
    long resolve(long quiet) {
        long generation = Ticket.number(quiet);
        return AdmissionStack.contains(AdmissionStack.ofThread(), breaker.id)
                ? Ticket.nested(generation)
                : Ticket.counted(generation);
    }

    /** Returns the tally of a quiet call on this thread. */
    long quietTally() {
        Map<Thread, Long> tallies = quietTallies;
        return tallies == null || breaker.isQuiet() ? 0 : tallies.getOrDefault(Thread.currentThread(), 0L);
    }

    /**
     * Returns whether the failure of a quiet call is caused by the failure that another method has just had, perhaps on
     * the application's executor.
     */
    boolean passesOn(Throwable failure, int method) {
        Throwable last = breaker.lastFailure();
        return !breaker.isQuiet()
                && Math.abs(lastFailed) != method
                && FailureMatcher.hasCause(failure, each -> each == last);
    }

    /** Records a success of a quiet call on this thread, after the window has ceased to be clean. */
    void quietSucceeded(long ticket, int method, Clock clock) {
        succeeded(resolve(ticket), quietTally(), method, clock);
        Map<Thread, Long> tallies = quietTallies;
        if (tallies != null) {
            tallies.putIfAbsent(Thread.currentThread(), InnerTally.COUNTED);
        }
    }

    /** Records a success of a first attempt on this thread. */
    void succeeded(long ticket, long tally, int method, Clock clock) {
        ended(ticket, tally, Ending.SUCCESS, method, /* enclosing= */ null, Thread.currentThread(), clock);
    }

    /** Notes an inner attempt that may outlive the enclosing one, or end without an outcome. */
    void began(long ticket, int method, AdmittedAttempt enclosing) {
        if (countsAtOnce(ticket, method)) {
            long unused = report(enclosing, InnerTally.COUNTED);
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
            lastFailed = Ticket.isNested(ticket) ? method : -method;
        } else if (innerFailed && ending == Ending.SUCCESS) {
            // The attempt has survived a failure, so the successes that it holds count.
            breaker.innerEnded(ticket, /* failed= */ false, InnerTally.held(tally), clock);
        }
        if (!Ticket.isNested(ticket)) {
            if (failed || innerFailed) {
                noteFailure(caller);
            }
            outermostEnded(ticket, tally, ending, clock);
        } else if (failed || innerFailed) {
            innerHadFailure(ticket, tally, method, enclosing, caller, clock);
        } else if (ending == Ending.SUCCESS) {
            innerSucceeded(ticket, tally, method, enclosing, clock);
        }
    }

    /** Ends an attempt that is not nested in another. */
    private void outermostEnded(long ticket, long tally, Ending ending, Clock clock) {
        boolean failed = ending == Ending.FAILURE;
        boolean trial = Ticket.isTrial(ticket);
        if (trial && InnerTally.hasFailure(tally)) {
            breaker.ended(ticket, failed || !breaker.hasInnerSuccess(ticket), clock);
        } else if (ending == Ending.CANCELLED) {
            breaker.cancelled(ticket, clock);
        } else if (ending == Ending.NEUTRAL) {
            breaker.forget(ticket, clock);
        } else if (!trial && innerCallsCountInstead(tally, failed)) {
            breaker.outerEnded(ticket, failed, /* outermost= */ (tally & InnerTally.QUIET) == 0, clock);
        } else {
            breaker.ended(ticket, failed, clock);
        }
    }

    private static boolean innerCallsCountInstead(long tally, boolean failed) {
        return failed ? InnerTally.hasFailure(tally) : InnerTally.replacesSuccess(tally);
    }

    /** Ends an inner attempt that has failed, or within which a call has failed. */
    private void innerHadFailure(
            long ticket, long tally, int method, @Nullable AdmittedAttempt enclosing, Thread caller, Clock clock) {
        long enclosingTally = report(enclosing, InnerTally.failure(method));
        breaker.innerEnded(ticket, /* failed= */ false, InnerTally.releasedByFailure(enclosingTally, method), clock);
        noteFailure(caller);
        // A failure counts once: not if a deeper call, or the enclosing attempt, has already failed.
        if (!InnerTally.hasFailure(tally) && !InnerTally.hasEndedInFailure(enclosingTally)) {
            breaker.innerEnded(ticket, /* failed= */ true, /* calls= */ 1, clock);
        }
    }

    /** Ends an inner attempt that has succeeded without any failure within it. Its success is held or recorded. */
    private void innerSucceeded(long ticket, long tally, int method, @Nullable AdmittedAttempt enclosing, Clock clock) {
        boolean replaced = InnerTally.replacesSuccess(tally);
        boolean atOnce = countsAtOnce(ticket, method);
        long enclosingTally = report(enclosing, replaced || atOnce ? InnerTally.COUNTED : InnerTally.success(method));
        if (replaced || InnerTally.hasEndedInFailure(enclosingTally)) {
            return; // Its own inner calls, or the failure of the enclosing attempt, count in its place.
        }
        // An enclosing attempt that has ended cannot hold the success.
        if (atOnce || InnerTally.hasEnded(enclosingTally)) {
            breaker.innerEnded(ticket, /* failed= */ false, /* calls= */ 1, clock);
        }
    }

    /** Returns whether the successes of an inner method are not held, because the latest failure has stopped there. */
    private boolean countsAtOnce(long ticket, int method) {
        return method == lastFailed && !breaker.isOnTrial(ticket);
    }

    /** Adds an outcome to the tally of the enclosing attempt, and returns the previous tally. */
    private long report(@Nullable AdmittedAttempt enclosing, long outcome) {
        return enclosing == null
                ? AdmissionStack.accumulate(breaker.id, outcome, InnerTally::add)
                : enclosing.tally().getAndAccumulate(outcome, InnerTally::add);
    }

    /**
     * Notes a failure for the quiet calls of a thread, before it is recorded. If two threads find the window clean, one
     * note may be lost, and that failure then counts at most twice.
     */
    private void noteFailure(Thread caller) {
        if (breaker.isQuiet()) {
            quietTallies = Collections.synchronizedMap(new WeakHashMap<>(2));
        }
        Map<Thread, Long> tallies = quietTallies;
        if (tallies != null) {
            tallies.put(caller, InnerTally.FAILED);
            if (caller == Thread.currentThread()) {
                tallies.put(AdmissionStack.origin(), InnerTally.FAILED);
            }
        }
    }
}
