package dev.reknit.runtime.durable;

import dev.reknit.Atomic;
import java.time.temporal.ChronoUnit;

/** Atomic methods. */
public final class Depot {
    private Depot() {}

    /** Fails behind both changes if a stock has less than nothing. */
    @Atomic
    public static void move(Stock from, Stock to, String item, long count) {
        from.take(item, count);
        to.add(item, count);
        if (from.goods().getOrDefault(item, 0L) < 0) {
            throw new IllegalStateException("there are not so many");
        }
    }

    /** As {@link #run}, for as long as it takes. */
    @Atomic(lockTimeout = 60)
    public static void runLong(Runnable body) {
        body.run();
    }

    /** Anything; nothing is locked before. */
    @Atomic(lockTimeout = 300, lockTimeoutUnit = ChronoUnit.MILLIS)
    public static void run(Runnable body) {
        body.run();
    }
}
