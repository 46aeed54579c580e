package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.TrackedCollection;
import dev.reknit.runtime.state.UndoLog;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An entry of a {@link LinkedHashTable}. Only the table changes it, except for {@link #setValue}. The table also copies
 * a returned key or value for a rollback, if that object cannot log its own changes.
 */
final class Link<K, V> implements Map.Entry<K, V>, TrackedCollection {
    final transient LinkedHashTable<K, V> chain;
    final transient K key;
    transient V value;
    transient @Nullable Link<K, V> before;
    transient @Nullable Link<K, V> after;

    /** The slot of this entry in the {@link LinkIndex}, if the table has an index. */
    transient int slot;

    Link(LinkedHashTable<K, V> chain, K key, V value) {
        this.chain = chain;
        this.key = key;
        this.value = value;
    }

    @Override
    public K getKey() {
        return chain.trackReturned(key);
    }

    @Override
    public V getValue() {
        chain.beforeRead();
        return chain.trackReturned(value);
    }

    @Override
    public V setValue(V newValue) {
        V old = value;
        UndoLog log = UndoLog.current(chain.collection());
        if (log != null) {
            chain.saveBeforeChange(this, log);
        }
        chain.noteValue(key, newValue);
        value = newValue;
        chain.reportValueSplice(this);
        chain.reportWrite(key, log);
        return chain.trackReturned(old);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        chain.beforeRead();
        return other == this
                || (other instanceof Map.Entry<?, ?> entry
                        && Objects.equals(key, entry.getKey())
                        && Objects.equals(value, entry.getValue()));
    }

    @Override
    public int hashCode() {
        chain.beforeRead();
        return Objects.hashCode(key) ^ Objects.hashCode(value);
    }

    @Override
    public String toString() {
        chain.beforeRead();
        return key + "=" + value;
    }
}
