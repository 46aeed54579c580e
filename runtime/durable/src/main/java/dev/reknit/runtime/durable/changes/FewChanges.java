package dev.reknit.runtime.durable.changes;

import dev.reknit.runtime.encoding.write.GraphEncoding;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The first few changes of a {@link ChangedParts}, in arrays that are reused. Most commits have no more changes than
 * fit here.
 */
final class FewChanges {
    /** Stands for all keys. */
    static final Object WHOLE = new Object();

    private static final int CAPACITY = 8;

    /**
     * Pairs of an object and a token, which represents one of its changed keys. An object with {@link #WHOLE} has no
     * other key.
     */
    private final @Nullable Object[] pairs = new @Nullable Object[2 * CAPACITY];

    /** A buffer that {@link #writeTo} reuses for the keys of one object. */
    private final List<@Nullable Object> keys = new ArrayList<>(0);

    private int end;

    boolean isEmpty() {
        return end == 0;
    }

    boolean has(Object object) {
        return firstIndexOf(object) < end;
    }

    boolean has(Object object, @Nullable Object token) {
        for (int i = 0; i < end; i += 2) {
            if (pairs[i] == object && (pairs[i + 1] == WHOLE || Objects.equals(token, pairs[i + 1]))) {
                return true;
            }
        }
        return false;
    }

    /** Adds a change. Returns false if it does not fit, or if {@link #WHOLE} would have to replace single keys. */
    boolean add(Object object, @Nullable Object token) {
        if (has(object, token)) {
            return true;
        }
        if (end == pairs.length || (token == WHOLE && has(object))) {
            return false;
        }
        pairs[end++] = object;
        pairs[end++] = token;
        return true;
    }

    void addTo(ChangedParts to) {
        for (int i = 0; i < end; i += 2) {
            to.add(Objects.requireNonNull(pairs[i]), pairs[i + 1]);
        }
    }

    void writeTo(GraphEncoding encoding) {
        for (int i = 0; i < end; i += 2) {
            Object object = Objects.requireNonNull(pairs[i]);
            if (pairs[i + 1] == WHOLE) {
                encoding.changed(object);
            } else if (firstIndexOf(object) == i) { // Writes all keys of an object at its first pair.
                keys.clear();
                for (int j = i; j < end; j += 2) {
                    if (pairs[j] == object) {
                        keys.add(pairs[j + 1]);
                    }
                }
                encoding.changed(object, keys);
            }
        }
    }

    void clear() {
        keys.clear();
        while (end > 0) {
            pairs[--end] = null;
        }
    }

    private int firstIndexOf(Object object) {
        int at = 0;
        while (at < end && pairs[at] != object) {
            at += 2;
        }
        return at;
    }
}
