package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.KeyPlace;
import dev.reknit.runtime.state.KeyedTable;
import dev.reknit.runtime.state.Marked;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The mutable keys of a {@code HashMap} or {@code HashSet}. */
final class HashedKeys<K extends @Nullable Object, V extends @Nullable Object> extends KeyedTable {
    private final HashTableLog<K, V> table;

    private HashedKeys(HashTableLog<K, V> table) {
        this.table = table;
    }

    /** Hides this class from the verifier, which would otherwise load it in every application. */
    static KeyedTable of(HashTableLog<?, ?> table) {
        return new HashedKeys<>(table);
    }

    @Override
    public Marked collection() {
        return table.collection();
    }

    @Override
    public int size() {
        return table.count();
    }

    @Override
    public @Nullable KeyPlace locate(@Nullable Object key) {
        V value = table.get(key);
        boolean isPresent = value != null || table.has(key);
        Object stored = isPresent ? table.storedKey(key) : key;
        if (stored instanceof Comparable && table.has(new CollisionProbe(stored))) {
            return null;
        }
        return new KeyPlace(isPresent, stored, value, Objects.hashCode(key), KeyPlace.NONE, KeyPlace.NONE, null);
    }

    @Override
    @SuppressWarnings("unchecked") // The key and value came from this table.
    public boolean restore(KeyPlace place) {
        if (place.isPresent()) {
            table.restoreEntry((K) place.key(), (V) place.value());
        } else {
            table.undoInsertion(place.key());
        }
        return true;
    }
}
