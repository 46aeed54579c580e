package dev.reknit.cluster.internal.rpc;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Blocking waits for replies. An interrupt ends a wait, and the thread stays interrupted. */
public final class Futures {
    private Futures() {}

    /**
     * Waits for a reply.
     *
     * @throws RequestException if the request has failed
     */
    public static <T> T join(CompletableFuture<T> reply) {
        try {
            return reply.get();
        } catch (ExecutionException failure) {
            throw RequestException.of(failure);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw RequestException.of(interrupted);
        }
    }

    /** Waits a limited time for a future, whatever its outcome. */
    public static void await(CompletableFuture<?> future, long nanos) {
        try {
            Object _ = future.get(nanos, TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException notDone) {
            // The caller checks the future.
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
