package dev.reknit.runtime.encoding.types;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Numbers the objects in one call's arguments: 1, 2, 3 …. Allocates nothing while there are few.
 *
 * @hidden Internal; not part of the API.
 */
public final class CallNumbers extends Numbers {
    /** Up to this many objects, a linear search is faster than hashing. */
    private static final int FEW = 8;

    private @Nullable Object[] objects = new @Nullable Object[FEW];
    private int count;

    /** A hash table of the numbers, indexed by identity hash; empty while there are few objects. */
    private int[] slots = {};

    @Override
    public long find(Object object) {
        if (slots.length == 0) {
            for (int i = 0; i < count; i++) {
                if (objects[i] == object) {
                    return i + 1;
                }
            }
            return 0;
        }
        int mask = slots.length - 1;
        for (int at = hash(object) & mask; slots[at] != 0; at = (at + 1) & mask) {
            if (objects[slots[at] - 1] == object) {
                return slots[at];
            }
        }
        return 0;
    }

    @Override
    public long add(Object object) {
        if (count == objects.length) {
            objects = Arrays.copyOf(objects, count * 2);
            slots = new int[count * 4];
            for (int i = 0; i < count; i++) {
                addToHashTable(i + 1);
            }
        }
        objects[count++] = object;
        if (slots.length != 0) {
            addToHashTable(count);
        }
        return count;
    }

    private void addToHashTable(int number) {
        Object object = objects[number - 1];
        int mask = slots.length - 1;
        int at = object == null ? 0 : hash(object) & mask;
        while (slots[at] != 0) {
            at = (at + 1) & mask;
        }
        slots[at] = number;
    }

    private static int hash(Object object) {
        int hash = System.identityHashCode(object);
        return hash ^ hash >>> 16;
    }

    /** Returns the numbered objects, in order. */
    public List<Object> objects() {
        List<Object> all = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            all.add(Objects.requireNonNull(objects[i]));
        }
        return all;
    }

    public int count() {
        return count;
    }

    /** Removes all numbered objects. */
    public void clear() {
        if (objects.length > FEW) {
            objects = new @Nullable Object[FEW];
            slots = new int[0];
        } else if (count > 0) {
            Arrays.fill(objects, 0, count, null);
        }
        count = 0;
    }
}
