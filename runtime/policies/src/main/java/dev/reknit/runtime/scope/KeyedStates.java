package dev.reknit.runtime.scope;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds the state of a limit for each key. Only idle state is dropped, and idle state is equivalent to new state, so a
 * flood of keys never resets the limit of another key. A cache that evicts by size or age could not guarantee this.
 *
 * <p>A lookup is one read of a concurrent map. Adding a key takes this object's lock, and sweeps whenever the map has
 * doubled in size. This takes amortized O(1) time, and needs no timer or thread. The map holds at most twice the keys
 * that were in use at the last sweep, or {@value #MIN_SWEEP}. Thread-safe.
 *
 * @param <S> the state of one key
 */
public abstract class KeyedStates<S> {
    private static final int MIN_SWEEP = 1024;

    private volatile ConcurrentHashMap<Object, S> states = new ConcurrentHashMap<>();

    /**
     * All entries, kept in addition to the map, because a key that the application has modified can no longer be found
     * or removed there.
     */
    @GuardedBy("this")
    private List<Entry<S>> entries = new ArrayList<>();

    @GuardedBy("this")
    private int sweepAt = MIN_SWEEP;

    private record Entry<S>(Object key, int hash, S state) {}

    /** Creates the state of a new key. Called with this object's lock. */
    protected abstract S create(Object key);

    /**
     * Retires a state if it is idle, and returns whether it did. A thread that has just looked the state up must be
     * able to detect that it is retired, and then call {@link #add}.
     */
    @GuardedBy("this")
    protected abstract boolean retire(S state);

    /** Returns the state of a key, which may be retired, or null. */
    protected final @Nullable S find(Object key) {
        return states.get(key);
    }

    /** Returns the current state of a key, and creates it if there is none. */
    protected final synchronized S add(Object key) {
        S state = states.get(key);
        if (state == null) {
            if (entries.size() >= sweepAt) {
                sweep();
            }
            state = create(key);
            entries.add(new Entry<>(key, key.hashCode(), state));
            states.put(key, state);
        }
        return state;
    }

    /** Drops all idle states. */
    protected final synchronized void sweep() {
        List<Entry<S>> kept = new ArrayList<>();
        ConcurrentHashMap<Object, S> next = new ConcurrentHashMap<>();
        for (Entry<S> each : entries) {
            if (!retire(each.state)) {
                kept.add(each);
                if (each.key.hashCode() == each.hash) {
                    next.put(each.key, each.state);
                }
            }
        }
        entries = kept;
        states = next;
        sweepAt = Math.max(MIN_SWEEP, 2 * kept.size());
    }

    /** Returns the number of keys that have a state. */
    public final synchronized int size() {
        return entries.size();
    }

    /** Passes each key and its state to an action. */
    protected final synchronized void forEach(BiConsumer<Object, S> action) {
        entries.forEach(each -> action.accept(each.key, each.state));
    }

    /** Returns a snapshot of the states. */
    protected final synchronized List<S> all() {
        return entries.stream().map(Entry::state).toList();
    }
}
