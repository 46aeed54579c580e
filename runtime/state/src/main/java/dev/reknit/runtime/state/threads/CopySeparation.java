package dev.reknit.runtime.state.threads;

import dev.reknit.runtime.state.EntryCursor;
import dev.reknit.runtime.state.Touch;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.codecs.PartLayout;
import dev.reknit.runtime.state.codecs.SavedContents;
import dev.reknit.runtime.state.codecs.SynchronizedViews;
import dev.reknit.runtime.state.copy.GraphSnapshot;
import dev.reknit.runtime.state.copy.RestoreFailure;
import dev.reknit.runtime.state.copy.SnapshotUndo;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The part of a {@link Separation} that concerns snapshots. It decides for each copied object whether the snapshot
 * restores it, only the call's own changes are reverted, or it is left alone.
 */
final class CopySeparation {
    private final UndoLog log;
    private final CallUses uses;

    /** The oldest copy of each object in the failed scope. */
    private final Map<Object, Copy> oldest = new IdentityHashMap<>();

    /** The objects that no snapshot may restore. */
    final Set<Object> left = Collections.newSetFromMap(new IdentityHashMap<>());

    /** Those of them whose own changes stay too. */
    private final Set<Object> kept = Collections.newSetFromMap(new IdentityHashMap<>(0));

    /** Those that are left with a foreign change. Groups overlap, and all must be judged by this same evidence. */
    private final Set<WatchedObject> changedByOthers = new HashSet<>(0);

    private @Nullable Set<Object> writtenUnseen;

    /** All objects that the rollback may restore; null unless an enclosing scope goes on to watch views. */
    private final @Nullable Set<Object> restorable;

    /** {@code watched} is null if the copy is not watched. */
    private record Copy(
            List<SavedContents<?, ?>> contents,
            int position,
            long at,
            @Nullable WatchedObject watched) {}

    CopySeparation(UndoLog log, int from) {
        this.log = log;
        this.uses = WriteEvidence.of(log).uses;
        this.restorable =
                log.depth() > 1 && uses.views != null ? Collections.newSetFromMap(new IdentityHashMap<>(4)) : null;
        for (EntryCursor entry = new EntryCursor(log, from); entry.next(); ) {
            if (entry.undo() == SnapshotUndo.SNAPSHOT && entry.changed() instanceof GraphSnapshot snapshot) {
                int position = entry.position();
                snapshot.forEachCopy(copy -> {
                    Object object = copy.get(0).object();
                    oldest.put(
                            object,
                            new Copy(
                                    copy,
                                    position,
                                    snapshot.watchedAt,
                                    snapshot.watchedAt == 0 ? null : uses.find(object)));
                });
            } else if (restorable != null && entry.target() != null) {
                restorable.add(entry.target());
            }
        }
    }

    /** Compares the watched objects a last time, and decides on each. */
    void decide(List<RestoreFailure> failures, List<Touch> touched) {
        oldest.forEach((object, copy) -> {
            if (copy.watched != null) {
                copy.watched.observe(uses.tick());
                if (isLeft(copy.watched, copy)) {
                    left.add(object);
                    if (copy.watched.hasForeignChange(0)) {
                        changedByOthers.add(copy.watched);
                    }
                }
            }
        });
        // Without a change of another thread, no group needs to be searched for one.
        boolean hasForeign = uses.hasUnsearchedOperands() && !changedByOthers.isEmpty();
        oldest.values().forEach(copy -> {
            if (copy.watched != null && copy.watched.group != null) {
                decideOnGroup(copy.watched, copy.watched.group, copy.at, failures);
            }
            if (hasForeign && copy.watched != null && isUnattributed(copy.watched, copy.at)) {
                failures.add(RestoreFailure.unattributed(copy.watched.place()));
            }
        });
        for (Touch each : touched) { // A touch may be older than the snapshot, and also has the logged fields.
            Copy copy = oldest.get(each.object);
            if (each.reported && copy != null && copy.watched != null && !copy.watched.hasForeignChange(copy.at)) {
                left.remove(each.object);
            }
        }
        left.addAll(kept);
    }

    private boolean isLeft(WatchedObject watched, Copy copy) {
        if (SynchronizedViews.unwrap(watched.object) != watched.object) {
            return true; // The collection behind the view has logged the changes.
        }
        boolean hasOwn = watched.hasOwnChange(copy.at);
        if (watched.hasForeignChange(copy.at)) {
            // The barriers of an array log its writes, and open no window. Its owner's window covers those writes too.
            boolean isSeparated = watched.isCovered && !watched.hasConflict(copy.at);
            return !isWrittenUnseen(watched.object) && (isSeparated || !(hasOwn && uses.isLoggedArray(watched.object)));
        }
        return hasOwn
                ? watched.revertsBySlot()
                : !(SavedContents.differs(copy.contents)
                        && (!watched.traits.isConcurrent() || isWrittenUnseen(watched.object)));
    }

