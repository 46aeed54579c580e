package dev.reknit.runtime.encoding;

import dev.reknit.runtime.state.TrackedCollection;
import java.lang.reflect.Array;
import java.util.Collection;
import java.util.Map;

/**
 * Tells how much there is to read of an object, without reading it.
 *
 * @hidden Internal; not part of the API.
 */
public final class Elements {
    private Elements() {}

    /** How many an array or a collection has. 0 for collections of others, which may do anything to tell their size, and for views, which may throw. */
    public static int count(Object object) {
        Class<?> type = object.getClass();
        if (type.isArray()) {
            return Array.getLength(object);
        }
        if (!(object instanceof TrackedCollection) && (type.getClassLoader() != null || type.isMemberClass())) {
            return 0;
        }
        return object instanceof Collection<?> all ? all.size() : object instanceof Map<?, ?> all ? all.size() : 0;
    }
}
