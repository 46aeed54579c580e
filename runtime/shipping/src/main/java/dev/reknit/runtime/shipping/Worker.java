package dev.reknit.runtime.shipping;

import dev.reknit.runtime.store.IoThread;
import dev.reknit.runtime.store.StoreCorruptException;
import dev.reknit.runtime.store.StoreFailedException;
import dev.reknit.runtime.time.Daemons;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * A thread that runs one job repeatedly: after each pause, and on request. A failed round is retried with backoff.
 * Pauses are measured in real time, because the job also runs in real time.
 */
final class Worker {
    private static final long FIRST_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long LONGEST_RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** After a round that found damage, the pause grows by this multiple of the duration of that round. */
    private static final int DAMAGE_BACKOFF = 5;

    private final Thread thread;
    private final long pauseNanos;
    private final Job job;
    private final Consumer<Throwable> failures;

    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

    /** The outcome of the next round that begins. */
    private volatile CompletableFuture<Boolean> next = new CompletableFuture<>();

    private volatile boolean asked;
    private volatile boolean stopped;

    @FunctionalInterface
    interface Job {
        void run() throws IOException;
    }

    /**
     * Creates an unstarted worker.
     *
     * @param failures receives the first failure of each series
     */
    Worker(String name, Duration pause, Job job, Consumer<Throwable> failures) {
        this.thread = IoThread.create(name, Daemons.supervised(this::run));
        this.pauseNanos = pause.toNanos();
        this.job = job;
        this.failures = failures;
    }

    void start() {
        thread.start();
    }

    /** Requests a round that begins after this call. */
    void wake() {
        asked = true;
        LockSupport.unpark(thread);
    }

    /** Like {@link #wake}. The result completes with whether that round succeeded. */
    CompletableFuture<Boolean> round() {
        CompletableFuture<Boolean> round = next;
        wake();
        return round;
    }

    /** Stops the worker. The result completes when the running round has ended. */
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
            boolean hasSucceeded = false;
            try {
                job.run();
                hasSucceeded = true;
                retryNanos = 0;
            } catch (IOException | RuntimeException | Error e) {
                if (!stopped && (retryNanos == 0 || e instanceof StoreFailedException)) {
                    failures.accept(e);
                }
                retryNanos = Math.min(LONGEST_RETRY_NANOS, Math.max(FIRST_RETRY_NANOS, 2 * retryNanos));
                if (e instanceof StoreCorruptException) {
                    // Back off for longer, because damage is persistent, and detecting it again may read the whole
                    // store.
                    retryNanos += DAMAGE_BACKOFF * (System.nanoTime() - began);
                }
            } finally {
                round.complete(hasSucceeded);
            }
            long until = System.nanoTime() + (retryNanos == 0 ? pauseNanos : retryNanos);
            while (!stopped && (retryNanos > 0 || !asked) && until - System.nanoTime() > 0) {
                LockSupport.parkNanos(until - System.nanoTime());
            }
        }
        next.complete(false);
        ended.complete(true);
    }
}
