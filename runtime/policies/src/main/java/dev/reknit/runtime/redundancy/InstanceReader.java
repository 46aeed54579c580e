package dev.reknit.runtime.redundancy;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.RandomAccess;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Reads the instances from the value of a {@link Source}. Other threads may change a concurrent collection meanwhile.
 *
 * @param source the source, for messages
 * @param type the interface that each instance must implement
 */
record InstanceReader(Source source, Class<?> type) {
    // The two classes of the JDK's immutable lists.
    private static final Class<?> FEW = List.of(1).getClass();
    private static final Class<?> MANY = List.of(1, 2, 3).getClass();

    /** Returns whether a value is an immutable JDK list, whose elements never change. */
    static boolean isFixed(Object given) {
        return given.getClass() == MANY || given.getClass() == FEW;
    }

    /**
     * Returns whether a value is a random-access list. Common classes are tested first: testing one object against two
     * interfaces alternately is slow.
     */
    static boolean isIndexed(Object given) {
        return isFixed(given)
                || given instanceof ArrayList
                || given instanceof CopyOnWriteArrayList
                || (given instanceof List && given instanceof RandomAccess);
    }

    /**
     * Returns all instances in order, without duplicates.
     *
     * @throws IllegalStateException if the value does not consist of instances of the interface
     */
    Object[] all(Object given) {
        Object[] all = copy(given);
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>(all.length));
        int kept = 0;
        for (int i = 0; i < all.length; i++) {
            if (!type.isInstance(all[i])) {
                throw new IllegalStateException(source + " returned "
                        + (all[i] == null
                                ? "null"
                                : "an instance of " + all[i].getClass().getName()) + " at index " + i
                        + "; each must implement " + type.getName());
            }
            if (seen.add(all[i])) {
                all[kept++] = all[i];
            }
        }
        return kept == all.length ? all : Arrays.copyOf(all, kept);
    }

    /** Copies the value with its own {@code toArray}, which is as consistent as the collection allows. */
    private Object[] copy(Object given) {
        if (given instanceof Collection<?> collection) {
            return collection.toArray();
        }
        if (given instanceof Iterable<?> iterable) {
            return StreamSupport.stream(iterable.spliterator(), false).toArray();
        }
        if (given instanceof Object[] array) {
            return Arrays.copyOf(array, array.length, Object[].class);
        }
        if (given instanceof Stream<?> stream) {
            try (stream) {
                return stream.toArray();
            }
        }
        throw new IllegalStateException(
                source + " returned a " + given.getClass().getName()
                        + "; it must return an Iterable, array, Stream or Supplier of one of these");
    }
}
