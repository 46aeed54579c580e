package dev.reknit.runtime.state;

import dev.reknit.runtime.state.codecs.ObjectPath;
import dev.reknit.runtime.state.codecs.SavedContents;
import dev.reknit.runtime.state.copy.GraphSnapshot;
import dev.reknit.runtime.state.copy.PathSearch;
import dev.reknit.runtime.state.copy.RestoreFailure;
import dev.reknit.runtime.state.copy.Unsaved;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Restores the snapshots and {@linkplain Touch touches} of a rollback, repairs hash tables and trees afterwards, and
 * collects the count of restored objects and the failures. Each undo log reuses one instance.
 *
 * <p>The log calls {@link #begin}, and then undoes its entries, the newest first. A snapshot entry calls
 * {@link #restore(GraphSnapshot)}, and between the entries the log calls {@link #restoreTouches}. In this order, a
 * <i>table</i> (a hash table or tree) may be refilled while its keys still have the values of the failed call. So
 * {@link #repairTables} follows the last entry, and retries the {@code damaged} snapshots, those that had failures.
 * After {@link #end}, the scope calls {@link #runLogAgainTasks}.
 *
 * @hidden Internal; not part of the API.
 */
public final class Rollback {
    /** Limits the number of rehashing passes, in case a key returns a different hash code each time. */
    public static final int MAX_PASSES = 100;

    private final UndoLog log;
    private List<GraphSnapshot> snapshots = List.of();
    private List<RestoreFailure> failures = List.of();

    /** Counts one for each undone entry, except that a snapshot counts one for each of its objects. */
    private int restored;

    /** The copied objects that are not restored, because other threads may have changed them. */
    private Set<Object> left = Set.of();

    /**
     * The objects whose remaining entries are not undone: new ones, those outside the state, and lists in which another thread has moved
     * elements.
     */
    final Set<Object> spared = Collections.newSetFromMap(new IdentityHashMap<>(0));

    /** The objects in which changes of the failed call have stayed. */
    private final Map<Object, RestoreFailure> conflicts = new IdentityHashMap<>(0);

    /** The snapshots that were created for touches, and must not enter the undo log. */
    private final Set<GraphSnapshot> ofTouches = Collections.newSetFromMap(new IdentityHashMap<>(0));

    private final List<Runnable> logAgainTasks = new ArrayList<>(0);
    private final Map<GraphSnapshot, Damaged> damaged = new IdentityHashMap<>(0);

    /** All restore failures of a snapshot, and those of contents that depend on no keys, which a retry cannot fix. */
    private record Damaged(List<RestoreFailure> all, List<RestoreFailure> independent) {}

    Rollback(UndoLog log) {
        this.log = log;
    }

    /**
     * Begins a rollback.
     *
     * @param failures collects the failures
     * @param snapshots collects the restored snapshots
     */
    void begin(List<RestoreFailure> failures, List<GraphSnapshot> snapshots) {
        this.failures = failures;
        this.snapshots = snapshots;
        restored = 0;
        if (!conflicts.isEmpty()) { // Left by a rollback that has thrown.
            conflicts.clear();
        }
    }

    /** Decides which changes stay because of other threads, and removes their touches. */
    void separate(List<Touch> touched) {
        left = log.threads.decide(failures, touched, spared);
    }

    /** Undoes, counts and drops the newest entry. */
    void undoLast() {
        boolean isSpared = sparesLast();
        long start = log.read(log.endPosition(), log.numbersDone());
        Undo undo = log.takeUndo();
        try {
            if (!isSpared && !log.threads.keeps(undo, EntryStack.firstReference(start))) {
                log.undoOfLast().undo(log);
            }
        } catch (VirtualMachineError exhausted) {
            throw exhausted;
        } catch (Throwable failure) {
            failures.add(RestoreFailure.of(new ObjectPath(null, undo.toString()), failure));
        }
        log.drop(start, log.endPosition());
        restored++;
    }

    /** Returns whether the newest entry is that of a spared object. */
    private boolean sparesLast() {
        boolean keepsTransients = log.scopes().keepsTransients;
        if (spared.isEmpty() && !keepsTransients) {
            return false;
        }
        EntryCursor entry = new EntryCursor(log, 0);
        entry.next();
        return spared.contains(entry.target()) || (keepsTransients && entry.isOfTransient());
    }

    /** Returns whether an object keeps its changes, because no root of the call leads to it. */
    public boolean isOutsideState(Object object) {
        return log.reach.isOutside(object);
    }

    /** Records that both the failed call and another thread have written an object. {@code place} may be unknown. */
    public void conflict(Object object, @Nullable ObjectPath place) {
        if (isOutsideState(object)) {
            return;
        }
        Class<?> type = object instanceof TrackedCollection ? object.getClass().getSuperclass() : object.getClass();
        conflicts.computeIfAbsent(object, _ -> {
            Object receiver = log.scopes().innermost().receiver();
            ObjectPath path = receiver != null && conflicts.size() < RestoreFailure.MAX_LISTED
                    ? PathSearch.findByFields(receiver, object)
                    : null;
            RestoreFailure conflict =
                    RestoreFailure.conflict(path != null ? path : place != null ? place : new ObjectPath(null, type));
            failures.add(conflict);
            return conflict;
        });
    }

    /** Restores the snapshot of the current entry. */
    public void restore(GraphSnapshot logged) {
        TableChanges tableChanges = log.tableChanges;
        GraphSnapshot whole = tableChanges == null
                        || logged.root() == null
                        || left.contains(logged.root())
                        || ofTouches.contains(logged)
                ? logged
                : tableChanges.withoutTable(logged);
        snapshots.add(whole);
        GraphSnapshot snapshot = whole.without(left);
        restored += snapshot.objects() - 1; // undoLast() adds one more, for the entry.
        List<RestoreFailure> found = snapshot.restore();
        failures.addAll(found);
        if (!found.isEmpty()) {
            damaged.put(whole, new Damaged(found, snapshot.independentFailures()));
        }
        for (Unsaved each : snapshot.unsaved()) {
            if (!spared.contains(each.object())) {
                failures.add(RestoreFailure.of(each));
            }
        }
    }

    /**
     * Restores the touches that were made at or after a log position.
     *
     * @param pending the number of touches at the start of the list that are not restored yet
     * @return the number of touches that remain to be restored
     */
    int restoreTouches(List<Touch> touched, int pending, int position) {
        int remaining = pending;
        while (remaining > 0 && touched.get(remaining - 1).position >= position) {
            remaining--;
        }
        if (remaining < pending) {
            List<SavedContents<?, ?>> contents = new ArrayList<>();
            touched.subList(remaining, pending).forEach(each -> contents.addAll(each.before));
            // With an object count of 1, this snapshot adds nothing to the field "restored". Changed objects are
            // already counted by their log entries.
            GraphSnapshot snapshot = new GraphSnapshot(contents, List.of(), /* objects= */ 1);
            ofTouches.add(snapshot);
            restore(snapshot);
        }
        return remaining;
    }

    /** Repairs the tables that were restored before their keys: retries the damaged ones, and rehashes the others. */
    void repairTables() {
        TableChanges tableChanges = log.tableChanges;
        if (tableChanges != null) {
            tableChanges.refill();
        }
        if (!damaged.isEmpty()) {
            retryDamaged();
        }
        boolean needsPass = !snapshots.isEmpty();
        for (int pass = 0; needsPass && pass < MAX_PASSES; pass++) {
            needsPass = false;
            for (GraphSnapshot each : snapshots) {
                needsPass |= each.without(left).rehashIfNeeded();
            }
        }
        if (tableChanges != null && !snapshots.isEmpty()) {
            tableChanges.refill(); // Their keys may depend on the other tables.
        }
        log.threads.restored();
    }

    /**
     * Retries the tables that could not be restored. A tree that was refilled while its keys still had the values of
     * the failed call may have the wrong order, or too few entries. If a table has several copies, the oldest is used.
     */
    private void retryDamaged() {
        Set<Object> inOlderSnapshots = Collections.newSetFromMap(new IdentityHashMap<>());
        for (int i = snapshots.size() - 1; i >= 0; i--) {
            GraphSnapshot each = snapshots.get(i);
            Damaged damage = damaged.remove(each);
            if (damage != null) {
                // The failures of the retry replace those of the first try, except where it cannot help.
                List<RestoreFailure> ofRetry =
                        each.without(left).dependentExcept(inOlderSnapshots).restore();
                failures.removeAll(damage.all);
                failures.addAll(damage.independent);
                failures.addAll(ofRetry);
            }
            each.forEach(inOlderSnapshots::add);
        }
    }

    /** Ends the rollback, and drops all references. */
    void end() {
        if (!ofTouches.isEmpty()) {
            snapshots.removeIf(ofTouches::contains);
            ofTouches.clear();
        }
        if (!damaged.isEmpty()) {
            damaged.clear();
        }
        left = Set.of();
        if (!spared.isEmpty()) {
            spared.clear();
        }
        failures = List.of();
        snapshots = List.of();
    }

    /**
     * Invalidates the reads that atomic calls may have made of the undone changes, and has the changes that have stayed
     * saved like those made outside of calls. {@code lock} is that of the receiver.
     */
    void announce(@Nullable InstanceLock lock) {
        HeldLocks transaction = log.transaction();
        if (restored > 0 && transaction != null) {
            transaction.hasUndoneChanges = true;
        } else if (restored > 0 && lock != null) {
            lock.changed();
        }
        if (conflicts.isEmpty()) {
            return;
        }
        log.invalidateStamps(); // They must not outlive the entries that were not undone.
        for (Object each : conflicts.keySet()) {
            if (each instanceof Marked marked
                    && ChangeTracker.of(marked) != null
                    && !log.scopes().isForeign(each)) {
                ChangeTracker.written(marked);
            } else if (lock != null) {
                lock.returned(each);
            }
        }
        conflicts.clear();
    }

    /** Schedules a task that logs an undone entry again, because the enclosing scope still needs it. */
    void logAgain(Runnable task) {
        logAgainTasks.add(task);
    }

    /** Runs the tasks of {@link #logAgain}, starting with that of the oldest entry. */
    void runLogAgainTasks() {
        while (!logAgainTasks.isEmpty()) {
            logAgainTasks.removeLast().run();
        }
    }

    /** Returns the number of objects and changes that were restored. */
    int restored() {
        return restored;
    }
}
