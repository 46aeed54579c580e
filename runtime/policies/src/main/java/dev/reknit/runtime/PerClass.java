package dev.reknit.runtime;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A value that an environment keeps for each class. The value refers to both the environment and the class, so it must
 * be held by whichever has the shorter life, or it would keep the shorter-lived one alive. The system environment
 * outlives classes, and stores its values in the {@link ClassValue}. Any other environment, such as a test's, stores
 * them in a map. Thread-safe.
 */
abstract class PerClass<V> extends ClassValue<V> {
    private final @Nullable Map<Class<?>, V> own;

    /**
     * Creates an empty instance.
     *
     * @param outlivesClasses whether it belongs to the system environment
     */
    PerClass(boolean outlivesClasses) {
        own = outlivesClasses ? null : new ConcurrentHashMap<>();
    }

    /** As in any {@link ClassValue}, {@link #computeValue} runs without a lock, and the first result wins. */
    @Override
    public final V get(Class<?> type) {
        return own == null ? super.get(type) : held(own, type);
    }

    private V held(Map<Class<?>, V> values, Class<?> type) {
        V known = values.get(type);
        if (known != null) {
            return known;
        }
        V made = computeValue(type);
        V first = values.putIfAbsent(type, made);
        return first == null ? made : first;
    }

    @Override
    public final void remove(Class<?> type) {
        if (own == null) {
            super.remove(type);
        } else {
            own.remove(type);
        }
    }
}
