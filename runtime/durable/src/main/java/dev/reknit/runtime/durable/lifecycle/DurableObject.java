package dev.reknit.runtime.durable.lifecycle;

import dev.reknit.runtime.durable.Identity;
import dev.reknit.runtime.durable.changes.UnsavedState;
import dev.reknit.runtime.durable.changes.WrittenObjects;
import dev.reknit.runtime.durable.checkpoint.Checkpointer;
import dev.reknit.runtime.durable.commit.CallJournal;
import dev.reknit.runtime.durable.commit.CommitTarget;
import dev.reknit.runtime.durable.commit.InDoubtUnit;
import dev.reknit.runtime.durable.context.DurableClass;
import dev.reknit.runtime.durable.context.KeyConstructors;
import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.durable.context.ObjectExtension;
import dev.reknit.runtime.durable.context.ObjectState;
import dev.reknit.runtime.encoding.Settling;
import dev.reknit.runtime.encoding.StateTypes;
import dev.reknit.runtime.encoding.WrittenHash;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.journal.EffectLogging;
import dev.reknit.runtime.journal.Journal;
import dev.reknit.runtime.journal.JournalOwner;
import dev.reknit.runtime.journal.ObjectLog;
import dev.reknit.runtime.state.Answer;
import dev.reknit.runtime.state.ChangedObjects;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.Keeper;
import dev.reknit.runtime.state.StateParts;
import dev.reknit.runtime.state.Tracked;
import dev.reknit.runtime.state.UndoLog;
import java.lang.ref.Reference;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One durable object, from its construction on, and the root of all that the runtime knows about it. The object
 * refers to this through its lock; this refers to the object weakly.
 *
 * <p>Guarded by the object's lock, unless stated otherwise.
 */
public final class DurableObject implements JournalOwner, CommitTarget {

    private final ObjectContext context;
    private final DurableStore store;

    private final Checkpointer checkpointer;
    private final CallJournal calls;

    private final ObjectOrigin origin;

    /** The names that its state was saved under before it had this one. */
    private List<String> past = List.of();

    /**
     * Creates the runtime's side of an object whose constructor is about to return.
     *
     * @param types creates the serializers of its state, which resolve its references to other durable objects
     * @param journal creates the journal of its calls, which logs either effects or commands
     */
    public DurableObject(
            NewObject object,
            DurableStore store,
            Function<DurableObject, StateTypes> types,
            CallJournal.Factory journal) {
        this.context = new ObjectContext(
                object.self(), object.type(), object.identity(), store.context(), types.apply(this), this::stop);
        this.store = store;
        this.origin = new ObjectOrigin(this, object.byContainer());
        this.checkpointer = new Checkpointer(context, journal, store::pruneJournal);
        this.calls = checkpointer.journal();
    }

    /** That of an object; null if it is not durable. */
    public static @Nullable DurableObject of(Object object) {
        return InstanceLock.of(object).listener() instanceof DurableObject durable && durable.isOf(object)
                ? durable
                : null;
    }

    /**
     * Is told of what calls change from now on.
     *
     * @param names that its state was saved under before it had this one
     */
    public void listen(List<String> names) {
        context.lock().listener(this);
        context.lock().refuse(null); // A superclass may not have known of this one.
        past = names;
    }

    /** Leaves the object as it was constructed, until its saved state is asked for. */
    void waitForRecovery() {
        context.awaitRecovery();
    }

    /**
     * Gives the object its saved state, and has journaled calls be written from then on.
     *
     * @throws dev.reknit.StateRecoveryException if that cannot be done; nothing of the object is saved then, until it is constructed anew
     * @throws dev.reknit.runtime.store.StoreException if the store cannot be read; the same
     */
    public void recover(Object self) {
        context.lock().lock();
        try {
            if (context.state() != ObjectState.WAITING) {
                return;
            }

            Recovery recovery = new Recovery(this, self);
            UndoLog.apart(() -> {
                recovery.run();
                if (recovery.foundAny()) {
                    Settling.recovered(self);
                }
            });
            unsaved().watchList().suspend(() -> {
                unsaved().startTracking(self);
                return true;
            });
            boolean acts = !store.store().isStandby();
            if (acts) {
                store.noteFormerNames(this, past);
            }
            if (acts && recovery.hasReplayed() && !calls.replaysCalls()) {
                calls.commitWholeState(); // So the commands of an earlier journal mode never run again.
            }
            context.recovered();

            context.extensions().forEach(each -> each.recovered(recovery.foundAny()));
        } catch (Throwable failure) {
            context.recoveryFailed(failure);
            throw failure;
        } finally {
            context.lock().unlock();
        }
    }

    @Override
    public void committed(UndoLog log, int from, boolean settled) {
        if (!settled) {
            context.endedUnsettled(log.isCommitted());
        }
        if (calls.callEnded(log, from, settled)) {
            calls.earlyReads().changed();
            checkpointer.changedByCall();
        }
    }

    @Override
    public void committedWithin(UndoLog log, int from, boolean settled) {
        calls.innerCallEnded(log, from, settled);
    }

