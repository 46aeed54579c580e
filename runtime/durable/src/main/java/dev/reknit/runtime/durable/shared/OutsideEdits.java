package dev.reknit.runtime.durable.shared;

import dev.reknit.RefusedCallException;
import dev.reknit.runtime.atomic.Deciders;
import dev.reknit.runtime.durable.Identity;
import dev.reknit.runtime.durable.changes.ForeignChanges;
import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.durable.lifecycle.Activation;
import dev.reknit.runtime.encoding.ObjectTable;
import dev.reknit.runtime.encoding.read.LocalEdits;
import dev.reknit.runtime.encoding.read.ReplacedParts;
import dev.reknit.runtime.encoding.write.GraphWalk;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.state.CheckpointGate;
import dev.reknit.runtime.state.CopyRules;
import dev.reknit.runtime.state.TrackedCollection;
import dev.reknit.runtime.state.UndoLog;
import java.lang.ref.WeakReference;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Handles <i>edits</i>: changes to the parts of a shared object by code that has not locked it. An exact store rejects
 * them, and any other reports them. Guarded by the object's lock, unless stated otherwise.
 *
 * <p>Barriers call {@link #beforeWrite}. An edit without a barrier is found by comparison: before the object is updated
 * or a call begins, when the call first uses the part, and before it commits. An exact store then discards the object's
 * image, so that a reload restores the stored value, and rejects the next call.
 */
final class OutsideEdits {
    private static final String REMEDY =
            ". Get and change the part in one @Journaled or @Atomic method or transaction, or change a copy";

    private final SharedHome home;
    private final ObjectCopy copy;
    private final Object self;
    final boolean isExact;

    /** The untracked objects that the running call has copied, and whose changes are thus its own; or null. */
    private @Nullable Set<Object> used;

    /** The class of an edit for which the image is discarded; null once the reload has run. */
    private @Nullable Class<?> discarding;

    /** The class of a discarded edit for which no call has been rejected yet. */
    private @Nullable Class<?> discarded;

    /** Spares the searches for further writes to an object that has left the state. */
    private volatile @Nullable Removed removed;

    /** The edit that was found last; null if none was. */
    private volatile @Nullable Edit lastEdit;

    /** The class of an outdated part that the running call stores. */
    private @Nullable Class<?> overwritten;

    /** How often an edit of a new class was suspected since the last warning. */
    private long suspicions;

    private record Edit(Class<?> type, long number) {}

    private record Removed(WeakReference<Object> part, long changes) {}

    OutsideEdits(SharedHome home, ObjectCopy copy, Object self, boolean isExact) {
        this.home = home;
        this.copy = copy;
        this.self = self;
        this.isExact = isExact;
    }

    /** Throws unless this thread has locked or is loading the object, or the part has left it. Needs no lock. */
    void beforeWrite(Object part) {
        if (context().isLocked() || isInFactory() || copy.hasEnded()) {
            return;
        }
        long changes = copy.changes();
        Removed last = removed;
        if (last != null && last.changes == changes && last.part.refersTo(part)) {
            return;
        }
        if (mayHave(part)) {
            throw new RefusedCallException(
                    "Cannot change a " + TrackedCollection.typeOf(part).getTypeName() + " of " + context()
                            + ": its store has shared = exact, and this thread has not locked the object" + REMEDY);
        }
        removed = new Removed(new WeakReference<>(part), changes);
    }

    private boolean isInFactory() {
        return Activation.isActive() && !context().isObtainedByKey();
    }

    private boolean mayHave(Object part) {
        boolean[] found = {true};
        UndoLog.apart(() -> {
            boolean hasSearched = copy.durable().calls().betweenCalls(() -> {
                found[0] = copy.durable().unsaved().has(part);
                return true;
            });
            if (!hasSearched) { // The call that has the lock may be waiting for this thread.
                GraphWalk walk = new GraphWalk(ObjectTable.lookingOn(), self);
                found[0] = walk.reaches(part) || walk.isIncomplete() || copy.isUpdating();
            }
        });
        return found[0];
    }

    /** Searches for edits while no call has changed the object. {@code isComplete} includes all untracked parts. */
    void find(boolean isComplete) {
        if (!context().isReady()) {
            return;
        }
        changes().findEdits(isComplete || (isExact && table().compares() && table().comparesLittle()));
        List<Object> suspects = changes().takeSuspects();
        if (!isInFactory()) {
            examine(suspects);
        }
        dismiss(suspects);
    }

    /** Accepts the changes that the factory or the methods of a recovery have made. */
    void acceptInitialization() {
        if (context().isReady()) {
            changes().findEdits(/* isComplete= */ isExact);
            dismiss(changes().takeSuspects());
        }
    }

    private void dismiss(List<Object> suspects) {
        if (isExact && discarding == null) {
            changes().dismiss(suspects);
        }
    }

    private void examine(List<Object> suspects) {
        if (suspects.isEmpty() || discarding != null) {
            return;
        }
        if (isExact) {
            changes().confirmEdits(suspects).stream().findFirst().ifPresent(part -> {
                copy.image().discard();
                noteDiscarded(part);
            });
        } else {
            warn(suspects);
        }
    }

    private void noteDiscarded(Object part) {
        discarding = TrackedCollection.typeOf(part);
        discarded = discarding;
        report(StoreCode.SHARED_EDIT_DISCARDED, discarding);
    }

    /** Reports what a reload has found; {@code found} is null if it could not match the parts. */
    void reloaded(@Nullable LocalEdits found) {
        Object part = found == null ? null : isExact ? found.discarded() : found.overwriting();
        if (part != null && !isExact) {
            report(StoreCode.SHARED_CHANGE_OVERWRITTEN, TrackedCollection.typeOf(part));
        } else if (part != null && discarding == null) {
            noteDiscarded(part);
        }
        discarding = null;
        if (changes().classes().stream().anyMatch(ConstructedState::hasAfterRecovery)) {
            acceptInitialization();
        }
    }

    /** Throws if an edit was discarded since the last call. */
    void rejectIfDiscarded() {
        Class<?> type = discarded;
        discarded = null;
        if (type != null) {
            throw refusal(type);
        }
    }

    private RefusedCallException refusal(Class<?> type) {
        return new RefusedCallException("The call has stored nothing: a " + type.getTypeName() + " of " + context()
                + " was changed without the lock of that object, whose store has shared = exact. That change is"
                + " discarded" + REMEDY);
    }

    // ---- during a call

    /** Compares an object at its first use. */
    void copied(Object part) {
        if (!changes().isCommitted(part)) {
            return;
        }
        if (used == null) {
            used = Collections.newSetFromMap(new IdentityHashMap<>(4));
        }
        if (used.add(part) && changes().findEdit(part)) {
            examine(List.of(part));
        }
    }

    /**
     * Throws if the records of the call have an edit, or would put an outdated part in place of its successor.
     *
     * @param isOfApplication false for the runtime's own work, whose failure reaches no caller
     */
    void beforeCommit(boolean isOfApplication) {
        Set<Object> own = used == null ? Set.of() : used;
        if (isExact) {
            examine(changes().takeSuspects().stream()
                    .filter(each -> CopyRules.isCopied(each) && !each.getClass().isArray() && !own.contains(each))
                    .toList());
        }
        if (discarding != null) {
            discarded = isOfApplication ? null : discarded;
            throw refusal(discarding);
        }
        for (ReplacedParts.Former each : changes().replaced().overwriting(table(), self, !isExact)) {
            if (isExact || each.isDetached()) {
                throw new RefusedCallException("The call has stored nothing: it would put an outdated "
                        + each.type().getTypeName() + " in place of the one that " + context() + " has now" + REMEDY);
            }
            overwritten = each.type();
        }
    }

    void committed() {
        if (overwritten != null) {
            report(StoreCode.SHARED_CHANGE_OVERWRITTEN, overwritten);
        }
    }

    void endCall(boolean hasRolledBack) {
        if (isExact && hasRolledBack && !changes().hasCommitted()) {
            acceptInitialization(); // No stored state could show later that a difference is only this rollback.
        }
        changes().replaced().endCall();
        used = null;
        overwritten = null;
    }

    // ---- reports

    /** Warns once for each class. A suspicion costs a search of the state, so false ones are examined ever more rarely. */
    private void warn(List<Object> suspects) {
        List<Object> unreported = suspects.stream()
                .filter(each -> !home.editedClasses.contains(each.getClass().getName()))
                .toList();
        if (!unreported.isEmpty() && Long.bitCount(++suspicions) == 1) {
            for (Object each : changes().confirmEdits(unreported)) {
                suspicions = 0;
                if (home.editedClasses.add(each.getClass().getName())) {
                    report(StoreCode.SHARED_EDIT_OUTSIDE_CALL, TrackedCollection.typeOf(each));
                }
            }
        }
        for (Object each : suspects) {
            if (home.editedClasses.contains(each.getClass().getName())) {
                lastEdit = new Edit(TrackedCollection.typeOf(each), lastEdit == null ? 0 : lastEdit.number + 1);
            }
        }
    }

    /** Has a rollback of this thread's transaction report the edits that are found from now on. Needs no lock. */
    void watchTransaction() {
        if (!isExact && CheckpointGate.hasPools()) {
            Deciders.of(home.environment())
                    .onRollback(new RollbackReport(
                            new WeakReference<>(this), context().identity(), lastEdit));
        }
    }

    /** A transaction keeps the first of these tasks for each object. */
    private record RollbackReport(
            WeakReference<OutsideEdits> owner,
            Identity identity,
            @Nullable Edit before) implements Runnable {
        @Override
        public void run() {
            OutsideEdits edits = owner.get();
            if (edits != null) {
                edits.reportKeptSince(before);
            }
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof RollbackReport that && identity.equals(that.identity);
        }

        @Override
        public int hashCode() {
            return identity.hashCode();
        }
    }

    private void reportKeptSince(@Nullable Edit before) {
        // A transaction that has the lock has searched when it took it.
        boolean unused = context().isLocked()
                || copy.durable().calls().betweenCalls(() -> {
                    find(/* isComplete= */ false);
                    return true;
                });
        Edit last = lastEdit;
        if (last != null && !last.equals(before)) {
            report(StoreCode.SHARED_EDIT_NOT_ROLLED_BACK, last.type);
        }
    }

    void report(StoreCode code, Class<?> type) {
        context().store().report(code, context(), type.getTypeName());
    }

    private ObjectContext context() {
        return copy.durable().context();
    }

    private ObjectTable table() {
        return copy.durable().unsaved().table();
    }

    private ForeignChanges changes() {
        return copy.foreignChanges();
    }
}
