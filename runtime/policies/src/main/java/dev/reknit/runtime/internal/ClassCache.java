package dev.reknit.runtime.internal;

import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A {@link ClassValue} for values of the runtime's own classes. A plain one stores a value in the class that it
 * describes, so the value for {@code String} would retain the runtime's class loader forever. The values for classes
 * that {@linkplain Unloading#outlivesRuntime outlive the runtime} are therefore stored in a map, from which they cannot
 * be removed. Thread-safe.
 */
public abstract class ClassCache<V> extends ClassValue<V> {
    private final Map<Class<?>, V> ofParents = new ConcurrentHashMap<>();

    /** Creates an empty cache. */
    protected ClassCache() {}

    @Override
    public final V get(Class<?> type) {
        if (!Unloading.IS_POSSIBLE || !Unloading.outlivesRuntime(type)) {
            return super.get(type);
        }
        V known = ofParents.get(type);
        if (known == null) {
            // Not computeIfAbsent, because the computation may ask for the values of other classes.
            V computed = computeValue(type);
            return Objects.requireNonNullElse(ofParents.putIfAbsent(type, computed), computed);
        }
        return known;
    }
}
