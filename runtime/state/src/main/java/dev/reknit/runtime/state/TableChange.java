package dev.reknit.runtime.state;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The change of one key in a {@link KeyedTable}. It is the only value of its entry in the undo log.
 *
 * @hidden Internal; not part of the API.
 */
public final class TableChange {
    static final Undo UNDO = new Undo() {
        @Override
        protected void undo(UndoLog log) {
            take(log).undo(log.tableChanges());
        }

        @Override
        protected boolean isRedundant(UndoLog log, LogScope ending) {
            return log.scope(ending.depth - 1).hasCopied(take(log).table.collection());
        }

        @Override
        protected @Nullable Object changed(@Nullable Object first, @Nullable Object last) {
            return first instanceof TableChange change && !change.isCancelled ? change.table.collection() : null;
        }

        @Override
        protected void report(Object collection, @Nullable Object first, ChangedObjects to) {
            TableChange change = (TableChange) Objects.requireNonNull(first);
            if (change.after != null && change.explains(change.after)) {
                to.changedMutableKey(collection, new ChangedKey(change.before.key()));
            } else {
                to.changed(collection);
            }
        }

        @Override
        protected boolean isReverted(UndoLog log, boolean isOldest, boolean isNewest) {
            TableChange change = take(log);
            KeyPlace now = isOldest ? change.table.tryLocate(change.before.key()) : change.before;
            return now != null
                    && now.isPresent() == change.before.isPresent()
                    && now.key() == change.before.key()
                    && now.value() == change.before.value()
                    && now.hash() == change.before.hash()
                    && (!now.isPresent() || now.hasSameNeighbours(change.before));
        }

        /** The key itself may change, so its hash code stands for it. All keys of a tree count as one. */
        @Override
        protected Object location(UndoLog log) {
            TableChange change = take(log);
            return change.table.isSorted() ? WHOLE : change.before.hash();
        }

        @Override
        public String toString() {
            return "an entry of a map or set";
        }
    };

    final KeyedTable table;
    public final KeyPlace before;

    /** The key that the operation has received, which may only be equal to the stored one. */
    final @Nullable Object given;

    /** The call's previous change of the table. */
    final @Nullable TableChange older;

    final long stamp;
    private final int sizeBefore;

    /** Whether the operation has returned, so that the next two fields are set. */
    boolean isComplete;

    /** Null if the lookup has failed. */
    private @Nullable KeyPlace after;

    private int growth;

    /** The value that the operation has stored, which a lookup may not find; {@link KeyPlace#NONE} if none is known. */
    @Nullable
    Object stored = KeyPlace.NONE;

    /** Whether there is nothing to undo or to save, since the key is back at its place. */
    boolean isCancelled;

    TableChange(KeyedTable table, @Nullable Object given, KeyPlace before, @Nullable TableChange older, long stamp) {
        this.table = table;
        this.given = given;
        this.before = before;
        this.older = older;
        this.stamp = stamp;
        this.sizeBefore = table.size();
    }

    private static TableChange take(UndoLog log) {
        return (TableChange) Objects.requireNonNull(log.takeReference());
    }

    /** Notes the outcome, and cancels this change if it has had no effect, or has only reverted the previous one. */
    void complete(UndoLog log) {
        KeyPlace now = table.tryLocate(before.key());
        after = now;
        growth = table.size() - sizeBefore;
        isComplete = true;
        if (now == null || !explains(now)) {
            return;
        }
        if (now.isSame(before)) {
            isCancelled = true;
        } else if (older != null
                && older.stamp == stamp
                && older.hasLeft(before)
                && now.isSame(older.before)
                && !log.scopes().isForeign(table.collection())) { // Its owner may have saved the first change.
            isCancelled = true;
            older.isCancelled = true;
        }
    }

    private boolean hasLeft(KeyPlace place) {
        return after != null && after.isSame(place) && explains(place);
    }

    /**
     * Returns whether a later place accounts for the whole change. It does not if the operation has changed the key.
     */
    private boolean explains(KeyPlace later) {
        return isFoundAgain(later)
                && growth == Boolean.compare(later.isPresent(), before.isPresent())
                && (stored == KeyPlace.NONE || stored == later.value());
    }

    private boolean isFoundAgain(KeyPlace later) {
        return later.key() == before.key()
                && (table.isSorted() ? later.hasSameNeighbours(before) : later.hash() == before.hash());
    }

    private void undo(TableChanges all) {
        all.forgetNewest(table);
        if (isCancelled || (!all.hasDraft(table) && undoInPlace())) {
            return;
        }
        TableDraft draft = all.draft(table);
        int added = isComplete ? growth : draft.size() - sizeBefore;
        if (before.isPresent() ? added >= 0 : added > 0) {
            KeyPlace place = after != null && explains(after) ? after : before;
            draft.remove(
                    place, stored == KeyPlace.NONE && place.isPresent() ? place.value() : stored, table.isSorted());
        }
        if (before.isPresent()) {
            draft.insert(before);
        }
    }

    private boolean undoInPlace() {
        KeyPlace now = table.tryLocate(before.key());
        return now != null
                && (isComplete ? hasLeft(now) : isFoundAgain(now))
                && (now.isSame(before) || table.restore(before));
    }
}
