package dev.reknit.runtime.atomic;

import dev.reknit.CheckpointDeadlockException;
import dev.reknit.FaultToleranceException;
import dev.reknit.RefusedCallException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.internal.Internal;
import dev.reknit.runtime.metrics.AtomicMeters;
import dev.reknit.runtime.state.HeldLocks;
import dev.reknit.runtime.state.UndoLog;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The transaction of an outermost {@link dev.reknit.Atomic} call, including its nested calls. Beside a database's
 * transaction, it is called the <i>object transaction</i>.
 *
 * <p>In memory, the thread's {@link UndoLog} provides rollback, and {@link HeldLocks} provides isolation. Durable
 * resources join as {@linkplain Participant participants}. A single participant commits in one phase, and the locks are
 * released before the fsync. Several participants use two-phase commit (Gray, "Notes on Data Base Operating Systems",
 * 1978): all but one prepare, the remaining one decides, and the others are notified of the decision, or ask for it
 * after a crash. A missing decision means rollback, so rollbacks need no record (presumed abort: Mohan et al.,
 * "Transaction Management in the R* Distributed Database Management System", TODS 1986).
 *
 * <p>The object transaction may include a database's transaction, the {@link OuterTransaction}, which decides if it has
 * written rows. The object transaction also counts its outcome and its waits for locks in the method's meters. Not
 * thread-safe.
 */
public final class AtomicUnit extends HeldLocks {
    // An object transaction is driven from outside, in this order:
    // 1. AtomicGate creates it for an outermost atomic call, which will end it. A database that the call uses becomes
    //    the outer transaction. If the thread is already in a database transaction, OuterTransactionScope creates the
    //    object transaction instead. It then spans all calls until that transaction ends, and each of them counts as
    // nested. 2. Every atomic call begins with enter. A nested one that returns calls keptCall. One that throws calls
    //    rollBackStatements, and failedHalfway if its rows remain. Both then call leave. The call that ends the object
    //    transaction never leaves, so it still counts as running during the commit.
    // 3. To commit, the creator calls applyDeferred and closes the object transaction's scope, which calls commit with
    //    all locks held. After the locks are released, it calls awaitSafe and counted. To roll back, it calls rollBack,
    // and the
    //    scope restores the objects.
    //
    // An object transaction can fail in four independent ways:
    // - setRollbackOnly and failCall make its commit throw. failCall also makes the outermost running call throw.
    // - failedHalfway rejects further calls, and the commit by an enclosing atomic call, until a savepoint is restored.
    // - rollBack has rolled the object transaction back, and sets aborted.
    // - The application has rolled back the outer transaction, which isRolledBack asks about.

    private static final UUID NO_ID = new UUID(0, 0);

    private final Site site;
    private AtomicMeters meters;

    /**
     * A class of a shared store whose keys a call has listed; null for none. The object transaction must then change
     * nothing.
     */
    public @Nullable String sharedListing;

    private final BiConsumer<AtomicUnit, UndoLog> enlistStores;

    // The commit and its outcome.

    /** The first participant decides, and the others prepare. */
    private final List<Participant> participants = new ArrayList<>(2);

    /**
     * The database transaction that the object transaction includes, if any. It joins the participants only if it
     * decides.
     */
    private @Nullable OuterTransaction outer;

    /** The changes to make just before the commit; see {@link #defer}. */
    private List<Runnable> deferred = List.of();

    /**
     * Chosen during the commit, by {@link #beginOuterCommit} or else by {@link #prepare}. Only prepared participants
     * need it, to ask for the decision, so it ends as {@link #NO_ID} with a single participant.
     */
    private UUID id = NO_ID;

    /** Whether {@link #rollBack} has rolled this object transaction back. */
    private boolean aborted;

    /** The deciding participant, while its decision may not be durable yet. */
    private @Nullable Participant notYetDurable;

    /** The failure that has left the outcome unknown. */
    private @Nullable RuntimeException unknownOutcome;

    // The calls within the object transaction.

    /** The number of running atomic calls. */
    private int runningCalls;

    /**
     * The number of nested calls whose changes have stayed in the object transaction. A connection compares it with the
     * value at the start of its transaction, to find out whether the object transaction has calls of that transaction.
     */
    private long committedCalls;

    /**
     * How many of those were not atomic calls, but changed an object of a store with {@code joinTransactions}. If the
     * two counts are equal, a connection knows that the object transaction exists only because of that setting.
     */
    private long joinedChanges;

    /** The reason why this object transaction can only be rolled back, if any. */
    private @Nullable String rollbackOnlyReason;

    /** Whether the outermost running call must throw when it ends; see {@link #failCall}. */
    private boolean failsCall;

