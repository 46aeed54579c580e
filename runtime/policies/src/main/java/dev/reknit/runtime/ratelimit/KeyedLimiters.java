package dev.reknit.runtime.ratelimit;

import dev.reknit.runtime.scope.KeyedStates;
import dev.reknit.runtime.time.Clock;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A rate limiter for each key, up to a number of keys. Counts are sums over all keys. Thread-safe. */
final class KeyedLimiters extends KeyedStates<RateLimiter> implements RateLimitState {
    private static final long MAX_SWEEP_INTERVAL_NANOS = 1_000_000_000;

    private final Clock clock;
    private volatile RateLimitSettings settings;
    private volatile Map<String, Integer> tenantValues = Map.of();
    private long nextSweepNanos;
    private long accepted;
    private long rejected;

    KeyedLimiters(RateLimitSettings settings, Clock clock) {
        this.settings = settings;
        this.clock = clock;
        nextSweepNanos = clock.nanoTime();
    }

    /** Admits a call if its key is already known and the decision does not require reading the clock. */
    boolean takeQuickly(Object key) {
        RateLimiter known = find(key);
        return known != null && known.takeQuickly() && !known.isRetired();
    }

    /** Returns the limiter of a key, or null if the key is new and {@code maxKeys} others are in use. */
    @Nullable
    RateLimiter of(Object key, int maxKeys) {
        RateLimiter known = find(key);
        return known != null && !known.isRetired() ? known : addIfRoom(key, maxKeys);
    }

    private synchronized @Nullable RateLimiter addIfRoom(Object key, int maxKeys) {
        if (size() >= maxKeys && clock.nanoTime() - nextSweepNanos >= 0) {
            sweep();
            nextSweepNanos = clock.nanoTime() + sweepIntervalNanos();
        }
        return size() >= maxKeys ? find(key) : add(key);
    }

    /** Returns how often a full map is swept. Sweeping for each new key would cost O(keys) per call. */
    long sweepIntervalNanos() {
        return Math.min(MAX_SWEEP_INTERVAL_NANOS, settings.windowNanos() / 4 + 1);
    }

    synchronized void adopt(RateLimitSettings next, Map<String, Integer> byTenant) {
        settings = next;
        tenantValues = byTenant;
        forEach((key, limiter) -> limiter.adopt(settingsOf(key)));
    }

    /** Returns the settings for a key, which differ only for some tenants. */
    RateLimitSettings settingsOf(@Nullable Object key) {
        RateLimitSettings common = settings;
        Integer value = key instanceof String tenant ? tenantValues.get(tenant) : null;
        return value == null
                ? common
                : new RateLimitSettings(value, common.windowNanos(), common.minSpacingNanos(), common.type());
    }

    @Override
    protected RateLimiter create(Object key) {
        return new RateLimiter(settingsOf(key), clock, true);
    }

    @Override
    protected boolean retire(RateLimiter limiter) {
        boolean idle = limiter.retire();
        if (idle) {
            accepted += limiter.acceptedTotal();
            rejected += limiter.rejectedTotal();
        }
        return idle;
    }

    @Override
    public RateLimitSettings settings() {
        return settings;
    }

    @Override
    public synchronized void count(boolean admitted) {
        if (admitted) {
            accepted++;
        } else {
            rejected++;
        }
    }

    @Override
    public synchronized long acceptedTotal() {
        return accepted + all().stream().mapToLong(RateLimiter::acceptedTotal).sum();
    }

    @Override
    public synchronized long rejectedTotal() {
        return rejected + all().stream().mapToLong(RateLimiter::rejectedTotal).sum();
    }

    @Override
    public String toString() {
        return "RateLimiter[" + settings + ", keys=" + size() + "]";
    }
}
