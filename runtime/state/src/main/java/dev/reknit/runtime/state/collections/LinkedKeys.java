package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.KeyPlace;
import dev.reknit.runtime.state.KeyedTable;
import dev.reknit.runtime.state.Marked;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The mutable keys of a {@code LinkedHashMap} or {@code LinkedHashSet}. */
final class LinkedKeys<K, V> extends KeyedTable {
    private final LinkedHashTable<K, V> chain;

    private LinkedKeys(LinkedHashTable<K, V> chain) {
        this.chain = chain;
    }

    /** Hides this class from the verifier, which would otherwise load it in every application. */
    static KeyedTable of(LinkedHashTable<?, ?> chain) {
        return new LinkedKeys<>(chain);
    }

    @Override
    public Marked collection() {
        return chain.collection();
    }

    @Override
    public int size() {
        return chain.size();
    }

    @Override
    public @Nullable KeyPlace locate(@Nullable Object key) {
        Link<K, V> link = chain.find(key);
        Object stored = link == null ? key : link.key;
        if (stored instanceof Comparable && chain.find(new CollisionProbe(stored)) != null) {
            return null;
        }
        int hash = Objects.hashCode(key);
        return link == null
                ? new KeyPlace(false, key, null, hash, KeyPlace.NONE, KeyPlace.NONE, null)
                : new KeyPlace(true, link.key, link.value, hash, keyOf(link.before), keyOf(link.after), link.after);
    }

    private static Object keyOf(@Nullable Link<?, ?> link) {
        return link == null ? KeyPlace.NONE : link.key;
    }

    @Override
    @SuppressWarnings({"unchecked", "NullAway"}) // The key and value came from this table, and may be null.
    public boolean restore(KeyPlace place) {
        K key = (K) place.key();
        V value = (V) place.value();
        if (!place.isPresent()) {
            chain.drop(key);
            return true;
        }
        Link<K, V> link = chain.find(key);
        Link<K, V> next;
        try {
            next = place.next() == KeyPlace.NONE ? null : chain.find(place.next());
        } catch (RuntimeException changedKey) {
            return false;
        }
        if (place.nextEntry() instanceof Link<?, ?> old
                && old != next
                && (old.before != null || old == chain.first())) {
            return false; // The successor is still linked, so the lookup has found another entry.
        }
        Link<K, V> previous = next == null ? chain.last() : next.before;
        previous = previous != null && previous == link ? previous.before : previous;
        boolean isFound = keyOf(next) == place.next() && keyOf(previous) == place.previous() && place.next() != key;
        if (isFound) {
            chain.restore(link != null ? link : new Link<>(chain, key, value), value, next);
        }
        return isFound;
    }
}
