package dev.reknit.runtime.state.collections;

import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Detects the keys that the JDK's key set of a concurrent map removes or adds without calling the map: the size then
 * differs from the count of all other changes. A concurrent or bulk change may be reported, too. Thread-safe.
 *
 * @hidden Internal; not part of the API.
 */
public final class KeyCount {
    private KeyCount() {}

    /** Returns whether an object is a concurrent map whose key set was handed out outside of calls. */
    public static boolean isKept(Object object) {
        return object instanceof TrackedConcurrentHashMap<?, ?> map && map.expectedSize != null;
    }

    /** Returns whether such a map was changed through its key set since this was last asked. */
    public static boolean takeChanged(Object object) {
        TrackedConcurrentHashMap<?, ?> map = (TrackedConcurrentHashMap<?, ?>) object;
        AtomicLong expected = Objects.requireNonNull(map.expectedSize);
        long unseen = map.mappingCount() - expected.get();
        expected.addAndGet(unseen);
        return unseen != 0;
    }
}
