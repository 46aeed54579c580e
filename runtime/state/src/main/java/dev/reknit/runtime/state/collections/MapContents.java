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
 * Tracks the kinds of keys and values in a tracked map or set, and copies them as needed before they are returned. A
 * set counts as a map without values.
 *
 * <p><b>Hashes.</b> Changes can be undone one by one only while each key keeps the hash code that it was inserted with.
 * Once a key with a mutable hash code has been inserted, a scope copies the whole map on first access, and logs nothing
 * else.
 *
 * <p><b>Contents.</b> Once a key or value that cannot log its own changes has been inserted
 * ({@link CopyRules#isCopied}), each one is passed to the log before it is returned, and copied if necessary. Until
 * then, reading costs no more than in the JDK class.
 *
 * <p>Neither condition is ever reset. Any thread that may use the map may use this object.
 */
abstract class MapContents<K extends @Nullable Object, V extends @Nullable Object> {

    /**
     * The last class of a key that needed no special handling: a one-entry cache. {@code ownValues} is the same cache
     * for values.
     */
    private @Nullable Class<?> ownKeys;

    private @Nullable Class<?> ownValues;

    private boolean unstable;

    /** Whether the keys count as unstable in command-logged calls only; see {@link KeyTypes}. */
    private boolean unstableInCommands;

    private boolean foreignKeys;
    private boolean foreignValues;

    /** Whether returning a key or value needs any work. */
    private boolean guarded;

    MapContents() {}

    /** Creates the instance for a copy of the map. */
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

    /** Returns all values, in the order of {@link #keys}. */
    abstract @Nullable Object[] values();

    // ---- notifications outside scopes

    /** Returns whether a change must be logged or reported: a scope is open, or a keeper watches the map. */
    final boolean isHeard(@Nullable UndoLog log) {
        return log != null || owner().reknit$mark() < 0;
    }

    /**
     * Notifies the map's keeper that a key's mapping has changed outside a scope. Must be called after the change,
     * since the notification may trigger a checkpoint.
     */
    final void reportWrite(@Nullable Object key, @Nullable UndoLog log) {
        if (log == null && owner().reknit$mark() < 0) {
            Keeper.written(owner(), key);
        }
    }

    /** Like {@link #reportWrite}, for all keys. */
    final void reportAll(@Nullable UndoLog log) {
        if (log == null && owner().reknit$mark() < 0) {
            Keeper.written(owner());
        }
    }

    // ---- insertions

    /** Notes a key and a value before they are inserted. */
    final void note(@Nullable Object key, @Nullable Object value) {
        UndoLog.given(key, value);
        classifyKey(key);
        classifyValue(value);
    }

    final void noteKey(@Nullable Object key) {
        UndoLog.given(key);
        classifyKey(key);
    }

    private void classifyKey(@Nullable Object key) {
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

    /** Returns whether a key's hash code never changes. */
    boolean hasStableHash(Object key) {
        return CopyRules.isStable(key) || KeyTypes.hasIdentityHash(key);
    }

    final void noteValue(@Nullable Object key, @Nullable Object value) {
        UndoLog.mapped(key, value);
        classifyValue(value);
    }

    private void classifyValue(@Nullable Object value) {
        if (value != null && value.getClass() != ownValues) {
            if (CopyRules.isCopied(value)) {
                foreignValues = true;
                guarded = true;
            } else {
                ownValues = value.getClass();
            }
        }
    }

    /** Returns whether a key with a mutable hash code has been inserted. */
    final boolean isUnstable() {
        return unstable || (unstableInCommands && UndoLog.repeatable() != null);
    }

    /** Returns whether an untracked value has been inserted. */
    final boolean hasForeignValues() {
        return foreignValues;
    }

    // ---- changes through views

    /** Logs the entry for a key before the JDK class removes it, within a scope. */
    abstract void removing(@Nullable Object key, UndoLog log);

    /** Removes the element for a key from a JDK view, and returns whether it was present. */
    final boolean remove(@Nullable Object key, Collection<?> view, @Nullable Object element) {
        UndoLog log = UndoLog.current();
        if (log != null) {
            removing(key, log);
        }
        boolean removed = view.remove(element);
        if (removed) {
            reportWrite(key, log);
        }
        return removed;
    }

    /** Removes the element that a JDK iterator returned last. */
    void remove(@Nullable Object key, Iterator<?> iterator) {
        UndoLog log = UndoLog.current();
        if (log != null) {
            removing(key, log);
        }
        iterator.remove();
        reportWrite(key, log);
    }

    /** Sets the value of a JDK entry object. */
    final V set(Map.Entry<K, V> entry, V value) {
        noteValue(entry.getKey(), value);
        UndoLog log = UndoLog.current();
        if (log != null) {
            setting(entry, log);
        }
        V old = entry.setValue(value);
        reportWrite(entry.getKey(), log);
        return out(old);
    }

    /** Logs an entry object before its value is set. The entry may have been removed from the map. */
    abstract void setting(Map.Entry<K, V> entry, UndoLog log);

    // ---- reads

    /** Reports an unpredictable iteration order to a replayable call. Called before the map is iterated. */
    final void iterating() {
        WrittenValues call = UndoLog.repeatable();
        if (call != null && !hasSteadyOrder()) {
            call.metUnsteadyOrder();
        }
    }

    /** Returns whether the iteration order is steady, as defined by {@link IterationOrder}. */
    boolean hasSteadyOrder() {
        return true;
    }

    /** Copies or reports a key or value that is about to be returned, and returns it. */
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

    /** Copies or reports all keys before they are exposed. */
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

    /** Copies or reports all values before they are exposed. */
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

    /** Copies or reports all keys and values before they are exposed. */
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
