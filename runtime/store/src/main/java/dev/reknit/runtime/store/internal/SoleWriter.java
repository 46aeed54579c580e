package dev.reknit.runtime.store.internal;

import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreException;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;

/**
 * The right to write durable objects to an open store. Each writer has an index and a compactor of its own, so a second
 * one would load stale states, and prune the records of the first. The folder's lock cannot prevent that, since both
 * would share it. Thread-safe.
 */
public final class SoleWriter {
    private static final Set<Store> TAKEN = Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private SoleWriter() {}

    /** A store that forwards to another. */
    public interface Wrapper {
        /** Returns the store within all wrappers. */
        Store innermost();
    }

    /**
     * Acquires the right.
     *
     * @throws StoreException if the store has a writer
     */
    public static void acquire(String name, Store store) {
        if (!TAKEN.add(innermost(store))) {
            throw new StoreException(
                    "Store " + name + " cannot be opened: " + store + " already has a writer in this process."
                            + " Bind a store to only one name, in one environment.",
                    null);
        }
    }

    /** Releases the right. Its holder calls this once. */
    public static void release(Store store) {
        TAKEN.remove(innermost(store));
    }

    private static Store innermost(Store store) {
        return store instanceof Wrapper wrapper ? wrapper.innermost() : store;
    }
}
