package dev.reknit.runtime;

import dev.reknit.RateLimitType;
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
     * A request for one permit.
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
