package dev.reknit.runtime.internal;

import java.lang.ref.WeakReference;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets the runtime be garbage collected with the application that contains it, such as a WAR. The threads and classes
 * of the server must then hold no object of the runtime. See also {@link ClassCache}.
 */
public final class Unloading {
    private static final @Nullable ClassLoader LOADER = Unloading.class.getClassLoader();

    /** False if the runtime lives as long as the JVM: on the class path, on the module path, or in the agent. */
    public static final boolean IS_POSSIBLE = LOADER != null && LOADER != ClassLoader.getSystemClassLoader();

    private Unloading() {}

    /** Returns whether a class was loaded by an ancestor of the runtime's class loader. */
    static boolean outlivesRuntime(Class<?> type) {
        ClassLoader loader = type.getClassLoader();
        ClassLoader each = LOADER;
        while (each != null && each != loader) {
            each = each.getParent();
        }
        return each == loader && loader != LOADER;
    }

    /** Returns a thread-local variable for a value that stays set between calls, and is initially null. */
    public static <T extends @Nullable Object> ThreadLocal<T> threadLocal() {
        return IS_POSSIBLE ? WeakLocal.of(null) : new ThreadLocal<>();
    }

    /** Like {@link #threadLocal()}, with an initial value that is not null. */
    public static <T> ThreadLocal<T> threadLocal(Supplier<T> initial) {
        return IS_POSSIBLE ? WeakLocal.of(initial) : ThreadLocal.withInitial(initial);
    }

    /**
     * A variable whose values live as long as both the thread and the variable. The thread has only a weak reference to
     * the cell with its value. The variable holds the cell for as long as the thread holds that reference.
     */
    @SuppressWarnings("unchecked") // A cell holds only values that were passed to set.
    private static final class WeakLocal<T extends @Nullable Object> extends ThreadLocal<T> {
        private final ThreadLocal<@Nullable Object> ofThread = new ThreadLocal<>();
        private final Map<Object, Object> cells = Collections.synchronizedMap(new WeakHashMap<>());
        private final @Nullable Supplier<T> initial;

        private WeakLocal(@Nullable Supplier<T> initial) {
            this.initial = initial;
        }

        /** Hides the class from the verifier, which would otherwise load it in every application. */
        static <T extends @Nullable Object> ThreadLocal<T> of(@Nullable Supplier<T> initial) {
            return new WeakLocal<>(initial);
        }

        @Override
        public @Nullable T get() {
            @Nullable Object[] cell = cell();
            T value = cell == null ? null : (T) cell[0];
            if (value == null && initial != null) {
                value = initial.get();
                set(value);
            }
            return value;
        }

        @Override
        public void set(@Nullable T value) {
            @Nullable Object[] cell = cell();
            if (cell != null) {
                cell[0] = value;
            } else if (value != null) {
                ofThread.set(hold(new Object[] {value}));
            }
        }

        @Override
        public void remove() {
            set(null);
        }

        private Object hold(Object[] cell) {
            // A virtual thread ends with its task, and a map of millions of them would only burden the collector.
            if (Thread.currentThread().getClass().getName().equals("java.lang.VirtualThread")) {
                return cell;
            }
            Object reference = new WeakReference<>(cell);
            cells.put(reference, cell);
            return reference;
        }

        private @Nullable Object @Nullable [] cell() {
            Object held = ofThread.get();
            return (Object[]) (held instanceof WeakReference<?> reference ? reference.get() : held);
        }
    }
}
