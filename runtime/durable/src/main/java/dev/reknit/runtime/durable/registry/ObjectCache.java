package dev.reknit.runtime.durable.registry;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.RemovalCause;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.lifecycle.CachedObject;
import dev.reknit.runtime.store.IoThread;
import dev.reknit.runtime.store.StoreSettings;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the recently used objects of one store reachable, up to a size and an idle time. Passivation only drops this
 * reference, so an object that is still in use remains the one object of its key. Thread-safe.
 */
final class ObjectCache {
    private static final Duration DEFAULT_IDLE = Duration.ofMinutes(10);
    private static final long EXPIRY_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** Estimates of the heap for the bookkeeping of an object, and for each byte of its encoded state. */
    private static final int OBJECT_BYTES = 8 << 10;

    private static final int HEAP_PER_ENCODED_BYTE = 8;

    private final Cache<Entry, Entry> entries;
    private final long maxWeight;

    /** An object under one key in the map of its class. */
    static final class Entry {
        private final Map<Object, Entry> map;
        private final Object key;
        private final CachedObject cached;
        private volatile int weight;

        Entry(Map<Object, Entry> map, Object key, CachedObject cached) {
            this.map = map;
            this.key = key;
            this.cached = cached;
        }

        CachedObject cached() {
            return cached;
        }
    }

    ObjectCache(StoreSettings settings, Environment environment) {
        long bytes = settings.bytes("cacheBytes", 0, Runtime.getRuntime().maxMemory() / 8);
        // An object that is larger than the cache would be loaded for each call.
        maxWeight = Math.min(Integer.MAX_VALUE, Math.max(OBJECT_BYTES, bytes / 2));
        entries = Caffeine.newBuilder()
                .maximumWeight(bytes)
                .<Entry, Entry>weigher((entry, same) -> entry.weight)
                .expireAfterAccess(settings.duration("cacheIdle", DEFAULT_IDLE))
                .ticker(environment.clock()::nanoTime)
                .executor(Runnable::run)
                .removalListener(this::evicted)
                .build();
        if (environment == Environment.system()) {
            expireLater(new WeakReference<>(entries), environment);
        }
    }

    void add(Entry entry) {
        entry.weight = weigh(entry);
        entry.map.put(entry.key, entry);
        entries.put(entry, entry);
    }

    /** Notes a use of an object, which may have grown since the last one. */
    void touch(Entry entry) {
        if (entries.getIfPresent(entry) == null || weigh(entry) > entry.weight * 3L / 2) {
            add(entry);
        }
    }

    void remove(Entry entry) {
        entry.map.remove(entry.key, entry);
        entries.invalidate(entry);
    }

    private int weigh(Entry entry) {
        long encoded = entry.cached.stateBytes();
        return (int) Math.min(maxWeight, OBJECT_BYTES + HEAP_PER_ENCODED_BYTE * encoded);
    }

    private void evicted(@Nullable Entry entry, @Nullable Entry same, RemovalCause cause) {
        if (entry == null || !cause.wasEvicted()) {
            return;
        }
        entry.map.remove(entry.key, entry);
        entry.cached.evicted();
        Reference.reachabilityFence(entry);
    }

    /** The cache expires entries only while it is used. A test's environment gets no timer, which it would find pending. */
    private static void expireLater(WeakReference<Cache<Entry, Entry>> reference, Environment environment) {
        var unused = environment.scheduler().schedule(EXPIRY_NANOS, () -> {
            Cache<Entry, Entry> cache = reference.get();
            if (cache != null) {
                IoThread.executor().execute(cache::cleanUp);
                expireLater(reference, environment);
            }
        });
    }
}
