package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.CopyRules;
import dev.reknit.runtime.state.Keeper;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.UndoLog;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Prepares a sorted or linked map or set for a rollback. It logs each key before a change, or copies the whole
 * collection if it has ever held a key whose hash code or order may change. It also copies returned keys and values
 * that cannot log their own changes. The collection shares this object with its views, iterators and entries, which all
 * call it before they change or return anything.
 *
 * @param <K> keys, or elements of a set
 */
abstract class OrderedContents<K> extends SpliceSource {
    private Marked owner;

    /** Whether a key's hash code or order may change, in which case the whole collection is copied. */
    private boolean unstable;

    /** Whether the keys count as unstable in command-logged calls only; see {@link KeyTypes}. */
    private boolean unstableInCommands;

    /** Whether the collection may hold an untracked key or value. */
    private boolean reaching;

    /** A one-entry cache: the last class of a key that was found to be stable. */
    private @Nullable Class<?> stable;

    /** A one-entry cache: the last class of a value that was found to need no copy. */
    private @Nullable Class<?> harmless;

    OrderedContents(Marked owner) {
        this.owner = owner;
    }

    final Marked owner() {
        return owner;
    }

    /**
     * Transfers these contents to another collection. No other code may have obtained a reference to the previous
     * owner.
     */
    final void owner(Marked now) {
        owner = now;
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

    /** Notes that the ordering itself is mutable. */
    final void unstable() {
        unstable = true;
        reaching = true;
    }

    /** Returns whether a mutable key nevertheless keeps its position in this collection. */
    boolean keepsItsPlace(Object key) {
        return KeyTypes.isRecordOfValues(key);
    }

    final boolean isUnstable() {
        return unstable || (unstableInCommands && UndoLog.repeatable() != null);
    }

    /** Classifies a possibly new key before it is inserted. */
    final void admit(K key, @Nullable UndoLog log) {
        UndoLog.given(key);
        if (!unstable && key != null && key.getClass() != stable) {
            if (CopyRules.isStable(key)) {
                stable = key.getClass();
            } else if (keepsItsPlace(key)) {
                if (!unstableInCommands && log != null && UndoLog.repeatable() != null) {
                    log.copy(owner);
                }
                unstableInCommands = true;
                reaching = true;
            } else {
                if (log != null) {
                    log.copy(owner);
                }
                unstable();
            }
        }
    }

    /**
     * Notifies the collection's keeper that a key's mapping has changed outside a scope. Must be called after the
     * change, since the notification may trigger a checkpoint.
     */
    final void reportWrite(@Nullable Object key, @Nullable UndoLog log) {
        if (log == null && owner.reknit$mark() < 0) {
            Keeper.written(owner, key);
        }
    }

    /** Like {@link #reportWrite}, for all keys. */
    final void reportAll(@Nullable UndoLog log) {
        if (log == null && owner.reknit$mark() < 0) {
            Keeper.written(owner);
        }
    }

    /** Classifies and logs a new or existing key before it is inserted. */
    final void putting(K key, @Nullable UndoLog log) {
        admit(key, log);
        changing(key, log);
    }

    /** Classifies an inserted value. Must be called before the value is returned to anyone. */
    final void value(@Nullable Object key, @Nullable Object value) {
        UndoLog.mapped(key, value);
        if (!reaching && value != null && value.getClass() != harmless) {
            if (CopyRules.isCopied(value)) {
                reaching = true;
            } else {
                harmless = value.getClass();
            }
        }
    }

    /** Logs a key before its mapping is changed or removed. */
    final void changing(K key, @Nullable UndoLog log) {
        if (log != null && logs(log)) {
            save(key, log);
        }
    }

    /** Logs a key before a change, when the caller knows whether it is present. */
    final void changing(K key, boolean present, @Nullable UndoLog log) {
        if (log != null && logs(log)) {
            if (present) {
                save(key, log);
            } else {
                saveAbsent(key, log);
            }
        }
    }

    /** Returns true if the caller must log its change. Otherwise this method has copied the whole collection. */
    final boolean logs(UndoLog log) {
        boolean copies = isUnstable();
        if (copies) {
            log.copy(owner);
        }
        return !copies;
    }

    /** Returns whether returning a key or value may need a copy or a report. */
    final boolean isReaching() {
        return reaching;
    }

    /** Copies or reports an object that is about to be returned, and returns it. Accepts null. */
    @SuppressWarnings("NullAway")
    final <T> T out(@Nullable T object) {
        if (reaching) {
            reach(object);
        }
        return object;
    }

    /** Like {@link #out}, for the key and value of an entry snapshot. */
    final <T extends Map.@Nullable Entry<?, ?>> T entryOut(T entry) {
        if (reaching && entry != null) {
            reach(entry.getKey());
            reach(entry.getValue());
        }
        return entry;
    }

    /** Like {@link #out}, for objects that are about to be exposed in bulk. */
    final void allOut(Iterable<?> objects) {
        if (reaching && (UndoLog.current() != null || owner.reknit$mark() != 0)) {
            objects.forEach(this::reach);
        }
    }

    private void reach(@Nullable Object object) {
        UndoLog log = UndoLog.current();
        if (log != null) {
            logs(log);
            UndoLog.reach(object, log);
            Keeper.reading(owner, object);
        } else {
            Keeper.handingOut(owner, object);
        }
    }

    /** As {@link #reportWrite}, for use in the result of a successful change. Returns true. */
    final boolean reported(@Nullable Object key, @Nullable UndoLog log) {
        reportWrite(key, log);
        return true;
    }
}
