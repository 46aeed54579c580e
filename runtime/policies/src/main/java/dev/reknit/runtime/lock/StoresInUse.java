package dev.reknit.runtime.lock;

import java.util.IdentityHashMap;
import java.util.Map;

/** Counts the leases of each lock store, so that a shutdown closes the store only after their last renewal. Thread-safe. */
final class StoresInUse {
    private final Map<LeaseStore, Usage> usages = new IdentityHashMap<>();

    private static final class Usage {
        int leases;
        boolean isClosing;
    }

    synchronized void acquired(LeaseStore store) {
        usages.computeIfAbsent(store, absent -> new Usage()).leases++;
    }

    void released(LeaseStore store) {
        synchronized (this) {
            Usage usage = usages.get(store);
            if (usage == null || --usage.leases > 0) {
                return;
            }
            usages.remove(store);
            if (!usage.isClosing) {
                return;
            }
        }
        store.close();
    }

    /** Closes a store now, or when its last lease is released. */
    void close(LeaseStore store) {
        synchronized (this) {
            Usage usage = usages.get(store);
            if (usage != null) {
                usage.isClosing = true;
                return;
            }
        }
        store.close();
    }
}
