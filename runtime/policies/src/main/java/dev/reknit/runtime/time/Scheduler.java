package dev.reknit.runtime.time;

/**
 * Runs tasks on other threads, now or after a delay. Thread-safe.
 *
 * @apiNote SPI, for authors of extensions.
 */
public interface Scheduler {
    /**
     * Runs a task after a delay, on a thread that the task may block.
     *
     * @param nanos the delay in nanoseconds; 0 or less means as soon as possible
     * @param task the task; its exceptions are discarded
     * @return a handle that cancels the task while it has not started
     */
    Cancellable schedule(long nanos, Runnable task);

    /** A task that can be cancelled. */
    @FunctionalInterface
    interface Cancellable {
        /** Cancels the task; has no effect once it has started or was cancelled. */
        void cancel();
    }
}
