package dev.reknit.runtime.durable.lifecycle;

import dev.reknit.runtime.durable.changes.UnsavedState;
import dev.reknit.runtime.durable.changes.WrittenObjects;
import dev.reknit.runtime.durable.checkpoint.Checkpointer;
import dev.reknit.runtime.durable.commit.CallJournal;
import dev.reknit.runtime.durable.commit.CommitTarget;
import dev.reknit.runtime.durable.commit.SurroundingTransactions;
import dev.reknit.runtime.durable.context.KeyConstructors;
import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.encoding.WrittenHash;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.journal.EffectLogging;
import dev.reknit.runtime.journal.Journal;
import dev.reknit.runtime.journal.JournalOwner;
import dev.reknit.runtime.state.Answer;
import dev.reknit.runtime.state.ChangedObjects;
import dev.reknit.runtime.state.CheckpointGate;
import dev.reknit.runtime.state.Keeper;
import dev.reknit.runtime.state.StateParts;
import dev.reknit.runtime.state.UndoLog;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Receives the events of the calls on one durable object, as the listener of its lock, and passes them down to the
 * journal and the checkpointer. Guarded by the object's lock, unless an interface says otherwise.
 */
final class CallListener implements JournalOwner, CommitTarget {
    /**
     * The application's object refers to this durable object through its lock and this listener. All other long-lived
     * references to the durable object are weak.
     */
    private final DurableObject durable;

    private final ObjectContext context;
    private final CallJournal calls;
    private final Checkpointer checkpointer;
    private final boolean joinsTransactions;

    /** Created on demand, because most applications have no database. A race only creates a second one. */
    private @Nullable SurroundingTransactions transactions;

    CallListener(DurableObject durable) {
        this.durable = durable;
        this.context = durable.context();
        this.calls = durable.calls();
        this.checkpointer = durable.checkpointer();
        this.joinsTransactions =
                context.type().joinsTransactions(context.store().environment());
    }

    DurableObject durable() {
        return durable;
    }

    @Override
    public CallJournal calls() {
        return calls;
    }

    @Override
    public boolean isOf(Object other) {
        boolean is = context.object() == other || context.front() == other;
        if (!is) {
            NotDurableClasses.report(
                    context.store().environment(),
                    other.getClass(),
                    "has an object that is a copy of " + context
                            + ", created without a constructor, such as a test spy; use the object itself,"
                            + " or construct another");
        }
        return is;
    }

    @Override
    public Journal journal() {
        return context.journal();
    }

    @Override
    public @Nullable EffectLogging effects() {
        return calls.effects();
    }

    @Override
    public @Nullable String key() {
        return context.identity().key();
    }

    @Override
    public @Nullable String whyNotMade() {
        return KeyConstructors.of(context.type().type()) == null ? KeyConstructors.MISSING : null;
    }

    @Override
    public void beforeCall(UndoLog log, int from) {
        calls.beforeCall(log, from);
    }

    @Override
    public long numberOf(Object argument, UndoLog log) {
        return calls.numberOf(argument, log);
    }

    @Override
    public void beginsAwaited() {
        calls.earlyReads().beginsAwaited();
    }

    @Override
    public void saveReferred() {
        calls.referred().save(true);
    }

    @Override
    public void forgetReferred() {
        calls.referred().forget();
    }

    @Override
    public void changedSoFar(Consumer<ChangedObjects> changes) {
        calls.unsaved().calls().readSoFar(changes);
    }

    @Override
    public void willAwait(long position) {
        calls.earlyReads().willAwait(position);
    }

    @Override
    public void committedWithin(UndoLog log, int from, boolean settled) {
        calls.innerCallEnded(log, from, settled);
    }

    @Override
    public void committed(UndoLog log, int from, boolean settled) {
        assert context.isLocked();
        if (!settled) {
            context.endedUnsettled(log.isCommitted());
        }
        if (calls.callEnded(log, from, settled)) {
            calls.earlyReads().changed();
            checkpointer.changedByCall();
            if (CheckpointGate.hasPools()
                    && !joinsTransactions
                    && !context.type().isOfRuntime()) {
                transactions().changedAlone();
            }
        }
    }

    @Override
    public boolean joinsTransactions() {
        return joinsTransactions;
    }

    /** The calls of a factory belong to the construction, which no rollback undoes. */
    @Override
    public void joinTransaction(CheckpointGate method) {
        if (context.isReady() && !Activation.isActive()) {
            transactions().join(method);
        }
    }

    private SurroundingTransactions transactions() {
        SurroundingTransactions known = transactions;
        if (known == null) {
            known = new SurroundingTransactions(context);
            transactions = known;
        }
        return known;
    }

    @Override
    public void handedOut(Object result) {
        calls.unsaved().watchList().addResult(result);
    }

    @Override
    public void leaving(Answer answer, @Nullable Site site) {
        calls.earlyReads().leaving(answer, site);
    }

    @Override
    public void settled() {
        context.settled();
    }

    @Override
    public void takenBack() {
        calls.unsaved().pending().rolledBack();
        context.measures().changed();
    }

    /** A command is replayed from its record, so its arguments are not restored. */
    @Override
    public boolean restoresArguments() {
        return calls.unsaved().watchList().mayBeAnyHeld() && !JournalOwner.isInCommand();
    }

    @Override
    public boolean mayHave(Object part) {
        return calls.unsaved().watchList().mayBePart(part);
    }

    @Override
    public StateParts parts() {
        return calls.unsaved().parts();
    }

    @Override
    public boolean isChanged(UndoLog log, int from) {
        return !WrittenObjects.since(log, from).isEmpty();
    }

    @Override
    public boolean isStateChanged(UndoLog log, int from) {
        UnsavedState state = calls.unsaved();
        boolean mayHaveNewParts = state.pending().mayHaveNewParts();
        return WrittenObjects.since(log, from).stream()
                .anyMatch(each -> state.table().isKnown(each) || (mayHaveNewParts && state.has(each)));
    }

    @Override
    public boolean isChangedOutside() {
        return calls.unsaved().pending().hasUnlogged();
    }

    @Override
    public WrittenHash writtenHash() {
        return calls.unsaved().table().writtenHash();
    }

    @Override
    public Keeper keeper() {
        return calls.unsaved().table().keeper();
    }

    @Override
    public boolean isNewInUnit() {
        return durable.origin().isNewInUnit();
    }

    @Override
    public void changedByUnit() {
        if (context.store().index().isRemovalPending(context.log().number())) {
            durable.removedByUnit();
        } else {
            checkpointer.changedByUnit();
        }
    }

    @Override
    public void resolved() {
        durable.origin().resolved();
    }

    @Override
    public String toString() {
        return context.toString();
    }
}
