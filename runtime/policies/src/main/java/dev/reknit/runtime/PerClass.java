package dev.reknit.runtime;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * What an environment keeps for each class. Such a value leads to both, so whichever holds it keeps the other alive, and it has to be held by the one that
 * goes first. The system's environment outlives classes: its values are in a {@link ClassValue}. Any other, such as that of a test, holds them itself.
 * Safe for use by several threads.
 */
abstract class PerClass<V> extends ClassValue<V> {
    private final @Nullable Map<Class<?>, V> own;

    /**
     * Creates one without values.
     *
     * @param outlivesClasses whether it belongs to the system's environment
     */
    PerClass(boolean outlivesClasses) {
        own = outlivesClasses ? null : new ConcurrentHashMap<>();
    }

    /** As in any {@link ClassValue}, {@link #computeValue} runs without a lock, and the first value that is made counts. */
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
