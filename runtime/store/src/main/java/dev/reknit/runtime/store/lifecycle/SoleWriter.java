package dev.reknit.runtime.store.lifecycle;

import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;

/**
 * The right to write durable objects to an open store. Each writer has an index and a compactor of its own, so a second
 * one would load stale states, and prune the records of the first. The folder's lock cannot prevent that, since both
 * would share it. Thread-safe.
 */
public final class SoleWriter {
    private static final Set<Object> TAKEN =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private SoleWriter() {}

    /** A store that forwards to another. */
    public interface Wrapper {
        /** Returns the store within all wrappers. */
        Object innermost();
    }

    /**
     * Acquires the right.
     *
     * @throws IllegalStateException if the store has a writer
     */
    public static void acquire(String name, Object store) {
        if (!TAKEN.add(innermost(store))) {
            throw new IllegalStateException("Store " + name + " cannot be opened: " + store
                    + " already has a writer in this process." + " Bind a store to only one name, in one environment.");
        }
    }

    /** Releases the right. Its holder calls this once. */
    public static void release(Object store) {
        TAKEN.remove(innermost(store));
    }

    private static Object innermost(Object store) {
        return store instanceof Wrapper wrapper ? wrapper.innermost() : store;
    }
}
