package dev.reknit.runtime.durable.lifecycle;

import dev.reknit.runtime.durable.Identity;
import dev.reknit.runtime.durable.changes.DurableParts;
import dev.reknit.runtime.durable.changes.UnsavedState;
import dev.reknit.runtime.durable.changes.WrittenObjects;
import dev.reknit.runtime.durable.checkpoint.CheckpointReason;
import dev.reknit.runtime.durable.checkpoint.CheckpointTask;
import dev.reknit.runtime.durable.checkpoint.Hold;
import dev.reknit.runtime.durable.checkpoint.LogCheckpoint;
import dev.reknit.runtime.durable.checkpoint.Triggers;
import dev.reknit.runtime.durable.commands.CommandJournal;
import dev.reknit.runtime.durable.commit.EarlyReads;
import dev.reknit.runtime.durable.commit.InDoubtUnit;
import dev.reknit.runtime.durable.commit.RedoJournal;
import dev.reknit.runtime.durable.commit.ReferredObjects;
import dev.reknit.runtime.durable.commit.TakenBackParts;
import dev.reknit.runtime.durable.context.CheckpointWriter;
import dev.reknit.runtime.durable.context.DurableClass;
import dev.reknit.runtime.durable.context.KeyConstructors;
import dev.reknit.runtime.durable.context.Measures;
import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.durable.context.ObjectExtension;
import dev.reknit.runtime.durable.context.ObjectState;
import dev.reknit.runtime.durable.format.StoredCheckpoint;
import dev.reknit.runtime.durable.replica.ReplicaSet;
import dev.reknit.runtime.encoding.Settling;
import dev.reknit.runtime.encoding.StateTypes;
import dev.reknit.runtime.encoding.WrittenHash;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.journal.Journal;
import dev.reknit.runtime.journal.JournalOwner;
import dev.reknit.runtime.journal.ObjectLog;
import dev.reknit.runtime.state.Answer;
import dev.reknit.runtime.state.ChangedObjects;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.Keeper;
import dev.reknit.runtime.state.Tracked;
import dev.reknit.runtime.state.UndoLog;
import java.lang.ref.Reference;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One durable object, from its construction on, and the root of all that the runtime knows about it. The object
 * refers to this through its lock; this refers to the object weakly.
 *
 * <p>Guarded by the object's lock, unless stated otherwise.
 */
public final class DurableObject implements JournalOwner {

    private static final long LONGEST_LOOK_MILLIS = 100;

    /** So many records of the log are read again in no time. */
    private static final long FAR_BEHIND = 1_000;

    private final ObjectContext context;
    private final DurableStore store;

    private final CallJournal calls;

    private final Triggers triggers;
    private final EarlyReads earlyReads;
    private final Hold hold;
    private final TakenBackParts takenBackParts;
    private final ReferredObjects referred = new ReferredObjects(this);
    private final ObjectOrigin origin;

    private volatile UnsavedState unsaved;

    /** The checkpoint that the next one may build on; null if it has to be a full one. */
    private @Nullable StoredCheckpoint base;

    /** The oldest checkpoint when the log was last pruned for it. For the thread that writes checkpoints. */
    private @Nullable StoredCheckpoint prunedFor;

    /** The checkpoint that was asked for last. */
    private volatile @Nullable CompletableFuture<?> requested;

    /** The names that its state was saved under before it had this one. */
    private List<String> past = List.of();

