package dev.reknit.runtime.shipping;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The most recently used downloads, bounded by their size. Thread-safe. */
final class ObjectCache<K, V> {
    /** The lower bound leaves room for the blocks that a {@link SiteFile} prefetches, or for two whole objects. */
    static final long CAPACITY =
            Math.max(8 << 20, Math.min(24 << 20, Runtime.getRuntime().maxMemory() / 16));

    private final Map<K, Sized<V>> entries = new LinkedHashMap<>(16, 0.75F, true);
    private long bytes;

    private record Sized<V>(V value, int bytes) {}

    synchronized @Nullable V get(K key) {
        Sized<V> found = entries.get(key);
        return found == null ? null : found.value;
    }

    synchronized void put(K key, V value, int size) {
        Sized<V> old = entries.put(key, new Sized<>(value, size));
        bytes += size - (old == null ? 0 : old.bytes);
        for (Iterator<Sized<V>> oldest = entries.values().iterator(); bytes > CAPACITY; oldest.remove()) {
            bytes -= oldest.next().bytes;
        }
    }

    synchronized void clear() {
        entries.clear();
        bytes = 0;
    }
}
