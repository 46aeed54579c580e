package dev.reknit.runtime.state;

import org.jspecify.annotations.Nullable;

/**
 * Undoes one kind of entry in an {@link UndoLog}. An entry holds the value from <em>before</em> a change, and is
 * written before the change is made. So undoing an entry twice, or one whose change never happened, is harmless.
 * An entry consists of references and numbers (any {@code long} values). The other methods describe it to commits, and
 * to the hashes that compare a replayed call with the original. Stateless and thread-safe.
 *
 * @hidden Internal; not part of the API.
 */
public abstract class Undo {
    /** The {@linkplain #location location} of an entry that covers its whole object. */
    public static final Object WHOLE = new Object();

    // These fields cache the results of the methods below, which are needed for each entry of each journaled call.
    final boolean isOfFields = isIn(DigestSelection.FIELDS);
    final boolean isOfCollections = isIn(DigestSelection.COLLECTIONS);
    final int unhashedNumbers = unhashedNumberCount();
    final int key = keyAt();
    final boolean endsWithHolder = endsWithHolder();
    final boolean isAboutState = isAboutState();

    public final boolean hasCurrentValue = hasCurrentValue();

    /**
     * Reads the entry's values from the log, in reverse order of writing, and restores them. An exception is reported
     * to the caller as a part that could not be restored; the other entries are still undone.
     */
    protected abstract void undo(UndoLog log) throws Throwable;

    /**
     * Returns whether this entry of a successfully ending scope is redundant, because the enclosing scope has an older
     * one for the same location. May read the entry's values from the log.
     */
    protected boolean isRedundant(UndoLog log, LogScope ending) {
        return false;
    }

    /**
     * Returns whether this entry confirms that the call has given its {@linkplain RevertedWrites location} the old
     * contents again; false if it cannot tell. Reads the entry's values as {@link #undo} does, but changes nothing.
     *
     * @param isOldest whether this is the call's first entry for the location, and so has the old contents
     * @param isNewest whether it is the last one
     */
    protected boolean isReverted(UndoLog log, boolean isOldest, boolean isNewest) {
        return false;
    }

    /** Returns how many of the entry's last numbers are bookkeeping, and so excluded from hashes. */
    int unhashedNumberCount() {
        return 0;
    }

    /**
     * Returns whether the entry's last reference is the changed object itself (a woven object, or the log of a
     * collection) rather than a value.
     */
    protected boolean endsWithHolder() {
        return false;
    }

    /** Returns whether this kind of entry contributes to the given hash. */
    protected boolean isIn(DigestSelection which) {
        return which != DigestSelection.COLLECTIONS;
    }

    /** Returns whether the entries describe state, so that {@link #changed} applies to them. */
    protected boolean isAboutState() {
        return true;
    }

    /**
     * Identifies the object that an entry changes.
     *
     * @param first the entry's first reference; null if it has none
     * @param last the entry's last reference
     * @return the object, an {@link UndoGroup}, or this instance if the object is unknown
     */
    protected @Nullable Object changed(@Nullable Object first, @Nullable Object last) {
        return first instanceof TrackedCollection ? first : this;
    }

    /** Reports the {@linkplain #changed changed} object of an entry without a key, given its first reference. */
    protected void report(Object changed, @Nullable Object first, ChangedObjects to) {
        to.changed(changed);
    }

    /** Returns whether the entry's numbers identify a position in a collection. */
    protected boolean hasIndex() {
        return false;
    }

    /**
     * Returns the position of the changed key or set element among the entry's references: 1 for the second, -2 for the
     * second to last, and 0 if the entry covers the whole object.
     */
    protected int keyAt() {
        return 0;
    }

    /** Returns the key or index that an entry without {@link #keyAt} covers. Reads its values as {@link #undo} does. */
    protected @Nullable Object location(UndoLog log) {
        return WHOLE;
    }

    /** Returns whether undoing an entry preserves all later changes of other threads. */
    protected boolean commutes() {
        return false;
    }

    /**
     * Returns a kind if an older entry of that kind for the same location makes this one {@linkplain RepeatedWrites
     * needless}; null if the entry is always needed.
     */
    protected @Nullable Undo repeatsAs() {
        return null;
    }

    /** Lets the older of two such entries stand for both, given their positions. Returns false if it cannot. */
    protected boolean mergeInto(@Nullable Object[] references, int older, int newer) {
        return true;
    }

    /** Returns whether this kind implements {@link #currentValue} and {@link #turn}. */
    protected boolean hasCurrentValue() {
        return false;
    }

    /**
     * Reads the entry, and returns the value of its location, in the form of {@link #inserted} or {@link #replaced}.
     */
    protected @Nullable Object currentValue(UndoLog log) {
        throw new UnsupportedOperationException();
    }

    /** Returns the turn of the entry's collection, given the arguments of {@link #changed}. */
    protected long turn(@Nullable Object first, @Nullable Object last) {
        throw new UnsupportedOperationException();
    }

    /** What {@link #currentValue} returns in place of a value. */
    public enum Placeholder {
        UNCHANGED,
        REMOVED,
        STILL_ABSENT
    }

    /** Returns the current value for an entry whose key was absent. */
    protected static @Nullable Object inserted(boolean isPresent, @Nullable Object value) {
        return isPresent ? value : Placeholder.STILL_ABSENT;
    }

    /** Returns the current value for an entry that has an old one. */
    protected static @Nullable Object replaced(@Nullable Object old, boolean isPresent, @Nullable Object value) {
        return !isPresent ? Placeholder.REMOVED : value == old ? Placeholder.UNCHANGED : value;
    }
}
