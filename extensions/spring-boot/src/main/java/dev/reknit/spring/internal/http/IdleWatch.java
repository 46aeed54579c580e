package dev.reknit.spring.internal.http;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.runtime.time.Scheduler.Cancellable;
import dev.reknit.runtime.time.SystemTime;
import java.io.IOException;
import java.net.SocketTimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Ends an exchange whose server is silent for too long. Only the time spent waiting for the server counts. It is real
 * time also in a test, because a virtual clock does not advance while a socket blocks. Thread-safe.
 *
 * <p>Progress only records the time. One timer compares that time with the limit when it fires, and then starts again.
 */
final class IdleWatch {
    private final HttpCall call;
    private final long nanos;
    private final Runnable abort;
    private volatile boolean expired;

    @GuardedBy("this")
    private @Nullable Cancellable timer;

    @GuardedBy("this")
    private @Nullable Thread blocked;

    @GuardedBy("this")
    private long sinceNanos;

    @GuardedBy("this")
    private boolean waiting;

    @GuardedBy("this")
    private boolean interrupted;

    @GuardedBy("this")
    private boolean closed;

    /** A blocking operation. */
    @FunctionalInterface
    interface Operation<T> {
        T run() throws IOException;
    }

    /**
     * Creates a watch that is not waiting yet.
     *
     * @param nanos the longest silence; 0 for no limit
     * @param abort ends the exchange; runs on another thread
     */
    IdleWatch(HttpCall call, long nanos, Runnable abort) {
        this.call = call;
        this.nanos = nanos;
        this.abort = abort;
    }

    /** Runs an operation, which is aborted and interrupted if it is silent for too long. */
    <T> T await(Operation<T> operation) throws IOException {
        enter(Thread.currentThread());
        try {
            return operation.run();
        } catch (IOException | RuntimeException failure) {
            requireAlive();
            throw failure;
        } finally {
            enter(null);
        }
    }

    private synchronized void enter(@Nullable Thread thread) {
        blocked = thread;
        waiting(thread != null);
        if (interrupted) {
            interrupted = false;
            boolean _ = Thread.interrupted();
        }
    }

    /** Throws if the exchange was aborted, which some streams report as their regular end. */
    void requireAlive() throws IOException {
        if (expired) {
            RuntimeException cause = call.silent(nanos);
            throw (IOException) new SocketTimeoutException(cause.getMessage()).initCause(cause);
        }
    }

    /** Records progress, and whether the server is to act next. */
    synchronized void waiting(boolean forServer) {
        waiting = forServer && !closed;
        sinceNanos = System.nanoTime();
        if (waiting && timer == null && nanos > 0) {
            timer = SystemTime.INSTANCE.schedule(nanos, this::check);
        }
    }

    private void check() {
        synchronized (this) {
            long left = nanos - (System.nanoTime() - sinceNanos);
            timer = waiting && left > 0 ? SystemTime.INSTANCE.schedule(left, this::check) : null;
            if (!waiting || left > 0) {
                return;
            }
            expired = true;
        }
        try {
            abort.run();
        } finally {
            interrupt();
        }
    }

    private synchronized void interrupt() {
        if (blocked != null && !blocked.isInterrupted()) {
            interrupted = true;
            blocked.interrupt();
        }
    }

    synchronized void close() {
        closed = true;
        waiting = false;
        if (timer != null) {
            timer.cancel();
        }
    }
}
