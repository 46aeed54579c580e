package dev.reknit.runtime.journal;

import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The methods that woven code calls on behalf of workflows. They intercept steps that are called on mocks, and keep the
 * iteration order of the sets and maps that the constructor of a Java record copies while a stored value is decoded.
 * The order of the JDK's copies differs between processes, which would change a replay.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public final class WorkflowHooks {
    private static final ThreadLocal<Boolean> KEEPS_ORDER = ThreadLocal.withInitial(() -> false);

    private static volatile @Nullable UnaryOperator<Object> standIns;

    /** The classes of the method references that call a step and nothing else. */
    private static final Set<Class<?>> STEP_REFERENCES =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private WorkflowHooks() {}

    /** Notes that the function of a map is a method reference to a step. */
    public static void noteStepReference(Object function) {
        STEP_REFERENCES.add(function.getClass());
    }

    /** Returns whether a function is known to call a step and nothing else. */
    public static boolean isStepReference(Object function) {
        return STEP_REFERENCES.contains(function.getClass());
    }

    /** Returns the object on which to call a step: the receiver itself, unless it is a mock that a workflow calls. */
    public static @Nullable Object receiverOfStep(@Nullable Object receiver) {
        UnaryOperator<Object> replacement = standIns;
        return replacement == null || receiver == null ? receiver : replacement.apply(receiver);
    }

    /** Sets the function behind {@link #receiverOfStep}. */
    public static void replaceReceivers(UnaryOperator<Object> replacement) {
        standIns = replacement;
    }

    /** Replaces {@link Set#copyOf} in the constructor of a record. */
    public static <E> Set<E> copyOf(Collection<? extends E> source) {
        Set<E> copy = Set.copyOf(source);
        return copy.size() > 1 && KEEPS_ORDER.get() ? Collections.unmodifiableSet(new LinkedHashSet<>(source)) : copy;
    }

    /** Replaces {@link Map#copyOf} in the constructor of a record. */
    public static <K, V> Map<K, V> copyOf(Map<? extends K, ? extends V> source) {
        Map<K, V> copy = Map.copyOf(source);
        return copy.size() > 1 && KEEPS_ORDER.get() ? Collections.unmodifiableMap(new LinkedHashMap<>(source)) : copy;
    }

    /**
     * Sets whether these copies keep the order of their source on this thread, which decodes a recorded value. Returns
     * the previous setting.
     */
    public static boolean keepOrder(boolean keeps) {
        boolean before = KEEPS_ORDER.get();
        KEEPS_ORDER.set(keeps);
        return before;
    }
}
