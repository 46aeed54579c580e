package dev.reknit.runtime.internal;

import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * A container that owns the application's lifecycle, such as a Spring context. Retries stop when it begins to close,
 * and {@link ExitHook}s wait until it has closed. Thread-safe.
 *
 * <p>An instance stands for one container, which reports {@link #open}, {@link #closing} and {@link #closed} in this
 * order. The objects that it {@linkplain #manage manages} are its <i>components</i>. The static methods answer for all
 * containers of the process.
 */
public final class Host {
    /** The containers that have not closed yet, including those that are closing. */
    private static final List<Host> OPEN = new CopyOnWriteArrayList<>();

    private static final Map<Component, Host> OWNERS = new ConcurrentHashMap<>();

    /** The parts of durable objects. They are treated as state even if a container also manages them. */
    private static final Set<Component> STATE = ConcurrentHashMap.newKeySet();

    /**
     * The class names of all components. Checking these names first avoids allocating a lookup key for objects of other
     * classes.
     */
    private static final Set<String> TYPES = ConcurrentHashMap.newKeySet();

    private static final ReferenceQueue<Object> COLLECTED = new ReferenceQueue<>();
    private static final Set<Runnable> LISTENERS = ConcurrentHashMap.newKeySet();
    private static volatile Object generation = new Object();

    private static volatile boolean areSettingsWithdrawn;

    /** Whether this container is closing or closed. */
    private volatile boolean stopped;

    private volatile @Nullable Thread closingThread;

    private Host() {}

    /** Registers a container until it is {@link #closed()}. */
    public static Host open() {
        Host host = new Host();
        OPEN.add(host);
        return host;
    }

    /** Notes whether the last container has withdrawn its settings, and no other has supplied any since. */
    public static void setSettingsWithdrawn(boolean withdrawn) {
        areSettingsWithdrawn = withdrawn;
    }

    public static boolean areSettingsWithdrawn() {
        return areSettingsWithdrawn;
    }

    /** Reports that the current thread begins to close the container. */
    public void closing() {
        closingThread = Thread.currentThread();
        stopped = true;
        LISTENERS.forEach(Runnable::run);
    }

    /** Reports that the container has closed, or has failed to start. */
    public void closed() {
        synchronized (Host.class) {
            stopped = true;
            if (OPEN.equals(List.of(this))) {
                generation = new Object();
            }
            OPEN.remove(this);
            closingThread = null;
        }
        LISTENERS.forEach(Runnable::run);
    }

    // ---- components

    /** Records that the container manages an object. The object is referenced only weakly. */
    public void manage(Object component) {
        removeCollected();
        if (!component.getClass().getName().startsWith("java.")) {
            TYPES.add(component.getClass().getName());
        }
        OWNERS.put(new Component(component, COLLECTED), this);
    }

    /**
     * Records that an object is part of a durable object, and is therefore not a {@linkplain #isComponent component}.
     */
    public static void keepAsState(Object part) {
        removeCollected();
        STATE.add(new Component(part, COLLECTED));
    }

    private static void removeCollected() {
        for (Object each = COLLECTED.poll(); each != null; each = COLLECTED.poll()) {
            OWNERS.remove(each);
            STATE.remove(each);
        }
    }

    /** Returns whether an object is a container's singleton or proxy. Objects of the JDK's classes count as data. */
    public static boolean isComponent(@Nullable Object object) {
        if (object == null || OWNERS.isEmpty()) {
            return false;
        }
        Class<?> type = object.getClass();
        return object instanceof Proxy
                || type.getName().contains("$$SpringCGLIB$$")
                || (TYPES.contains(type.getName()) && isManagedOnly(new Component(object, null)));
    }

    private static boolean isManagedOnly(Component key) {
        return OWNERS.containsKey(key) && !STATE.contains(key);
    }

    // ---- the state of all containers

    /** Returns a token that changes whenever the last container has closed. */
    public static Object generation() {
        return generation;
    }

    /**
     * Returns whether the container of a call is closing or closed.
     *
     * @param target the object that was called; if no container manages it, the call belongs to all of them
     * @param begun the {@link #generation()} in which the call began
     */
    public static boolean hasStopped(@Nullable Object target, Object begun) {
        Host owner = target == null || OWNERS.isEmpty() ? null : OWNERS.get(new Component(target, null));
        if (owner != null) {
            return owner.stopped;
        }
        boolean areAllClosing = !OPEN.isEmpty() && OPEN.stream().allMatch(each -> each.stopped);
        return areAllClosing || begun != generation;
    }

    /** Returns whether the current thread is closing a container, and so runs its destruction callbacks. */
    public static boolean isClosingThread() {
        return OPEN.stream().anyMatch(each -> each.closingThread == Thread.currentThread());
    }

    /** Runs a listener whenever {@link #hasStopped} may have changed. */
    public static void addListener(Runnable listener) {
        LISTENERS.add(listener);
    }

    /** Removes a listener, and returns whether it was registered. */
    public static boolean removeListener(Runnable listener) {
        return LISTENERS.remove(listener);
    }

    /** Returns whether there is a container that has not closed yet. */
    public static boolean isAnyOpen() {
        return !OPEN.isEmpty();
    }

    /**
     * Returns whether a thread is closing a container and is able to finish. A thread that is inside
     * {@code System.exit} cannot finish.
     */
    static boolean isAnyClosing() {
        for (Host each : OPEN) {
            Thread thread = each.closingThread;
            if (thread != null && thread.isAlive() && !isInSystemExit(thread)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isInSystemExit(Thread thread) {
        return List.of(thread.getStackTrace()).stream()
                .anyMatch(frame -> frame.getClassName().equals("java.lang.Shutdown"));
    }

    /** A weak key that compares by identity. */
    private static final class Component extends WeakReference<Object> {
        private final int hash;

        Component(Object object, @Nullable ReferenceQueue<Object> queue) {
            super(object, queue);
            hash = System.identityHashCode(object);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            Object object = get();
            return other == this || (object != null && other instanceof Component that && that.refersTo(object));
        }

        @Override
        public int hashCode() {
            return hash;
        }
    }
}
