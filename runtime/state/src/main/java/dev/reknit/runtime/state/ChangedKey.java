package dev.reknit.runtime.state;

import org.jspecify.annotations.Nullable;

/**
 * A key object of a {@link KeyedTable} that a call has inserted, removed or given another value. A commit reports it in
 * place of the key, because a lookup cannot tell a removed key from one whose hash code or order has changed since.
 * Keys are compared by identity.
 *
 * @hidden Internal; not part of the API.
 */
public record ChangedKey(@Nullable Object key) {
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ChangedKey that && key == that.key;
    }

    @Override
    public int hashCode() {
        return System.identityHashCode(key);
    }
}
