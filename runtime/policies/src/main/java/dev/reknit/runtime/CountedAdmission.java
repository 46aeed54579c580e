package dev.reknit.runtime;

import dev.reknit.runtime.metrics.Sampling;
import dev.reknit.runtime.metrics.SuccessCount;
import org.jspecify.annotations.Nullable;

/**
 * Wraps the outermost admission while successes are counted. A call leaves this admission last, and only if no policy
 * needed its layer, so one increment counts for all policies. If the plan measures durations, a sample of calls is sent
 * on the slow path to be timed.
 *
 * @param admission the admission of the outermost policy that has one
 * @param sampling null if the plan measures no durations
 */
record CountedAdmission(
        Admission admission,
        SuccessCount successes,
        @Nullable Sampling sampling) implements Admission {
    /** The ticket that replaces {@link #QUIET}, because woven code does not call {@link #leave} for a quiet ticket. */
    static final long COUNTED = Long.MIN_VALUE + 2;

    @Override
    public long enter(@Nullable Object self, @Nullable Object key) throws Throwable {
        int timedFor = sampling == null ? 0 : sampling.pick();
        if (timedFor > 0) {
            throw SlowPathSignal.timed(timedFor);
        }
        long ticket = admission.enter(self, key);
        return ticket == QUIET ? COUNTED : ticket;
    }

    @Override
    public boolean leave(long ticket, @Nullable Object self, @Nullable Object key) {
        return count(ticket == COUNTED || admission.leave(ticket, self, key));
    }

    @Override
    public boolean leave(long ticket, @Nullable Object self, @Nullable Object key, @Nullable Object result) {
        return count(ticket == COUNTED || admission.leave(ticket, self, key, result));
    }

    private boolean count(boolean left) {
        if (left) {
            successes.increment();
        }
        return left;
    }
}
