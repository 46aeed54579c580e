package dev.reknit.runtime.redundancy;

import dev.reknit.FaultToleranceException;
import dev.reknit.OutcomeUnknownException;
import dev.reknit.Redundant;
import dev.reknit.runtime.Classification;
import dev.reknit.runtime.FailureMatcher;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.SocketException;
import java.util.Arrays;

/**
 * Decides which failures cause a failover to the next instance or alternate. There is never a failover after an
 * {@link InterruptedException}, or after any failure while the caller's thread is interrupted, because that thread was
 * asked to stop. There is also none after an {@link OutcomeUnknownException}, because the call may have taken effect.
 *
 * @param matcher selects among the remaining failures
 */
record FailoverRule(FailureMatcher matcher) {
    static FailoverRule of(Redundant redundant) {
        return new FailoverRule(new FailureMatcher(redundant.failOn(), redundant.skipOn()));
    }

    /**
     * Returns whether a failure causes a failover.
     *
     * @param callerWaits whether this thread made the call, rather than completing a stage
     */
    boolean causesFailover(Classification classification, Throwable failure, boolean callerWaits) {
        return classification.matches(matcher, failure)
                && !FailureMatcher.isCausedBy(failure, OutcomeUnknownException.class)
                && !isInterruption(failure, callerWaits);
    }

    /** Returns whether an exception goes straight to the caller: it is a regular answer, or causes no failover. */
    boolean goesStraightToCaller(Classification classification, FailedAttempt attempt) {
        return attempt.fault() == Fault.THREW
                && (attempt.verdict().isAnswer() || !causesFailover(classification, attempt.failure(), false));
    }

    /**
     * Returns whether an exception may be a regular business outcome. It must be a checked exception that the method
     * declares specifically, and must not come from the transport or be declared as a {@code java.sql} type. In
     * addition, {@code failOn} must list {@code Exception} in general.
     */
    boolean mayBeAnswer(Method method, Throwable failure) {
        return !(failure instanceof RuntimeException)
                && !mayBeFromTransport(failure)
                && matcher.lists(Exception.class)
                && Arrays.stream(method.getExceptionTypes())
                        .anyMatch(each -> each.isInstance(failure)
                                && !each.isAssignableFrom(Exception.class)
                                && !each.getName().startsWith("java.sql."));
    }

    /** Returns whether an exception may come from the transport, so that the member may not have responded at all. */
    static boolean mayBeFromTransport(Throwable failure) {
        return failure instanceof Error
                || FailureMatcher.isCausedBy(failure, IOException.class)
                || FailureMatcher.isCausedBy(failure, FaultToleranceException.class)
                || FailureMatcher.isCausedBy(failure, java.util.concurrent.TimeoutException.class);
    }

    /** Returns whether an exception shows that the member has not responded. */
    static boolean showsNoResponse(Throwable failure) {
        return failure instanceof OutcomeUnknownException
                || failure.getClass().getName().endsWith("TimeoutException")
                || failure instanceof SocketException;
    }

    /** Returns whether a failure is an interrupt, or occurred while the waiting caller's thread is interrupted. */
    static boolean isInterruption(Throwable failure, boolean callerWaits) {
        return failure instanceof InterruptedException
                || (callerWaits && Thread.currentThread().isInterrupted());
    }
}
