package dev.reknit.runtime.durable.shared;

import dev.reknit.LockTimeoutException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.atomic.Deciders;
import dev.reknit.runtime.atomic.Participant;
import dev.reknit.runtime.durable.changes.BetweenCalls;
import dev.reknit.runtime.durable.changes.UnsavedState;
import dev.reknit.runtime.durable.checkpoint.CheckpointReason;
import dev.reknit.runtime.durable.checkpoint.CheckpointRequests;
import dev.reknit.runtime.durable.context.MovableObject;
import dev.reknit.runtime.durable.context.ObjectExtension;
import dev.reknit.runtime.durable.context.StagedParticipant;
import dev.reknit.runtime.durable.lifecycle.Activation;
import dev.reknit.runtime.durable.lifecycle.CachedObject;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.durable.outbox.OutboxFields;
import dev.reknit.runtime.durable.outbox.SharedOutboxes;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.durable.shared.VersionedStore.Claim;
import dev.reknit.runtime.durable.shared.VersionedStore.Image;
import dev.reknit.runtime.durable.shared.VersionedStore.Subject;
import dev.reknit.runtime.durable.shared.VersionedStore.Version;
import dev.reknit.runtime.encoding.read.GraphDecoding;
import dev.reknit.runtime.encoding.write.ReloadedParts;
import dev.reknit.runtime.state.CopyRules;
import dev.reknit.runtime.state.CrossProcessLock;
import dev.reknit.runtime.state.HeldLocks;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.ReadLog;
import dev.reknit.runtime.state.TouchLog;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.Waiter;
import dev.reknit.runtime.time.Nanos;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * This process's copy of an object that {@code Checkpoints.get} has loaded from a shared store. It extends the object's
 * Java lock to the other processes: the object has a <i>row</i> in the database, which holds its version, and whoever
 * may write locks that row first. Thread-safe.
 *
 * <p>A call that may write goes through these steps:
 *
 * <ol>
 *   <li>An atomic call on several objects may first {@link #reserve} all their rows with one statement.
 *   <li>The object's lock calls {@link #enter}. Every call waits for the same things in the same order: a connection,
 *       the row, and the Java lock. If the row has another version than the copy, the copy is updated in place.
 *   <li>The object is now <i>retained</i>: it stays locked after its method returns.
 *   <li>When the thread's outermost call has ended, the {@link SharedCall} commits, and calls {@link #unlock}. A
 *       rollback to a savepoint of the application's transaction may unlock earlier, by {@link #leaveRolledBack}.
 * </ol>
 *
 * <p>{@link #locked} runs steps 2 to 4 around the runtime's own work, in a separate transaction. Checkpoints and outbox
 * deliveries use it, so nothing reaches the database without the row lock. Getters and read-only calls lock no row.
 *
 * <p>The rest of the runtime sees only this class, through one interface for each role; the section comments name them.
 * {@link MovableObject} extends {@link CrossProcessLock}, which the object's lock calls. This class delegates to an
 * {@link ObjectCopy}, which holds and updates the state in memory; to {@link CommittedReads}, which runs getters; and
 * to {@link SharedCheckpoints}.
 */
final class SharedObject implements MovableObject, ObjectExtension, CachedObject, CheckpointRequests, SharedOutboxes {
    /** How long {@link #trySaveConstructed} waits for the row. */
    private static final long REFERENCE_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final SharedHome home;
    private final VersionedStore store;
    private final Subject subject;
    private final Identity identity;
    /** The application's object. */
    private final Object self;

    private final InstanceLock lock;
    private final ObjectCopy copy;
    private final CommittedReads reads;
    private final SharedCheckpoints checkpoints;
    private final BackgroundWork background;

    /** Lets one call at a time queue for the row, so that a busy object does not occupy all connections. */
    private final Semaphore rowQueue = new Semaphore(1, true);

    /** The thread whose call has the row and the lock; null between calls. */
    private volatile @Nullable Thread holder;

    /** That call's transaction and objects in this store; null between calls. */
    private SharedCall.@Nullable Rows rows;

    /** The thread whose call has {@linkplain #reserve reserved} the row, and may not have the lock yet. */
    private final AtomicReference<@Nullable Thread> reserver = new AtomicReference<>();

    /**
     * Each load or reload recovers the object under a new {@code DurableObject}. This is the last one whose {@linkplain
     * #hasUncommittedInitializers initial values of added fields} are known to be committed.
     */
    private volatile @Nullable DurableObject committedRecovery;

    SharedObject(SharedHome home, VersionedStore store, Subject subject, DurableObject durable, Image image) {
        this.home = home;
        this.store = store;
        this.subject = subject;
        this.identity = durable.identity();
        this.self = Objects.requireNonNull(durable.object());
        this.lock = durable.lock();
        this.copy = new ObjectCopy(home, durable, image, this);
        this.reads = new CommittedReads(store, subject, this, self, copy);
        this.background = new BackgroundWork(copy, store.timeoutNanos());
        this.checkpoints = new SharedCheckpoints(home, this, lock, copy, background);
        lock.crossProcessLock(this); // From now on, calls take the lock through enter or enterToRead.
    }

    // ---- locking the row (CrossProcessLock)

    /**
     * Locks the row and the object, and updates the copy.
     *
     * @param limitNanos the longest wait; negative for the store's timeout
     * @param takeLock takes the Java lock for the caller
     */
    @Override
    public void enter(long limitNanos, Runnable takeLock) {
        if (copy.hasEnded()) {
            takeLock.run(); // The call may read, and is rejected if it writes.
        } else {
            lockAndUpdate(SharedCall.ofThread(), limitNanos < 0 ? store.timeoutNanos() : limitNanos, takeLock);
        }
        if (!isRetained()) {
            copy.closeIfClosing();
        }
    }

    /** Returns with the Java lock. Unless the object has ended, it is then retained, and the call unlocks it. */
    private void lockAndUpdate(SharedCall call, long limitNanos, Runnable takeLock) {
        // Checkpoints.get returns a cached object without a query, and expects a new state if the object was removed.
        // The SQL statement settles that for the lookups before it, so they are counted first.
        long earlierLookups = copy.lookups();
        Version version = awaitRows(
                call,
                List.of(this),
                limitNanos,
                remainingNanos -> call.in(store).transaction().lock(subject, copy.image(), remainingNanos));
        takeLock.run();
        copy.exact.findEdits();
        if (!copy.hasEnded() && !version.isIn(copy.image())) {
            boolean isUpdated = copy.update(version);
            assert isUpdated : "a locked version is readable";
        }
        copy.confirmLookups(earlierLookups);
        if (!copy.hasEnded()) { // The update may have found that the object was removed.
            if (CrossProcessLock.Completion.current() == call) { // Not for the runtime's own work.
                copy.exact.beforeCall();
            }
            SharedCall.Rows callRows = call.in(store);
            callRows.add(this, version, copy.image());
            rows = callRows;
            holder = Thread.currentThread();
            copy.beginChanges();
        }
    }

    /** Tries to lock the rows of the leading objects of this store in one statement. Returns how many it handled. */
    @Override
    public int reserve(List<CrossProcessLock> objects, long limitNanos) {
        List<SharedObject> together = new ArrayList<>(objects.size());
        List<Subject> subjects = new ArrayList<>(objects.size());
        List<Image> images = new ArrayList<>(objects.size());
        for (CrossProcessLock each : objects) {
            if (!(each instanceof SharedObject shared && shared.store == store && !shared.copy.hasEnded())) {
                break;
            }
            together.add(shared);
            subjects.add(shared.subject);
            images.add(shared.copy.image());
        }
        if (together.size() < 2) {
            return 1; // A single row needs no reservation: enter locks it.
        }

        SharedCall call = SharedCall.ofThread();
        boolean isReserved = awaitRows(
                call,
                together,
                limitNanos,
                remainingNanos -> call.in(store).transaction().reserve(subjects, images, remainingNanos));
        if (isReserved) {
            call.in(store).reserved(together);
            together.forEach(each -> each.reserver.set(Thread.currentThread()));
        }
        return together.size();
    }

    /**
     * Locks the rows of some objects, the first of which is this one. The waiter lets a thread detect a deadlock that
     * also involves locks of this process.
     *
     * @param locking runs the SQL statement, within the time that remains after the wait in the {@link #rowQueue}
     */
    private <T> T awaitRows(SharedCall call, List<SharedObject> objects, long limitNanos, LongFunction<T> locking) {
        long began = System.nanoTime();
        // A call that holds a row or a connection skips the queue, whose head may be waiting for just that.
        boolean usesQueue = call.holdsNothing();
        Thread waiting = Thread.currentThread();
        try (Waiter waiter = Waiter.begin(() -> firstHolder(objects, waiting), () -> "waits for " + identity)) {
            if (usesQueue && !Semaphores.await(rowQueue, limitNanos)) {
                throw new LockTimeoutException("A call has waited " + Nanos.text(limitNanos) + " for " + identity
                        + ", behind other calls of this process. The call is rejected. Retry it, or raise"
                        + " @Atomic(lockTimeout) for an atomic method and reknit.store.<name>.timeout for others");
            }
            try {
                return locking.apply(Math.max(0, limitNanos - (System.nanoTime() - began)));
            } finally {
                if (usesQueue) {
                    rowQueue.release();
                }
            }
        }
    }

    /** Returns the first other thread that holds or has reserved one of the rows; null if this process has none. */
    private static @Nullable Thread firstHolder(List<SharedObject> objects, Thread waiting) {
        for (SharedObject each : objects) {
            Thread blocker = each.holder;
            if (blocker == null) {
                blocker = each.reserver.get();
            }
            if (blocker != null && blocker != waiting) {
                return blocker;
            }
        }
        return null;
    }

    /** Returns the object's place in the lock order, which is the same in all processes. */
    @Override
    public int rank() {
        return 31 * identity.name().hashCode() + Objects.hashCode(identity.key());
    }

    @Override
    public String tieBreaker() {
        return identity.toString();
    }

    // ---- while a call retains the object (MovableObject)

    /** Returns whether this thread holds the row and the lock, which it keeps until its outermost call ends. */
    @Override
    public boolean isRetained() {
        return holder == Thread.currentThread();
    }

    @Override
    public boolean followsSavepoints() {
        return isRetained() && rows != null && rows.transaction().outer() != null;
    }

    @Override
    public Participant participant(StagedParticipant journal) {
        return new SharedParticipant(this, Objects.requireNonNull(rows), journal);
    }

    @Override
    public boolean isUsedByThisThread() {
        return (lock.isHeldByCurrentThread() && !isBetweenCalls()) || reads.isRunningOnThisThread();
    }

    /** Returns whether only this thread's transaction holds the object, so that a getter's result may outlive it. */
    private boolean isBetweenCalls() {
        HeldLocks unit = HeldLocks.current();
        return unit != null && isRetained() && unit.isBetweenCalls();
    }

    @Override
    public void returned(Object result) {
        copy.returnedByCall(result);
        if (HeldLocks.current() instanceof AtomicUnit unit && !unit.isCalling()) {
            // The caller may have begun before its transaction's first call, and then runs without barriers.
            TouchLog.passing(result, /* callee= */ null, UndoLog.current());
        }
    }

    @Override
    public boolean mayAdd(Object entity) {
        UnsavedState state = copy.durable().unsaved();
        return (entity instanceof Marked || ReloadedParts.isUnwoven(entity))
                && !state.table().isKnown(entity)
                && state.object().types().isSubtypeOfAllowed(entity.getClass());
    }

    /** Returns whether the state may have changes that no journaled call has made, and that no record has yet. */
    boolean hasUnlogged() {
        return copy.durable().unsaved().pending().hasUnlogged();
    }

    /** Returns whether changes were collected for a record that was not written, as for a commit that was rejected. */
    boolean hasCollectedChanges() {
        return copy.durable().unsaved().pending().mayHaveNewParts(); // True while any collected change is unsaved.
    }

    /** Logs the changes that no journaled call has recorded, because another process may run the next call. */
    void logUnlogged() {
        if (hasUnlogged() && copy.findChanges(/* isThorough= */ false)) {
            copy.durable().calls().save();
        }
    }

    @Override
    public void leaveRolledBack() {
        Objects.requireNonNull(rows).remove(this);
        endReservation();
        unlock();
    }

    @Override
    public void discardState() {
        copy.image().discard();
    }

    /** Releases the locks that {@link #enter} has acquired. */
    void unlock() {
        rows = null;
        holder = null;
        reads.forgetSnapshot();
        copy.endCall();
        lock.unlock();
    }

    void endReservation() {
        reserver.compareAndSet(Thread.currentThread(), null);
    }

    // ---- the runtime's own transactions (MovableObject)

    @Override
    public <T> T locked(Supplier<T> task) {
        return lockedWithin(store.timeoutNanos(), this::awaitLock, task);
    }

    /** As {@link #locked}, but the limit also holds for a read-only call, which has only the Java lock. */
    <T> T lockedWithin(long limitNanos, Supplier<T> task) {
        return lockedWithin(limitNanos, () -> awaitLock(limitNanos), task);
    }

    /** As {@link #lockedWithin}, for a task that may store any part. Edits by reflection are undone first. */
    <T> T lockedAndAudited(long limitNanos, Supplier<T> task) {
        Runnable takeLock = () -> {
            awaitLock(limitNanos);
            copy.exact.beforeCheckpoint();
        };
        return lockedWithin(limitNanos, takeLock, task);
    }

    /**
     * Runs a task under the row lock, commits, and releases the locks that it has taken. Only runs the task if this
     * thread has the Java lock already, or if the object has ended.
     */
    private <T> T lockedWithin(long limitNanos, Runnable takeLock, Supplier<T> task) {
        if (lock.isHeldByCurrentThread() || copy.hasEnded()) {
            return task.get();
        }
        try (Environment.Binding here = home.environment().bind()) {
            SharedCall call = new SharedCall(/* unit= */ null);
            boolean isRolledBack = true;
            try {
                lockAndUpdate(call, limitNanos, takeLock);
                T result = task.get();
                isRolledBack = false;
                return result;
            } finally {
                // lockAndUpdate has taken the Java lock without retaining the object if that has ended, or if the
                // update has failed. The call unlocks only retained objects.
                if (!isRetained() && lock.isHeldByCurrentThread()) {
                    lock.unlock();
                }
                call.complete(isRolledBack);
            }
        }
    }

    private void awaitLock() {
        if (!lock.await()) {
            throw new LockTimeoutException(identity + " is still held by another thread. Try again");
        }
    }

    private void awaitLock(long limitNanos) {
        if (!BetweenCalls.tryLockAhead(copy.durable().context(), limitNanos, limitNanos)) {
            throw new LockTimeoutException(identity + " is still held by " + lock.runningCall() + ". Try again");
        }
    }

    /** Saves a new object that another refers to. Returns false if the object is busy. */
    @Override
    public boolean trySaveConstructed() {
        try {
            return !lock.isHeldByCurrentThread()
                    && lockedWithin(REFERENCE_WAIT_NANOS, this::awaitLock, () -> {
                        if (copy.durable().calls().isOnlyConstructed()) {
                            copy.durable().calls().commitWholeState(/* savesReferred= */ false);
                        }
                        return true;
                    });
        } catch (LockTimeoutException busy) {
            return false;
        }
    }

    /**
     * Commits, in the background, the outcome record that a two-phase transaction has appended after it ended, and then
     * runs a task.
     */
    void commitLater(Runnable then) {
        // After a failure, the database that has decided the transaction keeps its outcome for the next load.
        var _ = background.submit(
                /* isAwaited= */ false, limitNanos -> {
                    // An empty transaction commits the records that wait in the image. An ended object is not locked.
                    if (lockedWithin(limitNanos, this::isRetained)) {
                        then.run();
                    }
                });
    }

    // ---- reads, which lock no row (MovableObject)

    @Override
    public boolean locksForQuery(Class<?> resultType) {
        boolean isInAtomicCall =
                ReadLog.current() != null && !copy.durable().type().isOfRuntime();
        if (!(isInAtomicCall || CopyRules.mayBeMutable(resultType)) || Activation.isActive()) {
            return false;
        }
        Deciders databases = Deciders.of(home.environment());
        // A transaction cannot begin within a call that is not atomic.
        boolean mayJoin = UndoLog.isOutside() && copy.durable().type().joinsTransactions(home.environment());
        return HeldLocks.current() != null || (mayJoin && databases.isInWritingTransaction());
    }

    @Override
    public @Nullable Object read(Getter getter) throws Throwable {
        Object result = reads.read(getter);
        if (!hasUncommittedInitializers() || lock.isHeldByCurrentThread()) {
            return result;
        }
        commitInitializersAndLock();
        try {
            // Read again, since the values of another process may have replaced the local ones.
            return reads.read(getter);
        } finally {
            lock.unlock();
        }
    }

    /** Updates the copy for a read-only call. Returns with one hold of the Java lock, which the caller releases. */
    @Override
    public void enterToRead(Runnable takeLock) {
        reads.enter(takeLock);
        if (hasUncommittedInitializers()) {
            lock.unlock(); // The row must be locked before the Java lock.
            commitInitializersAndLock();
        }
    }

    @Override
    public <T extends @Nullable Object> T readCommitted(Supplier<T> read) {
        if (lock.isHeldByCurrentThread()) {
            return read.get();
        }
        enterToRead(this::awaitLock);
        try {
            return read.get();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Returns whether recovery has run the initializers of fields that the stored state lacks, and their values may
     * exist only here. Each process could compute other values, such as a random id, so even a read commits them first.
     */
    private boolean hasUncommittedInitializers() {
        DurableObject current = copy.durable();
        return current.needsSaving() && current != committedRecovery && !copy.hasEnded();
    }

    /**
     * Commits the values that a recovery has given to added fields, or adopts those that another process has committed
     * first. Returns with one hold of the Java lock, which the caller releases, so that no reload precedes the caller's
     * read. Throws without the lock.
     */
    private void commitInitializersAndLock() {
        try {
            committedRecovery = locked(() -> {
                lock.lock(); // A second hold, which remains when locked() releases its own.
                return copy.durable();
            });
        } catch (Throwable failure) {
            if (lock.isHeldByCurrentThread()) {
                lock.unlock();
            }
            throw failure;
        }
    }

    // ---- checkpoints (CheckpointRequests)

    @Override
    public CompletableFuture<@Nullable Void> request(CheckpointReason reason, boolean evenIfUnchanged) {
        return checkpoints.request(reason, evenIfUnchanged);
    }

    @Override
    public boolean isRequested() {
        return checkpoints.isRequested();
    }

    // ---- outboxes (SharedOutboxes)

    /** Returns the names of the outbox fields that have undelivered messages. */
    Set<String> outboxesWithMessages() {
        OutboxFields fields = OutboxFields.of(copy.durable().type());
        if (fields.isEmpty()) {
            return Set.of();
        }
        Set<String> waiting = new HashSet<>();
        fields.forEach(self, (outbox, field) -> {
            if (outbox.size() > 0) {
                waiting.add(field);
            }
        });
        return waiting;
    }

    /** Reserves the next message of an outbox; null if none is due, or another process is delivering. */
    @Override
    public @Nullable Turn claim(String outbox, int awaitedFailures) {
        Claim claim = copy.hasEnded() ? null : store.claim(subject.member(), outbox, awaitedFailures);
        return claim == null ? null : new Claimed(claim);
    }

    /** The right to deliver one message. Its result is recorded only if the claim is still current. */
    private final class Claimed implements Turn {
        private final Claim claim;

        Claimed(Claim claim) {
            this.claim = claim;
        }

        @Override
        public int failures() {
            return claim.failures();
        }

        @Override
        public boolean attempted(int failures, long delayNanos, Runnable change) {
            return locked(() -> {
                boolean isCurrent =
                        rows != null && rows.transaction().attempted(copy.image(), claim, failures, delayNanos);
                if (isCurrent) {
                    change.run();
                }
                return isCurrent;
            });
        }
    }

    @Override
    public void relistOutboxes() {
        locked(() -> {
            if (rows != null) {
                rows.transaction().relistOutboxes(copy.image());
            }
            return true;
        });
    }

    // ---- recovery (ObjectExtension) and release (MovableObject)

    @Override
    public void recovering(GraphDecoding state, long base, long position) {
        copy.recovering(state, base, position);
    }

    @Override
    public void recovered(boolean foundAny) {
        copy.recovered(outboxesWithMessages());
    }

    @Override
    public void constructorReturned() {
        copy.constructed().constructorReturned();
    }

    @Override
    public void factoryReturned() {
        copy.constructed().factoryReturned();
        copy.betweenReloads(copy.exact::acceptChanges);
    }

    @Override
    public boolean reloads() {
        return !copy.hasEnded();
    }

    @Override
    public void release() {
        if (!copy.hasEnded()) {
            copy.durable().context().extensions().forEach(ObjectExtension::releasing);
            checkpoints.saveOutsideChanges(this::locked);
            copy.end(identity + " was released; get it again to continue from its saved state");
        }
    }

    ObjectCopy copy() {
        return copy;
    }

    // ---- the cache of Checkpoints.get (CachedObject)

    @Override
    public Object object() {
        return self;
    }

    @Override
    public boolean isClosed() {
        return copy.hasEnded();
    }

    @Override
    public long stateBytes() {
        return copy.durable().unsaved().volume().estimatedStateBytes();
    }

    /** Records the key and factory of a lookup, and commits the initial values of added fields. */
    @Override
    public void requested(Object key, Function<Object, ?> factory) {
        copy.constructedBy(key, factory);
        if (hasUncommittedInitializers() && !lock.isHeldByCurrentThread()) {
            commitInitializersAndLock();
            lock.unlock();
        }
    }

    @Override
    public void obtained() {
        copy.countLookup();
    }

    @Override
    public boolean isRemovableElsewhere() {
        return true;
    }

    @Override
    public boolean isRemovedByThisThread() {
        return isRetained() && copy.durable().context().isRemovedInTransaction();
    }

    /** During this thread's call, the object counts as existing, although its first commit may still be ahead. */
    @Override
    public boolean isBeingSaved() {
        return lock.isHeldByCurrentThread();
    }

    @Override
    public void evicted() {
        var _ = request(CheckpointReason.RELEASED, /* evenIfUnchanged= */ false);
    }
}
