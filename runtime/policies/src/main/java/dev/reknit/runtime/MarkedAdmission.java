package dev.reknit.runtime;

import dev.reknit.runtime.repeat.FirstAttempts;
import org.jspecify.annotations.Nullable;

/**
 * The outermost admission of a plan whose first attempts need a mark. If the call does not leave through this
 * admission, the {@link Run} takes over the mark.
 */
record MarkedAdmission(Admission admission, FirstAttempts attempts) implements Admission {
    @Override
    public long enter(@Nullable Object self, @Nullable Object key) throws Throwable {
        if (!attempts.enter()) {
            throw SlowPathSignal.TAKEN;
        }
        long ticket = admission.enter(self, key);
        return ticket == QUIET ? CountedAdmission.COUNTED : ticket;
    }

    @Override
    public boolean leave(long ticket, @Nullable Object self, @Nullable Object key) {
        return left(isQuiet(ticket) || admission.leave(ticket, self, key));
    }

    @Override
    public boolean leave(long ticket, @Nullable Object self, @Nullable Object key, @Nullable Object result) {
        return left(isQuiet(ticket) || admission.leave(ticket, self, key, result));
    }

    private boolean isQuiet(long ticket) {
        return ticket == CountedAdmission.COUNTED && !(admission instanceof CountedAdmission);
    }

    private boolean left(boolean left) {
        if (left) {
            attempts.leave();
        }
        return left;
    }
}
