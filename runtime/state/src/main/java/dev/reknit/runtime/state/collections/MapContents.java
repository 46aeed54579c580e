package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.ChangeTracker;
import dev.reknit.runtime.state.CopyRules;
import dev.reknit.runtime.state.KeyPlace;
import dev.reknit.runtime.state.KeyedTable;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.NewObjects;
import dev.reknit.runtime.state.ScopeSlot;
import dev.reknit.runtime.state.StateReach;
import dev.reknit.runtime.state.TableLog;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.WrittenValues;
import java.util.Collection;
import java.util.Iterator;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the kinds of keys and values in a tracked map or set, and copies them as needed before they are returned. It
 * also notifies the tracker of writes outside of scopes. A set counts as a map without values.
 *
 * <p><b>Hashes.</b> Changes can be undone one by one only while each key keeps the hash code that it was inserted with.
 * If the first key is <i>unstable</i>, so that its hash code may change, a {@link KeyedTable} logs the changes. If only
 * a later key is, a scope copies the whole map on first access, and logs nothing else.
 *
 * <p><b>Contents.</b> Once a key or value that cannot log its own changes has been inserted
 * ({@link CopyRules#isCopied}), each such object is copied for a rollback before it is returned, or reported to the
 * tracker if no scope is open.
 *
 * <p>Neither condition is ever reset. Any thread that may use the map may use this object.
 *
 * <p>A map calls {@link #noteEntry}, {@link #noteKey} or {@link #noteValue} for whatever it stores, which sets the
 * flags for these conditions. The {@code trackReturned} methods test them on each read. A change within a scope is
 * logged beforehand, which is not done here; one outside of scopes is passed to {@link #reportWrite} afterwards. A
 * {@code log} parameter is null outside of scopes.
 *
 * <p>The tracker belongs to the durable object that contains the map. A <i>replayable</i> call is a
 * journaled call that recovery runs again; {@link UndoLog#replayableWrites} returns null outside such a call.
 */
abstract class MapContents<K extends @Nullable Object, V extends @Nullable Object> extends WriteTurn {

    /**
     * The last class of a key that needed no special handling: a one-entry cache. The next field is the same cache
     * for values.
     */
    private @Nullable Class<?> lastPlainKeyClass;

    private @Nullable Class<?> lastPlainValueClass;

    /** Whether a key whose hash code may change has been inserted. */
    private boolean unstable;

    /**
     * Whether a key has been inserted that counts as unstable only in a replayable call: a record of immutable values
     * that {@link #hasStableHash} rejects. Its hash code never changes, but earlier releases copied the whole map for
     * it, and a replay must produce the undo entries whose hash they stored.
     */
    private boolean unstableIfReplayable;

    /** Whether a key has been inserted that cannot log its own changes. */
    private boolean untrackedKeys;
    /** Whether such a value has been inserted. */
    private boolean untrackedValues;

    /** Whether any of the four flags above is set, so that a read of a plain map tests only one field. */
    private boolean tracksReturned;

    /** Whether any key has been inserted. */
    private boolean hasHadKeys;

    /** Null unless the first key was unstable and tracked. */
    @Nullable
    KeyedTable mutableKeys;

    MapContents() {}

    /** Creates the instance for a copy of the map. */
    MapContents(MapContents<K, V> from) {
        lastPlainKeyClass = from.lastPlainKeyClass;
        lastPlainValueClass = from.lastPlainValueClass;
        unstable = from.unstable;
        unstableIfReplayable = from.unstableIfReplayable;
        untrackedKeys = from.untrackedKeys;
        untrackedValues = from.untrackedValues;
        tracksReturned = from.tracksReturned;
        hasHadKeys = from.hasHadKeys;
    }

    /** The map or set. */
    abstract Marked collection();

    /** Returns a value for {@link #mutableKeys}; null if this kind of map has none. */
    @Nullable
    KeyedTable newMutableKeys() {
        return null;
    }

    /** All keys. */
    abstract @Nullable Object[] keys();

    /** Returns all values, in the order of {@link #keys}. */
    abstract @Nullable Object[] values();

    // ---- notifications outside scopes

    /** Returns whether a change must be logged or reported: a scope is open, or a change tracker watches the map. */
    final boolean mustLogOrReport(@Nullable UndoLog log) {
        return log != null || collection().reknit$mark() < 0;
    }

    /**
     * Notifies the map's change tracker that a key's mapping has changed outside a scope. Must be called after the
     * change, since the notification may trigger a checkpoint.
     */
    final void reportWrite(@Nullable Object key, @Nullable UndoLog log) {
        noteOutcome(key, log);
        noteWriter(collection(), log);
        if (log == null && collection().reknit$mark() < 0) { // A negative mark means watched.
            ChangeTracker.written(collection(), key);
        }
    }

    /** Called after an operation for which a key was saved, also if it has changed nothing. */
    final void noteOutcome(@Nullable Object key, @Nullable UndoLog log) {
        if (mutableKeys != null && log != null) {
            TableLog.changed(mutableKeys, key, KeyPlace.NONE, log);
        }
    }

    /** Like {@link #reportWrite}, for all keys. */
    final void reportBulkWrite(@Nullable UndoLog log) {
        noteWriter(collection(), log);
        if (log == null && collection().reknit$mark() < 0) { // A negative mark means watched.
            ChangeTracker.written(collection());
        }
    }

    // ---- insertions

    /** Notes a key and a value before they are inserted. */
    final void noteEntry(@Nullable Object key, @Nullable Object value) {
        noteKey(key);
        noteValue(key, value);
    }

    final void noteKey(@Nullable Object key) {
        UndoLog.hashAdded(collection(), key); // Recorded if recovery will replay the running call.
        classifyKey(key);
    }

    private void classifyKey(@Nullable Object key) {
        if (key != null && key.getClass() != lastPlainKeyClass) {
            boolean stable = hasStableHash(key);
            boolean untracked = CopyRules.isCopied(key);
            if (!untracked && CopyRules.needsCopy(key)) {
                untrackedKeys = true;
                tracksReturned = true;
            }
            if (stable && !untracked) {
                lastPlainKeyClass = key.getClass();
            } else {
                // A record of values cannot change, so it sets neither of the two ordinary flags for keys.
                boolean isValueRecord = !stable && CopyRules.isRecordOfValues(key);
                unstableIfReplayable |= isValueRecord;
                unstable |= !stable && !isValueRecord;
                untrackedKeys |= untracked && !isValueRecord;
                tracksReturned = true;
                if (unstable && !untracked && !hasHadKeys && (!untrackedValues || isOfLibrary())) {
                    mutableKeys = newMutableKeys();
                } else if (untracked && mutableKeys != null) {
                    TableLog.note(mutableKeys, key);
                }
                if (mutableKeys != null) {
                    mutableKeys.noteKey(key);
                }
            }
        }
        if (!hasHadKeys) {
            hasHadKeys = true;
        }
    }

    /** Returns whether a key's hash code never changes. */
    boolean hasStableHash(Object key) {
        return CopyRules.isStable(key) || KeyTypes.hasIdentityHash(key);
    }

    final void noteValue(@Nullable Object key, @Nullable Object value) {
        UndoLog.hashMapped(collection(), key, value); // Recorded if recovery will replay the running call.
        classifyValue(value);
    }

    private void classifyValue(@Nullable Object value) {
        if (value != null && value.getClass() != lastPlainValueClass) {
            if (CopyRules.needsCopy(value)) {
                untrackedValues = true;
                tracksReturned = true;
                if (mutableKeys != null && !isOfLibrary()) {
                    TableLog.note(mutableKeys, value);
                }
            } else {
                lastPlainValueClass = value.getClass();
            }
        }
    }

    /** Returns whether a woven library has created the map. It then copies each untracked value when that is read. */
    final boolean isOfLibrary() {
        return CopyRules.isOfWovenLibrary(collection());
    }

    /** Returns whether the running call must copy the whole map before it reads from it. */
    private boolean isCopiedOnRead(UndoLog log) {
        return (mutableKeys == null || !TableLog.logsKeys(mutableKeys, log)) && hasUnstableKeys();
    }

    /** Returns whether the running call cannot rely on the hash codes of the keys. */
    final boolean hasUnstableKeys() {
        return (unstable && NewObjects.logs(collection()))
                || (unstableIfReplayable && UndoLog.replayableWrites() != null);
    }

    /** Returns whether an untracked value has been inserted. */
    final boolean hasUntrackedValues() {
        return untrackedValues;
    }

    // ---- changes through views

    /** Logs the entry for a key before the JDK class removes it, within a scope. */
    abstract void saveBeforeRemoval(@Nullable Object key, UndoLog log);

    /** Removes the element for a key from a JDK view, and returns whether it was present. */
    final boolean remove(@Nullable Object key, Collection<?> view, @Nullable Object element) {
        UndoLog log = UndoLog.current(collection());
        if (log != null) {
            saveBeforeRemoval(key, log);
        }
        boolean removed = view.remove(element);
        if (removed) {
            reportWrite(key, log);
        } else {
            noteOutcome(key, log);
        }
        return removed;
    }

    /** Removes the element that a JDK iterator returned last. */
    void remove(@Nullable Object key, Iterator<?> iterator) {
        UndoLog log = UndoLog.current(collection());
        if (log != null && mutableKeys != null && hasUnstableKeys()) {
            TableLog.saveStored(mutableKeys, key, KeyPlace.NONE, log); // A map is copied, since the value is unknown.
        } else if (log != null) {
            saveBeforeRemoval(key, log);
        }
        iterator.remove();
        reportWrite(key, log);
    }

    /** Sets the value of a JDK entry object. */
    final V set(Map.Entry<K, V> entry, V value) {
        noteValue(entry.getKey(), value);
        UndoLog log = UndoLog.current(collection());
        if (log != null) {
            saveBeforeSetValue(entry, log);
        }
        V old = entry.setValue(value);
        reportWrite(entry.getKey(), log);
        return trackReturned(old);
    }

    /** Logs an entry object before its value is set. The entry may have been removed from the map. */
    abstract void saveBeforeSetValue(Map.Entry<K, V> entry, UndoLog log);

    // ---- reads

    /** The read barrier, for the iterators and views of the collection. */
    final void beforeRead() {
        if (ScopeSlot.mayBeInAtomicCall()) {
            ScopeSlot.beforeRead(collection());
        }
    }

    /** Reports an unpredictable iteration order to a replayable call. Called before the map is iterated. */
    final void reportIfOrderUnsteady() {
        WrittenValues call = UndoLog.replayableWrites(); // Null unless recovery will replay the running call.
        if (call != null && !hasSteadyOrder()) {
            call.metUnsteadyOrder();
        }
    }

    /** Returns whether the iteration order is steady, as defined by {@link IterationOrder}. */
    boolean hasSteadyOrder() {
        return true;
    }

    /** Copies or reports a key or value that is about to be returned, and returns it. */
    final <T extends @Nullable Object> T trackReturned(T object) {
        if (tracksReturned) {
            UndoLog log = UndoLog.current();
            if (log != null) {
                copyForRollback(object, log);
                ChangeTracker.reading(
                        collection(), object); // Notifies the change tracker if no open call is on its durable object.
            } else {
                ChangeTracker.handingOut(
                        collection(), object); // Notifies the change tracker if the object is untracked.
            }
        } else {
            StateReach.read(collection(), object);
        }
        return object;
    }

    /** The caller may change an unstable key that it has read, so even a read may copy a map with such keys. */
    private void copyForRollback(@Nullable Object object, UndoLog log) {
        if (isCopiedOnRead(log)) {
            copyWholeMap(log);
            StateReach.read(collection(), object, log);
            reportRead(object, log);
        } else {
            UndoLog.copyRead(collection(), object, log); // Copies it for a rollback, if it is untracked.
        }
    }

    /**
     * Notes that the call has obtained an object that was copied with the whole map. If the reader is code without
     * barriers, a rollback would otherwise take its changes of the object for those of another thread.
     */
    final void reportRead(@Nullable Object object, UndoLog log) {
        if (object != null && log.scopes().innermost().hasCopied(object)) {
            UndoLog.copyRead(collection(), object, log);
        }
    }

    private void reportEachRead(@Nullable Object[] all, UndoLog log) {
        for (Object each : all) {
            reportRead(each, log);
        }
    }

    /** Copies or reports all keys before they are exposed. */
    final void trackReturnedKeys() {
        beforeRead();
        reportIfOrderUnsteady();
        if (tracksReturned) {
            UndoLog log = UndoLog.current();
            if (log != null) {
                trackKeysInScope(log);
            } else if (untrackedKeys) {
                ChangeTracker.met(
                        collection()); // Notifies the change tracker that any untracked object in here may now be
                // changed.
            }
        }
    }

    /** Copies or reports all values before they are exposed. */
    final void trackReturnedValues() {
        beforeRead();
        reportIfOrderUnsteady();
        if (tracksReturned) {
            UndoLog log = UndoLog.current();
            if (log != null) {
                trackValuesInScope(log);
            } else if (untrackedValues) {
                ChangeTracker.met(collection());
            }
        }
    }

    /** Copies or reports all keys and values before they are exposed. */
    final void trackReturnedEntries() {
        beforeRead();
        reportIfOrderUnsteady();
        if (tracksReturned) {
            UndoLog log = UndoLog.current();
            if (log != null) {
                trackKeysInScope(log);
                trackValuesInScope(log);
            } else {
                ChangeTracker.met(collection());
            }
        }
    }

    private void trackKeysInScope(UndoLog log) {
        if (isCopiedOnRead(log)) {
            copyWholeMap(log);
            if (untrackedKeys) {
                reportEachRead(keys(), log);
            }
        } else if (untrackedKeys) {
            copyEachForRollback(keys(), log);
            ChangeTracker.reading(
                    collection()); // Notifies the change tracker if no open call is on its durable object.
        }
    }

    private void trackValuesInScope(UndoLog log) {
        if (isCopiedOnRead(log)) {
            copyWholeMap(log);
            if (untrackedValues) {
                reportEachRead(values(), log);
            }
        } else if (untrackedValues) {
            copyEachForRollback(values(), log);
            ChangeTracker.reading(
                    collection()); // Notifies the change tracker if no open call is on its durable object.
        }
    }

    private void copyEachForRollback(@Nullable Object[] all, UndoLog log) {
        for (Object each : all) {
            UndoLog.copyRead(collection(), each, log);
        }
    }

    /** Copies the map, with all keys and values. */
    final void copyWholeMap(UndoLog log) {
        if (mutableKeys != null) {
            TableLog.copy(mutableKeys, log);
        } else {
            log.copy(collection());
        }
    }
}