    /**
     * A nested method that failed after it had updated rows, so that neither its rows nor its objects were rolled back.
     */
    private @Nullable Site failedHalfway;

    // For meters, events and messages.

    private int objectsChanged;
    private String changedIdentities = "";

    /** The name that {@link #nameAfter} has set; null to use that of {@link #site}. */
    private @Nullable String name;

    private @Nullable Site step;

    /**
     * Creates an object transaction without participants.
     *
     * @param site the method
     * @param meters of the method
     * @param enlistStores finds the changed objects at the commit, and {@linkplain #enlist enlists} their stores
     * @hidden Internal; not part of the API.
     */
    public AtomicUnit(Site site, AtomicMeters meters, BiConsumer<AtomicUnit, UndoLog> enlistStores) {
        this.site = site;
        this.meters = meters;
        this.enlistStores = enlistStores;
    }

    /** Returns the object transaction of this thread; null outside of one. */
    public static @Nullable AtomicUnit current() {
        return HeldLocks.current() instanceof AtomicUnit unit ? unit : null;
    }

    // ---- Participants

    /**
     * Adds a store, unless an equal participant has joined. Returns the one that takes part.
     *
     * @hidden Internal; not part of the API.
     */
    @SuppressWarnings("unchecked") // An equal participant has the same class.
    public <P extends Participant> P enlist(P participant) {
        for (Participant each : participants) {
            if (each.equals(participant)) {
                return (P) each;
            }
        }
        participants.add(participant);
        return participant;
    }

    /**
     * Sets the transaction that decides the outcome. Transactions in further databases join that one, not this object
     * transaction.
     *
     * @hidden Internal; not part of the API.
     */
    public void decidedBy(OuterTransaction transaction) {
        assert outer == null || outer == transaction : "only one transaction decides";
        outer = transaction;
    }

    /**
     * Replaces the deciding transaction, which has only read, by one that writes.
     *
     * @hidden Internal; not part of the API.
     */
    public void replaceOuter(OuterTransaction writer) {
        outer = writer;
    }

    /**
     * Returns the transaction that decides; null if there is none.
     *
     * @hidden Internal; not part of the API.
     */
    public @Nullable OuterTransaction outer() {
        return outer;
    }

    // ---- Calls within the object transaction

    /**
     * Begins an atomic call.
     *
     * @throws RefusedCallException if an earlier call has failed, and left part of its changes in the transaction
     * @hidden Internal; not part of the API.
     */
    public void enter() {
        if (failedHalfway != null) {
            throw new RefusedCallException(
                    failedHalfway + " has failed in this transaction after it had changed rows, so the transaction is"
                            + " rollback-only. Roll it back and begin again: @Retry belongs on the method that begins it");
        }
        runningCalls++;
        if (outer != null) {
            outer.enterCall();
        }
    }

    /**
     * Ends an atomic call.
     *
     * @hidden Internal; not part of the API.
     */
    public void leave() {
        runningCalls--;
        if (outer != null) {
            outer.leaveCall();
        }
        // The count reaches 0 only in a surrounding transaction, when control returns to the code that will end it.
        if (runningCalls == 0 && outer != null) {
            outer.returned();
            if (failsCall && !aborted) {
                throw new RefusedCallException(site + " cannot commit: " + rollbackOnlyReason);
            }
        }
    }

    /**
     * Returns whether an atomic call is running.
     *
     * @hidden Internal; not part of the API.
     */
    public boolean isCalling() {
        return runningCalls > 0;
    }

    /**
     * Returns the number of running atomic calls.
     *
     * @hidden Internal; not part of the API.
     */
    public int depth() {
        return runningCalls;
    }

    /**
     * Counts a nested call whose changes stay in the object transaction.
     *
     * @hidden Internal; not part of the API.
     */
    public void keptCall() {
        committedCalls++;
    }

    /**
     * Returns the number of nested calls whose changes have stayed in the object transaction.
     *
     * @hidden Internal; not part of the API.
     */
    public long committedCalls() {
        return committedCalls;
    }

    /** Counts a nested call that has changed an object of a store with {@code joinTransactions}. */
    @Internal
    @Override
    protected void joinedCallChanged() {
        keptCall();
        joinedChanges++;
    }

    /**
     * Returns the number of calls that have changed an object of a store with {@code joinTransactions}.
     *
     * @hidden Internal; not part of the API.
     */
    @Internal
    public long joinedChanges() {
        return joinedChanges;
    }

    // ---- Failures within the object transaction

    /**
     * Returns the number of updates in the deciding transaction.
     *
     * @hidden Internal; not part of the API.
     */
    public long outerChanges() {
        return outer == null ? 0 : outer.changes();
    }

