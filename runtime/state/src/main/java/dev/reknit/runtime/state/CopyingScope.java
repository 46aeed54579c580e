package dev.reknit.runtime.state;

import dev.reknit.runtime.state.codecs.Libraries;
import dev.reknit.runtime.state.codecs.PartLayout;
import dev.reknit.runtime.state.codecs.SynchronizedViews;
import dev.reknit.runtime.state.copy.Capture;
import dev.reknit.runtime.state.copy.CaptureLayouts;
import dev.reknit.runtime.state.copy.Declarations;
import dev.reknit.runtime.state.copy.GraphSnapshot;
import dev.reknit.runtime.state.copy.SnapshotUndo;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The part of a {@link LogScope} that holds copies of the objects whose changes write no entries to the undo log. It is
 * a superclass, so that a scope remains one object. There are two kinds of copies, each with its section below:
 *
 * <ul>
 *   <li><i>Snapshots</i> of untracked objects, which cannot log their changes. They are taken when the scope opens, if
 *       the receiver refers to the objects directly, or else on first access.
 *   <li>{@linkplain ScopeTouches <i>Touches</i>}: copies of objects that are passed to code without write barriers.
 * </ul>
 *
 * <p>As the scope opens, {@link #copyRoots} takes snapshots, and for an atomic call also {@link #copyAtomicArguments}.
 * While the body runs, barriers call {@link #copy} for an object that is known to be state, and
 * {@link #copyPartsInParameter} for one that may be.
 *
 * <p>Each snapshot becomes an entry in the undo log, and {@code copied} prevents a second copy in the same scope. A
 * nested scope makes its own copies, since it must restore the contents at its own start. When it succeeds, its set is
 * merged into that of the enclosing scope by {@link #addCopied}; after a rollback, {@link #handOverRestored} also logs
 * the snapshots again.
 *
 * <p>An object that cannot be copied rejects the call only while the outermost scope is opening, when nothing has
 * changed yet. Later it is only recorded, and a rollback reports it as not restored.
 *
 * <p>A <i>part</i> is an object within the state of a durable object; the {@link CommitListener} of that object reports
 * whether an object may be one.
 */
abstract class CopyingScope extends Scope {
    public final UndoLog log;
    public final int depth;

    /** The settings of the method; null while the scope is closed. The subclass sets it, and {@code opening}. */
    @Nullable
    CheckpointPlan plan;

    /** Set while the scope makes the copies that precede the call. */
    public boolean opening;

    /** Set while the value of a transient field is copied. */
    private boolean readsTransient;

    /** The objects that this scope has copied, by identity; null if there are none. */
    public @Nullable Set<Object> copied;

    /** Remembers the parameters that were already searched, since a lambda gets the same ones repeatedly. */
    @Nullable
    Wrappers wrappers;

    /** Null until this scope has passed an object to code without barriers. */
    @Nullable
    ScopeTouches touches;

    /** Checks a rollback against deep copies; null except in verification mode and in a {@code RollbackTrial}. */
    @Nullable
    RollbackCheck check;

    CopyingScope(UndoLog log, int depth) {
        this.log = log;
        this.depth = depth;
    }

    /** Returns the listener of the receiver's lock; null if the receiver is not durable. */
    abstract @Nullable CommitListener listener();

    /** Returns the receiver of the call; null if the method is static. */
    abstract @Nullable Object receiver();

    @Override
    public void bodyReturned() {
        if (check != null) {
            check.bodyReturned();
        }
    }

    // ---- taking snapshots

    /** Makes the copies that precede the call. */
    void copyRoots(CheckpointPlan plan, @Nullable Object self, @Nullable Object @Nullable [] arguments) {
        if (self instanceof Tracked tracked) {
            tracked.reknit$reach(log); // Copies the untracked objects in its fields.
        }
        if (self != null && CopyRules.needsCopy(self)) {
            Capture capture = newCapture(plan).asking((LogScope) this, /* rootHolder= */ null);
            capture.root(self);
            log.threads.copiedRoot(self, runAndLog(capture), depth);
        }
        for (int i = 0; arguments != null && i < arguments.length; i++) {
            Object argument = arguments[i];
            if (argument != null && needsSnapshot(argument, plan)) {
                Capture capture = newCapture(plan).asking((LogScope) this, /* rootHolder= */ null);
                capture.root(argument, plan.parameter(i));
                log.threads.copiedRoot(argument, runAndLog(capture), depth);
            }
            if (plan.arguments() || StateRoots.isEntity(argument)) {
                log.roots.add(argument);
            }
        }
    }

    /** Even if the plan does not roll back arguments, one that an enclosing scope has copied counts as state. */
    private boolean needsSnapshot(Object argument, CheckpointPlan plan) {
        return plan.arguments() ? CopyRules.needsCopy(argument) : isCopiedByAnyEnclosing(argument);
    }

    /**
     * Copies the untracked state in the arguments of an atomic call. The call has locked its woven arguments, and
     * thereby the parts of the durable arguments, so all this state can be rolled back.
     */
    void copyAtomicArguments(@Nullable Object self, @Nullable Object[] arguments) {
        copyArgumentsOwnedBy(self, arguments);
        for (Object each : arguments) {
            if (each instanceof Tracked && CopyRules.isCopied(each)) {
                copy(each);
            }
            copyArgumentsOwnedBy(each, arguments);
            if (each != null) {
                log.roots.addArgument(each);
            }
            touchUnlocked(each);
            ReadLog.receiving(each, log);
            ReadLog.obtained(each, log);
        }
    }

    /** Copies those arguments, or objects that they wrap, that may be parts of the given durable object. */
    private void copyArgumentsOwnedBy(@Nullable Object object, @Nullable Object[] arguments) {
        CommitListener owner = InstanceLock.listenerOf(object);
        if (owner != null && owner.restoresArguments()) {
            for (Object each : arguments) {
                if (each != null && Wrappers.mayHoldUntracked(each)) {
                    new Wrappers().offer(each, part -> copyIfPart(owner, part));
                }
            }
        }
    }

    /** Copies a parameter, or an object that it {@linkplain Wrappers wraps}, if that is a part of the durable state. */
    void copyPartsInParameter(Object parameter) {
        touchUnlocked(parameter);
        log.touches().touchNewEntity(parameter);
        CommitListener owner = listener();
        if (owner != null && owner.restoresArguments() && Wrappers.mayHoldUntracked(parameter)) {
            if (wrappers == null) {
                wrappers = new Wrappers();
            }
            wrappers.offer(parameter, part -> copyIfPart(owner, part));
        }
    }

    /**
     * Copies an argument that is a part of a durable object which this call has not locked. The elements of a
     * collection are copied only when they are used, since the call may use few of them.
     */
    private void touchUnlocked(@Nullable Object argument) {
        if (PartOwners.isUsed()) {
            log.touches().touchUnlocked(argument, /* unwraps= */ false);
        }
    }

    /** Copies an object if it may be a part, and returns whether it may. */
    private boolean copyIfPart(CommitListener owner, Object object) {
        boolean isPart = owner.mayHave(object);
        if (isPart) {
            log.roots.add(object);
            copy(object);
        }
        return isPart;
    }

    /** Handles an object that code has read. Returns false if no object of its class needs that. */
    boolean reach(@Nullable Object holder, Object object) {
        boolean needsCopy = CopyRules.needsCopy(object);
        if (needsCopy) {
            copyOnRead(object, holder);
        }
        return needsCopy;
    }

    /** Copies an argument that may be state, without the objects that cannot be restored. */
    void copyPossiblePart(Object argument) {
        Capture capture = newCapture(Objects.requireNonNull(plan)).optional();
        capture.root(argument, "argument");
        log.threads.copiedRoot(argument, runAndLog(capture), depth);
    }

    /** Copies an untracked object that code has read, unless this call needs no copy of it. */
    void copyOnRead(Object object, @Nullable Object holder) {
        if (object instanceof Record && isImmutableRecord(object) && !log.newObjects.mayBeReplayed()) {
            return;
        }
        HeldLocks transaction = log.transaction();
        if (transaction != null && transaction.skipsCopiesOnRead && depth == 0) {
            return;
        }
        // A synchronized view needs no copy if a tracked collection behind it logs the changes. A call that may be
        // replayed still makes the copy, because the hashes that earlier releases have stored depend on it.
        boolean isViewOfTracked = SynchronizedViews.unwrap(object) != object;
        if (!isViewOfTracked || log.scopes().mayBeReplayed()) {
            copy(object, holder);
        } else {
            StateReach.read(object, SynchronizedViews.unwrap(object), log);
        }
    }

    static boolean isImmutableRecord(Object object) {
        return CopyRules.isRecordOfValues(object) && !CopyRules.hasTransients(object);
    }

    /** Copies an accessed object and its contents, once per scope. */
    void copy(Object object) {
        copy(object, null);
    }

    /** Like {@link #copy(Object)}, given the object from which it was read, if that is known. */
    void copy(Object object, @Nullable Object holder) {
        Object from = opening ? receiver() : holder;
        if (opening && from != null) {
            StateReach.read(from, object, log);
        }
        if (hasCopied(object)
                || !((ConstantTables.includes(object) && !log.newObjects.mayBeReplayed())
                        || log.caches.defers(object, from, readsTransient, this))) {
            copyNow(object, holder, readsTransient);
        }
    }

    /** Like {@link #copy(Object, Object)}, also for a cache whose copy was deferred. */
    void copyNow(Object object, @Nullable Object holder, boolean isInTransientField) {
        Object from = opening ? receiver() : holder;
        if (hasCopied(object)) {
            log.interim().accessedAgain(object); // A nested journaled call may need the changes since the copy.
        } else if (isInTransientField
                || TransientLog.isUnsaved(holder)
                || TransientLog.isUnsaved(object)
                || (CopyRules.hasTransients(object) && !CopyRules.isCopied(object))) {
            copyUnsaved(object, holder);
        } else if (!isExemptFromCopy(object) && !Declarations.isService(object, from, (LogScope) this)) {
            StateParts.usedUnderLock(object);
            Capture capture = newCapture(Objects.requireNonNull(plan)).asking((LogScope) this, from);
            capture.reached(object, receiver());
            log.threads.copied(runAndLog(capture), from, depth);
        }
        if (!opening || !hasUseBarriers()) {
            log.threads.read(object, hasUseBarriers(), holder);
        }
    }

    /** Like {@link #reach}, for the value of a transient field. That may be declared as data like any other. */
    void reachTransient(Object holder, Object value) {
        readsTransient = !CopyRules.isCopied(value) || !Declarations.isOwned(value, holder);
        try {
            UndoLog.copyRead(holder, value, log);
        } finally {
            readsTransient = false;
        }
    }

    /** Copies the data in a transient field. A view or an immutable collection has none of its own. */
    private void copyUnsaved(Object object, @Nullable Object holder) {
        if (log.scopes().keepsTransients
                || layouts().isService(object)
                || layouts().of(object.getClass()).refusal() != null
                || (PartLayout.of(object).role() == PartLayout.Role.CONTAINER && !TransientLog.isUnsaved(object))) {
            return;
        }
        StateParts.usedUnderLock(object);
        Capture capture = newCapture(Objects.requireNonNull(plan)).optional().asking((LogScope) this, holder);
        capture.reached(object, receiver());
        log.threads.copied(runAndLog(capture), holder, depth);
    }

    /**
     * While the scope opens, it skips the library objects that barriers will copy on use. Afterwards it skips
     * iterators, which the running call is using.
     */
    private boolean isExemptFromCopy(Object object) {
        return opening ? Libraries.isCopiedOnUse(object, listener()) : object instanceof Iterator;
    }

    /** Returns whether the body of this scope reports what it lets other code write. */
    abstract boolean hasUseBarriers();

    /**
     * Returns whether these reports count. A replay must roll back as the original call has, maybe in an earlier
     * release.
     */
    public boolean reliesOnUseBarriers() {
        return hasUseBarriers() && !log.touches().isInReplayableCall();
    }

    /** Returns how the method copies the objects of each class. */
    public CaptureLayouts layouts() {
        return Objects.requireNonNull(plan).layouts();
    }

    /** Returns whether the method has {@code arguments = true}. */
    public boolean restoresArguments() {
        return Objects.requireNonNull(plan).arguments();
    }

    public boolean hasCopied(Object object) {
        return copied != null && copied.contains(object);
    }

    private Capture newCapture(CheckpointPlan plan) {
        Set<Object> seen = copied;
        if (seen == null) {
            seen = Collections.newSetFromMap(new IdentityHashMap<>(4));
            copied = seen;
        }
        return new Capture(plan.layouts(), seen, /* failsIfUncapturable= */ opening && depth == 0)
                .omittingUnsaved(log.scopes().keepsTransients);
    }

    private GraphSnapshot runAndLog(Capture capture) {
        GraphSnapshot snapshot = log.runPaused(capture::finish); // It may call application methods.
        log.touches().distrustSnapshotsOf(capture.optionalViews());
        if (log.tableChanges == null || !log.tableChanges.logsKeys(snapshot.root(), log)) {
            capture.reportIfLarge(Objects.requireNonNull(plan).site(), receiver());
        }
        if (!snapshot.isEmpty()) {
            logSnapshot(snapshot);
        }
        return snapshot;
    }

    private void logSnapshot(GraphSnapshot snapshot) {
        log.beginEntry(/* moreReferences= */ 1, /* moreNumbers= */ 0);
        log.put(snapshot);
        log.endEntry(SnapshotUndo.SNAPSHOT);
    }

    // ---- the snapshots of enclosing scopes

    /** Returns whether the enclosing scope has already copied every object in a snapshot. */
    public boolean enclosingScopeHasCopied(GraphSnapshot snapshot) {
        Set<Object> outer = log.scope(depth - 1).copied;
        return outer != null && snapshot.isWithin(outer);
    }

    /** Returns whether an enclosing scope has copied an object. */
    public boolean isCopiedByAnyEnclosing(Object object) {
        for (int i = 0; i < depth; i++) {
            Set<Object> copiedThere = log.scope(i).copied;
            if (copiedThere != null && copiedThere.contains(object)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Passes the restored snapshots to the enclosing scope. They match their objects again, and the enclosing call may
     * have obtained references to those objects meanwhile. Snapshots of tracked collections are excluded: a collection
     * may have logged single changes before it was copied, so its snapshot is out of date. The collection requests a
     * new copy before its next change.
     *
     * @param restored the restored snapshots, the newest first
     * @param innerCopied the objects that this scope had copied
     */
    void handOverRestored(List<GraphSnapshot> restored, Set<Object> innerCopied) {
        CopyingScope outer = log.scope(depth - 1);
        for (int i = restored.size() - 1; i >= 0; i--) {
            GraphSnapshot each = restored.get(i).withoutLogged();
            if (!each.isEmpty() && (outer.copied == null || !each.isWithin(outer.copied))) {
                logSnapshot(each);
            }
        }
        innerCopied.removeIf(TrackedCollection.class::isInstance);
        outer.addCopied(innerCopied);
    }

    /** Merges the smaller set into the larger, so that a deep recursion does not copy the set at each level. */
    void addCopied(Set<Object> innerCopied) {
        Set<Object> own = copied;
        if (own == null) {
            copied = innerCopied;
        } else if (own.size() < innerCopied.size()) {
            copied = innerCopied;
            innerCopied.addAll(own);
        } else {
            own.addAll(innerCopied);
        }
    }

    // ---- touches

    ScopeTouches touches() {
        if (touches == null) {
            touches = new ScopeTouches(this);
        }
        return touches;
    }

    int touchCount() {
        return touches == null ? 0 : touches.all().size();
    }

    boolean hasTouched(Object object) {
        return touches != null && touches.hasRecentCopy(object);
    }

    boolean hasChangedTouchedCollection() {
        return touches != null && touches.hasChangedCollection();
    }

    boolean hasChangedTouchedPart() {
        return touches != null && touches.hasChangedPart();
    }

    void reportRecentTouches() {
        withTouches(ScopeTouches::reportRecent);
    }

    /** Called after the log has dropped redundant entries, which may have shortened it. */
    void entriesDropped() {
        if (touches != null) {
            touches.limitPositions();
        }
    }

    /**
     * Discards the touches of this scope and of its nested scopes, unless a touched part has changed. Another call can
     * then change those parts, and a rollback of this scope does not undo its changes. Returns whether they were
     * discarded.
     */
    public boolean discardUnchangedTouches() {
        // A busy log is copying or restoring state at this moment.
        if (touches != null && (log.isBusy() || touches.hasChangedPart())) {
            return false;
        }
        boolean isInnermost = depth + 1 >= log.depth();
        boolean areNestedDiscarded = isInnermost || log.scope(depth + 1).discardUnchangedTouches();
        if (!areNestedDiscarded) {
            return false;
        }
        touches = null;
        log.touches().clearSkipped();
        return true;
    }

    /** Runs an action on the touches with the log paused, since comparing may call application code that writes. */
    void withTouches(Consumer<ScopeTouches> action) {
        ScopeTouches own = touches;
        if (own != null) {
            UndoLog paused = UndoLog.pause();
            try {
                action.accept(own);
            } finally {
                UndoLog.resume(paused);
            }
        }
    }
}
