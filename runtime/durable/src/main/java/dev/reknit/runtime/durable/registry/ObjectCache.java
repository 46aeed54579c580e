package dev.reknit.runtime.durable.registry;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.RemovalCause;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.lifecycle.Activation;
import dev.reknit.runtime.durable.lifecycle.CachedObject;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.store.IoThread;
import dev.reknit.runtime.store.StoreSettings;
import dev.reknit.runtime.time.Daemons;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the recently used objects of one store reachable, up to a size and an idle time. Eviction only drops this
 * reference, so an object that is still in use remains the one object of its key. An object is weighed again once it
 * has grown by half. Thread-safe.
 *
 * <p>An object that may have unsaved changes is <i>pinned</i>: it stays in memory even after its eviction. {@link
 * PinnedObjects} limits the memory of these.
 *
 * <p>Lookups use the map of the object's class, to which each entry refers. The Caffeine cache {@code entries} only
 * decides what to evict, and {@link #evicted} then removes the entry from that map. Evicting or unpinning may save an
 * object, and so may wait. {@link #used} runs within calls, and therefore only notes the work; {@link #maintain} does
 * it once the thread's calls have ended, or else at the next request ({@link #maintainIfDue}).
 */
final class ObjectCache {
    private static final Duration DEFAULT_IDLE = Duration.ofMinutes(10);
    private static final long CLEANUP_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);
    /** The estimated heap space for the bookkeeping of one object. */
    private static final int OBJECT_BYTES = 8 << 10;

    /** The estimated heap space for each byte of an object's encoded state. */
    private static final int HEAP_PER_ENCODED_BYTE = 8;
    /** The divisor for the part of the configured size that is reserved for {@link PinnedObjects}: a quarter. */
    private static final int PINNED_SHARE = 4;

    private final Cache<Entry, Entry> entries;
    /** The highest weight of one entry. A weight is an estimate of heap space in bytes. */
    private final long maxWeight;

    private final PinnedObjects pinned;
    /** The entries that {@link #maintain} has to weigh again; each has {@code awaitsReweighing} set. */
    private final Queue<Entry> grown = new ConcurrentLinkedQueue<>();
    /** Kept in a field, so that deferring the maintenance creates no lambda. */
    private final Runnable maintain = this::maintain;
    /** Set when an entry has grown or the pinned objects need trimming, and cleared by {@link #maintain}. */
    private volatile boolean maintenanceDue;

    /** An object under one key in the map of its class. */
    static final class Entry {
        private final Map<Object, Entry> map;
        private final Object key;
        private final CachedObject cached;
        private final PinnedObjects.Pin pin = new PinnedObjects.Pin(this);
        private volatile int weight;
        private volatile boolean isEvicted;
        private volatile boolean awaitsReweighing;
        private volatile boolean isStored;

        Entry(Map<Object, Entry> map, Object key, CachedObject cached) {
            this.map = map;
            this.key = key;
            this.cached = cached;
        }

        CachedObject cached() {
            return cached;
        }

        /**
         * Returns whether {@link KeyedObjects} has found the object in the store. Once true, this remains valid until
         * the object is closed.
         */
        boolean isStored() {
            return isStored;
        }

        void stored() {
            isStored = true;
        }
    }

    ObjectCache(StoreSettings settings, Environment environment) {
        long bytes = settings.bytes("cacheBytes", 0, Runtime.getRuntime().maxMemory() / 8);
        // Cap the weight, since an object that is larger than the cache would be loaded for each call.
        maxWeight = Math.min(Integer.MAX_VALUE, Math.max(OBJECT_BYTES, bytes / 2));
        pinned = new PinnedObjects(bytes / PINNED_SHARE);
        entries = Caffeine.newBuilder()
                .maximumWeight(bytes - bytes / PINNED_SHARE)
                .<Entry, Entry>weigher((entry, _) -> entry.weight)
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
        entry.cached.onUse(() -> used(entry));
        put(entry);
    }

    private void put(Entry entry) {
        entry.weight = weigh(entry);
        entry.isEvicted = false;
        entry.map.put(entry.key, entry);
        entries.put(entry, entry);
    }

    /** Notes a request for an object. */
    void touch(Entry entry) {
        if (entries.getIfPresent(entry) == null || hasGrownByHalf(entry)) {
            put(entry);
        }
        maintainIfDue();
    }

    void remove(Entry entry) {
        entry.map.remove(entry.key, entry);
        entries.invalidate(entry);
    }

    private int weigh(Entry entry) {
        return (int) Math.min(maxWeight, heapBytes(entry.cached));
    }

    static long heapBytes(CachedObject object) {
        return OBJECT_BYTES + HEAP_PER_ENCODED_BYTE * object.stateBytes();
    }

    private boolean hasGrownByHalf(Entry entry) {
        return weigh(entry) > entry.weight * 3L / 2;
    }

    /**
     * Notes that an object was changed, or has handed out a part. The thread may hold locks, so the maintenance is
     * deferred.
     */
    private void used(Entry entry) {
        CachedObject object = entry.cached;
        boolean needsMaintenance = false;
        if (!entry.isEvicted && !entry.awaitsReweighing && hasGrownByHalf(entry)) {
            entry.awaitsReweighing = true;
            grown.add(entry);
            needsMaintenance = true;
        }
        if (object.isPinned()) {
            long bytesOutsideCache = entry.isEvicted ? heapBytes(object) : 0;
            needsMaintenance |= pinned.noteUse(entry.pin, bytesOutsideCache, object.hasUnsavedChanges());
        }
        if (needsMaintenance) {
            maintenanceDue = true;
            if (!UndoLog.isOutside()) {
                UndoLog.afterScopes(maintain);
            }
        }
    }

    /** Brings the cache back into its bounds: now, or when the calls of this thread have ended. */
    void maintainIfDue() {
        if (!maintenanceDue) {
            return;
        }
        if (!UndoLog.isOutside()) {
            UndoLog.afterScopes(maintain);
        } else if (!Activation.isActive()) { // A thread that is loading an object may hold its lock.
            maintain();
        }
    }

    private void maintain() {
        maintenanceDue = false;
        for (Entry each = grown.poll(); each != null; each = grown.poll()) {
            each.awaitsReweighing = false;
            reweigh(each);
        }
        pinned.trim(this::reweigh);
    }

    private void reweigh(Entry entry) {
        if (!entry.isEvicted && hasGrownByHalf(entry)) {
            entry.weight = weigh(entry);
            entries.asMap().replace(entry, entry);
        }
    }

    private void evicted(@Nullable Entry entry, @Nullable Entry same, RemovalCause cause) {
        if (entry == null || !cause.wasEvicted()) {
            return;
        }
        CachedObject object = entry.cached;
        entry.isEvicted = true;
        entry.map.remove(entry.key, entry);
        object.evicted();
        if (object.isPinned()) {
            boolean needsTrim = pinned.noteEviction(entry.pin, heapBytes(object), object.hasUnsavedChanges());
            if (needsTrim) {
                maintenanceDue = true;
            }
        }
        Reference.reachabilityFence(entry); // The pin refers to the entry only weakly.
    }

    /**
     * Schedules the expiry of idle entries, since the cache itself expires entries only while it is used. A test's
     * environment gets no timer, because the test would find the timer pending.
     */
    private static void expireLater(WeakReference<Cache<Entry, Entry>> reference, Environment environment) {
        var _ = Daemons.scheduleUpkeep(environment.scheduler(), CLEANUP_INTERVAL_NANOS, () -> {
            Cache<Entry, Entry> cache = reference.get();
            if (cache != null) {
                IoThread.executor().execute(cache::cleanUp);
                expireLater(reference, environment);
            }
        });
    }
}
