package dev.reknit.runtime.lock;

import dev.reknit.runtime.internal.KeyedLockNames;
import dev.reknit.runtime.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** Keeps the leases of one test environment in memory. */
final class MemoryLeaseStore implements LeaseStore {
    private final Map<String, Long> tokens = new HashMap<>();
    private final Map<String, Boolean> held = new HashMap<>();

    /** The time at which the minimum hold time of each lease ends, by lease name. */
    private final Map<String, Long> holds = new HashMap<>();

    private final Clock clock;

    MemoryLeaseStore(Clock clock) {
        this.clock = clock;
    }

    @Override
    public Duration length() {
        return Duration.ZERO;
    }

    @Override
    public Answer take(String name) {
        return take(name, 0);
    }

    @Override
    public synchronized Answer take(String name, long above) {
        holds.values().removeIf(until -> until - clock.nanoTime() <= 0);
        if (holds.containsKey(name) || Boolean.TRUE.equals(held.put(name, true))) {
            return new Answer(0, "this program");
        }
        return new Answer(
                tokens.merge(KeyedLockNames.tokenName(name), above + 1, (last, least) -> Math.max(last + 1, least)),
                "this program");
    }

    @Override
    public boolean renew(String name, long token) {
        return true;
    }

    @Override
    public synchronized void release(String name, long token) {
        held.remove(name);
    }

    @Override
    public synchronized boolean renew(String name, long token, Duration minHold) {
        holds.put(name, clock.nanoTime() + minHold.toNanos());
        return true;
    }

    @Override
    public void close() {}
}
