package dev.reknit.runtime.encoding.write;

import dev.reknit.runtime.encoding.types.SaveableSerializer;
import dev.reknit.runtime.encoding.types.StateOwner;
import dev.reknit.runtime.state.InstanceLock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Visits each object of a {@linkplain dev.reknit.runtime.encoding graph} once, without entering other durable objects.
 * The caller holds the graph's lock.
 */
public final class GraphWalk {
    private final ObjectTable table;
    private final Object root;
    private final Deque<Object> toVisit = new ArrayDeque<>();
    private final NumberSet numbered = new NumberSet();
    private final Set<Object> unnumbered = Collections.newSetFromMap(new IdentityHashMap<>(0));
    private final Consumer<Object> meet = this::meet;

    private boolean incomplete;
    private boolean metUnnumbered;

    public GraphWalk(ObjectTable table, Object root) {
        this.table = table;
        this.root = root;
        meet(root);
    }

    public boolean isDone() {
        return toVisit.isEmpty();
    }

    /** Returns the object that {@link #read} visits next, without advancing. */
    public Object next() {
        return toVisit.element();
    }

    /**
     * Visits the next object, and queues the objects that it refers to.
     *
     * @return whether the table's {@linkplain ObjectTable#trial trial encoding} now holds the object; false if the
     *     object was skipped as a leaf, or cannot be saved
     */
    public boolean read() {
        Object object = toVisit.remove();
        metUnnumbered = false;
        if (object != root && !mayHoldParts(object)) {
            return false;
        }
        boolean read = table.trial().write(object, meet);
        incomplete |= !read;
        return read;
    }

    /** Continues until the walk ends or arrives at an object, and returns whether it has arrived. */
    public boolean reaches(Object wanted) {
        while (!isDone() && next() != wanted) {
            boolean _ = read();
        }
        return !isDone();
    }

    /** Continues until the walk ends or has visited all wanted objects, and returns those that it has visited. */
    public List<Object> find(List<Object> wanted) {
        Set<Object> missing = Collections.newSetFromMap(new IdentityHashMap<>());
        missing.addAll(wanted);
        List<Object> found = new ArrayList<>();
        while (!isDone() && !missing.isEmpty()) {
            if (missing.remove(next())) {
                found.add(next());
            }
            boolean _ = read();
        }
        return found;
    }

    /** Returns whether an object could not be read, so that the walk may have missed others. */
    public boolean isIncomplete() {
        return incomplete;
    }

    /** Returns whether the object with a number has been visited or queued. */
    public boolean hasMet(long number) {
        return numbered.has(number);
    }

    /** Returns whether the object that was read last refers to a tracked one without a number. */
    public boolean metUnnumbered() {
        return metUnnumbered;
    }

    /** Returns false for a primitive array and for a durable object, which the walk does not enter. */
    private static boolean mayHoldParts(Object object) {
        return object.getClass().isArray()
                ? object instanceof Object[]
                : !(InstanceLock.listenerOf(object) instanceof StateOwner);
    }

    /** Queues an object, unless the walk has reached it before. */
    void meet(Object object) {
        long number = table.number(object);
        if (number == 0) {
            metUnnumbered |= table.reportsWrites(object) && !SaveableSerializer.isOwner(object);
            if (unnumbered.add(object)) {
                toVisit.add(object);
            }
        } else if (!numbered.has(number)) {
            numbered.add(number);
            toVisit.add(object);
        }
    }
}
