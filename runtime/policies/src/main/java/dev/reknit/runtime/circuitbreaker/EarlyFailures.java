package dev.reknit.runtime.circuitbreaker;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Keeps a breaker closed while the attempts that are still running could outweigh its failures. A server usually fails
 * a request sooner than it answers one, so after a burst, or when the breaker has just closed, the window fills with
 * failures even if most attempts will succeed. Thread-safe.
 */
final class EarlyFailures {
    /** The failures needed for each running attempt, so that at least 80 % of the attempts are known to fail. */
    private static final int PER_RUNNING = 4;

    private volatile int running;

    /** The failures since the window reached its ratio. */
    private final AtomicLong further = new AtomicLong();

    void running(int attempts) {
        running = attempts;
    }

    /**
     * Records an outcome, and returns whether the breaker should open.
     *
     * @param reached whether the window has reached its ratio
     * @param inWindow the failures in the window
     */
    boolean opens(boolean failed, boolean reached, int inWindow) {
        boolean opens = reached && inWindow + further.get() >= (long) PER_RUNNING * running;
        if (opens || !reached) {
            further.set(0);
        } else if (failed) {
            further.incrementAndGet();
        }
        return opens;
    }
}
