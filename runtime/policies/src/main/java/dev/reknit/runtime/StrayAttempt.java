package dev.reknit.runtime;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * An attempt that runs on another thread, in the context of the thread that created it.
 *
 * @deprecated Use {@link DetachedAttempt}.
 * @hidden Internal; not part of the API.
 */
@Deprecated
public final class StrayAttempt extends CompletableFuture<@Nullable Object> implements Runnable {
    private final DetachedAttempt attempt;

    /** Creates an attempt without starting it. */
    public StrayAttempt(Environment environment, Carried.Task body) {
        attempt = new DetachedAttempt(CapturedContext.of(environment, body.getClass()), body::run);
        var unused =
                attempt.handle((value, failure) -> failure == null ? complete(value) : completeExceptionally(failure));
    }

    /** Starts the attempt. */
    public void start() {
        attempt.start();
    }

    @Override
    public void run() {
        attempt.run();
    }

    /** Interrupts the attempt, or prevents it from starting. */
    public void interrupt() {
        attempt.interrupt();
    }
}
