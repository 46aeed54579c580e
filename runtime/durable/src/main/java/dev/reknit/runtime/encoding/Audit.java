package dev.reknit.runtime.encoding;

import dev.reknit.runtime.encoding.write.FieldHistory;
import dev.reknit.runtime.encoding.write.GraphWalk;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.TrackedCollection;
import java.util.function.Consumer;

/**
 * Detects writes by reflection, which bypass all write barriers: finds the woven objects of a
 * {@linkplain dev.reknit.runtime.encoding graph} that differ from their saved contents although no write was reported.
 * The caller holds the graph's lock, and has finished each {@link SecondLook}. The audit may run in increments; it then
 * misses objects that move in between.
 *
 * @hidden Internal; not part of the API.
 */
public final class Audit {
    /** The work of visiting one object, expressed as the number of bytes that can be read in the same time. */
    private static final int OBJECT = 100;

    /** The minimum work for one element of a collection. */
    private static final long ELEMENT = 8;

    private final ObjectTable table;
    private final GraphWalk walk;
    private long work;

    /** The number of visited objects that have a fingerprint. */
    private long met;

    /** Creates an audit that has not started. */
    public Audit(ObjectTable table, Object root) {
        this.table = table;
        this.walk = new GraphWalk(table, root);
    }

    /**
     * Returns whether the audit is complete. The audit stops after the last woven object, even if millions of other
     * values remain unvisited.
     */
    public boolean isDone() {
        return walk.isDone() || met >= table.fingerprints().count();
    }

    /** Returns the work done so far, in bytes or their equivalent in time. */
    public long work() {
        return work;
    }

    /**
     * Examines the next object, and further ones while they fit the budget.
     *
     * @param most the budget, in units of {@link #work}
     * @param changed receives the watched objects that differ from their saved state
     */
    public void goOn(long most, Consumer<Object> changed) {
        long before = work;
        while (!isDone() && (work == before || work - before + leastWork(walk.next()) <= most)) {
            Object next = walk.next();
            boolean read = walk.read();
            work += OBJECT + (read ? table.trial().length() + Elements.count(next) * ELEMENT : 0);
            if (next instanceof Marked marked && isChanged(marked, read)) {
                changed.accept(next);
            }
        }
    }

    private boolean isChanged(Marked object, boolean read) {
        if (object instanceof TrackedCollection) {
            // A copier has overwritten the mark of an element, so the element has lost its number.
            return walk.metUnnumbered() && table.isSaved(object);
        }
        long number = table.keeper().number(object);
        if (!table.fingerprints().has(number)) {
            return false;
        }
        met++;
        if (table.histories().get(number) instanceof FieldHistory fields) {
            return !table.histories().matches(object, fields) && object.reknit$mark() < 0;
        }
        return !(read && table.fingerprints().is(number, table.trial().print())) && object.reknit$mark() < 0;
    }

    private static long leastWork(Object object) {
        return OBJECT + Elements.count(object) * ELEMENT;
    }
}
