package dev.reknit.runtime.state;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.state.copy.GraphSnapshot;
import dev.reknit.runtime.state.copy.RestoreFailure;
import dev.reknit.runtime.state.reserve.HeapReserve;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One running checkpointed call or savepoint, which owns the entries that were added to its thread's {@link UndoLog}
 * since it began. If the call fails, the entries are rolled back. If it succeeds, they are reported to the object's
 * {@link CommitListener}, and pass to the enclosing scope. A thread has one instance per nesting depth, and reuses it;
 * a {@code depth} of 0 means its outermost scope.
 *
 * <p>The superclass holds the method's settings, {@code plan}, and copies the objects that write no entries:
 *
 * <ul>
 *   <li>{@code copied} has the untracked objects, such as dates, of which the log has a snapshot. {@code wrappers} has
 *       the parameters that were searched for them, and {@code opening} is set during the first copies.
 *   <li>{@code touches} has the copies of objects that were passed to code without write barriers. To <i>report</i> a
 *       touch is to add an entry for its object if that has changed, so that the commit finds the change.
 * </ul>
 *
 * <p>The sections of this class follow the life of a scope:
 *
 * <ol>
 *   <li><b>Opening.</b> {@link CheckpointGate} takes the locks, {@link #begin} resets the instance, and
 *       {@link #opened} makes the first copies.
 *   <li><b>The outcome.</b> After the body, one method decides between success and rollback:
 *       <ul>
 *         <li>{@code succeeded} without a transaction as its argument, for an ordinary call or a released savepoint.
 *         <li>{@link #commit(Object, RedoListener)}, for a call that logs effects, and the two public methods that take
 *             {@link HeldLocks}, for the outermost scope of a transaction. They commit, and roll back if that fails.
 *         <li>{@link #failed}, which rolls back only for the exceptions that the method's plan selects.
 *         <li>{@link #rollBack()}, for a trial or a savepoint.
 *       </ul>
 *   <li><b>Rollback.</b> Every rollback goes through {@link #undo}, which sets {@code undone}.
 *   <li><b>Closing.</b> Every outcome finishes in {@link #end}. It notifies the listener of a commit unless
 *       {@code undone} is set, and releases the lock.
 * </ol>
 *
 * @hidden Internal; not part of the API.
 */
public final class LogScope extends CopyingScope {

    // ---- the call; set when the scope opens

    private @Nullable Object self;

    /** The receiver's lock. It is null for an atomic call and a savepoint, whose transaction holds the locks. */
    private @Nullable InstanceLock lock;

    /** How many times this thread held the lock before the call. Set by the gate that has taken the lock. */
    public int heldBefore;

    /** Whether this is the scope of a journaled call. */
    private boolean isJournaled;

    /** Whether this scope, or an enclosing one, is that of a method with a timeout. */
    private boolean isTimed;

    /** Whether this scope, or an enclosing one, is that of a read-only method. */
    public boolean isInReadOnly;

    /** The savepoint that this scope implements; null if this is the scope of a call. */
    private @Nullable ScopeSavepoint savepoint;

    /** For a savepoint, the listener of the call in which it was set. */
    private @Nullable CommitListener inheritedListener;

    // ---- the state of the log when the scope opened

    private int startPosition;
    private int arrayEntriesBefore;

    /** The id of the enclosing scope, and the mark that new objects get there. The log resumes both on closing. */
    private long outerEpoch;

    private long outerInitialMark;

    // ---- collected from nested calls

    final RedundantEntries redundant = new RedundantEntries(this);

    /** The other receivers whose nested calls have left entries, for {@link TimedScopes}; null until needed. */
    private @Nullable OtherReceivers others;

    /** The objects whose nested calls are already in the journal, and that must commit again after a rollback. */
    final Compensations compensations = new Compensations();

    // ---- the outcome

    /** Whether the scope was rolled back. Entries added since then belong to the enclosing scope. */
    private boolean undone;

    /** Whether this scope's changes have been written to a redo record. */
    private boolean isInRedoRecord;

    LogScope(UndoLog log, int depth) {
        super(log, depth);
    }

    // ---- opening

    /** Resets this instance for a new call. Called by the log. */
    void begin(
            CheckpointPlan plan,
            @Nullable Object self,
            @Nullable InstanceLock lock,
            long outerEpoch,
            long outerInitialMark) {
        this.plan = plan;
        this.self = self;
        this.lock = lock;
        this.outerEpoch = outerEpoch;
        this.outerInitialMark = outerInitialMark;
        opening = false;
        undone = false;
        isJournaled = false;
        isInRedoRecord = false;
        isTimed = plan.timedMethod() != null || (depth > 0 && log.scope(depth - 1).isTimed);
        isInReadOnly = plan.readOnly() || (depth > 0 && log.scope(depth - 1).isInReadOnly);
        startPosition = log.endPosition();
        log.threads.opening(depth);
        log.roots.opening(depth);
        arrayEntriesBefore = log.arrays().entryCount();

        copied = null;
    }

    /** Makes the copies that precede the call, and returns this scope. If that fails, the scope is closed. */
    Scope opened(CheckpointPlan plan, @Nullable Object self, @Nullable Object @Nullable [] arguments) {
        try {
            HeapReserve.renew();
            if (VerificationMode.isEnabledAnywhere) {
                check = RollbackCheck.open(this, plan, arguments, /* isAtomic= */ lock == null);
            }
            opening = true;
            copyRoots(plan, self, arguments);
            opening = false;
            if (lock == null && arguments != null) { // An atomic call.
                copyAtomicArguments(self, arguments);
            }
            return this;
        } catch (Throwable failure) {
            end();
            throw failure;
        }
    }

    /** Opens the scope of a savepoint. As at the start of a call, it copies the untracked fields of the receivers. */
    static void openSavepoint(UndoLog log, ScopeSavepoint point) {
        LogScope around = log.scope(log.depth() - 1);
        LogScope scope = log.open(Objects.requireNonNull(around.plan), /* self= */ null, /* lock= */ null);
        scope.savepoint = point;
        scope.inheritedListener = around.listener();
        scope.check = VerificationMode.isOn() ? new RollbackCheck(scope) : null;
        point.copyReceivers(scope);
    }

    void setJournaled() {
        isJournaled = true;
    }

    // ---- the outcomes of a call

    /**
     * Reports the result of the outermost call on the object, because the caller may change it later. An enclosing call
     * has copied other results.
     */
    @Override
    public void returning(@Nullable Object result) {
        if (lock != null && heldBefore == 0) {
            lock.returned(result);
        } else if (lock != null && lock.crossProcessLock() != null && outermostOnItsObject() == this) {
            lock.returnedToResidence(result); // The lock of this shared object outlasts the call, as in a transaction.
        }
    }

    @Override
    public void succeeded() {
        endNestedScopesOrFail();
        reportTouches();
        rejectForbiddenChanges();
        end();
    }

    /** Unlike the methods that commit, this one also serves plans that roll back only for selected exceptions. */
    @Override
    public void succeeded(@Nullable Object result) {
        endNestedScopesOrFail();
        try {
            CheckpointPlan plan = Objects.requireNonNull(this.plan);
            if (plan.rejects().test(self, result)) {
                undoAndPublish(plan, null);
            }
        } catch (Throwable failure) {
            // Another policy's result predicate threw. It will throw again in that policy, and fail the call.
            undoIfPlanSelects(failure);
        } finally {
            reportTouches();
            rejectForbiddenChanges();
            end();
        }
    }

    @Override
    public void replayed(@Nullable Object result) {
        if (Objects.requireNonNull(plan).rejectsOnlyForFallback()) {
            succeeded();
        } else {
            succeeded(result);
        }
    }

    @Override
    public void succeeded(@Nullable Object result, HeldLocks transaction) {
        commitTransaction(transaction, /* hasResult= */ true, result);
    }

    @Override
    public void committed(HeldLocks transaction) {
        commitTransaction(transaction, /* hasResult= */ false, null);
    }

    private void commitTransaction(HeldLocks transaction, boolean hasResult, @Nullable Object result) {
        try {
            endNestedScopes();
            CheckpointPlan called = Objects.requireNonNull(plan);
            if (hasResult && rejectsOrThrows(called, result)) {
                transaction.rollBack(); // Announces the rollback.
                undoAndPublish(called, null);
            } else {
                if (touches != null) { // No scope encloses this one, so retainReported is not needed.
                    withTouches(ScopeTouches::report);
                }
                checkCommit(transaction);
                transaction.commit(log);
            }
        } catch (Throwable failure) {
            undoIfPlanSelects(failure);
            throw failure;
        } finally {
            end();
        }
    }

    @Override
    public void commit(@Nullable Object result, RedoListener journal) {
        CheckpointPlan called = Objects.requireNonNull(plan);
        try {
            endNestedScopes();
            bodyReturned();
            if (rejectsOrThrows(called, result)) {
                undoAndPublish(called, null);
                return;
            }
            withTouches(ScopeTouches::report);
            withTouches(ScopeTouches::retainReported);
            checkCommit(/* transaction= */ null);
            if (depth > 0) {
                log.scope(depth - 1).compensations.add(journal);
            }
            journal.commit(log, startPosition);
            isInRedoRecord = true;
            if (depth > 0 && touches != null && log.completion != null) {
                log.touches().resolve(this); // An enclosing call cannot tell which new entities have become parts.
            }
        } catch (Throwable failure) {
            try {
                undoAndPublish(called, failure);
            } catch (Throwable broken) {
                RestoreFailure.attach(failure, broken);
            }
            throw failure;
        } finally {
            end();
        }
    }

    @Override
    public void failed(Throwable failure) {
        try {
            endNestedScopes();
            undoIfPlanSelects(failure);
            reportTouches();
        } finally {
            end();
        }
    }

    @Override
    public boolean rollBack() {
        return rollBack(/* handsOver= */ true);
    }

    /**
     * @param handsOver whether the enclosing scope inherits the copies of untracked objects. It must not if locks are
     *     released next, because its rollback would then undo the changes of other threads
     */
    boolean rollBack(boolean handsOver) {
        try {
            endNestedScopes();
            List<RestoreFailure> failures = log.failedRollback.undo(this, handsOver);
            if (!handsOver) {
                forgetCopies();
            }
            reportTouches();
            return failures.isEmpty();
        } finally {
            end();
        }
    }

    private void forgetCopies() {
        touches = null;
        log.touches().clearSkipped();
        if (check != null) {
            check.withdrawFromEnclosing();
        }
    }

    // ---- steps that several outcomes share

    private void endNestedScopesOrFail() {
        try {
            endNestedScopes();
            bodyReturned();
            if (log.transaction() == null) { // A transaction checks at its commit.
                log.failedRollback.checkCommit(/* transaction= */ null);
            }
        } catch (Throwable failure) {
            failed(failure);
            throw failure;
        }
    }

    /**
     * Releases the savepoints of this call. Also rolls back and closes the scopes of nested calls that exhausted the
     * stack or the heap before they could close them. If that fails too, their entries pass to this scope.
     */
    private void endNestedScopes() {
        try {
            while (log.depth() > depth + 1) {
                LogScope inner = log.scope(log.depth() - 1);
                if (inner.savepoint == null) {
                    log.failedRollback.undo(inner, /* handsOver= */ true);
                }
                inner.end();
            }
        } catch (VirtualMachineError exhausted) {
            log.failedRollback.failed(log.scope(log.depth() - 1), exhausted);
            for (int i = log.depth() - 1; i > depth; i--) {
                log.failedRollback.ending(log.scope(i), log.scope(i).lock);
                log.scope(i).close();
            }
            throw exhausted;
        }
    }

    /**
     * Tests the result of an atomic or journaled call. A predicate that throws will throw again in its policy, and fail
     * the call. Every failure rolls such a call back, so that counts as a rejection.
     */
    private boolean rejectsOrThrows(CheckpointPlan called, @Nullable Object result) {
        try {
            return called.rejects().test(self, result);
        } catch (Throwable failure) {
            return true;
        }
    }

    /** Adds entries for the touched objects that have changed, and hides the others from the enclosing scope. */
    private void reportTouches() {
        if (touches != null && !undone && isCommitPoint()) {
            try {
                withTouches(ScopeTouches::report);
                withTouches(ScopeTouches::retainReported);
            } catch (VirtualMachineError exhausted) {
                // Ignored, since the scope must end. Replay repeats the unreported change; checkpoints detect it.
            }
        }
    }

    /** Returns whether a listener reads the log when this scope ends. A transaction reads it only once, at commit. */
    private boolean isCommitPoint() {
        return log.transaction() == null && (isJournaled || (listener() != null && outermostOnItsObject() == this));
    }

    private void checkCommit(@Nullable HeldLocks transaction) {
        log.failedRollback.checkCommit(transaction);
        if (log.completion != null) {
            log.completion.beforeCommit(log, startPosition);
        }
    }

    /** Rolls back and throws if the call has changed an object that no longer accepts changes, or is read-only. */
    private void rejectForbiddenChanges() {
        String why = lock == null ? null : lock.refusal();
        if (undone || log.endPosition() == startPosition) {
            return; // The call leaves no entries.
        }
        if (why == null && violatesReadOnly()) {
            why = "it has changed its object, but is @Checkpointed(readOnly = true). Make the change in another method,"
                    + " or remove readOnly";
        }
        HeldLocks transaction = log.transaction();
        if (why == null && lock != null && transaction != null) {
            why = transaction.refusalOfChanges(listener());
        }
        if (why != null && isChanged()) {
            CheckpointPlan called = Objects.requireNonNull(plan);
            IllegalStateException refused = new IllegalStateException(called.site() + " was rolled back: " + why);
            try {
                undoAndPublish(called, refused);
            } finally {
                end();
            }
            throw refused;
        }
    }

    private boolean violatesReadOnly() {
        CommitListener listener = plan != null && plan.readOnly() ? listener() : null;
        return listener != null && listener.isStateChanged(log, startPosition);
    }

    private boolean isChanged() {
        CommitListener listener = listener();
        return listener == null || listener.isChanged(log, startPosition);
    }

    // ---- rollback

    private void undoIfPlanSelects(Throwable failure) {
        try {
            CheckpointPlan plan = Objects.requireNonNull(this.plan);
            boolean isForced = log.failedRollback.isPendingIn(this) || (check != null && check.isFailedByTrial);
            if (isForced || plan.rollsBackOn().matches(failure)) {
                undoAndPublish(plan, failure);
            }
        } catch (Throwable broken) {
            if (!undone) {
                log.failedRollback.failed(this, broken);
            }
            RestoreFailure.attach(failure, broken);
        }
    }

    /** Rolls back, attaches any restore failures to the exception, and publishes the event. */
    private void undoAndPublish(CheckpointPlan plan, @Nullable Throwable failure) {
        if (failure != null) {
            log.newObjects.spareNew(failure, this);
        }
        List<RestoreFailure> failures = log.failedRollback.undo(this, /* handsOver= */ true);
        int restored = log.rollback().restored();
        if (!RestoreFailure.reportConflicts(plan.site(), failures, failure) && check != null) {
            check.compare(plan, failure);
        }
        if (!failures.isEmpty() && failure != null) {
            RestoreFailure.attach(failure, RestoreFailure.exception(plan.site(), failures));
        }
        Environment environment = Environment.current();
        CommitListener listener = listener();
        if (environment.wants(Event.StateRestored.class)
                && (!failures.isEmpty() || listener == null || listener.reportsRollback())) {
            Site site =
                    log.transaction() instanceof HeldLocks transaction ? transaction.shownAs(plan.site()) : plan.site();
            environment.publish(
                    new Event.StateRestored(site, restored, failure, RestoreFailure.paths(failures)), failure);
        }
    }

    /**
     * Rolls back; only {@code ThreadWrites.rollBack} calls this method. Undoing removes the entries, so the tasks
     * that depend on them are prepared first: the new commits of objects whose nested calls are already in the journal,
     * and the notifications of other objects' change trackers. They run once the state is restored.
     */
    public void undo(List<RestoreFailure> failures, boolean handsOver) {
        // First, while the entries exist: collect the touches to restore, and prepare the tasks.
        List<Touch> touched = touches == null ? List.of() : touchesToRestore();
        Set<Object> copiedObjects = copied;
        copied = null;
        List<GraphSnapshot> snapshots = new ArrayList<>(0);
        List<Runnable> compensating = compensations.prepare(log, startPosition, touched);
        List<Runnable> trackerNotifications = ChangeTracker.rollingBack(log, startPosition);
        int restored;
        try {
            restored = log.undoTo(startPosition, failures, snapshots, touched);
        } finally {
            trackerNotifications.forEach(Runnable::run);
        }
        undone = true;

        log.rollback().announce(lock);
        // Second, leave to the enclosing scope what its own rollback needs: touches, entries and snapshots. The touches
        // come first, so that the entries which are logged again count as newer.
        if (touches != null && depth > 0) {
            renewTouches(touched, copiedObjects);
        }
        log.rollback().runLogAgainTasks();
        if (log.tableChanges != null) {
            log.tableChanges.finish(failures, handsOver && depth > 0, log);
        }
        if (depth > 0) {
            log.scope(depth - 1).redundant.nestedRolledBack();
            if (copiedObjects != null && handsOver) {
                handOverRestored(snapshots, copiedObjects);
            }
        }
        // Third, update what was derived from the undone changes: the journal and shared stores.
        compensating.forEach(Runnable::run);
        if (restored > 0 && log.completion != null) {
            log.completion.rolledBack();
        }
    }

    private List<Touch> touchesToRestore() {
        try {
            withTouches(own -> {
                own.report();
                log.touches().resolve(this);
            });
        } catch (RuntimeException | VirtualMachineError unresolved) {
            // Ignored: the objects that are already known to be parts are still restored.
        }
        List<Touch> restored = touches().toRestore(startPosition);
        if (depth == 0) {
            log.touches().addNewTables(restored);
        }
        return restored;
    }

    /** Prepares the touches of a nested scope that was rolled back for the enclosing scope, which adopts them. */
    private void renewTouches(List<Touch> restored, @Nullable Set<Object> copiedObjects) {
        withTouches(own -> own.rolledBack(restored));
        if (isCommitPoint()) {
            // Keep an unreported touch only for an object whose copy handOverRestored() may pass on.
            touches().retainReportedAnd(Objects.requireNonNullElse(copiedObjects, Collections.emptySet()));
        }
    }

    // ---- closing

    /** Notifies the listeners, passes entries and copies to the enclosing scope, and releases the lock. */
    private void end() {
        try {
            undone |= log.failedRollback.ending(this, lock); // A failed rollback is no commit.
            notifyAndHandOver();
            if (depth == 0 && !undone && log.completion != null && log.transaction() == null) {
                log.completion.commit(self, failure -> undoAndPublish(Objects.requireNonNull(plan), failure));
            }
        } catch (Throwable failure) {
            if (depth == 0) {
                undone |= log.failedRollback.ending(this, lock);
                close(); // No enclosing scope would release the lock.
            }
            throw failure;
        }
        close();
    }

    /**
     * Notifies the listeners, and updates the enclosing scope. Everything that reads this scope's entries precedes
     * {@link #handOver}, which may drop some of them. May fail for lack of heap.
     */
    private void notifyAndHandOver() {
        if (plan != null && plan.timedMethod() != null) {
            TimedScopes.ending(plan.timedMethod(), this, undone);
        }
        InstanceLock held = lock;
        // Once a nested journaled call has run, InterimChanges must see each entry, for the next such call.
        boolean followsJournaledCall = depth > 0 && log.interim().isBetweenJournaledCalls();
        if (followsJournaledCall && !undone) {
            log.interim().beforeHandOver(this);
        }
        if (held != null) {
            notifyListeners(held);
        }
        log.threads.ending(this, held);
        if (depth > 0 && !undone) {
            handOver();
        }

        if (followsJournaledCall) {
            log.interim().ended(this, /* hasSucceeded= */ !undone);
        }
        if (depth > 0) { // The enclosing scope inherits these even after a rollback.
            LogScope outer = log.scope(depth - 1);
            if (touches != null) {
                outer.touches().adopt(touches);
            }
            compensations.end(outer.compensations);
            log.threads.handedOver(depth);
            log.roots.handOver(this);
        }
    }

    /** Notifies the receiver's listener, the change trackers of other changed objects, and the transaction. */
    private void notifyListeners(InstanceLock held) {
        if (!undone) {
            boolean isReadOnly = Objects.requireNonNull(plan).readOnly();
            if (!isReadOnly) {
                held.notifyCommitted(self, log, depth, startPosition);
            }
            // No listener has received the entries, but they may include writes to parts of other durable objects.
            if (depth == 0 && (isReadOnly || held.listener() == null)) {
                ChangeTracker.committed(log, 0);
            }
        }
        HeldLocks transaction = log.transaction();
        if (transaction != null && !undone && changedObjectThatJoinsTransactions()) {
            transaction.joinedCallChanged();
        }
        // Only the outermost call on an object releases its lock, and only outside a transaction.
        if (heldBefore == 0 && held.listener() != null && transaction == null) {
            CheckpointPlan called = Objects.requireNonNull(plan);
            // After a rollback, the caller always waits until the changes that it may have read are durable.
            held.notifyLeaving(undone ? ReadDurability.DURABLE : called.readDurability(), called.site());
        }
    }

    private boolean changedObjectThatJoinsTransactions() {
        CommitListener listener = listener();
        try {
            return listener != null
                    && listener.joinsTransactions()
                    && log.endPosition() != startPosition
                    && isChanged();
        } catch (VirtualMachineError exhausted) {
            return true; // The scope must end.
        }
    }

    /** Transfers this scope's entries and copies to the enclosing scope. */
    private void handOver() {
        LogScope outer = log.scope(depth - 1);
        if (outer.isTimed && log.endPosition() != startPosition) {
            outer.others().addAll(others());
            if (self != outer.self && savepoint == null) {
                outer.others().add(self);
            }
        }
        Set<Object> copiedObjects = copied;
        boolean hasCopies = copiedObjects != null || log.arrays().entryCount() != arrayEntriesBefore;
        redundant.handOver(outer, hasCopies);
        if (copiedObjects != null) {
            outer.addCopied(copiedObjects);
        }
    }

    /** Resets this scope, and releases its lock before the work that needs heap, such as the deferred tasks. */
    private void close() {
        InstanceLock held = lock;
        if (touches != null) { // With G1, even a store of null has a barrier.
            touches = null;
        }
        compensations.end(null);
        plan = null;
        self = null;
        lock = null;
        copied = null;
        wrappers = null;
        redundant.clear();
        if (others != null) {
            others.clear();
        }
        savepoint = null;
        inheritedListener = null;
        AssertionError verificationFailure = null;
        if (check != null) {
            verificationFailure = check.mismatch;
            check = null;
        }
        log.close(outerEpoch, outerInitialMark);
        if (held != null) {
            log.leave(held, heldBefore); // The outermost scope of a transaction has no lock.
        }
        if (depth == 0) {
            log.finishOutermostCall(undone);
        }
        if (verificationFailure != null) {
            throw verificationFailure;
        }
    }

    // ---- accessors

    /** Returns the plan of the call, or null while the scope is closed. */
    @Nullable
    CheckpointPlan plan() {
        return plan;
    }

    /**
     * A scope without a receiver that is not that of a static method only wraps other code, as in a joined transaction.
     */
    @Override
    public boolean hasUseBarriers() {
        if (savepoint != null) {
            return log.scope(depth - 1).hasUseBarriers();
        }
        return plan != null
                && plan.hasUseBarriers()
                && (self != null || Modifier.isStatic(plan.method().method().getModifiers()));
    }

    boolean isOf(ChangeTracker tracker) {
        return lock != null && lock.changeTracker() == tracker;
    }

    @Override
    public @Nullable Object receiver() {
        return self;
    }

    /** Returns the receiver for which this scope makes copies. A savepoint makes them for the calls around it. */
    public @Nullable Object actsFor() {
        return savepoint == null ? self : savepoint.actsFor;
    }

    @Override
    @Nullable
    CommitListener listener() {
        return lock == null ? inheritedListener : lock.listener();
    }

    boolean isOn(InstanceLock object) {
        return lock == object;
    }

    /** Returns the outermost scope on the same object, which may be this one. */
    LogScope outermostOnItsObject() {
        LogScope outermost = lock == null ? null : log.scopes().outermostOn(lock);
        return outermost == null ? this : outermost;
    }

    OtherReceivers others() {
        if (others == null) {
            others = new OtherReceivers();
        }
        return others;
    }

    boolean isJournaled() {
        return isJournaled;
    }

    /** Returns the position of the log at which this scope opened. */
    public int start() {
        return startPosition;
    }

    /** Returns whether the call has changed the state of its durable receiver so far. */
    boolean hasChangedReceiver() {
        CommitListener listener = listener();
        return listener != null && (listener.isStateChanged(log, startPosition) || hasChangedTouchedPart());
    }

    boolean isInRedoRecord() {
        return isInRedoRecord;
    }

    long outerEpoch() {
        return outerEpoch;
    }

    @Nullable
    ScopeSavepoint savepoint() {
        return savepoint;
    }

    @Override
    public UndoLog log() {
        return log;
    }
}
