package dev.reknit.runtime.timeout;

import dev.reknit.OutcomeUnknownException;
import dev.reknit.runtime.Admission;
import dev.reknit.runtime.CallMemory;
import dev.reknit.runtime.FailureMatcher;
import dev.reknit.runtime.Layer;
import dev.reknit.runtime.Run;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Runs each attempt on the caller's thread, which the watch interrupts at the deadline. */
final class InterruptLayer implements Layer {
    private TimeoutPolicy policy;
    private final Run run;
    private long ticket;

    InterruptLayer(TimeoutPolicy policy, Run run, long ticket) {
        this.policy = policy;
        this.run = run;
        this.ticket = ticket;
    }

    @Override
    public @Nullable CompletionStage<?> before() {
        policy = policy.forAttempt(run);
        ticket = policy.watch().enter(policy.nanos(), /* interrupts= */ true);
        return null;
    }

    @Override
    public long after() {
        long held = ticket;
        ticket = Admission.LEFT;
        if (held > 0 && run.failure() instanceof VirtualMachineError) {
            policy.watch().forgetWithin(held);
        }
        if (held > 0) {
            long left = policy.watch().leftNanos(held);
            if (!policy.watch().leave(held)) {
                policy.watch().leaveLate(held);
                if (!outcomeCounts()) {
                    throw policy.timedOut(run);
                }
            }
            policy.inTime(run, left);
        }
        return PASS;
    }

    /**
     * Returns whether the outcome of a late attempt is kept instead of being replaced by a timeout. A timeout must not
     * hide that the call has, or may have, taken effect, because the call would then be retried.
     */
    private boolean outcomeCounts() {
        Throwable failure = run.failure();
        return failure == null
                ? policy.keepsLateResult(run)
                : FailureMatcher.hasCause(failure, this::mayCommitTwice) || policy.keepsLateFailure(run, failure);
    }

    /**
     * Returns whether a retry after this failure could commit the call twice. Deduplication covers only the attempts of
     * the method that sent the call, not the attempts of its callers.
     */
    private boolean mayCommitTwice(Throwable cause) {
        return cause instanceof OutcomeUnknownException unknown
                && !(unknown.isRetrySafe() && CallMemory.isRemembered(run, unknown));
    }

    @Override
    public @Nullable Runnable abandoned() {
        if (ticket > 0 && !policy.watch().leave(ticket)) {
            policy.watch().leaveLate(ticket);
        }
        ticket = Admission.LEFT;
        return null;
    }
}