    /** Returns whether a change stays that the call may have made through an operand which was not searched. */
    private boolean isUnattributed(WatchedObject root, long since) {
        return root.indirectReads > 0
                && uses.groupOf(root).stream().anyMatch(each -> showsOtherThread(each, root, since));
    }

    private boolean isWrittenUnseen(Object object) {
        if (writtenUnseen == null) {
            writtenUnseen = uses.writtenUnseen();
        }
        return writtenUnseen.contains(object);
    }

    /**
     * The members of a group may depend on each other, so opaque code's changes are undone in all of them or in none.
     */
    private void decideOnGroup(
            WatchedObject root, List<WatchedObject> group, long since, List<RestoreFailure> failures) {

        boolean hasInternals =
                !root.traits.isJdk() && root.map == null && !ThreadTraits.hasUseBarriers(root.object.getClass());
        if (!hasInternals || group.stream().noneMatch(each -> each.hasOwnChange(since))) {
            return;
        }
        boolean isShared = group.stream().anyMatch(each -> each.traits.isConcurrent() || each.hasSharedHolder);
        boolean isLive = isShared && group.stream().anyMatch(each -> showsOtherThread(each, root, since));
        if (isLive) {
            group.forEach(each -> kept.add(each.object));
            failures.add(RestoreFailure.inUse(root.place()));
        } else {
            group.stream().filter(each -> !each.traits.isConcurrent()).forEach(each -> left.remove(each.object));
        }
    }

    /** A field of a plain object may also change when the call reads the object, as a cached hash code does. */
    private boolean showsOtherThread(WatchedObject member, WatchedObject root, long since) {
        return changedByOthers.contains(member)
                && member.hasForeignChange(since)
                && (member.traits.isConcurrent() || member.traits.isJdk() || member == root)
                && !uses.isLoggedArray(member.object)
                && !isDerived(member.object);
    }

    /** Returns the watch that separates the call's changes of an object from others; null if a snapshot restores it. */
    @Nullable
    WatchedObject separating(Object object) {
        Copy copy = oldest.get(object);
        return copy != null && left.contains(object) ? copy.watched : null;
    }

    /** Returns whether the call's changes of a watched object must stay. */
    boolean hasConflict(Object object) {
        Copy copy = oldest.get(object);
        return copy != null
                && copy.watched != null
                && left.contains(object)
                && !isDerived(object)
                && (kept.contains(object) || copy.watched.hasConflict(copy.at));
    }

    /** Returns whether the oldest copy of an object is not watched, and was made at a position or later. */
    boolean isFirstCopiedFrom(Object object, int position) {
        Copy copy = oldest.get(object);
        return copy != null && copy.watched == null && copy.position >= position;
    }

    /** Leaves an object as it is. */
    void keep(Object object) {
        left.add(object);
        kept.add(object);
    }

    /** Undoes the call's own changes of the objects that no snapshot restores. */
    void revert(List<RestoreFailure> failures) {
        oldest.forEach((object, copy) -> {
            WatchedObject watched = copy.watched;
            if (watched != null
                    && left.contains(object)
                    && !kept.contains(object)
                    && !isDerived(object)
                    && !log.rollback().isOutsideState(object)
                    && !tryRevert(watched, copy)) {
                if (watched.map != null && !watched.traits.isJdk()) {
                    failures.add(RestoreFailure.inUse(watched.place())); // Filling a cache again is harmless.
                } else if (!log.newObjects.isTemporary(watched.holder, watched.holderCreation)) {
                    log.rollback().conflict(object, watched.place());
                }
            }
        });
    }

    /** A read-only view changes with its collection, and so does a synchronized view of a tracked one. */
    private static boolean isDerived(Object object) {
        return SynchronizedViews.unwrap(object) != object
                || (PartLayout.of(object).role() == PartLayout.Role.CONTAINER && !(object instanceof Map.Entry));
    }

    private static boolean tryRevert(WatchedObject watched, Copy copy) {
        try {
            return watched.revert(copy.contents, copy.at);
        } catch (RuntimeException rejected) {
            return false;
        }
    }

    /** Lets the watches of an enclosing scope continue from the restored contents. */
    void restored() {
        if (log.depth() == 1) {
            return;
        }
        for (Object each : oldest.keySet()) {
            WatchedObject watched = uses.find(each);
            if (watched != null && !left.contains(each)) {
                watched.restored();
            }
        }
        if (restorable != null && uses.views != null) {
            restorable.addAll(oldest.keySet());
            uses.views.restored(restorable);
        }
    }
}
