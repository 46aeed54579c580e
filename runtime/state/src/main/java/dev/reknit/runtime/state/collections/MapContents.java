package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.CopyRules;
import dev.reknit.runtime.state.Keeper;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.WrittenValues;
import java.util.Collection;
import java.util.Iterator;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a tracked map knows of its keys and values, or a set of its elements, which are keys without
 * values, and what it does about them before it hands them out.
 *
 * <p><b>Hashes.</b> One change after the other can be taken back only while keys have the hash that
 * they were put in with. Once a key was put in whose hash may change, the whole map is copied into
 * the log when a scope comes upon it, and nothing else is logged.
 *
 * <p><b>Contents.</b> Once a key or value was put in that cannot log its own changes ({@link
 * Kinds#isCopied}), each is shown to the log before it is handed out, which copies it if it must be.
 * Until then, reading costs nothing more than in the JDK class.
 *
 * <p>Both are remembered for good. Used by the threads that the map may be used by.
 */
abstract class MapContents<K extends @Nullable Object, V extends @Nullable Object> {

    /** The class of the key, or value, that was looked at last and needs no care. */
    private @Nullable Class<?> ownKeys;

    private @Nullable Class<?> ownValues;

    private boolean unstable;

    /** As {@link KeyTypes} explains. */
    private boolean unstableInCommands;

    private boolean foreignKeys;
    private boolean foreignValues;

    /** Whether something must be done before anything is handed out. */
    private boolean guarded;

    MapContents() {}

    /** Of a copy of the map. */
    MapContents(MapContents<K, V> from) {
        ownKeys = from.ownKeys;
        ownValues = from.ownValues;
        unstable = from.unstable;
        unstableInCommands = from.unstableInCommands;
        foreignKeys = from.foreignKeys;
        foreignValues = from.foreignValues;
        guarded = from.guarded;
    }

    /** The map or set. */
    abstract Marked owner();

    /** All keys. */
    abstract @Nullable Object[] keys();

    /** As many values, in the same order. */
    abstract @Nullable Object[] values();

    // ---- what is told outside of scopes

    /** Whether somebody wants to know of a change: the log of a scope, or else the keeper of the map. */
    final boolean isHeard(@Nullable UndoLog log) {
        return log != null || owner().reknit$mark() < 0;
    }

    /**
     * Tells the map's keeper that what there is for a key was changed, unless the log of a scope has it. Only after the change: a checkpoint may be taken
     * in the moment when it is told.
     */
    final void told(@Nullable Object key, @Nullable UndoLog log) {
        if (log == null && owner().reknit$mark() < 0) {
            Keeper.written(owner(), key);
        }
    }

    /** The same for all keys. */
    final void allTold(@Nullable UndoLog log) {
        if (log == null && owner().reknit$mark() < 0) {
            Keeper.written(owner());
        }
    }

    // ---- what is put in

    /** Before something is put in. */
    final void note(@Nullable Object key, @Nullable Object value) {
        UndoLog.given(key, value);
        lookAtKey(key);
        lookAtValue(value);
    }

    final void noteKey(@Nullable Object key) {
        UndoLog.given(key);
        lookAtKey(key);
    }

    private void lookAtKey(@Nullable Object key) {
        if (key != null && key.getClass() != ownKeys) {
            boolean stable = hasStableHash(key);
            boolean copied = CopyRules.isCopied(key);
            if (stable && !copied) {
                ownKeys = key.getClass();
            } else {
                boolean isValue = !stable && KeyTypes.isRecordOfValues(key);
                unstableInCommands |= isValue;
                unstable |= !stable && !isValue;
                foreignKeys |= copied && !isValue;
                guarded = true;
            }
        }
    }

    /** Whether a key has the same hash for ever. */
    boolean hasStableHash(Object key) {
        return CopyRules.isStable(key) || KeyTypes.hasIdentityHash(key);
    }

    final void noteValue(@Nullable Object key, @Nullable Object value) {
        UndoLog.mapped(key, value);
        lookAtValue(value);
    }

    private void lookAtValue(@Nullable Object value) {
        if (value != null && value.getClass() != ownValues) {
            if (CopyRules.isCopied(value)) {
                foreignValues = true;
                guarded = true;
            } else {
                ownValues = value.getClass();
            }
        }
    }

    /** Whether a key was put in whose hash may change. */
    final boolean isUnstable() {
        return unstable || (unstableInCommands && UndoLog.repeatable() != null);
    }

    /** Whether a value was put in that is copied before it is handed out. */
    final boolean hasForeignValues() {
        return foreignValues;
    }

    // ---- what views change

    /** Before the JDK class removes the entry for a key, in a scope. */
    abstract void removing(@Nullable Object key, UndoLog log);

    /** Removes an element of a view of the JDK's, which is the entry for a key; whether it was there. */
    final boolean remove(@Nullable Object key, Collection<?> view, @Nullable Object element) {
        UndoLog log = UndoLog.current();
        if (log != null) {
            removing(key, log);
        }
        boolean removed = view.remove(element);
        if (removed) {
            told(key, log);
        }
        return removed;
    }

    /** Removes what an iterator of the JDK's gave last. */
    void remove(@Nullable Object key, Iterator<?> iterator) {
        UndoLog log = UndoLog.current();
        if (log != null) {
            removing(key, log);
        }
        iterator.remove();
        told(key, log);
    }

    /** Sets the value of an entry object of the JDK's. */
    final V set(Map.Entry<K, V> entry, V value) {
        noteValue(entry.getKey(), value);
        UndoLog log = UndoLog.current();
        if (log != null) {
            setting(entry, log);
        }
        V old = entry.setValue(value);
        told(entry.getKey(), log);
        return out(old);
    }

    /** Before the value of an entry object is set, which may be in the map no more. */
    abstract void setting(Map.Entry<K, V> entry, UndoLog log);

    // ---- before something is handed out

    /** Before keys or values are handed out in the order of the map. */
    final void iterating() {
        WrittenValues call = UndoLog.repeatable();
        if (call != null && !hasSteadyOrder()) {
            call.metUnsteadyOrder();
        }
    }

    /** As {@link IterationOrder} has it. */
    boolean hasSteadyOrder() {
        return true;
    }

    /** What is to be handed out: a key or a value. */
    final <T extends @Nullable Object> T out(T object) {
        if (guarded) {
            UndoLog log = UndoLog.current();
            if (log != null) {
                reach(object, log);
                Keeper.reading(owner(), object);
            } else {
                Keeper.handingOut(owner(), object);
            }
        }
        return object;
    }

    private void reach(@Nullable Object object, UndoLog log) {
        if (isUnstable()) {
            copy(log);
        } else {
            UndoLog.reach(object, log);
        }
    }

    /** Before all keys are handed out. */
    final void reachKeys() {
        iterating();
        if (guarded) {
            UndoLog log = UndoLog.current();
            if (log != null) {
                reachKeys(log);
            } else if (foreignKeys) {
                Keeper.met(owner());
            }
        }
    }

    /** Before all values are handed out. */
    final void reachValues() {
        iterating();
        if (guarded) {
            UndoLog log = UndoLog.current();
            if (log != null) {
                reachValues(log);
            } else if (foreignValues) {
                Keeper.met(owner());
            }
        }
    }

    /** Before all keys and values are handed out. */
    final void reachAll() {
        iterating();
        if (guarded) {
            UndoLog log = UndoLog.current();
            if (log != null) {
                reachKeys(log);
                reachValues(log);
            } else {
                Keeper.met(owner());
            }
        }
    }

    private void reachKeys(UndoLog log) {
        if (isUnstable()) {
            copy(log);
        } else if (foreignKeys) {
            reach(keys(), log);
            Keeper.reading(owner());
        }
    }

    private void reachValues(UndoLog log) {
        if (isUnstable()) {
            copy(log);
        } else if (foreignValues) {
            reach(values(), log);
            Keeper.reading(owner());
        }
    }

    private static void reach(@Nullable Object[] all, UndoLog log) {
        for (Object each : all) {
            UndoLog.reach(each, log);
        }
    }

    /** Copies the map, with all keys and values. */
    final void copy(UndoLog log) {
        log.copy(owner());
    }
}
