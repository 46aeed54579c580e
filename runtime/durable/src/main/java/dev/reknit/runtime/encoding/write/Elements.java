package dev.reknit.runtime.encoding.write;

import dev.reknit.runtime.state.TrackedCollection;
import java.lang.reflect.Array;
import java.util.Collection;
import java.util.Map;

/** Counts the elements of an array or collection, as a cheap estimate of the cost of encoding or comparing it. */
public final class Elements {
    private Elements() {}

    /**
     * Returns the size of an array or a collection. Returns 0 for third-party collections, whose {@code size} may do
     * anything, and for views, whose {@code size} may throw.
     */
    public static int count(Object object) {
        Class<?> type = object.getClass();
        if (type.isArray()) {
            return Array.getLength(object);
        }
        // JDK collections have no class loader, and their views are member classes.
        if (!(object instanceof TrackedCollection) && (type.getClassLoader() != null || type.isMemberClass())) {
            return 0;
        }
        return object instanceof Collection<?> all ? all.size() : object instanceof Map<?, ?> all ? all.size() : 0;
    }
}
