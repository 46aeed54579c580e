package dev.reknit.runtime.state;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Creates and empties the identity sets that an undo log reuses from call to call. */
final class IdentitySets {
    private IdentitySets() {}

    static <T extends @Nullable Object> Set<T> newSet() {
        return Collections.newSetFromMap(new IdentityHashMap<>(2));
    }

    /** Returns an empty set. One that has grown is replaced, since clearing it would cost each later call its size. */
    static <T extends @Nullable Object> Set<T> emptied(Set<T> set, int maxReused) {
        if (set.size() > maxReused) {
            return newSet();
        }
        if (!set.isEmpty()) {
            set.clear();
        }
        return set;
    }
}
