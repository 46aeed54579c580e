package dev.reknit.runtime.durable;

import dev.reknit.Atomic;
import java.time.temporal.ChronoUnit;

/** Atomic methods. */
public final class Depot {
    private Depot() {}

    /** Makes both changes, and then fails if a stock is negative. */
    @Atomic
    public static void move(Stock from, Stock to, String item, long count) {
        from.take(item, count);
        to.add(item, count);
        if (from.goods().getOrDefault(item, 0L) < 0) {
            throw new IllegalStateException("there are not so many");
        }
    }

    /** Like {@link #run}, with a long lock timeout. */
    @Atomic(lockTimeout = 60)
    public static void runLong(Runnable body) {
        body.run();
    }

    /** Runs any task, without locking objects in advance. */
    @Atomic(lockTimeout = 300, lockTimeoutUnit = ChronoUnit.MILLIS)
    public static void run(Runnable body) {
        body.run();
    }
}