    /**
     * Rolls back the statements of a nested call that has failed.
     *
     * @param changesBefore {@link #outerChanges} at its start
     * @return false if they remain in the transaction
     * @hidden Internal; not part of the API.
     */
    public boolean rollBackStatements(long changesBefore) {
        if (outer != null && outer.changes() == changesBefore) {
            outer.rollBackQueries();
        }
        return outerChanges() == changesBefore;
    }

    /**
     * Records a nested call that has failed after updating rows. Neither its objects nor its rows are rolled back.
     *
     * @hidden Internal; not part of the API.
     */
    public void failedHalfway(Site method) {
        failedHalfway = method;
        keptCall();
    }

    /**
     * Returns a task to run after rows and objects were rolled back to this moment. It forgets the calls that have
     * {@linkplain #failedHalfway failed} since.
     *
     * @hidden Internal; not part of the API.
     */
    @Internal
    public Runnable savepoint() {
        Site failed = failedHalfway;
        return () -> failedHalfway = failed;
    }

    /**
     * Marks this object transaction so that its commit fails and rolls back.
     *
     * @param why the reason and the remedy
     */
    public void setRollbackOnly(String why) {
        rollbackOnlyReason = why;
    }

    /**
     * As {@link #setRollbackOnly}, but the running call also throws, because a surrounding transaction may end without
     * being observed.
     *
     * @hidden Internal; not part of the API.
     */
    public void failCall(String why) {
        rollbackOnlyReason = why;
        failsCall = true;
    }

    /**
     * Returns whether the application has rolled back its transaction during the running call.
     *
     * @hidden Internal; not part of the API.
     */
    public boolean isRolledBack() {
        return outer != null && outer.hasRolledBack();
    }

    // ---- Commit and rollback

    /**
     * Defers a change until the commit, so that its object is locked last and briefly.
     *
     * @param change may call journaled methods, but not atomic ones
     * @hidden Internal; not part of the API.
     */
    public void defer(Runnable change) {
        deferred = new ArrayList<>(deferred);
        deferred.add(change);
    }

    /**
     * Makes the deferred changes. If one throws, the caller rolls back.
     *
     * @hidden Internal; not part of the API.
     */
    public void applyDeferred() {
        for (int i = 0; i < deferred.size(); i++) {
            deferred.get(i).run();
        }
    }

    // Enlists the changed stores, prepares all participants but the first, and lets that one decide. A failure up to
    // the decision rolls all of them back. A sole participant leaves the wait for its fsync until the locks are
    // released.
    @Override
    protected void commit(UndoLog log) {
        try {
            enlistStores.accept(this, log);
            checkCommittable();
            beginOuterCommit();
            if (participants.isEmpty()) {
                return;
            }
            prepare();
            decider().decide(this, others());
        } catch (Throwable undecided) {
            rollBack();
            throw undecided;
        }
        notYetDurable = decider();
        if (participants.size() > 1) {
            finish();
        }
    }

    /** Throws if the object transaction can only be rolled back. */
    private void checkCommittable() {
        if (rollbackOnlyReason != null) {
            throw new RefusedCallException(site + " was rolled back: " + rollbackOnlyReason);
        }
        // An atomic call must not commit half of a nested one. If no call is running, the application itself commits
        // the surrounding transaction, which decides for rows and objects alike.
        if (outer != null && failedHalfway != null && runningCalls > 0) {
            throw new RefusedCallException(site + " was rolled back: " + failedHalfway
                    + " had failed within it after it had changed the database, and the exception was"
                    + " caught. Let the exception propagate");
        }
    }

    /** Makes the outer transaction the decider, if there is one and it has written. */
    private void beginOuterCommit() {
        if (outer == null) {
            return;
        }
        // If the call has used several databases, one of their transactions is chosen to decide.
        outer = outer.elect(this);
        // With the outer transaction as the decider, all other participants will prepare.
        id = participants.isEmpty() ? NO_ID : UUID.randomUUID();
        if (outer.begin(this, participants)) {
            participants.add(0, outer);
        } else {
            id = NO_ID; // The transaction has only read, which may leave a single participant.
        }
    }

    /** Phase one, if there are several participants. All prepares begin before any is awaited, so they overlap. */
    private void prepare() {
        if (participants.size() > 1) {
            if (id.equals(NO_ID)) {
                id = UUID.randomUUID();
            }
            others().forEach(each -> each.prepare(this, decider()));
            if (outer == decider()) {
                outer.announce(this, others());
            }
            others().forEach(each -> each.awaitPrepared(this));
        }
    }