    @Override
    public void changedSoFar(Consumer<ChangedObjects> changes) {
        unsaved().calls().readSoFar(changes);
    }

    @Override
    public void beginsAwaited() {
        calls.earlyReads().beginsAwaited();
    }

    @Override
    public void willAwait(long position) {
        calls.earlyReads().willAwait(position);
    }

    @Override
    public void leaving(Answer answer, @Nullable Site site) {
        calls.earlyReads().leaving(answer, site);
    }

    // ---- replicas

    /** Makes this a standby of another object: it can be recovered in the same way, but never writes. */
    public void standBy(DurableObject primary, String whyClosed) {
        listen(primary.past);
        context.journal().close(whyClosed);
    }

    /** Has the objects of two places change them. Locks and journals stay with the places; this thread holds both locks. */
    public void exchange(DurableObject other) {
        context.exchangeObjects(other.context);
        calls.exchange(other.calls);
        shareLock();
        other.shareLock();
    }

    private void shareLock() {
        ((Tracked) Objects.requireNonNull(context.object())).reknit$lock(context.lock());
    }

    // ---- atomic units

    @Override
    public boolean isNewInUnit() {
        return origin.isNewInUnit();
    }

    @Override
    public void changedByUnit() {
        checkpointer.changedByUnit();
    }

    @Override
    public void resolved() {
        origin.resolved();
    }

    @Override
    public void beforeCall(UndoLog log, int from) {
        calls.beforeCall(log, from);
    }

    @Override
    public void handedOut(Object result) {
        unsaved().watchList().addResult(result);
    }

    /** A journaled call goes by its entry, which says the same when it is made again. */
    @Override
    public boolean restoresArguments() {
        return unsaved().watchList().mayBeAnyHeld() && !JournalOwner.isInCommand();
    }

    @Override
    public boolean mayHave(Object part) {
        return unsaved().watchList().mayBePart(part);
    }

    @Override
    public StateParts parts() {
        return unsaved().parts();
    }

    @Override
    public boolean isChanged(UndoLog log, int from) {
        return !WrittenObjects.since(log, from).isEmpty();
    }

    @Override
    public WrittenHash writtenHash() {
        return unsaved().table().writtenHash();
    }

    @Override
    public boolean isChangedOutside() {
        return unsaved().pending().hasUnlogged();
    }

    @Override
    public Keeper keeper() {
        return unsaved().table().keeper();
    }

    @Override
    public long numberOf(Object argument, UndoLog log) {
        return calls.numberOf(argument, log);
    }

    @Override
    public void settled() {
        context.settled();
    }

    @Override
    public void takenBack() {
        unsaved().pending().rolledBack();
        context.measures().changed();
    }

    /**
     * Saves the object and gives up its identity. From then on its changes are taken back, and its journaled calls refused.
     *
     * @throws RuntimeException what keeps it from being saved; it is as it was then
     */
    public void release(Object self) {
        String why = context + " was released; construct another object to continue from its saved state";
        boolean wasReady = context.isReady();
        context.extensions().forEach(ObjectExtension::releasing);
        context.fence(why);
        InDoubtUnit.checkReleasable(context);
        try {
            checkpointer.saveForRelease();
        } catch (Throwable unsaved) {
            context.fence(null);
            throw unsaved;
        }
        end(why);
        store.claims().leave(this);
        if (wasReady) {
            context.extensions().forEach(ObjectExtension::released);
        }
        Reference.reachabilityFence(self);
    }

    /** Is about to be deleted for good: nothing changes it any more. Waits for a call that goes on. */
    public void delete() {
        String why = context + " was deleted; construct another object to start from the initial state";
        context.fenceAndClose(why);
    }

    public ObjectOrigin origin() {
        return origin;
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
    public @Nullable String key() {
        return context.identity().key();
    }

    @Override
    public @Nullable String whyNotMade() {
        return KeyConstructors.of(context.type().type()) == null ? KeyConstructors.MISSING : null;
    }

    /** The store is closed. */
    public void close() {
        end("its store was closed");
        context.journal().close("store " + store + " was closed");
    }

    public void end(String why) {
        context.close(why);
    }

    private void stop() {
        checkpointer.stop();
    }

    public ObjectContext context() {
        return context;
    }

    @Override
    public boolean isOf(Object other) {
        boolean is = context.object() == other || context.front() == other;
        if (!is) {
            NotDurableClasses.report(
                    store.environment(),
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

    public ObjectLog log() {
        return context.journal().log();
    }

    public Checkpointer checkpointer() {
        return checkpointer;
    }

    @Override
    public CallJournal calls() {
        return calls;
    }

    @Override
    public @Nullable EffectLogging effects() {
        return calls.effects();
    }

    public InstanceLock lock() {
        return context.lock();
    }

    public DurableClass type() {
        return context.type();
    }

    public Identity identity() {
        return context.identity();
    }

    public DurableStore store() {
        return store;
    }

    /** The object; null if nobody else refers to it any more. */
    public @Nullable Object object() {
        return context.object();
    }

    public UnsavedState unsaved() {
        return calls.unsaved();
    }

    @Override
    public String toString() {
        return context.identity().toString();
    }
}
