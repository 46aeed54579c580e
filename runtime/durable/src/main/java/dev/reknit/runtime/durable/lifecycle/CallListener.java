package dev.reknit.runtime.durable.lifecycle;

import dev.reknit.runtime.atomic.Deciders;
import dev.reknit.runtime.durable.changes.UnsavedState;
import dev.reknit.runtime.durable.changes.WrittenObjects;
import dev.reknit.runtime.durable.checkpoint.Checkpointer;
import dev.reknit.runtime.durable.commit.CallJournal;
import dev.reknit.runtime.durable.commit.CommitTarget;
import dev.reknit.runtime.durable.commit.OuterTransactionScope;
import dev.reknit.runtime.durable.context.KeyConstructors;
import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.encoding.write.WrittenHash;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.journal.commands.EffectLogging;
import dev.reknit.runtime.journal.commands.Journal;
import dev.reknit.runtime.journal.commands.JournalOwner;
import dev.reknit.runtime.state.ChangeTracker;
import dev.reknit.runtime.state.ChangedObjects;
import dev.reknit.runtime.state.CheckpointGate;
import dev.reknit.runtime.state.ReadDurability;
import dev.reknit.runtime.state.StateParts;
import dev.reknit.runtime.state.UndoLog;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Receives the events of the calls on one durable object, as the listener of its lock, and passes them down to the
 * journal and the checkpointer. Guarded by the object's lock, unless an interface says otherwise.
 *
 * <p>A call is <i>settled</i> once no enclosing call on another object can roll it back. A parameter {@code from} is
 * the index of the call's first entry in the undo log.
 *
 * <p>An object logs either the <i>effects</i> of its calls, or the calls themselves as <i>commands</i>. Most methods
 * only delegate. The main events arrive in this order:
 *
 * <ol>
 *   <li>Before the body of a command, {@link #beforeCall} brings the journal up to date.
 *   <li>{@link #committed} follows the outermost call on the object, if it has succeeded and added to the undo log. A
 *       transaction collects its changes itself, and calls {@link #changedByTransaction} instead.
 *   <li>{@link #leaving} precedes the release of the lock.
 *   <li>If a call on another object encloses the call, {@link #rolledBack} reports its rollback, and {@link #settled}
 *       its end with either outcome.
 * </ol>
 */
final class CallListener implements JournalOwner, CommitTarget {
    /**
     * The application's object refers to this durable object through its lock and this listener. All other long-lived
     * references to the durable object are weak.
     */
    private final DurableObject durable;

    private final ObjectContext context;
    private final CallJournal callJournal;
    private final Checkpointer checkpointer;

    /** Whether calls on the object join the thread's database transaction. */
    private final boolean joinsTransactions;

    CallListener(DurableObject durable) {
        this.durable = durable;
        this.context = durable.context();
        this.callJournal = durable.calls();
        this.checkpointer = durable.checkpointer();
        this.joinsTransactions =
                context.type().joinsTransactions(context.store().environment());
        if (joinsTransactions && CheckpointGate.expectsTransactions()) {
            Deciders.of(context.store().environment())
                    .checkJoining(context.type().name(), context.type().store());
        }
    }

    DurableObject durable() {
        return durable;
    }

    // ---- the object

    @Override
    public CallJournal calls() {
        return callJournal;
    }

    /**
     * Returns whether this is the listener of the given object. Any other object with this lock is a field-by-field
     * copy, whose changes would not be saved, so it is reported.
     */
    @Override
    public boolean isOf(Object other) {
        boolean isSame = context.object() == other || context.proxy() == other; // Or the proxy of its replicas.
        if (!isSame) {
            NotDurableClasses.report(
                    context.store().environment(),
                    other.getClass(),
                    "has an object that is a copy of " + context
                            + ", created without a constructor, such as a test spy; use the object itself,"
                            + " or construct another");
        }
        return isSame;
    }

    @Override
    public Journal journal() {
        return context.journal();
    }

    /** Returns the writer of redo records; null if the object logs commands. */
    @Override
    public @Nullable EffectLogging effects() {
        return callJournal.effects();
    }

    @Override
    public @Nullable String key() {
        return context.identity().key();
    }

    /** Returns why recovery cannot construct the object from its key; null if it can. */
    @Override
    public @Nullable String whyNotMade() {
        return KeyConstructors.of(context.type().type()) == null
                ? KeyConstructors.missing(context.type().type())
                : null;
    }

    // ---- during a call

    /** Before a command, logs the changes that were made outside of journaled calls. */
    @Override
    public void beforeCall(UndoLog log, int from) {
        callJournal.beforeCall(log, from);
    }

    @Override
    public long numberOf(Object argument, UndoLog log) {
        return callJournal.numberOf(argument, log);
    }

    /** Notes that a call begins which returns only once its record is durable. */
    @Override
    public void beginsAwaited() {
        callJournal.earlyReads().beginsAwaited();
    }

    /** Saves the durable objects among a command's arguments, since its replay needs them. */
    @Override
    public void saveReferred() {
        callJournal.referred().save(/* inOrder= */ true);
    }

    @Override
    public void forgetReferred() {
        callJournal.referred().forget();
    }

    /** Collects the changes of a running call, before a nested command that may depend on them. */
    @Override
    public void changedSoFar(Consumer<ChangedObjects> changes) {
        callJournal.unsaved().callChanges().readSoFar(changes);
    }

    /** Notes that the caller will wait for the record at a position to be durable, after it has released the lock. */
    @Override
    public void willAwait(long position) {
        callJournal.earlyReads().willAwait(position);
    }

    // ---- the end of a call

    /** Ends a journaled call that is nested in another call on the same object. */
    @Override
    public void committedWithin(UndoLog log, int from, boolean settled) {
        callJournal.innerCallEnded(log, from, settled);
    }

    /** Ends an outermost call on the object. If it has changed the object, a checkpoint may become due. */
    @Override
    public void committed(UndoLog log, int from, boolean settled) {
        assert context.isLocked();
        if (!settled) {
            // Only a call that has written a redo record gets a compensating record if the enclosing call rolls back.
            context.endedUnsettled(/* hasCompensation= */ log.isCommitted());
        }
        boolean hasChanged = callJournal.callEnded(log, from, settled);
        if (hasChanged) {
            context.lock().changed();
            callJournal.earlyReads().changed();
            checkpointer.changedByCall();
        }
    }

    // ---- database transactions

    @Override
    public boolean joinsTransactions() {
        return joinsTransactions && CheckpointGate.expectsTransactions();
    }

    /** Joins the thread's database transaction, except in a factory: no rollback undoes a construction. */
    @Override
    public void joinTransaction(CheckpointGate method) {
        // A shared object is not ready while another thread reloads it.
        if ((context.isReady() || context.reloads()) && !Activation.isActive()) {
            OuterTransactionScope.join(method);
        }
    }

    // ---- after a call

    /** Watches an untracked result, such as an array, through which the caller could change the state. */
    @Override
    public void handedOut(Object result) {
        callJournal.unsaved().watchList().addResult(result);
    }

    /** Before the lock is released, checks whether the call has read changes that are not durable yet. */
    @Override
    public void leaving(ReadDurability readDurability, @Nullable Site site) {
        callJournal.earlyReads().leaving(readDurability, site);
    }

    @Override
    public void settled() {
        context.settled();
    }

    /** Notes that an enclosing call has rolled back a committed call, which changes the state again. */
    @Override
    public void rolledBack() {
        context.lock().changed();
        callJournal.unsaved().pending().rolledBack();
        context.metrics().changed();
    }

    // ---- queries about the state

    /**
     * Returns whether a call must search its arguments for untracked parts, to restore them in a rollback. An argument
     * can be such a part only if callers may hold any. A command never searches, since it is replayed from its record.
     */
    @Override
    public boolean restoresArguments() {
        return callJournal.unsaved().watchList().mayBeAnyHeld() && !JournalOwner.isInCommand();
    }

    @Override
    public boolean mayHave(Object part) {
        return callJournal.unsaved().watchList().mayBePart(part);
    }

    @Override
    public StateParts parts() {
        return callJournal.unsaved().parts();
    }

    /** Returns whether the call has written any object, whether or not that is a part of this one. */
    @Override
    public boolean isChanged(UndoLog log, int from) {
        return !WrittenObjects.since(log, from).isEmpty();
    }

    /** Unlike {@link #isChanged}, counts only writes to the parts of this object. */
    @Override
    public boolean isStateChanged(UndoLog log, int from) {
        UnsavedState state = callJournal.unsaved();
        boolean mayHaveNewParts = state.pending().mayHaveNewParts();
        return WrittenObjects.since(log, from).stream()
                .anyMatch(each -> state.table().isKnown(each) || (mayHaveNewParts && state.has(each)));
    }

    /** Returns whether a change is known that neither the journal nor a durable file has. */
    @Override
    public boolean isChangedOutside() {
        return callJournal.unsaved().pending().hasUnlogged();
    }

    /** Returns the hash of the values that a call writes, by which a replay detects divergence. */
    @Override
    public WrittenHash writtenHash() {
        return callJournal.unsaved().table().writtenHash();
    }

    @Override
    public ChangeTracker changeTracker() {
        return callJournal.unsaved().table().changeTracker();
    }

    // ---- transactions

    @Override
    public boolean isNewInTransaction() {
        return durable.origin().isNewInTransaction();
    }

    @Override
    public void calledIn(Object transaction) {
        callJournal.calledIn(transaction);
    }

    /** Notes that a transaction has committed a change of the object, or its removal. */
    @Override
    public void changedByTransaction() {
        if (context.store().index().isRemovalPending(context.log().number())) {
            durable.removedByTransaction();
        } else {
            checkpointer.changedByTransaction();
        }
    }

    /** Notes that the journal now has the outcome of a two-phase commit that was in doubt. */
    @Override
    public void resolved() {
        durable.origin().resolved();
    }

    @Override
    public String toString() {
        return context.toString();
    }
}
