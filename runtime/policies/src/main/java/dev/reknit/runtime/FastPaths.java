package dev.reknit.runtime;

import dev.reknit.runtime.repeat.AttemptMark;
import dev.reknit.runtime.time.SystemTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;

/**
 * Controls when gates may skip looking up the environment and the receiver's {@code PolicyChain}. A
 * gate caches the result in plain fields, and this class clears those fields whenever the result may be stale. While
 * any thread is bound to an environment, no gate caches anything. Nor does it while {@link SystemTime} is paused after
 * a shutdown, because the lookup of the next call must end the pause.
 *
 * <p>A {@link Gate} is the interceptor of one method. It is <i>quiet</i> if its calls need no chain at all unless they
 * fail. Threads are <i>bound</i> to an environment other than the system's mostly by tests.
 */
final class FastPaths {
    private static final Set<Gate> GATES = Collections.newSetFromMap(new WeakHashMap<>());

    /** The number of open bindings of environments, in all threads. */
    private static int bindings;

    /** Whether meters, listeners or tracers need to see successful calls. If so, no gate may be quiet. */
    private static boolean observesSuccesses;

    private FastPaths() {}

    static synchronized Gate register(Gate gate) {
        GATES.add(gate);
        return gate;
    }

    /** Makes a gate without settings quiet, unless an environment is bound or successful calls must be seen. */
    static synchronized void makeQuiet(Gate gate) {
        if (bindings == 0 && !observesSuccesses && !SystemTime.isPaused()) {
            gate.makeQuietIfUnconfigured();
        }
    }

    /**
     * Lets a gate cache a policy chain of the system environment, unless an environment is bound, or the chain no
     * longer counts, publishes and marks calls as the environment requires.
     */
    static synchronized void cacheChain(Gate gate, ChainCache source, PolicyChain chain) {
        if (bindings == 0 && chain.isAsWanted() && !SystemTime.isPaused()) {
            gate.cacheChain(source, chain);
        }
    }

    /** Disables the fast paths, because a thread has bound an environment. */
    static synchronized void bindingOpened() {
        if (bindings++ == 0) {
            GATES.forEach(Gate::clearCache);
        }
    }

    /** Undoes {@link #bindingOpened}. Each gate caches its policy chain again at its next call. */
    static synchronized void bindingClosed() {
        bindings--;
    }

    /** Clears the cache of one gate. */
    static synchronized void clearCache(Gate gate) {
        gate.clearCache();
    }

    /** Clears the caches of all gates. */
    static synchronized void clearAllCaches() {
        GATES.forEach(Gate::clearCache);
    }

    /** Records whether meters, listeners or tracers of the system environment need to see successful calls. */
    static synchronized void setCounting(boolean on) {
        observesSuccesses = on;
        GATES.forEach(Gate::clearCache);
    }

    /**
     * Enables {@link AttemptMark}s: from now on, every call that may be repeated tracks the non-idempotent calls within
     * it.
     */
    static synchronized void useMarks() {
        if (!AttemptMark.isUsed()) {
            AttemptMark.use();
            GATES.forEach(Gate::clearCache);
        }
    }

    /**
     * Counts a rollback conflict, and returns its number. From the first one on, every call that may be repeated has a
     * mark, which distinguishes the calls that enclose a conflict from later ones.
     */
    static synchronized long countConflict() {
        AttemptMark.use();
        long number = AttemptMark.countConflict();
        if (number == 1) {
            clearAllCaches();
        }
        return number;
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
