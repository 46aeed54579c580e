package dev.reknit.runtime.backup;

import dev.reknit.runtime.time.Clock;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * A {@linkplain BackupOptions#withProgress progress listener} that limits the rate at which a backup reads, and so
 * leaves disk and processor capacity for the application. Not thread-safe.
 */
public final class Throttle implements Consumer<BackupProgress> {
    private final LongSupplier bytesPerSecond;
    private final Clock clock;
    private long read;
    private long since;

    /**
     * Creates a throttle.
     *
     * @param bytesPerSecond supplies the limit after each MiB; 0 for no limit
     */
    public Throttle(LongSupplier bytesPerSecond, Clock clock) {
        this.bytesPerSecond = bytesPerSecond;
        this.clock = clock;
        this.since = clock.nanoTime();
    }

    @Override
    public void accept(BackupProgress progress) {
        long rate = bytesPerSecond.getAsLong();
        if (rate > 0) {
            long due = since + (long) (1e9 * (progress.read() - read) / rate);
            try {
                clock.sleep(Math.max(0, due - clock.nanoTime()));
            } catch (InterruptedException hurry) {
                Thread.currentThread().interrupt();
            }
        }
        read = progress.read();
        since = clock.nanoTime();
    }
}
