package dev.reknit.runtime.durable.pack;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * The current packs of a store. A reader leases them, which keeps them and the journal after them from being deleted.
 * Acquiring a lease never waits for other readers or for compaction: a recovery runs application code, which may load
 * another object and so need a second lease. Thread-safe.
 */
public final class PackLeases {
    @GuardedBy("this")
    private Lease current = new Lease(Packs.NONE);

    /** The number of readers that still hold leases on packs that have been replaced. */
    @GuardedBy("this")
    private int outdated;

    /** A lease of a set of packs. Each reader that has acquired the lease closes it once. */
    public final class Lease implements AutoCloseable {
        private final Packs packs;
        private int readers;

        private Lease(Packs packs) {
            this.packs = packs;
        }

        public Packs packs() {
            return packs;
        }

        @Override
        public void close() {
            synchronized (PackLeases.this) {
                readers--;
                if (this != current && --outdated == 0) {
                    PackLeases.this.notifyAll();
                }
            }
        }
    }

    public synchronized Lease acquire() {
        current.readers++;
        return current;
    }

    /** Returns the current packs, which only the thread that compacts may read without a lease. */
    public synchronized Packs current() {
        return current.packs;
    }

    public synchronized void install(Packs packs) {
        outdated += current.readers;
        current = new Lease(packs);
    }

    /** Waits until nobody reads older packs; returns false after the timeout or an interrupt. */
    public synchronized boolean awaitOutdatedReaders(Duration timeout) {
        long end = System.nanoTime() + timeout.toNanos();
        try {
            while (outdated > 0 && end - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return outdated == 0;
    }
}
