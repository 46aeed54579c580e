package dev.reknit.scenarios.methods;

import dev.reknit.Checkpointed;
import dev.reknit.Retry;
import java.util.HashSet;
import java.util.Set;

/** An object whose callers synchronize on its monitor, as they did before its methods were checkpointed. */
public final class Seats {
    private final Set<String> taken = new HashSet<>();

    public boolean isFree(String seat) {
        synchronized (this) {
            return !taken.contains(seat);
        }
    }

    @Checkpointed
    public void take(String seat) {
        synchronized (this) {
            if (!taken.add(seat)) {
                throw new IllegalStateException(seat + " is taken");
            }
        }
    }

    @Retry(maxRetries = 1)
    @Checkpointed
    public void takeOnceMore(String seat) {
        take(seat);
    }
}
