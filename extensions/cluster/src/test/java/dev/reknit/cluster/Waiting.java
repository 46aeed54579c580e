package dev.reknit.cluster;

import dev.reknit.NoQuorumException;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Waits for the background work of members, in real time because Ratis uses it. */
public final class Waiting {
    private static final long LIMIT_NANOS = TimeUnit.MINUTES.toNanos(2);

    private Waiting() {}

    public static void until(Callable<Boolean> condition) throws Exception {
        long deadline = System.nanoTime() + LIMIT_NANOS;
        while (!condition.call()) {
            if (deadline - System.nanoTime() < 0) {
                throw new AssertionError("it has not happened in two minutes");
            }
            pass(25);
        }
    }

    /** Reads until there is a majority. */
    static void answered(Callable<?> read) throws Exception {
        NoQuorumException[] last = {null};
        try {
            until(() -> {
                try {
                    return read.call() != null;
                } catch (NoQuorumException notYet) {
                    last[0] = notYet;
                    return false;
                }
            });
        } catch (AssertionError never) {
            throw new AssertionError(never.getMessage(), last[0] == null ? never : last[0]);
        }
    }

    /** Sleeps for the duration of a fault, or to pace clients. */
    public static void pass(long millis) {
        new CompletableFuture<Void>()
                .completeOnTimeout(null, millis, TimeUnit.MILLISECONDS)
                .join();
    }

    static CompletableFuture<Void> beside(Runnable task) {
        return CompletableFuture.runAsync(task, each -> {
            Thread thread = new Thread(each);
            thread.setDaemon(true);
            thread.start();
        });
    }
}
