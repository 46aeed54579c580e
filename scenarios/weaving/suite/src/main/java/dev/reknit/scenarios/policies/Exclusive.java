package dev.reknit.scenarios.policies;

import dev.reknit.LeaderOnly;
import dev.reknit.Locked;
import dev.reknit.Retry;
import dev.reknit.runtime.lock.Lease;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Methods with {@code @Locked} or {@code @LeaderOnly}. */
public final class Exclusive {
    @Locked("reknit.scenarios")
    public <T> T locked(Callable<T> body) throws Exception {
        return body.call();
    }

    @Retry(maxRetries = 2, delay = 0, jitter = 0)
    @Locked("reknit.scenarios")
    public static long token(Callable<Boolean> fails) throws Exception {
        if (fails.call()) {
            throw new IllegalStateException("once more");
        }
        return Lease.token();
    }

    @Locked("reknit.scenarios")
    public <T> CompletionStage<T> later(Supplier<CompletionStage<T>> body) {
        return body.get();
    }

    @LeaderOnly("reknit.scenarios")
    public void lead(Runnable body) {
        body.run();
    }
}
