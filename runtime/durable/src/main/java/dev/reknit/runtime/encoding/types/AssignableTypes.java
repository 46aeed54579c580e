package dev.reknit.runtime.encoding.types;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Lists the types to which the instances of a class can be assigned. Thread-safe. */
final class AssignableTypes extends ClassValue<Class<?>[]> {
    private static final AssignableTypes ALL = new AssignableTypes();

    private AssignableTypes() {}

    /** Returns the class, followed by its superclasses and interfaces. The caller must not change the array. */
    static Class<?>[] of(Class<?> type) {
        return ALL.get(type);
    }

    @Override
    protected Class<?>[] computeValue(Class<?> type) {
        Set<Class<?>> found = new LinkedHashSet<>();
        for (Class<?> each = type; each != null; each = each.getSuperclass()) {
            found.add(each);
            for (Class<?> implemented : each.getInterfaces()) {
                found.addAll(List.of(get(implemented)));
            }
        }
        return found.toArray(Class<?>[]::new);
    }
}
