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
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Prepares a sorted or linked map or set for a rollback. It logs each key before a change. If the first key is
 * <i>unstable</i>, so that its hash code or order may change, a {@link KeyedTable} does that; if only a later key is,
 * the whole collection is copied. It also copies returned
 * keys and values that cannot log their own changes. Outside of scopes, it notifies the change tracker instead. The
 * collection shares this object with its views, iterators and entries, which all call it before they change or return
 * anything.
 *
 * <p>A change uses this object in the following order. The {@code log} that it passes is null outside of scopes.
 *
 * <ol>
 *   <li>{@link #noteKey} and {@link #noteValue} classify what is inserted. The flags that they set are never cleared.
 *   <li>{@code saveBeforeChange} logs the key, or copies the collection. A scope makes that copy only once.
 *   <li>The collection makes the change, and then calls {@link #reportWrite}.
 *   <li>It passes the key or value that it returns through {@link #trackReturned}.
 * </ol>
 *
 * @param <K> keys, or elements of a set
 */
abstract class OrderedContents<K> extends SpliceSource {
    private final Marked collection;

    /** Whether a key's hash code or order may change. */
    private boolean unstable;

    /**
     * Whether a key has been inserted that counts as unstable only in a call that recovery replays, where
     * {@link UndoLog#replayableWrites} is not null. Such a key {@link #keepsItsPlace}, but earlier releases copied the
     * whole collection for it, and a replay must produce the undo entries whose hash they stored.
     */
    private boolean unstableIfReplayable;

    /**
     * Whether reads need tracking: a value is untracked, or one of the flags above is set. A caller may change an
     * unstable key that it has read, so the collection must be copied before that.
     */
    private boolean tracksReturned;

    /** A one-entry cache: the last class of a key that was found to be stable. */
    private @Nullable Class<?> lastStableKeyClass;

    /** A one-entry cache: the last class of a value that was found to need no copy. */
    private @Nullable Class<?> lastPlainValueClass;

    /** Whether any key, or a value that a call must copy, has been inserted. */
    private boolean hasHadContents;

    /** Null unless the first key was tracked, and it or the comparator is unstable. */
    private @Nullable KeyedTable mutableKeys;

    OrderedContents(Marked collection) {
        this.collection = collection;
    }

    final Marked collection() {
        return collection;
    }

    /** The read barrier, for the iterators and views of the collection. */
    final void beforeRead() {
        ScopeSlot.beforeRead(collection);
    }

    /**
     * Logs the current mapping of a key. The entry describes state, not a change, so logging a key that is not changed
     * after all is harmless.
     */
    protected abstract void save(K key, UndoLog log);

    /** Logs that a key is absent, without comparing it with other keys, which may be impossible. */
    protected abstract void saveAbsent(K key, UndoLog log);

    /** Returns the number of keys. */
    abstract int size();

    abstract KeyedTable newMutableKeys();

    /** Notes that the order of the keys may change, because a key or the comparator is mutable. */
    final void noteUnstableOrder() {
        unstable = true;
        tracksReturned = true;
    }

    /** Returns whether a key that {@link CopyRules#isStable} rejects nevertheless keeps its position here. */
    boolean keepsItsPlace(Object key) {
        return CopyRules.isRecordOfValues(key);
    }

    final boolean hasUnstableKeys() {
        return unstable || (unstableIfReplayable && UndoLog.replayableWrites() != null);
    }

    /** Classifies a key before it is inserted. An unstable key after others makes an open scope copy the collection. */
    final void noteKey(K key, @Nullable UndoLog log) {
        UndoLog.hashAdded(collection, key); // Recorded if recovery will replay the running call.
        if (!hasHadContents) {
            hasHadContents = true;
            chooseByFirstKey(key);
        } else if (mutableKeys != null) {
            TableLog.note(mutableKeys, key);
        }
        if (mutableKeys != null) {
            mutableKeys.noteKey(key);
        }
        if (unstable || key == null || key.getClass() == lastStableKeyClass) {
            return; // The key cannot change any flag.
        }
        if (CopyRules.isStable(key)) {
            lastStableKeyClass = key.getClass();
            tracksReturned |= CopyRules.needsCopy(key);
        } else if (keepsItsPlace(key)) {
            // For a replayable call, this is the first unstable key.
            if (!unstableIfReplayable && log != null && UndoLog.replayableWrites() != null) {
                log.copy(collection);
            }
            unstableIfReplayable = true;
            tracksReturned = true;
        } else {
            if (log != null && mutableKeys == null && NewObjects.logs(collection, log)) {
                log.copy(collection);
            }
            noteUnstableOrder();
        }
    }

    private void chooseByFirstKey(K key) {
        if ((unstable || !(CopyRules.isStable(key) || keepsItsPlace(key))) && !CopyRules.isCopied(key)) {
            mutableKeys = newMutableKeys();
        }
    }

    /**
     * Notifies the collection's change tracker that a key's mapping has changed outside a scope. Must be called after
     * the change, since the notification may trigger a checkpoint.
     */
    final void reportWrite(@Nullable Object key, @Nullable UndoLog log) {
        noteOutcome(key, log);
        announceWrite(key, log);
    }

    /** Like {@link #reportWrite}, for an operation that has stored a value. */
    final void reportStored(K key, @Nullable Object value, @Nullable UndoLog log) {
        if (mutableKeys != null && log != null) {
            TableLog.changed(mutableKeys, key, value, log);
        }
        announceWrite(key, log);
    }

    private void announceWrite(@Nullable Object key, @Nullable UndoLog log) {
        noteWriter(collection, log);
        if (log == null && collection.reknit$mark() < 0) { // A negative mark means watched.
            ChangeTracker.written(collection, key);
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
        noteWriter(collection, log);
        if (log == null && collection.reknit$mark() < 0) { // A negative mark means watched.
            ChangeTracker.written(collection);
        }
    }

    /** Classifies and logs a new or existing key before it is inserted. */
    final void saveBeforePut(K key, @Nullable UndoLog log) {
        noteKey(key, log);
        saveBeforeChange(key, log);
    }

    /** Classifies an inserted value. Must be called before the value is returned to anyone. */
    final void noteValue(@Nullable Object key, @Nullable Object value) {
        UndoLog.hashMapped(collection, key, value); // Recorded if recovery will replay the running call.
        boolean isCopiedOnRead = CopyRules.isOfWovenLibrary(collection); // A library's table is not copied for a value.
        if (mutableKeys != null && !isCopiedOnRead) {
            TableLog.note(mutableKeys, value);
        } else if (!hasHadContents && value != null && !isCopiedOnRead) {
            hasHadContents = CopyRules.isCopied(value) && !CopyRules.isRecordOfValues(value);
        }
        if (!tracksReturned && value != null && value.getClass() != lastPlainValueClass) {
            if (CopyRules.needsCopy(value)) {
                tracksReturned = true;
            } else {
                lastPlainValueClass = value.getClass();
            }
        }
    }

    /** Logs a key before its mapping is changed or removed. */
    final void saveBeforeChange(K key, @Nullable UndoLog log) {
        if (log != null && logsByKeyElseSave(key, log)) {
            save(key, log);
        }
    }

    /** Logs a key before a change, when the caller knows whether it is present. */
    final void saveBeforeChange(K key, boolean present, @Nullable UndoLog log) {
        if (log != null && logsByKeyElseSave(key, log)) {
            if (present) {
                save(key, log);
            } else {
                saveAbsent(key, log);
            }
        }
    }

    /** Logs an entry that is changed or removed without a lookup. An unknown value is {@link KeyPlace#NONE}. */
    final void saveBeforeChangeOfStored(K key, @Nullable Object value, @Nullable UndoLog log) {
        if (log != null && mutableKeys != null && NewObjects.logs(collection, log)) {
            TableLog.saveStored(mutableKeys, key, value, log);
        } else {
            saveBeforeChange(key, log);
        }
    }

    final boolean hasMutableKeys() {
        return mutableKeys != null;
    }

    /** Like {@link #logsByKeyElseCopy}, for a change of the entry that the lookup of a key finds. */
    final boolean logsByKeyElseSave(K key, UndoLog log) {
        if (mutableKeys != null && NewObjects.logs(collection, log)) {
            TableLog.save(mutableKeys, key, log);
            return false;
        }
        return logsByKeyElseCopy(log);
    }

    private void copy(UndoLog log) {
        if (mutableKeys != null) {
            TableLog.copy(mutableKeys, log);
        } else {
            log.copy(collection);
        }
    }

    /**
     * Returns true if the caller must log its change. Otherwise this method has copied the whole collection, unless
     * that is new.
     */
    final boolean logsByKeyElseCopy(UndoLog log) {
        if (!NewObjects.logs(collection, log)) {
            return false;
        }
        boolean copies = hasUnstableKeys();
        if (copies) {
            copy(log);
        }
        return !copies;
    }

    /** Returns whether returning a key or value may need a copy or a report. */
    final boolean mayHoldUntracked() {
        return tracksReturned;
    }

    /** Copies or reports an object that is about to be returned, and returns it. Accepts null. */
    @SuppressWarnings("NullAway")
    final <T> T trackReturned(@Nullable T object) {
        if (tracksReturned) {
            copyOrReport(object);
        } else {
            StateReach.read(collection, object);
        }
        return object;
    }

    /** Like {@link #trackReturned}, for the key and value of an entry snapshot. */
    final <T extends Map.@Nullable Entry<?, ?>> T trackReturnedEntry(T entry) {
        if (tracksReturned && entry != null) {
            copyOrReport(entry.getKey());
            copyOrReport(entry.getValue());
        } else if (entry != null) {
            StateReach.read(collection, entry.getValue());
        }
        return entry;
    }

    /**
     * Like {@link #trackReturned}, in bulk. Outside a scope, only a marked collection can have a change tracker to
     * notify.
     */
    final void trackAllReturned(Iterable<?> objects) {
        if (tracksReturned && (UndoLog.current() != null || collection.reknit$mark() != 0)) {
            objects.forEach(this::copyOrReport);
        }
    }

    private void copyOrReport(@Nullable Object object) {
        UndoLog log = UndoLog.current();
        if (log != null) {
            if (hasUnstableKeys()
                    && (mutableKeys == null || !TableLog.logsKeys(mutableKeys, log))
                    && NewObjects.logs(collection, log)) {
                copy(log);
            }
            UndoLog.copyRead(collection, object, log); // Copies it for a rollback, if it is untracked.
            ChangeTracker.reading(
                    collection, object); // Notifies the change tracker if no open call is on its durable object.
        } else {
            ChangeTracker.handingOut(collection, object); // Notifies the change tracker if the object is untracked.
        }
    }

    /** Reports an operation whose function has computed the value for a key. Tracks that value, and returns it. */
    final <V> @Nullable V reportComputed(boolean isChanged, K key, @Nullable V value, @Nullable UndoLog log) {
        if (value != null) {
            reportStored(key, value, log);
        } else {
            report(isChanged, key, log);
        }
        noteValue(key, value);
        return trackReturned(value);
    }

    /** Reports the outcome of an operation, and returns whether that has changed the collection. */
    final boolean report(boolean isChanged, @Nullable Object key, @Nullable UndoLog log) {
        if (isChanged) {
            reportWrite(key, log);
        } else {
            noteOutcome(key, log);
        }
        return isChanged;
    }
}
