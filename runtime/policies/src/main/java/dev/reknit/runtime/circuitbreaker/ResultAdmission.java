package dev.reknit.runtime.circuitbreaker;

import dev.reknit.runtime.Admission;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The admission of a breaker that tests results. It leaves a result that may be a failure to the layer. */
record ResultAdmission(Admission inner, BreakerFailures failures, boolean asynchronous) implements Admission {
    @Override
    public long enter(@Nullable Object self, @Nullable Object key) throws Throwable {
        return inner.enter(self, key);
    }

    @Override
    public boolean leave(long ticket, @Nullable Object self, @Nullable Object key) {
        return false;
    }

    @Override
    public boolean leave(long ticket, @Nullable Object self, @Nullable Object key, @Nullable Object result) {
        try {
            if (failures.isFailedResult(
                    asynchronous && result instanceof CompletableFuture<?> done ? done.join() : result)) {
                return false;
            }
        } catch (RuntimeException | Error broken) {
            return false; // The layer tests again, and releases the ticket before it passes the exception on.
        }
        return inner.leave(ticket, self, key);
    }
}
