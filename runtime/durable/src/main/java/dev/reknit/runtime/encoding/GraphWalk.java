package dev.reknit.runtime.encoding;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.function.Consumer;

/** Goes through the objects of a graph, each once, but not into those that have a state of their own. For whoever has the graph's lock. */
final class GraphWalk {
    private final ObjectTable table;
    private final Object root;
    private final Deque<Object> ahead = new ArrayDeque<>();
    private final NumberSet numbered = new NumberSet();
    private final Set<Object> others = Collections.newSetFromMap(new IdentityHashMap<>(0));
    private final Consumer<Object> meet = this::meet;

    GraphWalk(ObjectTable table, Object root) {
        this.table = table;
        this.root = root;
        meet(root);
    }

    boolean isDone() {
        return ahead.isEmpty();
    }

    /** The object that is read next. */
    Object next() {
        return ahead.element();
    }

    /**
     * Goes past the next object.
     *
     * @return whether the table's {@linkplain ObjectTable#trial trial} has what it holds; not if that leads nowhere, or cannot be saved
     */
    boolean read() {
        Object object = ahead.remove();
        return (object == root || mayLeadOn(object)) && table.trial().write(object, meet);
    }

    private static boolean mayLeadOn(Object object) {
        return object.getClass().isArray()
                ? object instanceof Object[]
                : !(SaveableSerializer.listener(object) instanceof StateOwner);
    }

    private void meet(Object object) {
        long number = table.number(object);
        if (number == 0) {
            if (others.add(object)) {
                ahead.add(object);
            }
        } else if (!numbered.has(number)) {
            numbered.add(number);
            ahead.add(object);
        }
    }
}
