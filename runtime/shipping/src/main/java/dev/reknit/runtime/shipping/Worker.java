package dev.reknit.runtime.shipping;

import dev.reknit.runtime.store.IoThread;
import dev.reknit.runtime.store.StoreCorruptException;
import dev.reknit.runtime.store.StoreFailedException;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * A thread that does one job in rounds: after each pause, and when it is asked to. A round that has failed is made again
 * soon, but not at once. Pauses are in real time, as the work is.
 */
final class Worker {
    private static final long FIRST_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long LONGEST_RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final int DAMAGE_BACKOFF = 5;

    private final Thread thread;
    private final long pauseNanos;
    private final Job job;
    private final Consumer<Throwable> failures;

    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
    private volatile CompletableFuture<Boolean> next = new CompletableFuture<>();
    private volatile boolean asked;
    private volatile boolean stopped;

    @FunctionalInterface
    interface Job {
        void run() throws IOException;
    }

    /**
     * Creates one that is not started.
     *
     * @param failures is told the first of each series
     */
    Worker(String name, Duration pause, Job job, Consumer<Throwable> failures) {
        this.thread = IoThread.create(name, this::run);
        this.pauseNanos = pause.toNanos();
        this.job = job;
        this.failures = failures;
    }

    void start() {
        thread.start();
    }

    /** Has a round begin after this call. */
    void wake() {
        asked = true;
        LockSupport.unpark(thread);
    }

    /** The same; completes with whether that round succeeded. */
    CompletableFuture<Boolean> round() {
        CompletableFuture<Boolean> round = next;
        wake();
        return round;
    }

    /** Completes when the round that is under way is over. */
    CompletableFuture<Boolean> stop() {
        stopped = true;
        wake();
        return thread.isAlive() ? ended : CompletableFuture.completedFuture(true);
    }

    private void run() {
        long retryNanos = 0;
        while (!stopped) {
            asked = false;
            CompletableFuture<Boolean> round = next;
            next = new CompletableFuture<>();
            long began = System.nanoTime();
            try {
                job.run();
                retryNanos = 0;
            } catch (IOException | RuntimeException | Error e) {
                if (!stopped && (retryNanos == 0 || e instanceof StoreFailedException)) {
                    failures.accept(e);
                }
                retryNanos = Math.min(LONGEST_RETRY_NANOS, Math.max(FIRST_RETRY_NANOS, 2 * retryNanos));
                if (e instanceof StoreCorruptException) {
                    // Damage lasts, and finding it again may read the whole store.
                    retryNanos += DAMAGE_BACKOFF * (System.nanoTime() - began);
                }
            }
            round.complete(retryNanos == 0);
            long until = System.nanoTime() + (retryNanos == 0 ? pauseNanos : retryNanos);
            while (!stopped && (retryNanos > 0 || !asked) && until - System.nanoTime() > 0) {
                LockSupport.parkNanos(until - System.nanoTime());
            }
        }
        next.complete(false);
        ended.complete(true);
    }
}
