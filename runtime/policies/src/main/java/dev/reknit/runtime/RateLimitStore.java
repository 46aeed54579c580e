package dev.reknit.runtime;

import dev.reknit.RateLimitType;
import dev.reknit.RefusedCallException;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/**
 * Keeps the permits of {@linkplain dev.reknit.RateLimit#shared() shared rate limits} for all processes. Install one with
 * {@link RateLimitStores#install}. Implementations must be thread-safe.
 *
 * @apiNote SPI, for authors of extensions.
 */
@FunctionalInterface
public interface RateLimitStore {
    /**
     * Takes a permit, or reserves one that is due within the request's {@code maxWait}. Must not block.
     *
     * @return a stage that completes within a bounded time; exceptionally if the back end is down
     */
    CompletionStage<Reservation> reserve(PermitRequest request);

    /**
     * Takes or reserves several permits for one call: all of them, or none. The default supports only one.
     *
     * @param weight 1 to the request's permits per window
     * @throws RefusedCallException if this store does not support the weight
     */
    default CompletionStage<Reservation> reserve(PermitRequest request, int weight) {
        if (weight != 1) {
            throw new RefusedCallException(
                    "RateLimit(\"" + request.name() + "\"): " + getClass().getName()
                            + " gives one permit per call; remove permits and permitsParameter, or implement reserve(request, weight)");
        }
        return reserve(request);
    }

    /** A store that supports {@link dev.reknit.RateLimit#permitsUsed()}. */
    interface Settling extends RateLimitStore {

        /**
         * Takes further permits even if none are left, or returns permits if the difference is negative. It must neither
         * block nor throw. If the back end is down, a positive difference must be applied later.
         *
         * @param request identifies the limit
         */
        void settle(PermitRequest request, long difference);
    }

    /**
     * A request for the permits of one call.
     *
     * @param name the name of the limit
     * @param key the key as text; empty if the limit has none
     * @param permits the permits per window
     * @param type {@code FIXED} or {@code SMOOTH}
     */
    record PermitRequest(String name, String key, int permits, Duration window, RateLimitType type, Duration maxWait) {}

    /**
     * The answer to a request.
     *
     * @param delay the time until the granted permit may be used, or until a rejected caller should try again
     */
    record Reservation(boolean granted, Duration delay) {}
}
