package dev.reknit.cli.console;

import dev.reknit.cli.exit.FailureText;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Polls a data source on a dedicated thread, so that a frozen process or a slow disk does not block any page.
 * Thread-safe.
 */
final class ConsolePoller<T> implements AutoCloseable {
    /** The minimum ratio of a pause to the duration of a reading, which limits the load on the source. */
    private static final int IDLE_FACTOR = 3;

    /** The duration of a repeated reading after which its earlier value no longer counts as current. */
    private static final int STALE_SECONDS = 60;

    private final Thread thread;
    private volatile @Nullable T value;
    private volatile @Nullable Instant readAt;
    private volatile @Nullable String failure;
    private volatile @Nullable Long busySince;
    private volatile boolean closed;

    /** Starts reading. If the interval is null, reads only once. */
    ConsolePoller(@Nullable Duration interval, Callable<T> reading) {
        thread = new Thread(() -> run(interval, reading), "reknit-console-poller");
        thread.setDaemon(true);
        thread.start();
    }

    private void run(@Nullable Duration interval, Callable<T> reading) {
        long previous = 0;
        while (!closed) {
            long began = System.nanoTime();
            busySince = began;
            read(reading);
            busySince = null;
            if (interval == null) {
                return;
            }
            // Use the shorter of the last two readings: a single slow reading means that the source paused, not that
            // reading it is expensive.
            long took = System.nanoTime() - began;
            LockSupport.parkNanos(Math.max(interval.toNanos(), IDLE_FACTOR * Math.min(took, previous)));
            previous = took;
        }
    }

    private void read(Callable<T> reading) {
        try {
            Instant began = Instant.now();
            value = reading.call();
            readAt = began;
            failure = null;
        } catch (Exception e) {
            failure = FailureText.of(e, false);
        } catch (VirtualMachineError e) {
            failure = e + ". Give the console more memory with JAVA_OPTS.";
        }
    }

    /** Returns the result of the last successful reading; null before the first. */
    @Nullable
    T value() {
        return value;
    }

    /** Returns when the last successful reading began; null before the first. */
    @Nullable
    Instant readAt() {
        return readAt;
    }

    /** Returns why the last reading failed; null if it did not. */
    @Nullable
    String failure() {
        return failure;
    }

    /** Returns why the value is not current: the last reading has failed, or the next one hangs; otherwise null. */
    @Nullable
    String outage() {
        long seconds = busySeconds();
        return value != null && seconds >= STALE_SECONDS ? "There has been no answer for " + seconds + " s." : failure;
    }

    /** Returns how long the current reading has taken; 0 between readings. */
    long busySeconds() {
        Long since = busySince;
        return since == null ? 0 : TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - since);
    }

    @Override
    public void close() {
        closed = true;
        thread.interrupt();
    }
}
