package dev.reknit.runtime.retry;

import dev.reknit.CircuitBreakerOpenException;
import dev.reknit.Verdict.Repeat;
import dev.reknit.runtime.Admission;
import dev.reknit.runtime.Deadline;
import dev.reknit.runtime.FailureMatcher;
import dev.reknit.runtime.Guarded.ResultTest;
import dev.reknit.runtime.Layer;
import dev.reknit.runtime.Run;
import dev.reknit.runtime.Suppressed;
import dev.reknit.runtime.event.Event.AttemptFailed;
import dev.reknit.runtime.event.Event.CallRecovered;
import dev.reknit.runtime.event.Event.GaveUp;
import dev.reknit.runtime.internal.CallTimeLimit;
import dev.reknit.runtime.internal.DurableAttempts;
import dev.reknit.runtime.internal.IntegratedCall;
import dev.reknit.runtime.internal.LateRejections;
import dev.reknit.runtime.metrics.RetryMeters.End;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The retries of one call. After each attempt, {@link #after} returns the delay before the next one in nanoseconds, or
 * {@code PASS} to end the call with the current outcome.
 *
 * <p>Two settings limit the time. No retry begins after {@code maxDuration}, and {@code callTimeout} also ends a
 * running attempt. {@code maxDurationNanos()} is the shorter of the two.
 */
final class RetryLayer implements Layer, CallTimeLimit {
    private static final String STOPPED = "application is closing";

    private final RetryPolicy policy;
    private final Run run;

    /** Measures {@code maxDurationNanos()} from the call's start if the policy times calls, or else from first use. */
    private final RetryDeadline limit;

    /** The end of a {@code callTimeout} that is longer than {@link #limit}; null until it is needed. */
    private @Nullable Deadline callDeadline;

    private int attempts;

    /** Null unless the retries can pause, or the call awaits a recovery. */
    private final @Nullable CalleeFeedback feedback;

    private boolean retried;
    /** Whether the end of the call has been counted in the metrics. */
    private boolean endCounted;

    /**
     * Whether the body of an earlier attempt has thrown. Only {@link #noteRejectedRetry} reads this and the next field.
     */
    private boolean failedInBody;

    /** Whether such a body has thrown a policy's rejection, which does not show how much of it had run. */
    private boolean rejectedInBody;

    /** The failure of the latest earlier attempt. Earlier failures are added to the final failure as suppressed ones. */
    private @Nullable Throwable previous;

    /** The retained failures before {@link #previous}, oldest first; null until there is one. */
    private @Nullable List<Throwable> earlier;

    RetryLayer(RetryPolicy policy, Run run, long ticket) {
        this.policy = policy;
        this.run = run;
        this.feedback = policy.learnsFromCalls() ? new CalleeFeedback(policy, run) : null;
        // If the policy times calls, the fast path may have started the limit. The ticket identifies that timer.
        long startedTimer = policy.timesCalls() ? ticket : 0;
        this.limit = new RetryDeadline(run, policy.settings().maxDurationNanos(), startedTimer);
        if (ticket == Admission.NOT_ENTERED) {
            // The call has bypassed the fast path, which would have counted it for the retry budget.
            policy.called();
        }
    }

    @Override
    public @Nullable CompletionStage<?> before() {
        if (policy.timesCalls()) {
            long _ = limit.startAndGetLeftNanos();
        }
        return null;
    }

    @Override
    public Deadline deadline() {
        return limit.deadline();
    }

    @Override
    public long callNanosLeft() {
        // Both limits start together, so callTimeout ends later than the shorter limit by their difference.
        long beyondLimit = policy.callNanos() - policy.settings().maxDurationNanos();
        if (beyondLimit == 0) {
            return limit.startAndGetLeftNanos();
        }
        if (callDeadline == null) {
            callDeadline = Deadline.in(run.environment(), limit.startAndGetLeftNanos() + beyondLimit);
        }
        return callDeadline.leftNanos();
    }

    @Override
    public long after() throws Throwable {
        long wait = PASS;
        try {
            wait = decide();
        } catch (Throwable broken) {
            count(End.NOT_RETRYABLE);
            throw broken;
        } finally {
            if (wait == PASS) {
                limit.end();
            }
        }
        return wait;
    }

    /**
     * Checks each condition of a retry in turn, and returns its delay or {@code PASS}. A check that returns false has
     * already ended the call, with its metrics and events.
     */
    private long decide() throws Throwable {
        FirstResults firstResults = policy.firstResults();
        ResultTest decided = firstResults == null ? null : firstResults.take();
        // Null unless the call is a workflow step, whose attempts are counted durably.
        DurableAttempts step = run.durableAttempts();
        if (step != null && step.isOver()) {
            count(run.failure() == null ? End.VALUE : End.NOT_RETRYABLE);
            return PASS;
        }
        attempts = (step == null ? attempts : step.failed()) + 1;
        if (!checkOutcome(decided)) {
            return PASS;
        }
        int countedFailures = feedback == null ? attempts : feedback.countFailure(attempts);
        if (!checkLimits(countedFailures)) {
            return PASS;
        }
        long wait = nextDelay();
        if (!checkAndPrepareRetry(wait, countedFailures, step)) {
            return PASS;
        }
        recordRetry(wait);
        if (step != null) {
            step.retryAfter(wait, run.failure());
            // The step itself waits for the next attempt, or suspends the run, so this layer adds no delay.
            return 0;
        }
        return wait;
    }

    /** Checks that the outcome qualifies for a retry, and that the call may be repeated. */
    private boolean checkOutcome(@Nullable ResultTest decided) throws Throwable {
        // Under an annotation on the class, a nested call on the same object may have used up its retries on this
        // failure. It is not retried again here, and is marked for the next enclosing call.
        if (policy.wasGivenUpWithin(run)) {
            endWithoutRetry(End.NOT_RETRYABLE);
            policy.markGivenUp(run);
            return false;
        }
        boolean qualifiesForRetry = policy.callsForRetry(run, decided);
        if (feedback != null) {
            feedback.attemptEnded(qualifiesForRetry);
        }
        if (!qualifiesForRetry) {
            endWithoutRetry(run.failure() == null && run.verdict().isAnswer() ? End.VALUE : End.NOT_RETRYABLE);
            return false;
        }
        // NEVER occurs here only for a result that Retry.on has rejected. That call has been executed, so it may be
        // repeated only if it is idempotent.
        Repeat condition = run.verdict().repeat();
        if (!run.permits(condition == Repeat.NEVER ? Repeat.IF_IDEMPOTENT : condition)) {
            gaveUp("call is not idempotent and may have been executed", End.NOT_RETRYABLE);
            return false;
        }
        return true;
    }

    /** Checks the limits that do not depend on the backoff. */
    private boolean checkLimits(int countedFailures) {
        if (hasRetryLimit() && countedFailures > maxRetries()) {
            gaveUp("no attempt left", End.NO_RETRY_LEFT);
            return false;
        }
        if (run.isStopped()) {
            gaveUp(STOPPED, End.NOT_RETRYABLE);
            return false;
        }
        if (run.classification().asksForTooLong(run.self(), run.value(), run.failure())) {
            gaveUp("the callee asks for a longer delay than Classify.maxRetryAfter", End.TOO_LATE);
            return false;
        }
        return true;
    }

    private long nextDelay() {
        // A call that awaits a recovery may exceed maxRetries. Its delay then stops growing, so that it resumes soon
        // after the recovery.
        int retry = hasRetryLimit() ? Math.min(attempts, Math.max(1, maxRetries())) : attempts;
        return policy.waits()
                .before(retry, run.verdict().delay(), run.environment().random());
    }

    /**
     * Checks that the retry is neither too late nor futile, rewinds the arguments, and withdraws the retry from the
     * budget. The budget comes last, so that only a retry that is made uses it up.
     */
    private boolean checkAndPrepareRetry(long wait, int countedFailures, @Nullable DurableAttempts step) {
        String tooLate = tooLate(wait);
        if (tooLate != null) {
            gaveUp(tooLate, End.TOO_LATE);
            return false;
        }
        // A step's retries are durable, and must not depend on the memory of one process.
        if (feedback != null && step == null && !feedback.tryBeginRetry(countedFailures)) {
            gaveUp("such retries almost never succeed, and are paused", End.NO_RETRY_LEFT);
            return false;
        }
        IntegratedCall integration = run.integration();
        String objection = integration == null ? null : integration.requestRetry(run.verdict(), run.failure());
        if (objection != null) {
            gaveUp(objection, End.NOT_RETRYABLE);
            return false;
        }
        String whyNotRewound = run.rewind();
        if (whyNotRewound != null) {
            gaveUp(whyNotRewound, End.NOT_RETRYABLE);
            return false;
        }
        if (!policy.withdrawRetry(run)) {
            gaveUp("budget " + policy.budgetName() + " is used up", End.NO_RETRY_LEFT);
            return false;
        }
        return true;
    }

    /** Returns why a retry after a delay would start too late; null if it would not. */
    private @Nullable String tooLate(long wait) {
        DurableAttempts step = run.durableAttempts();
        long maxNanos = policy.settings().maxDurationNanos();
        boolean limitIsCallTimeout = maxNanos != 0 && maxNanos == policy.callNanos();
        String exceeded = limitIsCallTimeout ? "callTimeout would be exceeded" : "maxDuration would be exceeded";
        if (step != null) {
            return policy.timesCalls() && wait > maxNanos - step.elapsedNanos() ? exceeded : null;
        }
        long enclosingNanos = Deadline.remainingNanos(run.environment());
        long ownNanos = limit.startAndGetLeftNanos();
        // The default maxDuration does not end retries without a wait, by which a listener reconnects indefinitely.
        boolean hasExpired = ownNanos == 0 && policy.replacesDefaultLimit();
        // A retry may begin exactly at maxDuration, but at callTimeout it would have no time to run.
        if (hasExpired || wait > ownNanos || (limitIsCallTimeout && wait == ownNanos)) {
            return exceeded;
        }
        // The enclosing deadline was read before this call's own. If the two are equal, the time between the reads
        // therefore cannot make the enclosing deadline appear earlier.
        boolean outerIsEarlier = enclosingNanos < ownNanos && !run.method().isIntercepted();
        return outerIsEarlier && wait >= enclosingNanos ? "deadline would be exceeded" : null;
    }

    /** Retains the failure, and counts and publishes the retry. */
    private void recordRetry(long wait) {
        if (run.failure() == null) {
            run.memory().clear(); // The result was rejected, so the next attempt is a new call.
        }
        retainFailure(run.failure());
        retried = true;
        policy.meters().retry();
        if (run.wants(AttemptFailed.class)) {
            int maxAttempts = hasRetryLimit() && !policy.awaitsRecovery() ? maxRetries() + 1 : 0;
            run.publish(new AttemptFailed(run.method().site(), attempts, maxAttempts, wait, run.failure(), status()));
        }
    }

    private boolean hasRetryLimit() {
        return maxRetries() >= 0;
    }

    private int maxRetries() {
        return policy.settings().maxRetries();
    }

    // ---- Ending the call

    @Override
    public void interrupted() {
        limit.end();
        gaveUp(run.isStopped() ? STOPPED : "interrupted", End.NOT_RETRYABLE);
    }

    @Override
    public @Nullable Runnable abandoned() {
        limit.end();
        count(End.NOT_RETRYABLE);
        return null;
    }

    /** Ends a call whose outcome does not qualify for a retry. */
    private void endWithoutRetry(End end) {
        count(end);
        attachEarlier();
        if (attempts > 1) {
            if (end != End.VALUE) {
                publishGaveUp("failure is not retried");
            } else if (run.wants(CallRecovered.class)) {
                run.publish(new CallRecovered(run.method().site(), attempts));
            }
        }
    }

    /** Ends a call whose outcome qualifies for a retry that cannot be made. */
    private void gaveUp(String reason, End end) {
        if (feedback != null) {
            feedback.callEnded(/* answered= */ false);
        }
        count(end);
        attachEarlier();
        publishGaveUp(reason);
        policy.markGivenUp(run);
    }

    private void count(End end) {
        if (!endCounted) {
            endCounted = true;
            policy.meters().ended(retried, end);
        }
    }

    private void publishGaveUp(String reason) {
        if (run.wants(GaveUp.class)) {
            run.publish(new GaveUp(run.method().site(), attempts, reason, run.failure(), status()));
        }
    }

    private String status() {
        return run.classification().status(run.value(), run.failure());
    }

    // ---- The failures of earlier attempts

    /** Keeps the failure of an attempt that is retried, for {@link #attachEarlier}. */
    private void retainFailure(@Nullable Throwable failure) {
        if (failure == null) {
            return;
        }
        if (!run.wasNotStarted()) {
            failedInBody = true;
            // The first test spares an ordinary failure from loading the classes of the rejections.
            rejectedInBody |= FailureMatcher.isCausedByPolicy(failure)
                    && FailureMatcher.hasCause(failure, FailureMatcher::isRejection);
        }
        if (previous != null) {
            earlier = earlier == null ? new ArrayList<>(Suppressed.LIMIT) : earlier;
            earlier.add(previous);
            if (earlier.size() == Suppressed.LIMIT) {
                earlier.remove(leastInformative(earlier));
            }
        }
        previous = failure;
        run.trackResultsOf(failure);
    }

    /** Returns the index of the oldest rejection, which does not say what went wrong, or else of the oldest failure. */
    private static int leastInformative(List<Throwable> failures) {
        for (int i = 0; i < failures.size(); i++) {
            if (FailureMatcher.hasCause(failures.get(i), FailureMatcher::isRejection)) {
                return i;
            }
        }
        return 0;
    }

    /** Adds the retained failures to the final one, as suppressed exceptions. */
    private void attachEarlier() {
        Throwable last = run.failure();
        if (previous == null || last == null) {
            return;
        }
        if (earlier != null) {
            for (Throwable each : earlier) {
                Suppressed.add(last, each);
            }
        }
        Suppressed.add(last, previous);
        noteRejectedRetry(last);
    }

    /**
     * Notes if a breaker has only kept a retry from starting, after the earlier attempts had failed by themselves.
     * Enclosing retries and pools then judge by those failures whether the call may have been executed. That holds only
     * for a non-idempotent call. Any other, such as that for a receipt, may follow a request of the enclosing method.
     */
    private void noteRejectedRetry(Throwable last) {
        if (last instanceof CircuitBreakerOpenException
                && run.wasNotStarted()
                && failedInBody
                && !rejectedInBody
                && run.classification().isDeclaredNonIdempotent()) {
            LateRejections.endsRetries(last);
        }
    }
}
