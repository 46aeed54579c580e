package dev.reknit.runtime.time;

import dev.reknit.runtime.internal.Internal;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets a simulated {@link Clock} coordinate with work that runs on other threads, such as the runs of workflows. The
 * clock then moves only while all that work waits for it or has ended, and stops whenever some of it is due.
 * Thread-safe.
 *
 * @apiNote SPI, for authors of extensions.
 */
public interface Simulation {
    /** Adds a source of work, until the returned handle is cancelled. */
    Scheduler.Cancellable add(Source source);

    /** Returns whether a source is registered. Only the test should move the time then. */
    boolean hasSources();

    /**
     * Returns a task that counts as busy from now until it has run, except while it waits for the clock. Its waits never
     * move the time.
     */
    Runnable inBackground(Runnable task);

    /** Runs work that counts as busy, except while it waits for the clock. */
    <T extends @Nullable Object> T inForeground(Supplier<T> work);

    /** Notes that busy work has made progress, and so does not hang. */
    void noteProgress();

    /**
     * Waits until a condition holds or some time has passed. If the clock advances by itself, a thread that is not in the
     * background moves the time whenever no work can continue. Where such a thread cannot move the time, its wait also
     * ends after that much real time.
     *
     * @param nanos {@link Long#MAX_VALUE} for no limit
     * @param condition is evaluated on the calling thread, whenever other work may have changed it
     * @return whether the condition has ended the wait
     */
    boolean await(long nanos, BooleanSupplier condition) throws InterruptedException;

    /**
     * Returns a task for a worker thread, whose sleeps move the time only while the current thread waits.
     *
     * @param outcome completes even if the task never runs
     */
    @Internal
    default Runnable onWorker(Runnable task, CompletableFuture<?> outcome) {
        return task;
    }

    /** Lets workers move the time until an outcome is complete or this thread is interrupted. May return earlier. */
    @Internal
    default void awaitWorkers(CompletableFuture<?> outcome) {}

    /** Has work that becomes due. */
    @FunctionalInterface
    interface Source {
        /**
         * Starts all due work {@linkplain #inBackground in the background}.
         *
         * @return the nanoseconds until more is due; {@link Long#MAX_VALUE} if there is none
         */
        long poll();
    }
}
