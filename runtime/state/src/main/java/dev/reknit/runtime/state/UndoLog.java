package dev.reknit.runtime.state;

import dev.reknit.runtime.WeavingFormat;
import dev.reknit.runtime.internal.Unloading;
import dev.reknit.runtime.state.copy.GraphSnapshot;
import dev.reknit.runtime.state.copy.RestoreFailure;
import dev.reknit.runtime.state.threads.ThreadWrites;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The undo log of one thread. While a checkpointed call runs, woven code and {@linkplain TrackedCollection tracked
 * collections} write the old value to this log before they change anything. So the cost of a rollback is proportional
 * to the changes, and the cost of beginning a call is independent of the size of the state.
 *
 * <h2>Entries</h2>
 *
 * <p>An {@linkplain EntryStack entry} holds the old value, and is written before the change. Undoing an entry twice is
 * harmless, and so is undoing a change that never happened. A rollback that runs out of stack or memory can therefore
 * be resumed later. Entries are undone from the newest to the oldest.
 *
 * <h2>Scopes</h2>
 *
 * <p>Each checkpointed call opens a {@linkplain LogScope scope}. If the call fails, the entries of its scope are
 * undone. If it returns, they belong to the enclosing scope. A scope logs every change of its thread, and
 * {@link StateReach} decides at a rollback which of the changed objects are state.
 *
 * <p>When an inner scope ends, an entry is dropped if the enclosing scope has an older one for the same location. So a
 * call that makes a million nested calls does not log a field a million times. Only the directly enclosing scope
 * decides which entries are dropped: the hash of a journaled call is computed from its entries, and must be the same
 * when recovery replays the call on its own.
 *
 * <h2>Epochs</h2>
 *
 * <p>An object is saved once per scope. It then carries the id of that scope, the <i>epoch</i>, as its
 * <i>stamp</i>. Epochs are never reused in a process, not even after a rollback, and an inner scope has a higher epoch
 * than its enclosing scopes. So the stamp of an inner scope that has returned stays valid in the enclosing scope,
 * without any write when the inner scope ends. A stamp must not outlive its entry: undoing the entry restores the
 * previous stamp. Stamps of other threads are ignored, and the object is saved again. That is harmless, since the
 * oldest entry is undone last.
 *
 * <p>Before a nested journaled call, the changes so far are {@linkplain InterimChanges reported} to the journal. If an
 * object is written again after that, the next report needs a new entry for it, although its scope has saved it. So
 * {@link #invalidateStamps} draws a new epoch as {@code stampFloor}, and from then on no lower stamp counts.
 *
 * <h2>Arrays and copies</h2>
 *
 * <p>{@link ArrayMarks} logs elements one by one, until that would take as much memory as a copy of the array. Objects
 * that cannot log their changes are copied into {@link GraphSnapshot}s: when the scope opens, if the receiver refers to
 * them directly, or else when woven code reads them or a tracked collection returns them. Copying all of them up front
 * would traverse the whole state to find a single {@code Date}.
 *
 * <p>{@link Touches} finds the changes that code without write barriers makes to durable objects.
 *
 * <p>The log is <i>paused</i> while the runtime copies or restores state: {@code slot.active} is null, so barriers find
 * no log, and {@code busy} is set, so calls open no scope. After the outermost scope, {@link #close} empties the log,
 * and {@link #finishOutermostCall} releases a transaction's locks, commits to shared stores, and runs deferred tasks.
 *
 * <p>Not thread-safe: each thread has its own log.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public final class UndoLog extends EntryStack {
    /** The placeholder for threads that have no log yet. */
    private static final UndoLog NONE = new UndoLog(ScopeSlot.ofNobody());

    private static final ThreadLocal<UndoLog> LOGS = Unloading.threadLocal(() -> NONE);

    /** Where barriers find this log: {@code slot.active} refers to it while a scope is open, unless it is paused. */
    private final ScopeSlot slot;

    /** Set while the state is copied or restored. Application methods that run meanwhile open no scopes. */
    private boolean busy;

    /** A one-entry cache: the last class whose instances were found to need no copy. */
    private @Nullable Class<?> lastClassWithoutCopy;

    // ---- the innermost scope

    /** The id of the innermost scope. */
    private long epoch;

    /** The stamp that an object gets when it is saved: the higher of {@code epoch} and {@code stampFloor}. */
    private long currentStamp;

    /** Stamps below this one are invalid in every scope. Raised by {@link #invalidateStamps}. */
    private long stampFloor;

    /** The initial mark of new objects; 0 if no change tracker tracks them. */
    private long initialMark;

    // ---- reset after the outermost scope

    /** Set once the removal of redundant entries has run out of stack or memory; no more entries are dropped then. */
    boolean keepsRedundant;

    /** The locks of the thread's current transaction; null outside a transaction. */
    private @Nullable HeldLocks transaction;

    /** Commits the outermost call's changes to shared stores; null unless that call has used such a store. */
    CrossProcessLock.@Nullable Completion completion;

    /** Receives the values that a {@linkplain #beginReplayable replayable} call writes; null outside such a call. */
    private @Nullable WrittenValues writtenValues;

    /** The initial mark of objects that the replayable call creates. Valid while {@code writtenValues} is set. */
    private long replayableInitialMark;

    /** The journal of the running call that logs effects; null outside such a call. */
    private @Nullable RedoListener redo;

    // ---- set only in a temporary log

    /** If this log serves a class initializer, the log that the thread used before; otherwise null. */
    private @Nullable UndoLog suspended;

    /** The number of further class initializers that are running within the initializer that this log serves. */
    private int nestedInitializers;

    /** If this is the temporary log of {@link #apart}, the log that it hides; otherwise null. */
    private @Nullable UndoLog hidden;

    // ---- components

    private final ScopeIds epochs = new ScopeIds();
    private final OpenScopes scopes = new OpenScopes(this);
    private final ArrayList<Runnable> deferred = new ArrayList<>(0);
    private final Rollback rollback = new Rollback(this);
    private final InterimChanges interim = new InterimChanges(this);
    private final ArrayMarks arrays = new ArrayMarks(this);
    private final Touches touches = new Touches(this);
    final FailedRollback failedRollback = new FailedRollback(this);
    final StateRoots roots = new StateRoots(this);
    final StateReach reach = new StateReach(this);
    final CacheLog caches = new CacheLog(this);

    public final NewObjects newObjects = new NewObjects(this);

    public final ThreadWrites threads = ThreadWrites.of(this);

    private UndoLog(ScopeSlot slot) {
        this.slot = slot;
    }

    // ---- finding the log of this thread

    /** Returns the log to write to, or null if this thread is in no scope. */
    public static @Nullable UndoLog current() {
        return ScopeSlot.current();
    }

    /** Like {@link #current()}, before a change of a tracked collection. Throws if its owner forbids the change. */
    public static @Nullable UndoLog current(Object collection) {
        return ScopeSlot.beforeChange(collection);
    }

    /**
     * Returns 0 if this thread is certainly in no scope; for any other value, {@link #current} decides. The caller
     * tests the flag, so that the JIT compiler profiles each woven method separately, and omits the log lookup from
     * methods that never run in a scope.
     */
    public static int scopeFlag() {
        return ScopeSlot.flag();
    }

    /** Like {@link #current}, but always looks the log up in the thread-local variable. */
    static @Nullable UndoLog ofThreadLocal() {
        return LOGS.get().slot.active;
    }

    /** Returns the log of this thread, and creates it on first use. */
    static UndoLog ofThread() {
        UndoLog log = LOGS.get();
        if (log == NONE) {
            log = new UndoLog(ScopeSlot.ofThread());
            LOGS.set(log);
        }
        return log;
    }

    // ---- temporary logs, which hide the open scopes of the thread

    /** Runs a task as if this thread were in no scope. */
    public static void apart(Runnable task) {
        UndoLog before = LOGS.get();
        UndoLog apart = new UndoLog(ScopeSlot.ofThread());
        apart.hidden = before;
        LOGS.set(apart);
        try {
            task.run();
        } finally {
            LOGS.set(before);
            if (before != NONE) {
                before.slot.enter(); // Barriers must find the earlier log again, not the temporary one.
            }
        }
    }

    /** Suspends this thread's open scopes until {@link #endInitializer}. Called as a woven class is initialized. */
    public static void beginInitializer() {
        UndoLog log = LOGS.get();
        if (log.depth() > 0) {
            UndoLog initializerLog = new UndoLog(ScopeSlot.ofThread());
            initializerLog.suspended = log;
            LOGS.set(initializerLog);
        } else if (log.suspended != null) {
            log.nestedInitializers++;
        }
    }

    /** Resumes the suspended scopes. Called when the initializer ends, normally or with an exception. */
    public static void endInitializer() {
        UndoLog log = LOGS.get();
        UndoLog before = log.suspended;
        if (before == null) {
            return; // The initializer has suspended no scope.
        }
        boolean isOutermostInitializer = log.nestedInitializers == 0;
        log.nestedInitializers--;
        if (isOutermostInitializer) {
            LOGS.set(before);
            before.slot.enter();
        }
    }

    // ---- opening and closing scopes

    /** Opens a scope within those that this thread has open. */
    LogScope open(CheckpointPlan plan, @Nullable Object self, @Nullable InstanceLock lock) {
        slot.opening(); // Sets this thread's flag, so that barriers look the log up.
        LogScope scope = scopes.next();
        scope.begin(plan, self, lock, epoch, initialMark);
        ChangeTracker tracker = lock == null ? null : lock.changeTracker();
        if (tracker != null) {
            initialMark = tracker.unnumbered();
        }
        epoch = scopes.depth() == 0 ? epochs.outermost() : epochs.next();
        currentStamp = epoch;
        slot.active = this;
        scopes.opened();
        return scope;
    }

    /** Releases the lock of a call whose scope could not be opened. An outermost call also runs its completion. */
    void notOpened(InstanceLock lock, int heldBefore) {
        lock.leave(heldBefore);
        if (completion != null && transaction == null && depth() == 0) {
            finishOutermostCall(/* isRolledBack= */ true);
        }
    }

    /** Closes the innermost scope. Its entries now belong to the enclosing scope. */
    void close(long outerEpoch, long outerInitialMark) {
        scopes.closed();
        touches.closed();
        epoch = outerEpoch;
        currentStamp = stampOf(outerEpoch);
        initialMark = outerInitialMark;
        if (scopes.depth() == 0) {
            slot.active = null;
            slot.timeout = ScopeSlot.MAX_WAIT; // The flag is cleared after this many lookups that find no log.
            keepsRedundant = false;
            writtenValues = null;
            redo = null;
            arrays.clear();
            threads.clear();
            newObjects.clear();
            interim.clear();
            roots.clear();
            reach.clear();
            caches.clear();
            clear();
        }
    }

    /** Releases the lock of a nested call, or passes it to the transaction if there is one. */
    void leave(InstanceLock lock, int heldBefore) {
        HeldLocks around = transaction;
        if (around == null) {
            lock.leave(heldBefore);
        } else {
            around.adopt(lock, heldBefore);
        }
    }

    /** After the last scope: ends the transaction, commits to shared stores, and runs the deferred tasks. */
    void finishOutermostCall(boolean isRolledBack) {
        CrossProcessLock.Completion sharedCommit = completion;
        try {
            if (sharedCommit != null) { // With G1, even a store of null has a barrier.
                completion = null;
            }
            endTransaction(); // Before the deferred tasks, whose list needs heap.
            if (sharedCommit != null) {
                sharedCommit.complete(isRolledBack);
            }
        } finally {
            failedRollback.report();
            runDeferred();
        }
    }

    private void endTransaction() {
        HeldLocks ended = transaction;
        if (ended != null) {
            transaction = null;
            ended.release();
        }
    }

    private void runDeferred() {
        // A task may defer further tasks.
        while (!deferred.isEmpty()) {
            List<Runnable> tasks = List.copyOf(deferred);
            deferred.clear();
            tasks.forEach(Runnable::run);
        }
    }

    /**
     * Defers a task until the outermost scope has ended and its lock is released. The task is lost if memory runs out
     * here.
     */
    public void afterwards(Runnable task) {
        deferred.add(task);
    }

    /** Like {@link #afterwards}, in this thread's log. May be called just after its last scope has closed. */
    public static void afterScopes(Runnable task) {
        ofThread().afterwards(task);
    }

    // ---- saving the fields of woven objects, once per scope

    /** Whether an object was saved in the innermost scope, or in one that has ended within it. */
    public boolean isSaved(long stamp) {
        return epochs.isWithin(currentStamp, stamp);
    }

    /**
     * Completes the entry for an object's fields. Called by woven code, which then stamps the object with the epoch.
     *
     * @param level identifies the class in the object's hierarchy that declares the fields
     * @param stamp the object's previous stamp
     */
    public void endEntry(Tracked object, int level, long stamp) {
        // The caller has reserved the last reference slot for the object.
        put(object);
        put((long) level);
        put(stamp);
        int entryPosition = endPosition();
        endEntry(FieldsUndo.FIELDS);
        // If an enclosing scope has saved the object too, it counts this entry as redundant, to be dropped later.
        if (scopes.depth() > 1 && epochs.isWithin(scopes.epochOf(0), stamp)) {
            scopes.at(scopes.lastUpTo(stamp)).redundant.savedAgain(endPosition() - entryPosition);
        }
    }

    /** Returns the stamp to give to an object that is saved now. It may be higher than {@link #scopeEpoch}. */
    public long epoch() {
        return currentStamp;
    }

    long stampOf(long scopeEpoch) {
        return Math.max(scopeEpoch, stampFloor);
    }

    boolean isOfOutermostCall(long stamp) {
        return epochs.isWithin(scopes.depth() > 1 ? scopes.epochOf(0) : epoch, stamp);
    }

    /** The epoch of the innermost scope. */
    public long scopeEpoch() {
        return epoch;
    }

    /** Invalidates all stamps, so that every open scope saves an object again on its next write. */
    void invalidateStamps() {
        stampFloor = epochs.next();
        currentStamp = stampFloor;
    }

    /**
     * Returns the initial mark for an object that this thread creates, or 0 for none. An object that is created in a
     * call on a durable object may become part of its state, so it is watched from the start.
     */
    public static long initialMark() {
        UndoLog log = current();
        return log == null ? 0 : log.initialMark;
    }

    /** Notes that the object of a lock has become durable, also if a temporary log hides the running call. */
    static void constructed(InstanceLock durable) {
        for (UndoLog log = LOGS.get(); log != null; log = log.hidden) {
            if (log.depth() > 0) {
                log.newObjects.constructed(durable);
            }
        }
    }

    /**
     * Completes the entry for a change of a collection, unless it only {@linkplain RepeatedWrites repeats} an older
     * one.
     */
    public void endChange(Undo undo) {
        endEntry(undo);
        threads.logged(undo);
        if (endPosition() > RepeatedWrites.MIN_REFERENCES) {
            RepeatedWrites repeated = scopes.innermost().redundant.repeatedWrites(currentStamp, endPosition());
            if (repeated != null) {
                repeated.dropLast();
            }
        }
    }

    // ---- copying untracked objects

    /** Copies an object that woven code reads or a collection is about to return, if its type cannot be tracked. */
    public static void copyRead(@Nullable Object object, UndoLog log) {
        copyRead(null, object, log);
    }

    /** Like {@link #copyRead(Object, UndoLog)}, given the object that holds the value, if that is known. */
    public static void copyRead(@Nullable Object holder, @Nullable Object object, UndoLog log) {
        if (log.transaction != null) {
            ReadLog.obtained(object, log);
        }
        if (holder != null) {
            StateReach.read(holder, object, log);
        }
        if (object != null
                && object.getClass() != log.lastClassWithoutCopy
                && !log.scopes.innermost().reach(holder, object)) {
            log.lastClassWithoutCopy = object.getClass();
        }
    }

    /** Like {@link #copyRead(Object, UndoLog)}, for callers that do not have the log, such as constructors. */
    public static void copyRead(@Nullable Object object) {
        UndoLog log = current();
        if (log != null) {
            copyRead(object, log);
        }
    }

    /**
     * Like {@link #copyRead(Object, UndoLog)}, for a value that woven code reads from an array. A nested array is not
     * copied, because its elements are logged one by one.
     */
    public static void copyReadElement(Object array, @Nullable Object element, UndoLog log) {
        StateReach.read(array, element, log);
        if (element != null && !element.getClass().isArray()) {
            copyRead(element, log);
        }
    }

    /** Like {@link #copyReadElement(Object, Object, UndoLog)}, for constructors. */
    public static void copyReadElement(Object array, @Nullable Object element) {
        UndoLog log = current();
        if (log != null) {
            copyReadElement(array, element, log);
        }
    }

    /**
     * Copies a parameter of a woven method if it is known to be state. The method may change the parameter without ever
     * reading it from a field.
     */
    public static void copyArgument(@Nullable Object parameter, UndoLog log) {
        if (parameter != null) {
            LogScope innermost = log.scopes.innermost();
            if (parameter.getClass() != log.lastClassWithoutCopy && innermost.isCopiedByAnyEnclosing(parameter)) {
                innermost.copy(parameter); // It is state, since an enclosing call has copied it.
            } else {
                innermost.copyPartsInParameter(parameter); // Only if it is a part of a durable object, or wraps one.
            }
        }
    }

    /**
     * Copies the contents of an object and all untracked objects that are reachable from it, unless the innermost scope
     * has already copied them.
     *
     * @throws dev.reknit.StateCaptureException if an object cannot be copied while the outermost scope is being opened
     */
    public void copy(Object object) {
        scopes.innermost().copy(object);
    }

    // ---- rollback

    /**
     * Undoes all entries down to a position. If stack or memory runs out, the entries that were undone are gone from
     * the log, and another call can undo the rest.
     *
     * @param failures collects the failures to restore an object
     * @param snapshots collects the restored snapshots, newest first
     * @param touched copies to restore in order with the entries, oldest first
     * @return the number of objects and changes that were restored
     */
    int undoTo(int toPosition, List<RestoreFailure> failures, List<GraphSnapshot> snapshots, List<Touch> touched) {
        UndoLog activeBefore = slot.active;
        boolean busyBefore = busy;
        slot.active = null;
        busy = true;
        rollback.begin(failures, snapshots);
        try {
            rollback.separate(touched);
            int touchesLeft = rollback.restoreTouches(touched, touched.size(), endPosition());
            while (endPosition() > toPosition) {
                rollback.undoLast();
                touchesLeft = rollback.restoreTouches(touched, touchesLeft, endPosition());
            }
            rollback.repairTables();
        } catch (VirtualMachineError exhausted) {
            // The records of ArrayMarks may now refer to entries that are gone.
            keepsRedundant = true;
            throw exhausted;
        } finally {
            slot.active = activeBefore;
            busy = busyBefore;
            rollback.end();
        }
        return rollback.restored();
    }

    /**
     * Schedules a task that logs an entry again, once all entries of the failing scope are undone. Used for an undone
     * entry that the enclosing scope still needs.
     */
    public void logAgain(Runnable task) {
        rollback.logAgain(task);
    }

    // ---- pausing

    /**
     * Pauses logging until {@link #resume}, for code that saves or compares the state within a scope. The entries of a
     * call must not depend on such work: recovery compares them, and saves nothing.
     *
     * @return the paused log; null if this thread is in no scope, or has already paused
     */
    public static @Nullable UndoLog pause() {
        UndoLog log = current();
        if (log != null) {
            log.busy = true;
            log.slot.active = null;
        }
        return log;
    }

    /** Resumes logging, given the result of {@link #pause}. */
    public static void resume(@Nullable UndoLog paused) {
        if (paused != null) {
            paused.slot.active = paused;
            paused.busy = false;
        }
    }

    /** Reads state with logging paused. Unlike {@link #pause}, this also marks a thread that is in no scope. */
    public static <T> T readPaused(Supplier<T> reading) {
        return ofThread().runPaused(reading);
    }

    <T> T runPaused(Supplier<T> reading) {
        boolean busyBefore = busy;
        UndoLog activeBefore = slot.active;
        busy = true;
        slot.active = null;
        try {
            return reading.get();
        } finally {
            slot.active = activeBefore;
            busy = busyBefore;
        }
    }

    /** Returns whether logging is paused because the runtime is reading or restoring state on this thread. */
    public static boolean isPaused() {
        return LOGS.get().busy;
    }

    /** Returns whether the state is being copied or restored. */
    boolean isBusy() {
        return busy;
    }

    // ---- journaled calls that recovery replays

    /**
     * Makes the open scopes {@linkplain InterimChanges report} their changes so far. Called before the scope of a
     * nested journaled call opens, whether that call is replayable or logs effects.
     */
    public void beforeReplayable() {
        for (int i = 0; i < depth(); i++) {
            scope(i).reportRecentTouches();
        }
        interim.beforeJournaledCall();
    }

    /**
     * Marks the innermost scope as that of a call that recovery will replay, until {@link #endReplayable} or the end of
     * the outermost scope.
     *
     * @param to receives the values that this thread adds to collections
     */
    public void beginReplayable(WrittenValues to) {
        writtenValues = to;
        replayableInitialMark = initialMark;
        scopes.innermost().setJournaled();
    }

    /** Ends the period that {@link #beginReplayable} began. */
    public void endReplayable() {
        writtenValues = null;
    }

    boolean isInRepeatable() {
        return writtenValues != null;
    }

    /** Returns the receiver of a replayable call's writes; null outside such a call, and while logging is paused. */
    public static @Nullable WrittenValues replayableWrites() {
        UndoLog log = current();
        return log == null ? null : log.writtenValues;
    }

    /**
     * Returns whether an unlogged write to an object, such as a constructor's, needs no notification. That holds for an
     * object that the current replayable call created: recovery replays the write, and the next checkpoint saves the
     * whole object, because no earlier checkpoint contains it.
     */
    boolean repeatsWritesOf(Marked object) {
        return writtenValues != null && object.reknit$mark() == replayableInitialMark;
    }

    /** Like {@link #replayableWrites()}, for the writes to a collection; null if it belongs to a transient field. */
    private static @Nullable WrittenValues replayableWrites(Object collection) {
        WrittenValues to = replayableWrites();
        return to == null || TransientLog.isUnsaved(collection) ? null : to;
    }

    /** Records that an element or a key is added to a collection. */
    public static void hashAdded(Object collection, @Nullable Object value) {
        WrittenValues to = replayableWrites(collection);
        if (to != null) {
            to.given(value);
        }
    }

    /** Records that a map gets a value for a key that it already has, or that is recorded separately. */
    public static void hashMapped(Object map, @Nullable Object key, @Nullable Object value) {
        WrittenValues to = replayableWrites(map);
        if (to != null) {
            to.mapped(key, value);
        }
    }

    // ---- journaled calls that log effects

    /** Marks the innermost scope as that of a journaled call that logs effects, up to {@link #endRedo}. */
    public void beginRedo(RedoListener journal) {
        // LockWait lets another call overtake only one that has no entries. This empty entry prevents that.
        beginEntry(/* moreReferences= */ 0, /* moreNumbers= */ 0);
        endEntry(NOTHING);
        redo = journal;
        scopes.innermost().setJournaled();
    }

    /** Ends the period that {@link #beginRedo} began. Called when the body of the call has ended. */
    public void endRedo() {
        redo = null;
    }

    /** Returns the journal of the running call that logs effects, or null. */
    public @Nullable RedoListener redo() {
        return redo;
    }

    /** Returns whether the changes of the innermost scope, which is ending, are in a redo record. */
    public boolean isCommitted() {
        return scopes.innermost().isInRedoRecord();
    }

    // ---- transactions

    /** Returns whether a call may begin a transaction. Recovery and nested calls on the same object may not. */
    boolean mayJoinTransaction(Object self) {
        return transaction == null
                && !busy
                && hidden == null
                && suspended == null
                && !InstanceLock.of(self).isHeldByCurrentThread();
    }

    /** Begins a transaction, which ends with the outermost scope, before the deferred tasks run. */
    void beginTransaction(HeldLocks begun) {
        transaction = begun;
    }

    /** Returns the locks of the current transaction, or null outside a transaction. */
    public @Nullable HeldLocks transaction() {
        return transaction;
    }

    /** Returns the locks of the calling thread's transaction, or null outside a transaction. */
    static @Nullable HeldLocks transactionOfThread() {
        return LOGS.get().transaction;
    }

    // ---- queries about the open scopes

    /** How many scopes are open. */
    public int depth() {
        return scopes.depth();
    }

    /** An open scope; 0 is the outermost. */
    public LogScope scope(int at) {
        return scopes.at(at);
    }

    /** Returns whether this thread has no open scope. A scope that is being rolled back counts as open. */
    public static boolean isOutside() {
        return LOGS.get().depth() == 0;
    }

    /** Like {@link #isOutside}, but also false while a temporary log hides the scopes. */
    static boolean isInNoCall() {
        UndoLog log = LOGS.get();
        return log.depth() == 0 && log.hidden == null && log.suspended == null;
    }

    /** Returns whether a scope is open on an object whose listener is of the given class. */
    public boolean isWithin(Class<? extends CommitListener> kind) {
        for (int i = 0; i < depth(); i++) {
            if (kind.isInstance(scope(i).listener())) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether this thread is restoring or copying state in a call on a change tracker's object. */
    static boolean isRollingBack(ChangeTracker tracker) {
        UndoLog log = LOGS.get();
        return log.busy && log.scopes().isIn(tracker);
    }

    /** Returns whether the innermost scope has changed an untracked collection that it has touched but not copied. */
    public boolean hasChangedTouchedCollection() {
        return scopes.innermost().hasChangedTouchedCollection();
    }

    // ---- components

    public OpenScopes scopes() {
        return scopes;
    }

    ScopeIds epochs() {
        return epochs;
    }

    public Rollback rollback() {
        return rollback;
    }

    InterimChanges interim() {
        return interim;
    }

    public ArrayMarks arrays() {
        return arrays;
    }

    Touches touches() {
        return touches;
    }

    /** Rejects a class that has no {@link WeavingFormat}. */
    public static int flag() {
        throw WeavingFormat.unnumbered();
    }

    /** Rejects a class that has no {@link WeavingFormat}. */
    public static long newborn() {
        throw WeavingFormat.unnumbered();
    }
}
