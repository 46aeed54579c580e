package dev.reknit.runtime;

import dev.reknit.runtime.metrics.Sampling;
import dev.reknit.runtime.metrics.SuccessCount;
import org.jspecify.annotations.Nullable;

/**
 * The outermost admission of a plan while successes are counted: it is left last, and only by calls that concern no policy
 * any more, so it counts those for all policies. Of a plan that measures durations it sends some calls round, which are
 * timed.
 *
 * @param admission of the outermost policy that has one
 * @param sampling null if the plan measures nothing
 */
record CountedAdmission(
        Admission admission,
        SuccessCount successes,
        @Nullable Sampling sampling) implements Admission {
    /** Stands for {@link #QUIET}, of which woven code does not tell when the call leaves. */
    static final long COUNTED = Long.MIN_VALUE + 2;

    @Override
    public long enter(@Nullable Object self, @Nullable Object key) throws Throwable {
        int timedFor = sampling == null ? 0 : sampling.pick();
        if (timedFor > 0) {
            throw Detour.timed(timedFor);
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
