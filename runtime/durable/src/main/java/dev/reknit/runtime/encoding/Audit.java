package dev.reknit.runtime.encoding;

import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.TrackedCollection;
import java.util.function.Consumer;

/**
 * Finds the woven objects of a graph that hold something else than a checkpoint has, though nobody has told: reflection goes past every barrier. For
 * whoever has the graph's lock, and has finished each {@link SecondLook}. May be done piece by piece; it misses what is moved in between.
 *
 * @hidden Internal; not part of the API.
 */
public final class Audit {
    /** Work is counted in bytes. To get to an object takes about as long as to read so many. */
    private static final int OBJECT = 100;

    /** An element of a collection takes at least so many. */
    private static final long ELEMENT = 8;

    private final ObjectTable table;
    private final GraphWalk walk;
    private long work;

    /** How many it has met that have a print. */
    private long met;

    /** Creates one that was not begun. */
    public Audit(ObjectTable table, Object root) {
        this.table = table;
        this.walk = new GraphWalk(table, root);
    }

    /** Whether it has looked at all. Behind the last woven object there may be millions of values, which it leaves alone. */
    public boolean isDone() {
        return walk.isDone() || met >= table.prints().count();
    }

    /** How much it has done so far, in bytes or what takes as long. */
    public long work() {
        return work;
    }

    /**
     * Looks at the next object, and at more of them while that fits.
     *
     * @param most so much {@link #work}
     * @param changed takes those that are watched, and are not as they were saved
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
            // A copier has overwritten the mark of an element, and so its number.
            return walk.metUnnumbered() && table.isSaved(object);
        }
        long number = table.keeper().number(object);
        if (!table.prints().has(number)) {
            return false;
        }
        met++;
        if (table.histories().get(number) instanceof FieldHistory fields) {
            return !table.histories().matches(object, fields) && object.reknit$mark() < 0;
        }
        return !(read && table.prints().is(number, table.trial().print())) && object.reknit$mark() < 0;
    }

    private static long leastWork(Object object) {
        return OBJECT + Elements.count(object) * ELEMENT;
    }
}
