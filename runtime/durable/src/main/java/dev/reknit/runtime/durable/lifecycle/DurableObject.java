package dev.reknit.runtime.durable.lifecycle;

import dev.reknit.runtime.durable.changes.ClosedParts;
import dev.reknit.runtime.durable.changes.UnsavedState;
import dev.reknit.runtime.durable.checkpoint.Checkpointer;
import dev.reknit.runtime.durable.commit.CallJournal;
import dev.reknit.runtime.durable.commit.InDoubtTransaction;
import dev.reknit.runtime.durable.context.DurableClass;
import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.durable.context.ObjectExtension;
import dev.reknit.runtime.durable.context.ObjectState;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.encoding.types.StateTypes;
import dev.reknit.runtime.journal.ObjectLog;
import dev.reknit.runtime.journal.commands.Journal;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.Tracked;
import dev.reknit.runtime.state.UndoLog;
import java.lang.ref.Reference;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The runtime's counterpart of one durable object. It assembles the object's layers, and takes the object from
 * construction through recovery to release or deletion; {@link ObjectState} has a diagram of these steps. Calls do not
 * pass through this class, but through the {@link CallListener}.
 *
 * <p>{@link #listen} and {@link #recover} open the object. Of the ways to close it, only {@link #release} saves it and
 * frees its identity. {@link #delete} precedes the deletion of its stored state, {@link #close} is called when its
 * store closes, and {@link #end} for any other reason.
 *
 * <p>The application's object refers to this instance through its lock; this instance refers to the object weakly.
 * Thread-safe, unless stated otherwise.
 */
public final class DurableObject {
    private final ObjectContext context;
    private final DurableStore store;
    private final Checkpointer checkpointer;
    private final CallJournal calls;
    private final ObjectOrigin origin;

    /** The names that the state was stored under before. Guarded by the object's lock. */
    private List<String> formerNames = List.of();

    /** Whether recovery is the first to read the state since its classes have gained or lost a field. */
    private volatile boolean needsSaving;

    /**
     * Assembles the layers of an object whose constructor is about to return.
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
                object.self(),
                object.type(),
                object.identity(),
                store.context(),
                types.apply(this),
                this::stopCheckpointer);
        this.store = store;
        this.origin = new ObjectOrigin(this, object.byContainer());
        this.checkpointer = new Checkpointer(context, journal, store::pruneJournal);
        this.calls = checkpointer.journal();
    }

    /** Returns the runtime's counterpart of an object; null if the object is not durable. */
    public static @Nullable DurableObject of(Object object) {
        return InstanceLock.of(object).listener() instanceof CallListener listener && listener.isOf(object)
                ? listener.durable()
                : null;
    }

    // ---- recovery

    /**
     * Starts listening to the calls on the object. The caller either holds the object's lock or has not published the
     * object yet.
     *
     * @param names the former names under which the object's state was stored
     */
    public void listen(List<String> names) {
        context.lock().listener(new CallListener(this));
        // Allow changes again: the gate of a superclass may have mistaken the object for an unwoven one.
        context.lock().refuse(null);
        formerNames = names;
    }

    /**
     * Loads the stored state into the object, and opens its journal. Does nothing unless the object is waiting for
     * that. After a failure nothing of the object is saved.
     *
     * @throws dev.reknit.StateRecoveryException if the state cannot be recovered
     * @throws dev.reknit.runtime.store.StoreException if the store cannot be read
     */
    public void recover(Object self) {
        context.lock().lock();
        try {
            if (context.state() != ObjectState.WAITING) {
                return;
            }
            Recovery recovery = new Recovery(calls, self);
            // A rollback of the caller must not undo the recovery.
            UndoLog.apart(recovery::run);
            // The parts that this traversal reads must not count as handed out to the application.
            unsaved().watchList().suspend(() -> {
                unsaved().startTracking(self);
                return true;
            });
            if (!context.store().storage().isStandby()) {
                recordMigration(recovery);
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

    /** Saves whatever recovery has adapted to the current class: its name, its fields, and its journal mode. */
    private void recordMigration(Recovery recovery) {
        store.recordFormerNames(context, formerNames);
        needsSaving = recovery.needsSaving();
        // Committing the whole state ensures that the initializers of added fields never run again, and that the
        // commands of an earlier journal mode are never replayed again.
        if (recovery.hasReplayed() && !calls.replaysCalls()) {
            calls.replaceCommands();
        } else if (needsSaving) {
            calls.commitWholeState(/* savesReferred= */ true);
        }
    }

    // ---- ways to close the object

    /**
     * Saves the object and frees its identity. Later changes are rolled back, and journaled calls are rejected.
     *
     * @throws RuntimeException if the object cannot be saved; it then stays usable
     */
    public void release(Object self) {
        String why = context + " was released; construct another object to continue from its saved state";
        boolean wasReady = context.isReady();
        context.extensions().forEach(ObjectExtension::releasing);
        context.fence(why); // Rejects changes.
        InDoubtTransaction.checkReleasable(context);
        try {
            checkpointer.saveForRelease();
        } catch (Throwable unsaved) {
            context.fence(null); // Accepts changes again.
            throw unsaved;
        }
        end(why);
        ClosedParts.mark(self, unsaved().table().changeTracker()); // Later writes to the parts are reported as lost.
        store.liveObjects().leave(this);
        if (wasReady) {
            context.extensions().forEach(ObjectExtension::released);
        }
        Reference.reachabilityFence(self);
    }

    /** Rejects all further changes, because the stored state is about to be deleted. Waits for a running call. */
    public void delete() {
        context.fenceAndClose(context + " was deleted; construct another object to start from the initial state");
        unsaved().deleted();
    }

    /**
     * Closes an object whose removal a transaction has committed. The object keeps its identity until its tombstone has
     * been appended.
     */
    void removedByTransaction() {
        delete();
        context.setRemovedInTransaction(false);
        store.retainUntilTombstone(this);
    }

    /** Closes the object, because its store is closed. */
    public void close() {
        context.storeClosed();
    }

    /** Closes the object. The reason appears in the exceptions of later calls. */
    public void end(String why) {
        context.close(why);
    }

    private void stopCheckpointer() {
        checkpointer.stop();
    }

    // ---- replicas

    /** Makes this a standby of another object: it can be recovered in the same way, but never writes. */
    public void standBy(DurableObject primary, String whyClosed) {
        listen(primary.formerNames);
        context.journal().close(whyClosed);
    }

    /** Swaps the objects of a primary and a standby; locks and journals stay. The caller holds both locks. */
    public void exchange(DurableObject other) {
        context.exchangeObjects(other.context);
        calls.exchange(other.calls);
        installLock();
        other.installLock();
    }

    /** Makes the object use this context's lock, through which its calls reach this journal. */
    private void installLock() {
        ((Tracked) Objects.requireNonNull(context.object())).reknit$lock(context.lock());
    }

    // ---- accessors

    /** Returns whether recovery has written added or removed fields, which a shared store still has to commit. */
    public boolean needsSaving() {
        return needsSaving;
    }

    public ObjectContext context() {
        return context;
    }

    public DurableStore store() {
        return store;
    }

    public CallJournal calls() {
        return calls;
    }

    public UnsavedState unsaved() {
        return calls.unsaved();
    }

    public Checkpointer checkpointer() {
        return checkpointer;
    }

    public ObjectOrigin origin() {
        return origin;
    }

    public Identity identity() {
        return context.identity();
    }

    public DurableClass type() {
        return context.type();
    }

    public InstanceLock lock() {
        return context.lock();
    }

    public ObjectLog log() {
        return context.log();
    }

    public Journal journal() {
        return context.journal();
    }

    /** As {@link ObjectContext#object}. */
    public @Nullable Object object() {
        return context.object();
    }

    @Override
    public String toString() {
        return context.toString();
    }
}
