package dev.reknit.runtime.retry;

import dev.reknit.runtime.Admission;
import dev.reknit.runtime.time.Watch;
import org.jspecify.annotations.Nullable;

/** Counts a call for the retry budget, and starts its {@code maxDuration}, which the body sees as a deadline. */
record RetryAdmission(RetryPolicy policy, Watch watch) implements Admission {
    /** The ticket of a call that is not timed. */
    private static final long UNTIMED = 1;

    @Override
    public long enter(@Nullable Object self, @Nullable Object key) {
        policy.called();
        return policy.timesCalls() ? watch.enter(policy.settings().maxDurationNanos(), false) : UNTIMED;
    }

    @Override
    public boolean leave(long ticket, @Nullable Object self, @Nullable Object key) {
        return !policy.testsResults() && leaveWithAnswer(ticket, self, key);
    }

    @Override
    public boolean leave(long ticket, @Nullable Object self, @Nullable Object key, @Nullable Object result) {
        FirstResults results = policy.firstResults();
        if (results == null) {
            return leave(ticket, self, key);
        }
        if (!results.accepts(self, result)) {
            return false;
        }
        boolean left = leaveWithAnswer(ticket, self, key);
        if (!left) {
            results.keepAcceptance();
        }
        return left;
    }

    private boolean leaveWithAnswer(long ticket, @Nullable Object self, @Nullable Object key) {
        boolean left = !policy.timesCalls() || watch.leave(ticket);
        if (left) {
            policy.answered(self, key);
        }
        return left;
    }
}