    /** Whether a call has changed anything since it was recovered. */
    private boolean used;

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
            Function<DurableObject, CallJournal> journal) {
        this.context = new ObjectContext(
                object.self(), object.type(), object.identity(), store.context(), types.apply(this), this::stop);
        this.store = store;
        this.origin = new ObjectOrigin(this, object.byContainer());
        this.hold = new Hold(this);
        this.takenBackParts = new TakenBackParts(this);
        this.earlyReads = new EarlyReads(this, store.store());
        this.triggers = new Triggers(this, store.environment());
        this.unsaved = new UnsavedState(this);
        this.calls = journal.apply(this);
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
            boolean unused = unsaved.unmarked().read(() -> {
                unsaved.recovered(self);
                return true;
            });
            boolean acts = !store.store().isStandby();
            if (acts) {
                store.noteFormerNames(this, past);
            }
            if (acts && calls instanceof RedoJournal redo && recovery.hasReplayed()) {
                redo.supersedeCommands();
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
            earlyReads.changed();
            if (unsaved.isOnlyHere()) {
                context.measures().changed();
            } else {
                context.measures().logged();
            }
            if (context.state() == ObjectState.READY) {
                used = true;
                pullTriggers(true);
            } else if (context.state() == ObjectState.CLOSED && unsaved.isOnlyHere()) {
                context.store().reportLateChange(context);
            }
        }
    }

    @Override
    public void committedWithin(UndoLog log, int from, boolean settled) {
        if (calls instanceof CommandJournal commands) {
            commands.innerCallEnded(log, from, settled);
        } else {
            changedSoFar(to -> log.changedSince(from, to)); // It threw, and skipOn keeps its changes.
        }
    }

    @Override
    public void changedSoFar(Consumer<ChangedObjects> changes) {
        unsaved.calls().readSoFar(changes);
    }

    @Override
    public void beginsAwaited() {
        earlyReads.beginsAwaited();
    }

    @Override
    public void willAwait(long position) {
        earlyReads.willAwait(position);
    }

    @Override
    public void leaving(Answer answer, @Nullable Site site) {
        earlyReads.leaving(answer, site);
    }

    public EarlyReads earlyReads() {
        return earlyReads;
    }

    // ---- replicas

    public @Nullable ReplicaSet replicas() {
        return context.extension(ReplicaSet.class);
    }

    /** Makes this a standby of another object: it can be recovered in the same way, but never writes. */
    public void standBy(DurableObject primary, String whyClosed) {
        listen(primary.past);
        context.journal().close(whyClosed);
    }

    /** Has the objects of two places change them. Locks and journals stay with the places; this thread holds both locks. */
    public void exchange(DurableObject other) {
        context.exchangeObjects(other.context);
        UnsavedState ownState = unsaved;
        take(other.unsaved);
        other.take(ownState);
    }

    private void take(UnsavedState itsState) {

        unsaved = itsState;
        itsState.passTo(this);
        commands().replaced();
        ((Tracked) Objects.requireNonNull(object())).reknit$lock(lock());
    }

    /** Forgets what is known of the state of a standby, which is about to get another. */
    public void forgetState() {
        keeper().retire();
        unsaved = new UnsavedState(this);
    }

    /** What the program knows as the object: the front of replicas, or else {@link #object}. */
    public @Nullable Object front() {
        return context.front();
    }

    // ---- atomic units

    /** The unit is in the log. */
    public void changedByUnit() {
        context.measures().changed();
        used = true;
        pullTriggers(true);
    }

    /** Closes the object and rejects all changes, since its state in memory may not be the saved one. */
    public void doubt(String why) {
        context.fenceAndClose(why);
    }

    public void setInDoubt(@Nullable String why) {
        context.setInDoubt(why);
    }

    /** Something was written outside of calls. Called by any thread. */
    public void changedOutside() {
        context.measures().changed();
        if (context.state() == ObjectState.READY) {
            pullTriggers(false);
        } else if (context.state() == ObjectState.CLOSED) {
            context.store().reportLateChange(context);
        }
    }

    /** Compares what was handed out, as the next journaled call would; false if calls leave no time for that. */
    public boolean lookAtHandedOut() {
        return betweenCalls(() -> {
            if (context.state() == ObjectState.READY) {
                unsaved.lookAtHandedOutLater();
            }
            return true;
        });
    }

    /** Does something with the lock; false if calls leave no time for that. */
    public boolean betweenCalls(BooleanSupplier look) {
        try {
            if (!context.lock().tryLock(LONGEST_LOOK_MILLIS, TimeUnit.MILLISECONDS)) {
                return false;
            }
        } catch (InterruptedException kept) {
            Thread.currentThread().interrupt();
            return false;
        }
        try {
            return unsaved.unmarked().read(look);
        } finally {
            context.lock().unlock();
        }
    }

    /** Looks once more at what a checkpoint has, a little at a time, so that no call waits long. Ends where one takes long itself; the next checkpoint goes on. */
    public void lookAgain() {
        while (betweenCalls(() -> context.state() == ObjectState.READY && unsaved.lookAgain())) {}
    }

    @Override
    public void beforeCall(UndoLog log, int from) {
        commands().beforeCall(log, from);
    }

    @Override
    public void handedOut(Object result) {
        unsaved.unmarked().returned(result);
    }

    /** A journaled call goes by its entry, which says the same when it is made again. */
    @Override
    public boolean restoresArguments() {
        return unsaved.unmarked().mayBeAny() && !JournalOwner.isInCommand();
    }

    @Override
    public boolean mayHave(Object part) {
        return unsaved.unmarked().mayBePart(part);
    }

    @Override
    public DurableParts parts() {
        return unsaved.calls().parts();
    }

    @Override
    public boolean isChanged(UndoLog log, int from) {
        return !WrittenObjects.since(log, from).isEmpty();
    }

    @Override
    public WrittenHash writtenHash() {
        return unsaved.table().writtenHash();
    }

    @Override
    public boolean isChangedOutside() {
        return unsaved.isOnlyHere();
    }

    @Override
    public Keeper keeper() {
        return unsaved.table().keeper();
    }

    @Override
    public long numberOf(Object argument, UndoLog log) {
        return commands().numberOf(argument, log);
    }

    /** No thread may be there for the timer, nor memory; the call that has changed something has ended well. */
    private void pullTriggers(boolean byCall) {
        try {
            if (unsaved.isOnlyHere()) {
                hold.changed();
                if (store.isEnding()) {
                    triggers.ending();
                }
            }
            if (byCall) {
                triggers.changed();
            } else {
                triggers.changedOutside();
            }
        } catch (Throwable failure) {
            store.failed(this, failure);
        }
    }

    @Override
    public void settled() {
        context.settled();
    }

    /** Whether nothing that was changed can be taken back any more by a call around that on another object. */
    public boolean isSettled() {
        return context.isSettled();
    }

    /** Returns whether such a call may roll back changes without naming the restored parts. */
    public boolean hasUncompensatedChanges() {
        return context.hasUncompensatedChanges();
    }

    @Override
    public void takenBack() {
        unsaved.takenBack();
        context.measures().changed();
    }

    public TakenBackParts takenBackParts() {
        return takenBackParts;
    }

    /**
     * Has a checkpoint written, by a thread of the store.
     *
     * @param needed whether to write one even if nothing was changed since the last
     */
    public CompletableFuture<@Nullable Void> request(CheckpointReason reason, boolean needed) {
        Object self = context.object();
        if (self == null || !needed && !used && store.store().isStandby()) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<@Nullable Void> written = store.writer().submit(context, () -> {
            new CheckpointTask(this, self, reason, needed).run();
            Reference.reachabilityFence(self);
        });
        requested = written;
        return written;
    }

    /** Whether another thread is still to write a checkpoint, and refers to the object until then. */
    public boolean isRequested() {
        CompletableFuture<?> last = requested;
        return last != null && !last.isDone() && !store.writer().isThisThread();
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
        InDoubtUnit.checkReleasable(this);
        try {
            if (LogCheckpoint.tryNow(this)) {
                store.store().awaitDurable(context.journal().last());
            } else if (context.state() == ObjectState.READY
                    && (hold.isHolding()
                            || unsaved.mayHaveChanged()
                            || isFarBehind()
                            || isRequested()
                            || unsaved.reflected().findsAny(true))) {
                CheckpointWriter.join(request(CheckpointReason.RELEASED, false));
            }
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

    /** Whether the next object with its identity would have to read much of the log. */
    private boolean isFarBehind() {
        StoredCheckpoint newest = base;
        return context.journal().last() - (newest == null ? 0 : newest.position()) > FAR_BEHIND
                && context.measures().changes() > 0;
    }

    public ReferredObjects referred() {
        return referred;
    }

    public ObjectOrigin origin() {
        return origin;
    }

    /** Returns whether a call has changed the object, or a journaled one has returned. */
    public boolean isUsed() {
        return used || calls.count() > 0;
    }

    @Override
    public void saveReferred() {
        referred.save(true);
    }

    @Override
    public void forgetReferred() {
        referred.forget();
    }

    /** Whether its store may have nothing of it, though it is no stand-in for one that the program is still to construct. May be asked by any thread. */
    public boolean isOnlyConstructed() {
        return unsaved.baseline().isConstructed() && !origin.isProvisional() && saves();
    }

    /** Writes to the log what its constructor has made, unless that was done; false if a call on it goes on, or may be taken back. */
    public boolean saveConstructed() {
        return !isOnlyConstructed()
                || (!context.lock().isHeldByCurrentThread()
                        && betweenCalls(() -> {
                            if (isSettled() && isOnlyConstructed()) {
                                unsaved.logConstructed(calls::flush);
                            }
                            return isSettled();
                        }));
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
        triggers.stop();
        hold.end();
        unsaved.reflected().end();
    }

    public ObjectContext context() {
        return context;
    }

    public boolean saves() {
        return context.saves();
    }

    public String ending() {
        return context.ending();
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

    public CallJournal calls() {
        return calls;
    }

    /** For the callbacks that only a call receives which is logged as a command. */
    private CommandJournal commands() {
        return (CommandJournal) calls;
    }

    @Override
    public @Nullable RedoJournal effects() {
        return calls instanceof RedoJournal redo ? redo : null;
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

    public StateTypes types() {
        return context.types();
    }

    public Measures measures() {
        return context.measures();
    }

    public Triggers triggers() {
        return triggers;
    }

    public ObjectState state() {
        return context.state();
    }

    public Hold hold() {
        return hold;
    }

    /** Whether nobody refers to the object any more, as far as the garbage collector has looked. */
    public boolean isGone() {
        return context.isGone();
    }

    /** The object; null if nobody else refers to it any more. */
    public @Nullable Object object() {
        return context.object();
    }

    public UnsavedState unsaved() {
        return unsaved;
    }

    public @Nullable StoredCheckpoint base() {
        return base;
    }

    @Nullable
    StoredCheckpoint prunedFor() {
        return prunedFor;
    }

    void prunedFor(@Nullable StoredCheckpoint oldest) {
        prunedFor = oldest;
    }

    /** What the next checkpoint may build on. */
    public void buildOn(@Nullable StoredCheckpoint generation) {
        base = generation;
        if (generation != null && generation.header().isFull()) {
            unsaved.volume().stateBytes(generation.snapshot().bytes());
        }
    }

    @Override
    public String toString() {
        return context.identity().toString();
    }
}
