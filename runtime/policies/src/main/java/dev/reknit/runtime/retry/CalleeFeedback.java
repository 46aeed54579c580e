package dev.reknit.runtime.retry;

import dev.reknit.runtime.FailureMatcher;
import dev.reknit.runtime.Run;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Relates the retries of one call to the other calls of its method, for two options whose shared state is in the
 * {@link RetryPolicy}.
 *
 * <ul>
 *   <li>{@code awaitRecovery}: a failure counts against {@code maxRetries} only if the callee has <i>answered</i> other
 *       calls meanwhile, that is, ended them without a failure. Otherwise the callee may be down, and the call waits.
 *   <li>{@code pauseWhenFutile}: retries of a <i>kind</i> that almost never leads to an answer are <i>paused</i>, which
 *       denies most of them. A kind is the callee, the status or exception class, and the number of the retry.
 * </ul>
 *
 * <p>After each attempt, the layer calls {@link #attemptEnded}. If the outcome calls for a retry, {@link #countFailure}
 * and then {@link #tryBeginRetry} follow. If the layer gives up at any point, it calls {@link #callEnded}.
 */
final class CalleeFeedback {
    private final RetryPolicy policy;
    private final Run run;

    /** The failed attempts that have not counted against {@code maxRetries}, because the call awaits a recovery. */
    private int excused;

    /** The count of the callee's answers when an attempt of this call last failed; null before the first failure. */
    private @Nullable Integer answersSeen;

    /**
     * The kinds of the retries that were made and not rejected, until {@link #callEnded} reports them; null for none.
     */
    private @Nullable List<Object> kindsMade;

    /**
     * The kind of the retry between {@link #tryBeginRetry} and {@link #attemptEnded}; null if no pause applies to it.
     */
    private @Nullable Object runningKind;

    /** Whether the latest failure counts against {@code maxRetries}. {@link #countFailure} sets it for the retry. */
    private boolean latestFailureCounts;

    CalleeFeedback(RetryPolicy policy, Run run) {
        this.policy = policy;
        this.run = run;
    }

    /** Records the outcome of an attempt. The call ends unless that outcome calls for a retry. */
    void attemptEnded(boolean callsForRetry) {
        if (runningKind != null && !wasRejected()) {
            kindsMade = kindsMade == null ? new ArrayList<>() : kindsMade;
            kindsMade.add(runningKind);
        }
        runningKind = null;
        boolean hasSomethingToReport = kindsMade != null || policy.awaitsRecovery();
        if (!callsForRetry && hasSomethingToReport) {
            boolean answered = !run.verdict().failure() && !wasRejected();
            if (answered) {
                policy.answered(run.self(), run.key());
            }
            callEnded(answered);
        }
    }

    /** Records that the latest of the attempts has failed, and returns how many count against {@code maxRetries}. */
    int countFailure(int attempts) {
        latestFailureCounts = !policy.awaitsRecovery() || (pollNewAnswers() && !isToldToWait());
        excused += latestFailureCounts ? 0 : 1;
        return attempts - excused;
    }

    /** Updates {@link #answersSeen}, and returns whether the callee has answered others since this call last failed. */
    private boolean pollNewAnswers() {
        Integer before = answersSeen;
        answersSeen = policy.answers(run);
        return before != null && !before.equals(answersSeen);
    }

    /** Notes the kind of the retry that follows a number of counted failures. Returns false if that kind is paused. */
    boolean tryBeginRetry(int failures) {
        // A retry that waits for a recovery, or was told to wait, is never paused.
        Object kind = latestFailureCounts ? policy.kindOfRetry(run, failures) : null;
        runningKind = kind == null || isToldToWait() ? null : kind;
        return runningKind == null || !policy.pauses(runningKind);
    }

    /** Judges the retries by the end of their call, since a failed one may have led to a later one that succeeded. */
    void callEnded(boolean answered) {
        if (kindsMade != null) {
            for (Object each : kindsMade) {
                policy.retried(each, answered);
            }
            kindsMade = null;
        }
    }

    /** Returns whether a policy or the callee has turned the attempt away, which says nothing about the request. */
    private boolean isToldToWait() {
        return !run.verdict().delay().isZero() || wasRejected();
    }

    private boolean wasRejected() {
        Throwable failure = run.failure();
        return failure != null && FailureMatcher.hasCause(failure, FailureMatcher::isRejection);
    }
}
