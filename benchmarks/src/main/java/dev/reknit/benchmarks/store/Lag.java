package dev.reknit.benchmarks.store;

import dev.reknit.Durability;
import dev.reknit.runtime.store.DiskFolder;
import dev.reknit.runtime.store.Log;
import dev.reknit.runtime.store.LogSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;

/** Appends to the journal as fast as possible without waiting, and measures how far the disk lags behind. */
public final class Lag implements AutoCloseable {
    private static final int TYPE = 1;

    /** The interval for polling the durable position. Pausing between polls leaves the cores to the working threads. */
    private static final long LOOK_NANOS = 50_000;

    private final DiskFolder folder;
    private final Log log;
    private final Thread appending;
    private volatile long newest;
    private long last;
    private volatile boolean closed;

    /** Starts to append the record repeatedly to a journal in the folder. */
    public Lag(Path path, byte[] record) {
        folder = DiskFolder.open(path);
        log = Log.open(folder, LogSettings.DEFAULTS);
        appending = new Thread(() -> append(record), "appending");
        appending.start();
    }

    private void append(byte[] record) {
        while (!closed) {
            newest = log.append(TYPE, buffer -> buffer.put(record), Durability.ASYNC);
        }
    }

    /**
     * Waits until the newest record is durable, without requesting an early fsync, and returns its position. Each call
     * waits for a different record, so that a writer blocked on a full batch does not appear to have no lag. Not
     * thread-safe.
     */
    public long awaitNewest() {
        long position = newest;
        while (position == last) {
            LockSupport.parkNanos(LOOK_NANOS);
            position = newest;
        }
        last = position;
        while (log.durable() < position) {
            LockSupport.parkNanos(LOOK_NANOS);
        }
        return position;
    }

    @Override
    public void close() throws IOException {
        closed = true;
        boolean interrupted = false;
        while (appending.isAlive()) {
            try {
                appending.join();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        log.close();
        folder.close();
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
