package dev.reknit.runtime.encoding.write;

import java.lang.ref.WeakReference;
import org.jspecify.annotations.Nullable;

/**
 * A hash table, keyed by identity, for objects such as arrays that have no field for their
 * {@linkplain dev.reknit.runtime.encoding number}. It holds that number and a <i>fingerprint</i>, the hash of the
 * object's contents at the last comparison. Not thread-safe.
 *
 * <p>Objects are stored in insertion order, with a separate index by identity hash. They are held strongly until
 * {@link #weaken} is called: creating weak references takes time, so that is done when no call is waiting.
 */
class IdentityTable {
    private static final int MIN_BITS = 4;

    // Shared initial arrays. Most states have no untracked part, so real arrays are allocated only for the first entry.
    private static final long[] NO_INDEX = new long[2];
    private static final long[] NO_LONGS = {};
    private static final @Nullable Object[] NO_OBJECTS = {};

    /**
     * Spreads a hash into the upper bits, which select the bucket: 2^32 divided by the golden ratio (Knuth, The Art of
     * Computer Programming, 6.4).
     */
    private static final int SPREAD = 0x9E3779B9;

    /**
     * An open-addressing index. An entry has the hash in its upper half and the position plus one in its lower half; 0
     * is an empty bucket. The upper bits select the bucket, so a resize fills the new index sequentially.
     */
    private long[] index = NO_INDEX;

    /** The right shift that turns a hash into a bucket. */
    private int shift = Integer.SIZE - 1;

    /**
     * The objects, in insertion order. The first {@link #weakCount} entries are weak {@link Known} references, and the
     * others are the objects themselves. The length of this array is the capacity of the index.
     */
    private @Nullable Object[] objects = NO_OBJECTS;

    private long[] numbers = NO_LONGS;
    private long[] fingerprints = NO_LONGS;
    private int count;

    /** The number of entries that are held weakly. */
    private int weakCount;

    private static final class Known extends WeakReference<Object> {
        Known(Object object) {
            super(object);
        }
    }

    /** Returns the number of an object, or 0 if it has none. */
    long find(Object object) {
        int place = count == 0 ? -1 : place(object);
        return place < 0 ? 0 : numbers[place];
    }

    /** Returns the position of an object, or -1 if it is absent. */
    int place(Object object) {
        int hash = hash(object);
        for (int at = hash >>> shift; index[at] != 0; at = at + 1 & index.length - 1) {
            if ((int) (index[at] >>> Integer.SIZE) == hash) {
                int place = (int) index[at] - 1;
                if (isAt(object, place)) {
                    return place;
                }
            }
        }
        return -1;
    }

    private boolean isAt(Object object, int place) {
        Object there = objects[place];
        return there == object || (there instanceof Known known && known.refersTo(object));
    }

    /** Assigns a number to an object that has none. */
    void put(Object object, long number) {
        if (count == objects.length) {
            ensureCapacity();
        }
        objects[count] = object;
        numbers[count] = number;
        fingerprints[count] = 0;
        count++;
        addToIndex(hash(object), count);
    }

    private void addToIndex(int hash, int placePlusOne) {
        int at = hash >>> shift;
        while (index[at] != 0) {
            at = at + 1 & index.length - 1;
        }
        index[at] = (long) hash << Integer.SIZE | placePlusOne;
    }

    private static int hash(Object object) {
        return System.identityHashCode(object) * SPREAD;
    }

    /** Returns the maximum number of entries for an index of a given length. */
    private static int maxEntries(int length) {
        return length / 4 * 3;
    }

    /** Returns the number of positions, including those of collected objects. */
    int places() {
        return count;
    }

    /** Returns the object at a position, or null if it was collected. */
    @Nullable
    Object at(int place) {
        Object there = objects[place];
        return there instanceof Known known ? known.get() : there;
    }

    /** Returns the fingerprint of the object at a position, or 0 if it has none. */
    long fingerprint(int place) {
        return fingerprints[place];
    }

    void fingerprint(int place, long now) {
        fingerprints[place] = now;
    }

    /** Returns whether the object at a position has not been collected. */
    private boolean isAlive(int place) {
        return !(objects[place] instanceof Known known) || !known.refersTo(null);
    }

    /**
     * Removes the collected objects, and grows the table to hold at least 50% more entries than remain.
     *
     * @throws OutOfMemoryError if the arrays cannot be allocated; the table is then unchanged
     */
    private void ensureCapacity() {
        int[] newPlaces = new int[count]; // Each new position plus one; 0 for a collected object.
        int retained = 0;
        int retainedWeak = 0;
        for (int i = 0; i < count; i++) {
            if (isAlive(i)) {
                newPlaces[i] = ++retained;
                retainedWeak = i < weakCount ? retained : retainedWeak;
            }
        }
        int bits = Math.max(MIN_BITS, 1 + Integer.SIZE - Integer.numberOfLeadingZeros(Math.max(retained, 1) - 1));
        long[] oldIndex = index;
        long[] newIndex = new long[1 << bits];
        @Nullable Object[] newObjects = new @Nullable Object[maxEntries(newIndex.length)];
        long[] newNumbers = new long[newObjects.length];
        long[] newFingerprints = new long[newObjects.length];
        for (int i = 0; i < count; i++) {
            if (newPlaces[i] != 0) {
                newObjects[newPlaces[i] - 1] = objects[i];
                newNumbers[newPlaces[i] - 1] = numbers[i];
                newFingerprints[newPlaces[i] - 1] = fingerprints[i];
            }
        }
        index = newIndex;
        shift = Integer.SIZE - bits;
        objects = newObjects;
        numbers = newNumbers;
        fingerprints = newFingerprints;
        count = retained;
        weakCount = retainedWeak;
        for (long each : oldIndex) {
            if (each != 0 && newPlaces[(int) each - 1] != 0) {
                addToIndex((int) (each >>> Integer.SIZE), newPlaces[(int) each - 1]);
            }
        }
    }

    /**
     * Replaces up to the given number of strong references with weak ones.
     *
     * @return whether strong references remain
     */
    boolean weaken(int max) {
        int end = (int) Math.min(count, (long) weakCount + max);
        while (weakCount < end) {
            objects[weakCount] = new Known(objects[weakCount]);
            weakCount++;
        }
        return weakCount < count;
    }
}
