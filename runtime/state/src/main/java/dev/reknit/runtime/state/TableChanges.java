package dev.reknit.runtime.state;

import dev.reknit.runtime.state.codecs.JdkCodecs;
import dev.reknit.runtime.state.codecs.SavedContents;
import dev.reknit.runtime.state.copy.GraphSnapshot;
import dev.reknit.runtime.state.copy.RestoreFailure;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The {@link KeyedTable}s that one thread's outermost call has changed, and those that its rollback must refill. */
final class TableChanges {
    /** A table is copied after this many changes, and one more for every {@link #KEYS_PER_CHANGE} of its keys. */
    private static final int FREE_CHANGES = 256;

    private static final int KEYS_PER_CHANGE = 4;

    private static final String TWICE = "it has held one key object twice; remove a key before you change it";

    /** By collection. */
    private final Map<Object, Use> uses = new IdentityHashMap<>(2);

    /** The tables that the running rollback restores when it has undone all entries. */
    private final List<Use> deferred = new ArrayList<>(0);

    private static final class Use {
        final KeyedTable table;

        @Nullable
        TableChange newest;

        int changes;
        boolean isCopied;

        /**
         * The contents that the rollback restores, unless it has a draft of them; null if the table is not deferred.
         */
        @Nullable
        SavedContents<?, ?> copy;

        @Nullable
        TableDraft draft;

        boolean isRefilled;

        /** Whether the copy stems from a draft, whose order is outdated if a key or another thread has changed it. */
        boolean isFromDraft;

        /** See {@link TableDraft#isInDoubt}. */
        boolean isInDoubt;

        Use(KeyedTable table) {
            this.table = table;
        }
    }

    /** A read-only call needs a copy, since it may revert its changes in any order. */
    static boolean mayLog(UndoLog log) {
        return !log.newObjects.mayBeReplayed() && !log.scopes().innermost().isInReadOnly;
    }

    private Use of(KeyedTable table) {

        return uses.computeIfAbsent(table.collection(), _ -> new Use(table));
    }

    private @Nullable Use find(@Nullable Object collection) {
        return uses.get(collection);
    }

    // ---- logging

    /** Logs the place of a key. Returns false if the table should be copied instead. */
    boolean add(KeyedTable table, @Nullable Object key, KeyPlace place, UndoLog log) {
        Use use = of(table);
        if (++use.changes > FREE_CHANGES + table.size() / KEYS_PER_CHANGE) {
            return false;
        }
        TableChange change = new TableChange(table, key, place, use.newest, log.epoch());
        log.beginEntry(/* moreReferences= */ 1, /* moreNumbers= */ 0);
        log.put(change);
        log.endEntry(TableChange.UNDO);
        use.newest = change;
        if (use.isCopied) {
            log.scopes().countIfCopied(table.collection(), /* references= */ 2);
        }
        return true;
    }

    boolean isPending(KeyedTable table, KeyPlace place) {
        TableChange change = of(table).newest;
        return change != null && !change.isComplete && change.before.isSame(place);
    }

    void complete(KeyedTable table, @Nullable Object key, @Nullable Object stored, UndoLog log) {
        Use use = find(table.collection());
        TableChange change = use == null ? null : use.newest;
        if (use != null && change != null && !change.isComplete && change.given == key && change.stamp == log.epoch()) {
            change.stored = stored;
            change.complete(log);
            while (use.newest != null && use.newest.isCancelled) {
                use.newest = use.newest.older;
            }
        }
    }

    void copying(KeyedTable table, UndoLog log) {
        Use use = mayLog(log) ? of(table) : find(table.collection());
        if (use != null) {
            use.newest = null;
            use.changes = 0;
            use.isCopied = true;
        }
    }

    /** Returns whether a collection is copied only for a bulk change, which costs its size in any case. */
    boolean logsKeys(@Nullable Object collection, UndoLog log) {
        Use use = find(collection);
        return use != null && TableLog.logsKeys(use.table, log);
    }

    // ---- rollback

    /** Keeps later changes from cancelling one that is undone. */
    void forgetNewest(KeyedTable table) {
        of(table).newest = null;
    }

    boolean hasDraft(KeyedTable table) {
        return of(table).copy != null;
    }

