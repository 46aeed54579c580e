package dev.reknit.runtime;

import dev.reknit.runtime.repeat.AttemptMark;
import dev.reknit.runtime.time.SystemTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;

/**
 * Controls when gates may skip looking up the environment and the receiver's {@code Way}, its resolved policy chain. A
 * gate caches the result in plain fields, and this class clears those fields whenever the result may be stale. While
 * any thread is bound to an environment, no gate caches anything.
 */
final class FastPaths {
    private static final Set<Gate> GATES = Collections.newSetFromMap(new WeakHashMap<>());

    /** The number of calls of {@link #close} that have not been undone. */
    private static int closed;

    /** Whether successful calls are counted. If so, no gate may take the quiet fast path, which skips the counting. */
    private static boolean counting;

    private FastPaths() {}

    static synchronized Gate register(Gate gate) {
        GATES.add(gate);
        return gate;
    }

    /** Enables the quiet fast path of a gate without settings, unless an environment is bound or calls are counted. */
    static synchronized void open(Gate gate) {
        if (closed == 0 && !counting && !SystemTime.isPaused()) {
            gate.open();
        }
    }

    /** Lets a gate cache a way of the system environment, unless an environment is bound or the way is outdated. */
    static synchronized void keep(Gate gate, WayCache of, Way way) {
        if (closed == 0 && way.isAsWanted() && !SystemTime.isPaused()) {
            gate.keep(of, way);
        }
    }

    /** Disables the fast paths, because a thread has bound an environment. */
    static synchronized void close() {
        if (closed++ == 0) {
            GATES.forEach(Gate::forget);
        }
    }

    /** Undoes {@link #close}. Each gate caches its way again at its next call. */
    static synchronized void reopen() {
        closed--;
    }

    /** Clears the cache of one gate. */
    static synchronized void forget(Gate gate) {
        gate.forget();
    }

    /** Clears the caches of all gates. */
    static synchronized void forgetAll() {
        GATES.forEach(Gate::forget);
    }

    /** Switches the counting of calls in the system environment on or off. */
    static synchronized void count(boolean on) {
        counting = on;
        GATES.forEach(Gate::forget);
    }

    /**
     * Enables {@link AttemptMark}s: from now on, every call that may be repeated tracks the non-idempotent calls within
     * it.
     */
    static synchronized void useMarks() {
        if (!AttemptMark.isUsed()) {
            AttemptMark.use();
            GATES.forEach(Gate::forget);
        }
    }

    /** Drops the gates of a class loader, so that a change of the configuration does not recreate their state. */
    static synchronized void unregister(ClassLoader loader) {
        GATES.removeIf(each -> each.target().site().owner().getClassLoader() == loader);
    }

    /** Drops one gate, so that a change of the configuration does not recreate its state. */
    static synchronized void unregister(Gate gate) {
        GATES.remove(gate);
    }

    /** Returns a snapshot of all gates. */
    static synchronized List<Gate> gates() {
        return new ArrayList<>(GATES);
    }
}
