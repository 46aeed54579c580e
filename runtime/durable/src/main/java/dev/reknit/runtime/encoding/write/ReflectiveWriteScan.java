package dev.reknit.runtime.encoding.write;

import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.TrackedCollection;
import java.util.List;
import java.util.function.Consumer;

/**
 * Detects writes by reflection, which bypass all write barriers: finds the woven objects of a
 * {@linkplain dev.reknit.runtime.encoding graph} that differ from their saved contents although no write was reported.
 * The caller holds the graph's lock, and has finished the {@linkplain EncodingVerifier verification} of earlier
 * encodings. The scan may run in increments; it then misses objects that move in between.
 */
public final class ReflectiveWriteScan {
    /** The work of visiting one object, expressed as the number of bytes that can be read in the same time. */
    private static final int WORK_PER_OBJECT = 100;

    /** The minimum work for one element of a collection. */
    private static final long WORK_PER_ELEMENT = 8;

    private final ObjectTable table;
    private final GraphWalk walk;
    private long work;

    /** The number of visited objects that have a fingerprint, which is a hash of their saved bytes. */
    private long fingerprintsVisited;

    /** Creates a scan that has not started. */
    public ReflectiveWriteScan(ObjectTable table, Object root) {
        this.table = table;
        this.walk = new GraphWalk(table, root);
    }

    /** Creates a scan of some parts, and of those that they lead to. */
    public ReflectiveWriteScan(ObjectTable table, List<Object> parts) {
        this(table, parts.getFirst());
        parts.forEach(walk::meet);
    }

    /**
     * Returns whether the scan is complete. The scan stops after the last woven object, even if millions of other
     * values remain unvisited.
     */
    public boolean isDone() {
        return walk.isDone() || fingerprintsVisited >= table.fingerprints().count();
    }

    /** Returns whether one woven object has a fingerprint, and differs from it. */
    private static boolean differs(ObjectTable table, long number, Object object) {
        return table.fingerprints().has(number)
                && table.trial().write(object)
                && !table.fingerprints().is(number, table.trial().fingerprint());
    }

    /** Returns whether one woven object has changed since it was saved, although no write was reported. */
    public static boolean isChangedUnnoticed(ObjectTable table, Marked object) {
        long number = table.changeTracker().number(object);
        if (!table.fingerprints().has(number) || !isWatched(object)) {
            return false;
        }
        return table.histories().get(number) instanceof FieldHistory fields
                ? !table.histories().matches(object, fields)
                : differs(table, number, object);
    }

    /** Returns the work done so far, in bytes or their equivalent in time. */
    public long work() {
        return work;
    }

    /**
     * Examines the next object, and further ones while they fit the budget.
     *
     * @param budget the budget, in transactions of {@link #work}
     * @param changed receives the watched objects that differ from their saved state
     */
    public void goOn(long budget, Consumer<Object> changed) {
        long before = work;
        while (!isDone()) {
            Object next = walk.next(); // Only peeks.
            boolean isFirst = work == before;
            if (!isFirst && work - before + leastWork(next) > budget) {
                return;
            }
            // Encodes the object into the table's scratch encoder, trial(), and advances the walk.
            boolean isEncoded = walk.read();
            work += WORK_PER_OBJECT
                    + (isEncoded ? table.trial().length() + Elements.count(next) * WORK_PER_ELEMENT : 0);
            boolean isChanged = next instanceof Marked marked && examine(marked, isEncoded);
            if (isChanged) {
                changed.accept(next);
            }
        }
    }

    /** Counts the object that the walk has just read, and returns whether it has changed without a report. */
    private boolean examine(Marked object, boolean isEncoded) {
        if (object instanceof TrackedCollection) {
            // An element loses its number if a reflective copy of fields overwrites its mark.
            return walk.metUnnumbered() && table.isSaved(object);
        }
        long number = table.changeTracker().number(object);
        if (!table.fingerprints().has(number)) {
            return false;
        }
        fingerprintsVisited++;
        // A large object is saved, and therefore compared, field by field.
        if (table.histories().get(number) instanceof FieldHistory fields) {
            return !table.histories().matches(object, fields) && isWatched(object);
        }
        // The walk has just left the object's bytes in the trial encoding.
        boolean hasSameFingerprint =
                isEncoded && table.fingerprints().is(number, table.trial().fingerprint());
        return !hasSameFingerprint && isWatched(object);
    }

    /** Returns whether no write to an object has been reported since it was saved, which a negative mark shows. */
    private static boolean isWatched(Marked object) {
        return object.reknit$mark() < 0;
    }

    private static long leastWork(Object object) {
        return WORK_PER_OBJECT + Elements.count(object) * WORK_PER_ELEMENT;
    }
}
