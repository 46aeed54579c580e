package dev.reknit.runtime.state.collections;

import org.jspecify.annotations.Nullable;

/**
 * A probe that finds another key with the hash code of a given one. A large bin orders such keys by {@code compareTo}, so
 * the hash code alone does not determine the place of a comparable key.
 */
record CollisionProbe(Object key) {
    @Override
    public int hashCode() {
        return key.hashCode();
    }

    @Override
    public boolean equals(@Nullable Object stored) {
        return stored != key;
    }
}