    /** Returns the entries that a table would have at this point of the rollback. */
    TableDraft draft(KeyedTable table) {
        Use use = of(table);
        if (use.copy == null) {
            Object collection = table.collection();
            JdkCodecs family =
                    collection instanceof Map ? JdkCodecs.MAP : table.isSorted() ? JdkCodecs.ORDERED : JdkCodecs.HASHED;
            defer(use, Objects.requireNonNull(SavedContents.read(family.codec(), collection, /* isPart= */ true)));
        }
        use.draft = use.draft == null ? new TableDraft(Objects.requireNonNull(use.copy)) : use.draft;
        return use.draft;
    }

    /**
     * Takes over the copy of a table, to which older changes may have to be applied. Returns the rest of a snapshot.
     */
    GraphSnapshot withoutTable(GraphSnapshot snapshot) {
        Use use = find(snapshot.root());
        if (use == null) {
            return snapshot;
        }
        defer(use, snapshot.rootContents());
        use.isInDoubt = false;
        return snapshot.withoutRoot();
    }

    private void defer(Use use, SavedContents<?, ?> copy) {
        if (use.copy == null) {
            deferred.add(use);
        }
        use.copy = copy;
        use.draft = null;
        use.isFromDraft = false;
    }

    /** Restores the deferred tables. The keys of one may depend on another, and each pass corrects at least one. */
    void refill() {
        boolean hasChanged = true;
        for (int pass = 0; hasChanged && pass < Math.min(deferred.size(), Rollback.MAX_PASSES); pass++) {
            hasChanged = false;
            for (Use each : deferred) {
                hasChanged |= refill(each);
            }
        }
    }

    /**
     * Returns whether that may have changed the table. A draft may have an outdated order, so its tree is always sorted
     * again.
     */
    private static boolean refill(Use use) {
        SavedContents<?, ?> copy = use.draft != null ? use.draft.toCopy() : Objects.requireNonNull(use.copy);
        boolean mustWrite = use.draft != null || (use.isFromDraft && use.table.isSorted());
        if (!mustWrite && use.table.size() == TableDraft.keysOf(copy).length && copy.isUnchanged()) {
            return false;
        }
        SavedContents<?, ?> tree = use.table.isSorted() ? copy.copyAgain() : null;
        copy.write();
        use.isFromDraft |= use.draft != null;
        use.isInDoubt |= use.draft != null && use.draft.isInDoubt;
        use.copy = copy;
        use.draft = null;
        use.isRefilled = true;
        return tree == null || !tree.isUnchanged();
    }

    /** Ends a rollback, and reports the tables that could not be restored, as when two keys are equal now. */
    void finish(List<RestoreFailure> failures, boolean handsOver, UndoLog log) {
        while (!deferred.isEmpty()) {
            Use use = deferred.removeLast();
            SavedContents<?, ?> copy = Objects.requireNonNull(use.copy);
            boolean isRefilled = use.isRefilled;
            use.copy = null;
            use.isRefilled = false;
            boolean hasLost = use.table.size() < TableDraft.keysOf(copy).length;
            if (hasLost || (isRefilled && !use.isFromDraft && differs(copy))) {
                failures.add(RestoreFailure.of(copy.place(), copy.failure()));
            } else if (use.isInDoubt) {
                failures.add(new RestoreFailure(copy.place(), TWICE, null, /* uncertain= */ true));
            }
            if (isRefilled && handsOver && !log.scopes().mayBeReplayed(log.depth() - 1)) {
                log.beginEntry(/* moreReferences= */ 2, /* moreNumbers= */ 0);
                log.put(use.table.collection());
                log.put(hasLost ? copy : null);
                log.endEntry(use.isInDoubt ? Refilled.IN_DOUBT : Refilled.UNDO);
            }
            use.isInDoubt = false;
        }
    }

    private static boolean differs(SavedContents<?, ?> copy) {
        UndoLog paused = UndoLog.pause();
        try {
            return !copy.isUnchanged();
        } finally {
            UndoLog.resume(paused);
        }
    }

    /** A nested rollback has placed the keys by values that the rollback of the enclosing call may change again. */
    private static final class Refilled extends Undo {
        static final Undo UNDO = new Refilled();
        static final Undo IN_DOUBT = new Refilled();

        @Override
        protected void undo(UndoLog log) {
            Object withLostKeys = log.takeReference();
            Use use = Objects.requireNonNull(log.tableChanges().find(log.takeReference()));
            if (withLostKeys instanceof SavedContents<?, ?> copy) {
                log.tableChanges().defer(use, copy);
            }
            use.isInDoubt |= this == IN_DOUBT;
            TableDraft _ = log.tableChanges().draft(use.table);
        }

        @Override
        protected boolean commutes() {
            return true;
        }

        @Override
        public String toString() {
            return "the keys of a map or set";
        }
    }
}