    /**
     * Phase two. The prepared participants may commit, and the locks be released, only once the decision is durable.
     */
    private void finish() {
        try {
            decider().awaitDecision(this);
            notYetDurable = null;
        } catch (RuntimeException unknown) {
            unknownOutcome = unknown;
            // The first prepared participant acts for all. If it is a store, it finds out the outcome later, provided
            // that the others are stores too. Otherwise all of them stay in doubt.
            if (others().get(0) instanceof LogParticipant store) {
                boolean needsRollbackInMemory = store.resolveLater(this, decider(), others());
                if (needsRollbackInMemory) {
                    throw unknown; // Makes the scope restore the objects.
                }
            } else {
                others().forEach(each -> each.doubt(this));
            }
            return;
        }
        others().forEach(each -> each.finish(this));
        if (outer == decider()) {
            outer.finished(this, others());
        }
    }

    private Participant decider() {
        return participants.get(0);
    }

    private List<Participant> others() {
        return participants.subList(1, participants.size());
    }

    /**
     * Waits until this object transaction's changes are durable. Must be called after its locks are released.
     *
     * @throws RuntimeException if the outcome is unknown; the changes stay in memory
     * @hidden Internal; not part of the API.
     */
    public void awaitSafe() {
        if (unknownOutcome != null) {
            throw unknownOutcome;
        }
        if (notYetDurable != null) {
            notYetDurable.awaitDecision(this);
        }
    }

    /**
     * Returns whether this object transaction has ended with an unknown outcome.
     *
     * @hidden Internal; not part of the API.
     */
    public boolean isInDoubt() {
        return unknownOutcome != null;
    }

    /**
     * Rolls back the participants and the outer transaction.
     *
     * @hidden Internal; not part of the API.
     */
    @Override
    public void rollBack() {
        aborted = true;
        if (outer != null && !participants.contains(outer)) {
            outer.takeBack(this);
        }
        for (int i = 0; i < participants.size(); i++) { // Without a lambda or iterator, which would need heap.
            participants.get(i).takeBack(this);
        }
        participants.clear();
    }

    // ---- Callbacks of the locks, meters and descriptions

    @Internal
    @Override
    protected boolean isSuspended() {
        return outer != null && outer.isSuspended();
    }

    @Internal
    @Override
    protected @Nullable String innerTransactionRefusal() {
        return outer == null ? null : outer.innerTransactionRefusal();
    }

    @Override
    public void waited(long nanos) {
        meters.waited(nanos);
    }

    @Override
    public void waitedInVain(long nanos, FaultToleranceException refused) {
        if (refused instanceof CheckpointDeadlockException) {
            meters.deadlock();
        } else {
            meters.timedOut(nanos);
        }
    }

    /**
     * Counts this object transaction in the meters as committed or rolled back. Called once the outcome is durable.
     *
     * @hidden Internal; not part of the API.
     */
    public void counted() {
        if (aborted) {
            meters.rolledBack();
        } else {
            meters.committed(objectsChanged);
        }
    }

    /**
     * Sets the number of durable objects that this object transaction has changed, for the meters.
     *
     * @hidden Internal; not part of the API.
     */
    public void changed(int objects) {
        objectsChanged = objects;
    }

    /**
     * Sets the identities of the changed objects, which {@link #changed()} returns for events.
     *
     * @hidden Internal; not part of the API.
     */
    public void describe(String objects) {
        changedIdentities = objects;
    }

    /**
     * Returns the identities of the changed objects; empty if they were not {@linkplain #describe recorded}.
     *
     * @hidden Internal; not part of the API.
     */
    public String changed() {
        return changedIdentities;
    }

    /**
     * Returns the number of participants.
     *
     * @hidden Internal; not part of the API.
     */
    public int size() {
        return participants.size();
    }

    /**
     * Returns this object transaction's unique id during the commit. All object transactions with a single participant
     * share one id.
     */
    public UUID id() {
        return id;
    }

    /**
     * Returns the atomic method that began this object transaction.
     *
     * @hidden Internal; not part of the API.
     */
    public Site site() {
        return site;
    }

    /**
     * Names this object transaction, in the journal and in messages, after the method on whose behalf it was begun.
     *
     * @hidden Internal; not part of the API.
     */
    @Internal
    public void nameAfter(Site step, String label) {
        name = label;
        this.step = step;
        meters = AtomicCalls.of(Environment.current(), step).meters();
    }

    @Override
    protected Site shownAs(Site method) {
        return step != null && method.equals(site) ? step : method;
    }

    /** Returns the meters that count this object transaction. */
    public AtomicMeters meters() {
        return meters;
    }

    /** Describes the object transaction for messages. */
    @Override
    public String toString() {
        return name != null ? name : site.toString();
    }
}
