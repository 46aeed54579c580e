package dev.reknit.runtime.encoding.write;

import dev.reknit.runtime.encoding.jdk.Views;
import dev.reknit.runtime.encoding.types.Serializers;
import dev.reknit.runtime.state.TrackedCollection;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Detects changes of the objects in an {@link ObjectTable} that cannot report their writes, such as arrays and dates.
 * It encodes each object again, compares the hash of the bytes with the object's last fingerprint, and stores that hash
 * as the new fingerprint. Guarded by the graph's lock.
 *
 * <p>Every durable object has an instance. To save memory, this class extends its hash table, and has no encoder. A
 * <i>place</i> is an index in that table. Each method that compares an object also renews its fingerprint, so a change
 * is reported once.
 */
final class ComparedObjects extends IdentityTable {
    private static final int MAX_SMALL_OBJECTS = 64;
    private static final int MAX_SMALL_BYTES = 1 << 13;

    /** The fingerprint of an object that has not been encoded yet, or could not be saved. */
    private static final long NO_FINGERPRINT = 0;

    /** Replaces the fingerprint of an array whose elements were written individually since the last comparison. */
    private static final long OUTDATED = -1;

    /** The encoded size of the objects compared since the start of the last full comparison, in bytes. */
    private long comparedBytes;

    /**
     * Returns whether an object must be compared to detect its changes. Tracked collections are never compared, not
     * even those without a mark, which come from an earlier runtime.
     */
    static boolean isCompared(Object object) {
        return !(object instanceof TrackedCollection) && Serializers.of(object).changes();
    }

    /**
     * Returns whether the record of an object can change. That of a view only refers to its collection, which is
     * compared separately. Its bytes may differ nevertheless, if it refers to a {@linkplain Views#shown stand-in}.
     */
    private static boolean mayDiffer(Object object) {
        return isCompared(object) && !(Serializers.of(object) instanceof Views);
    }

    /** Reports the objects that have changed or cannot be saved, except those that are known to have changed. */
    void compare(TrialEncoding trial, Predicate<Object> known, Consumer<Object> changed) {
        comparedBytes = 0;
        for (int i = 0; i < places(); i++) {
            Object object = at(i);
            if (object != null && !known.test(object) && mayDiffer(object)) {
                boolean same = renewAndMatch(trial, i, object);
                if (!same) {
                    changed.accept(object);
                }
            }
        }
    }

    /** Reports the objects that have changed. One that cannot be saved counts as unchanged. */
    void compareBeforeCall(TrialEncoding trial, Consumer<Object> changed) {
        comparedBytes = 0;
        compareRange(trial, 0, places(), _ -> false, changed);
    }

    /**
     * Reports the changed objects in a range of places, except those that cannot be saved. Returns the number of places
     * below the range, where a caller that works downwards continues.
     */
    int compareRange(TrialEncoding trial, int from, int to, Predicate<Object> skipped, Consumer<Object> changed) {
        for (int i = from; i < Math.min(to, places()); i++) {
            Object object = at(i);
            if (object != null && !skipped.test(object) && mayDiffer(object)) {
                boolean same = renewAndMatch(trial, i, object);
                if (!same && fingerprint(i) != NO_FINGERPRINT) {
                    changed.accept(object);
                }
            }
        }
        return Math.min(from, places());
    }

    /** Invalidates the fingerprint of an array. Returns false if the array is unknown. */
    boolean outdate(Object array) {
        int place = places() == 0 ? -1 : place(array);
        if (place >= 0) {
            fingerprint(place, OUTDATED);
        }
        return place >= 0;
    }

    /** Reports the {@linkplain #outdate outdated} arrays, and renews their fingerprints. */
    void takeOutdated(TrialEncoding trial, Consumer<Object> to) {
        for (int i = 0; i < places(); i++) {
            Object array = fingerprint(i) == OUTDATED ? at(i) : null;
            if (array != null && !renewAndMatch(trial, i, array)) {
                to.accept(array);
            }
        }
    }

    /** Takes the first fingerprint of the objects that have none yet. */
    void fingerprintNew(TrialEncoding trial) {
        for (int i = 0; i < places(); i++) {
            Object object = fingerprint(i) == NO_FINGERPRINT ? at(i) : null;
            if (object != null && isCompared(object)) {
                boolean _ = renewAndMatch(trial, i, object);
            }
        }
    }

    /** Returns whether an object has changed; false if it is unknown, and {@code otherwise} if it cannot be saved. */
    boolean isChanged(TrialEncoding trial, Object object, boolean otherwise) {
        int place = places() == 0 ? -1 : place(object);
        if (place < 0) {
            return false;
        }
        boolean same = renewAndMatch(trial, place, object);
        return fingerprint(place) == NO_FINGERPRINT ? otherwise : !same;
    }

    /** Returns whether the objects are few and small enough to compare them on every call. */
    boolean isSmall() {
        return places() <= MAX_SMALL_OBJECTS && comparedBytes <= MAX_SMALL_BYTES;
    }

    /** Renews the fingerprint of an object, and returns whether it equals the previous one. */
    private boolean renewAndMatch(TrialEncoding trial, int place, Object object) {
        // An object that cannot be saved gets no fingerprint; the next encoding reports the failure.
        long fingerprint = trial.write(object) ? trial.fingerprint() : NO_FINGERPRINT;
        comparedBytes += trial.length();
        boolean same = fingerprint != NO_FINGERPRINT && fingerprint == fingerprint(place);
        fingerprint(place, fingerprint);
        return same;
    }
}
