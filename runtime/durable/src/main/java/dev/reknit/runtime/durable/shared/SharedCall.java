package dev.reknit.runtime.durable.shared;

import dev.reknit.RefusedCallException;
import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.durable.changes.CommitView;
import dev.reknit.runtime.durable.changes.DroppedParts;
import dev.reknit.runtime.durable.changes.WrittenObjects;
import dev.reknit.runtime.durable.format.CheckpointDirectory;
import dev.reknit.runtime.durable.shared.VersionedStore.CommitUnknownException;
import dev.reknit.runtime.durable.shared.VersionedStore.Image;
import dev.reknit.runtime.durable.shared.VersionedStore.Transaction;
import dev.reknit.runtime.durable.shared.VersionedStore.Version;
import dev.reknit.runtime.encoding.write.GraphWalk;
import dev.reknit.runtime.encoding.write.ObjectTable;
import dev.reknit.runtime.state.ChangeTracker;
import dev.reknit.runtime.state.CrossProcessLock;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.TrackedCollection;
import dev.reknit.runtime.state.UndoLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The shared objects of one outermost call, with a transaction for each of their stores. Each object keeps its row lock
 * and its Java lock until the outermost call is complete, because an enclosing call may still roll back the object's
 * changes. Used by one thread.
 *
 * <p>A call first writes to each object's {@link Image}, a copy of its files in memory, which the transaction then
 * sends to the database. Discarding an image makes the next call reload its object.
 *
 * <p>The {@code Rows} of each store go through these steps:
 *
 * <ol>
 *   <li>An atomic call may lock several rows with one statement first, which {@code reserved} notes.
 *   <li>{@code add} registers each object, once it is locked and up to date.
 *   <li>In an atomic call, the participants of the changed objects call {@code send}, and later {@code committed}.
 *   <li>Any other call ends with {@link #commit}, whose failure still rolls it back.
 *   <li>When the outermost call has ended, {@link #complete} commits what has not been sent, unless the call has
 *       failed. In any case it then unlocks the objects.
 * </ol>
 *
 * <p>Rows that were sent but not committed have failed, or have an unknown outcome, so their images are discarded.
 * {@code transaction.outer()} is the application's own database transaction, if that has locked the rows; this class
 * never commits it.
 */
final class SharedCall implements CrossProcessLock.Completion {
    /** The number of instances open on this thread. Running a factory, or saving a referenced object, nests one. */
    private static final ThreadLocal<int[]> OPEN_COUNT = ThreadLocal.withInitial(() -> new int[1]);

    /** The transaction of the outermost call; null if that call is not atomic. */
    private final @Nullable AtomicUnit unit;

    private final List<Rows> rowsByStore = new ArrayList<>(1);
    /** Whether any locked object has ever been updated from the database. Only then can a part be out of date. */
    private boolean hasUpdatedObject;

    private boolean hasFailed;

    /**
     * An object and its condition when the call locked it: the number of writes to its image, and whether it had
     * changes that were unlogged, or collected for a record. Comparing these at the end shows whether a call that did
     * not commit has left a trace.
     */
    private record Locked(
            SharedObject object, Image image, long writes, boolean hadUnlogged, boolean hadCollectedChanges) {}

    SharedCall(@Nullable AtomicUnit unit) {
        this.unit = unit;
        OPEN_COUNT.get()[0]++;
    }

    /** Returns the instance for this thread's outermost call. The outermost call completes the instance. */
    static SharedCall ofThread() {
        if (CrossProcessLock.Completion.current() instanceof SharedCall running) {
            return running;
        }
        SharedCall begun = new SharedCall(AtomicUnit.current());
        CrossProcessLock.Completion.set(begun);
        return begun;
    }

    /** Returns this thread's transaction in a store; null if it has none. */
    static @Nullable Transaction running(VersionedStore store) {
        Rows rows = CrossProcessLock.Completion.current() instanceof SharedCall call ? call.find(store) : null;
        return rows == null ? null : rows.transaction;
    }

    /** Returns whether this thread holds neither a connection nor a row lock that another call could be waiting for. */
    boolean holdsNothing() {
        return rowsByStore.isEmpty() && OPEN_COUNT.get()[0] == 1 && (unit == null || unit.outer() == null);
    }

    private @Nullable Rows find(VersionedStore store) {
        for (Rows each : rowsByStore) {
            if (each.store == store) {
                return each;
            }
        }
        return null;
    }

    /** Returns the rows of a store, and begins its transaction on first use. */
    Rows in(VersionedStore store) {
        Rows known = find(store);
        if (known == null) {
            known = new Rows(store);
            rowsByStore.add(known);
        }
        return known;
    }

    /**
     * Rejects a change to a part that another process has removed or replaced, since it would not be saved. The caller
     * may have kept such a part from before an update. Besides the {@link DroppedParts} of a catching up, there are two kinds:
     *
     * <ul>
     *   <li>A woven part is an <i>orphan</i>: its mark shows that no object tracks it any longer.
     *   <li>An unwoven part was <i>replaced</i>: a reload has created another instance, its <i>successor</i>. Changing
     *       the old instance is allowed if this or an earlier call has removed the successor, as in {@code item.done =
     *       true; items.remove(index)}, because no outdated value then stays in the state.
     * </ul>
     */
    @Override
    public void beforeCommit(UndoLog log, int from) {
        if (!hasUpdatedObject && DroppedParts.isEmpty()) {
            return;
        }
        List<Object> written = WrittenObjects.since(log, from);
        if (written.stream().anyMatch(DroppedParts::includes)) {
            List<CommitView> locked = objects()
                    .<CommitView>map(each -> each.copy().durable().unsaved())
                    .toList();
            if (DroppedParts.firstRemoved(written, locked, log) instanceof Object removed) {
                throw outdatedPart(removed);
            }
        }
        if (!hasUpdatedObject) {
            return;
        }
        boolean rejectsReplaced = written.stream().anyMatch(this::wasReplaced) && mayHoldSuccessor(log, from);
        for (Object part : written) {
            boolean isOutdated = ChangeTracker.isOrphan(part) || (rejectsReplaced && wasReplaced(part));
            if (isOutdated && !isInLockedObject(part)) {
                throw outdatedPart(part);
            }
        }
    }

    private boolean isInLockedObject(Object part) {
        return objects().anyMatch(each -> each.copy().durable().unsaved().has(part));
    }

    /** Names the class of a part. A tracked collection has the name of the JDK class that it replaces. */
    static String typeOf(Object part) {
        return (part instanceof TrackedCollection ? part.getClass().getSuperclass() : part.getClass()).getName();
    }

    private static RefusedCallException outdatedPart(Object part) {
        return new RefusedCallException("The call was rolled back: it has changed a " + typeOf(part)
                + " that is no longer a part of its object, because another process has removed or replaced it."
                + " Get the part again and repeat the call, or get it inside the method that changes it");
    }

    /** Returns whether a reload has replaced an unwoven part, which has no mark that would show it. */
    private boolean wasReplaced(Object part) {
        return !(part instanceof Marked)
                && objects().anyMatch(each -> tableOfParts(each).wasReplaced(part));
    }

    private static ObjectTable tableOfParts(SharedObject object) {
        return object.copy().durable().unsaved().table();
    }

    /**
     * Returns whether the state may still contain the successor of a replaced part that the call has received. Searches
     * all objects of the call, since it may have moved the successor from one to another.
     */
    private boolean mayHoldSuccessor(UndoLog log, int from) {
        List<Object> received = WrittenObjects.orCopiedSince(log, from);
        return objects()
                .map(SharedCall::tableOfParts)
                .filter(table -> received.stream().anyMatch(table::wasReplaced))
                .anyMatch(table -> objects().anyMatch(holder -> table.mayReachSuccessor(received, walk(holder))));
    }

    private static GraphWalk walk(SharedObject object) {
        return new GraphWalk(tableOfParts(object), object.object());
    }

    @Override
    public void rolledBack() {
        objects().forEach(each -> each.copy().rolledBack());
    }

    @Override
    public long hashOfExactChanges(UndoLog log) {
        return objects().mapToLong(each -> each.copy().exact.hashOfChanges(log)).sum();
    }

    private Stream<SharedObject> objects() {
        return rowsByStore.stream().flatMap(each -> each.objects.stream()).map(Locked::object);
    }

    /**
     * A call that may be stored is not rolled back: its new entity would lose its id, and a repetition would add it
     * twice. The next reload then resets the parts.
     */
    @Override
    public void commit(@Nullable Object self, Consumer<Throwable> rollBack) {
        try {
            rowsByStore.forEach(Rows::commitRest);
        } catch (Throwable failure) {
            hasFailed = true;
            boolean hasOwnStore = InstanceLock.isDurable(self) && objects().noneMatch(it -> it.object() == self);
            boolean isCertain = failure instanceof RuntimeException && !(failure instanceof CommitUnknownException);
            if (isCertain && !hasOwnStore && !rowsByStore.get(0).isCommitted) {
                rowsByStore.forEach(Rows::rollingBack);
                rollBack.accept(failure);
            }
            throw failure;
        }
    }

    @Override
    public void complete(boolean isRolledBack) {
        try {
            if (!isRolledBack && !hasFailed) {
                rowsByStore.forEach(Rows::commitRest);
            }
        } finally {
            OPEN_COUNT.get()[0]--;
            rowsByStore.forEach(Rows::close);
        }
    }

    /** The objects of one store. */
    final class Rows {
        private final VersionedStore store;
        private final Transaction transaction;
        private final List<Locked> objects = new ArrayList<>(2);

        /** The objects whose rows were locked together, before the objects themselves. */
        private List<SharedObject> reserved = List.of();

        /** Whether the transaction has been asked to write or commit the images. */
        private boolean isSent;

        /**
         * Whether the objects' states have been written to the images, and the images have been committed to the
         * database.
         */
        private boolean isCommitted;

        private Rows(VersionedStore store) {
            this.store = store;
            this.transaction = store.begin(unit);
        }

        Transaction transaction() {
            return transaction;
        }

        void reserved(List<SharedObject> more) {
            reserved = reserved.isEmpty()
                    ? more
                    : Stream.concat(reserved.stream(), more.stream()).toList();
        }

        /** Adds an object that is up to date with its locked row. */
        void add(SharedObject object, Version version, Image image) {
            transaction.add(version, image);
            hasUpdatedObject |= object.copy().updates() > 0;
            objects.add(new Locked(object, image, image.writes(), object.hasUnlogged(), object.hasCollectedChanges()));
        }

        /** Removes an object whose changes were rolled back, and whose row is no longer locked. */
        void remove(SharedObject object) {
            Locked locked = objects.stream()
                    .filter(each -> each.object == object)
                    .findFirst()
                    .orElseThrow();
            objects.remove(locked);
            if (locked.image.writes() != locked.writes) {
                locked.image.discard();
            }
            transaction.drop(locked.image);
        }

        /**
         * Commits, unless a commit was already attempted. If the rows are locked in the application's transaction,
         * writes the images without committing.
         */
        void send() {
            if (!isSent) {
                isSent = true;
                objects.forEach(this::completeRow);
                if (transaction.outer() != null) {
                    transaction.write();
                } else {
                    transaction.commit();
                }
            }
        }

        /** Gives the transaction the rest of an object's row: its removal, its waiting outboxes and its field types. */
        private void completeRow(Locked locked) {
            SharedObject object = locked.object;
            object.copy().exact.beforeCommit(UndoLog.current());
            boolean isRemoved = object.isRemovedByThisThread();
            if (isRemoved) {
                writeRemoval(locked);
            }
            locked.image.describe(
                    isRemoved ? Set.of() : object.outboxesWithMessages(),
                    object.copy().foreignChanges().declarations());
        }

        private void writeRemoval(Locked locked) {
            // Appends a tombstone. That raises the version, by which a commit without an answer finds its outcome.
            CheckpointDirectory.appendResets(
                    locked.image.store(), List.of(locked.object.copy().durable().identity()));
            transaction.remove(locked.image);
        }

        /** Notes that the call is about to be rolled back, which may follow a failed commit. */
        void rollingBack() {
            if (isSent) {
                objects.forEach(each -> each.object.copy().foreignChanges().rollingBack());
            }
        }

        /** Notes that the transaction has committed. */
        void committed() {
            isCommitted = true;
            if (transaction.outer() != null) {
                transaction.committed();
            }
        }

        /**
         * Commits the changes that no participant covers: those of a call that is not atomic, and those of a recovery.
         */
        private void commitRest() {
            if (isSent || transaction.outer() != null) {
                return; // A participant has sent the rows, or the application commits them.
            }
            if (unit == null) {
                objects.forEach(each -> each.object.logUnlogged());
            } else if (unit.size() > 0) {
                // The transaction has participants, but none in this store. It has committed, so nothing may fail it
                // now.
                return;
            }
            send();
            isCommitted = true;
        }

        /**
         * Unlocks the objects. An object whose changes are not known to be committed is reloaded when it is next used.
         */
        private void close() {
            try {
                reserved.forEach(SharedObject::endReservation);
                for (Locked each : objects) {
                    if (isCommitted) {
                        noteCommit(each.object);
                    } else if (isSent || hasLeftTrace(each)) {
                        each.image.discard();
                    }
                }
                transaction.close();
            } finally {
                objects.forEach(each -> each.object.unlock());
            }
        }

        private void noteCommit(SharedObject object) {
            boolean isRemoved = object.isRemovedByThisThread();
            ObjectCopy copy = object.copy();
            if (isRemoved) {
                copy.end(ObjectCopy.removed(copy.durable().identity()));
            } else {
                copy.committed();
            }
        }

        /**
         * Returns whether a call that has not committed has written to the image, or has left new unsaved changes in
         * the object. Unlogged changes count only where {@link #commitRest} would have logged them: outside of
         * transactions.
         */
        private boolean hasLeftTrace(Locked locked) {
            return locked.image.writes() != locked.writes
                    || (locked.object.hasUnlogged() && !locked.hadUnlogged && unit == null)
                    || (locked.object.hasCollectedChanges() && !locked.hadCollectedChanges);
        }
    }
}
