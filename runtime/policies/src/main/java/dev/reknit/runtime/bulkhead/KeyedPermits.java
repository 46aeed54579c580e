package dev.reknit.runtime.bulkhead;

import dev.reknit.Bulkhead;
import dev.reknit.runtime.scope.KeyedStates;
import dev.reknit.runtime.time.Clock;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ToLongFunction;

/**
 * The permits of each key. An attempt pins its key while it waits or runs, and only unpinned keys are dropped, so memory
 * is proportional to the number of concurrent attempts. Counts are sums over all keys. Thread-safe.
 */
final class KeyedPermits extends KeyedStates<KeyedPermits.Compartment> implements BulkheadState {
    /** The pin count of a dropped compartment. It stays negative when a late caller increments it. */
    private static final int RETIRED = Integer.MIN_VALUE;

    private final Clock clock;
    private final LongAdder rejected = new LongAdder();
    private Bulkhead settings;
    private Map<String, Bulkhead> byTenant = Map.of();
    private long acceptedByRetired;

    /** The permits of one key, and the number of attempts that use them. */
    record Compartment(Permits permits, AtomicInteger pins) {
        void unpin() {
            pins.decrementAndGet();
        }
    }

    KeyedPermits(Bulkhead settings, Clock clock) {
        this.settings = settings;
        this.clock = clock;
    }

    /** Returns the compartment of a key, which stays in use until it is unpinned. */
    Compartment pin(Object key) {
        Compartment found = find(key);
        while (found == null || found.pins.getAndIncrement() < 0) {
            found = add(key);
        }
        return found;
    }

    /** Returns the compartment of an immutable key that the caller has pinned. */
    Compartment pinned(Object key) {
        return Objects.requireNonNull(find(key));
    }

    @Override
    protected Compartment create(Object key) {
        Permits permits = new Permits(1, settingsOf(key).value());
        permits.adopt(settingsOf(key), clock);
        return new Compartment(permits, new AtomicInteger());
    }

    @Override
    protected boolean retire(Compartment state) {
        boolean idle = state.pins.compareAndSet(0, RETIRED);
        if (idle) {
            acceptedByRetired += state.permits.acceptedTotal();
        }
        return idle;
    }

    @Override
    public synchronized void adopt(Bulkhead changed, Clock now) {
        settings = changed;
        forEach((key, each) -> each.permits.adopt(settingsOf(key), now));
    }

    /** Sets the settings that differ for some tenants. They take effect with the next {@link #adopt}. */
    synchronized void setByTenant(Map<String, Bulkhead> changed) {
        byTenant = changed;
    }

    synchronized Bulkhead settingsOf(Object key) {
        return byTenant.getOrDefault(key, settings);
    }

    @Override
    public synchronized int limit() {
        return settings.value();
    }

    @Override
    public int running() {
        return (int) sum(Permits::running);
    }

    @Override
    public int leased() {
        return (int) sum(Permits::leased);
    }

    @Override
    public int waiting() {
        return (int) sum(Permits::waiting);
    }

    @Override
    public synchronized long acceptedTotal() {
        return acceptedByRetired + sum(Permits::acceptedTotal);
    }

    @Override
    public long rejectedTotal() {
        return rejected.sum();
    }

    @Override
    public void rejected() {
        rejected.increment();
    }

    private long sum(ToLongFunction<Permits> count) {
        return all().stream().map(Compartment::permits).mapToLong(count).sum();
    }
}
