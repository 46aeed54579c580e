package dev.reknit.runtime.retry;

import dev.reknit.runtime.FailureMatcher;
import dev.reknit.runtime.Run;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Relates the retries of one call to the other calls of its method. It reports their outcomes to {@link FutileRetries}
 * and {@link CalleeAnswers}, and asks these whether a failure counts and whether a retry is paused.
 */
final class CalleeFeedback {
    private final RetryPolicy policy;
    private final Run run;

    /** The failed attempts that have not counted against {@code maxRetries}, because the call awaits a recovery. */
    private int excused;

    /** The {@linkplain RetryPolicy#answers answers of the callee} when an attempt of this call last failed. */
    private @Nullable Integer answersSeen;

    /** The {@linkplain RetryPolicy#kindOfRetry kinds} of the retries that were not rejected; null for none. */
    private @Nullable List<Object> kinds;

    /** The kind of the running retry; null if no pause applies to it. */
    private @Nullable Object kind;

    /** Whether the latest failure has counted against {@code maxRetries}. */
    private boolean counts;

    CalleeFeedback(RetryPolicy policy, Run run) {
        this.policy = policy;
        this.run = run;
    }

    /** Records the outcome of an attempt. The call ends unless that outcome calls for a retry. */
    void attemptEnded(boolean callsForRetry) {
        if (kind != null && !wasRejected()) {
            kinds = kinds == null ? new ArrayList<>() : kinds;
            kinds.add(kind);
        }
        kind = null;
        if (!callsForRetry && (kinds != null || policy.awaitsRecovery())) {
            boolean answered = !run.verdict().failure() && !wasRejected();
            if (answered) {
                policy.answered(run.self(), run.key());
            }
            callEnded(answered);
        }
    }

    /** Records that the latest of the attempts has failed, and returns how many count against {@code maxRetries}. */
    int countFailure(int attempts) {
        counts = !policy.awaitsRecovery() || failedWhileCalleeIsUp();
        excused += counts ? 0 : 1;
        return attempts - excused;
    }

    /** Returns whether the failure belongs to this call alone, since the callee has answered others meanwhile. */
    private boolean failedWhileCalleeIsUp() {
        Integer before = answersSeen;
        answersSeen = policy.answers(run);
        return before != null && !before.equals(answersSeen) && !isToldToWait();
    }

    /** Returns whether the retry after the given number of counted failures is paused. */
    boolean pausesRetry(int failures) {
        Object found = counts ? policy.kindOfRetry(run, failures) : null;
        kind = found == null || isToldToWait() ? null : found;
        return kind != null && policy.pauses(kind);
    }

    /** Judges the retries by the end of their call, since a failed one may have led to a later one that succeeded. */
    void callEnded(boolean answered) {
        if (kinds != null) {
            for (Object each : kinds) {
                policy.retried(each, answered);
            }
            kinds = null;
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
