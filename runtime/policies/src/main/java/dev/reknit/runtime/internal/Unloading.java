package dev.reknit.runtime.internal;

import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets the runtime be garbage collected with the web application that contains it. The threads and classes
 * of the server must then hold no object of the runtime. See also {@link ClassCache}.
 */
public final class Unloading {
    private static final @Nullable ClassLoader LOADER = Unloading.class.getClassLoader();

    /**
     * Whether the runtime was loaded from where the Servlet specification puts the jars of a web application. A class
     * loader of its own is not enough: that of an executable jar lives as long as the JVM.
     */
    public static final boolean IS_POSSIBLE = LOADER != null
            && LOADER != ClassLoader.getSystemClassLoader()
            && String.valueOf(Unloading.class.getResource("Unloading.class")).contains("/WEB-INF/lib/");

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
     * Called with true when the application stops: all threads then refer only weakly to their values. After false, new
     * threads hold their values strongly again.
     */
    public static void setStopped(boolean stopped) {
        WeakLocal.setStopped(stopped);
    }

    /**
     * A thread has a link to the cell with its value. While the application runs, the link is strong, so the value is
     * freed when the thread ends. When the application stops, the link becomes weak, and this class holds the cell for
     * the calls that are still running. Links and cells have types of the JDK, so that they do not retain the runtime.
     */
    @SuppressWarnings("unchecked") // A cell holds only values that were passed to set.
    private static final class WeakLocal<T extends @Nullable Object> extends ThreadLocal<T> {
        /**
         * All links. A link refers to its cell, an array of one element, directly or through a {@link WeakReference}.
         * For a weak link, the value in this map is the cell, which it keeps alive; for a strong link, it is null. The
         * class's monitor guards both static fields.
         */
        private static final Map<AtomicReference<Object>, @Nullable Object> CELLS_BY_LINK = new WeakHashMap<>();

        private static boolean stopped;

        private final ThreadLocal<@Nullable AtomicReference<Object>> ofThread = new ThreadLocal<>();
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
                AtomicReference<Object> link = new AtomicReference<>(new Object[] {value});
                // A virtual thread ends with its task, and a map of millions of them would only burden the collector.
                if (!Thread.currentThread().getClass().getName().equals("java.lang.VirtualThread")) {
                    register(link);
                }
                ofThread.set(link);
            }
        }

        @Override
        public void remove() {
            set(null);
        }

        private static synchronized void register(AtomicReference<Object> link) {
            CELLS_BY_LINK.put(link, stopped ? weaken(link) : null);
        }

        static synchronized void setStopped(boolean isStopped) {
            stopped = isStopped;
            if (isStopped) {
                for (var each : CELLS_BY_LINK.entrySet()) {
                    if (each.getValue() == null) {
                        each.setValue(weaken(each.getKey()));
                    }
                }
            }
        }

        /** Makes a strong link weak, and returns its cell. */
        private static @Nullable Object weaken(AtomicReference<Object> link) {
            return link.getAndSet(new WeakReference<>(link.get()));
        }

        private @Nullable Object @Nullable [] cell() {
            AtomicReference<Object> link = ofThread.get();
            Object cellOrReference = link == null ? null : link.get();
            return (Object[])
                    (cellOrReference instanceof WeakReference<?> reference ? reference.get() : cellOrReference);
        }
    }
}
