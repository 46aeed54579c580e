package dev.reknit.runtime.circuitbreaker;

import dev.reknit.BreakerState;

/** Receives each transition of a breaker once, after it has taken effect, on the thread that caused it. */
@FunctionalInterface
interface BreakerListener {
    /**
     * Handles a transition. The state may have changed again since.
     *
     * @param reason such as {@code 10 of 20 calls failed}
     */
    void changed(Breaker breaker, BreakerState from, BreakerState to, String reason);
}
