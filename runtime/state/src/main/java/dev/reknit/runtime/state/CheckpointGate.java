package dev.reknit.runtime.state;

import dev.reknit.Atomic;
import dev.reknit.RefusedCallException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.GuardedMethod;
import dev.reknit.runtime.WeavingFormat;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.internal.SetupException;
import dev.reknit.runtime.state.reserve.ScopeHeadroom;
import java.lang.invoke.MethodHandles;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The guard of one {@link dev.reknit.Checkpointed} method: a constant of the woven class. In source form, the woven
 * method is:
 *
 * <pre>{@code
 * Scope scope = GATE.open(this, null);
 * R result;
 * try {
 *     result = reknit$book(order);       // the body
 * } catch (Throwable failure) {
 *     scope.failed(failure);
 *     throw failure;
 * }
 * scope.returning(result);               // only in a durable class
 * scope.succeeded();
 * return result;
 * }</pre>
 *
 * <p>Calls on one object exclude each other from {@code open} to the end of the scope, as if the
 * method were {@code synchronized} on a lock of its own; a virtual thread that waits is not pinned.
 * As with a monitor, an interrupt does not end the wait. If two threads enter two objects in opposite order, one of
 * them gets a {@link dev.reknit.CheckpointDeadlockException}.
 *
 * <p>A method that returns a stage is guarded until it returns, not until the stage completes.
 *
 * <p>Where the annotation cannot be read, the call {@linkplain SetupException throws} before its body.
 * Safe for use by several threads.
 *
 * <p>The first call reads the annotations into a {@link CheckpointPlan}. An ordinary call then joins the thread's
 * database transaction if its object takes part in those (most queries do not). It reserves its pooled connections,
 * locks the receiver, and opens the scope. Connections come first, because their holders may be waiting for the lock.
 * An atomic call uses the {@code open} method with {@link HeldLocks}, and its transaction
 * takes the locks instead. An ordinary call within a transaction locks its receiver, and leaves the lock to the
 * transaction.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public final class CheckpointGate {
    /** Set by {@link PoolOrder} once any environment has a connection pool. Until then, calls skip that class. */
    static volatile boolean hasPools;

    private static volatile boolean expectsTransactions;

    private final MethodHandles.Lookup lookup;
    private final String name;
    private final String descriptor;

    /** Null until the first call; empty if the method cannot be guarded, and that is tolerated. */
    private volatile @Nullable Optional<CheckpointPlan> linked;

    private CheckpointGate(MethodHandles.Lookup lookup, String name, String descriptor) {
        this.lookup = lookup;
        this.name = name;
        this.descriptor = descriptor;
    }

    /**
     * Creates the guard of a method. The initializer of a woven class calls this, so linking is deferred to the first
     * call.
     *
     * @param lookup the woven class and its rights
     * @param name the method's name
     * @param descriptor its descriptor
     */
    public static CheckpointGate create(MethodHandles.Lookup lookup, String name, String descriptor) {
        return new CheckpointGate(lookup, name, descriptor);
    }

    /**
     * Creates a guard for the individual attempts of a call. Every failure rolls an attempt back, regardless of the
     * method's annotations.
     */
    public static CheckpointGate ofAttempts(
            MethodHandles.Lookup lookup, String name, String descriptor, boolean withArguments) {
        CheckpointGate gate = create(lookup, name, descriptor);
        gate.linked = Optional.of(
                CheckpointPlan.ofAttempts(lookup, GuardedMethod.find(lookup, name, descriptor), withArguments));
        return gate;
    }

    /**
     * Returns the guard of a transaction that a call of this method joins. It behaves as that of an atomic method with
     * default attributes.
     */
    public CheckpointGate forTransaction() {
        CheckpointGate gate = create(lookup, name, descriptor);
        gate.linked = Objects.requireNonNull(linked).map(CheckpointPlan::forTransaction);
        return gate;
    }

    /**
     * Returns a guard for an atomic call that must not lock its receiver. It is opened without a receiver, but the
     * predicates of {@code self} still test its results.
     */
    public CheckpointGate detachedFrom(@Nullable Object self) {
        CheckpointGate gate = create(lookup, name, descriptor);
        gate.linked = link().map(plan -> plan.detachedFrom(self));
        return gate;
    }

    // ---- ordinary calls

    /**
     * Waits until no other thread is in a checkpointed method of the object, and opens a scope.
     *
     * @param self the receiver; a call without one is not guarded
     * @param arguments the arguments that may need a copy. Null if they are not rolled back, and the body itself
     *     {@linkplain UndoLog#copyArgument passes them} to the log
     * @throws dev.reknit.StateCaptureException if an object cannot be captured; nothing has changed, and the body must
     *     not run
     * @throws dev.reknit.CheckpointDeadlockException if waiting would deadlock
     */
    public Scope open(@Nullable Object self, @Nullable Object @Nullable [] arguments) {
        Optional<CheckpointPlan> known = linkedPlan();
        if (known.isEmpty() || self == null) {
            return Scope.UNGUARDED;
        }
        ScopeHeadroom.require();
        CheckpointPlan plan = known.get();
        CommitListener listener = InstanceLock.listenerOf(self);
        if (listener != null
                && listener.joinsTransactions()
                && (!plan.readOnly() || locksForQuery(self, plan))
                && UndoLog.ofThread().mayJoinTransaction(self)) {
            listener.joinTransaction(this);
        }
        return plan.usesPool().get()
                ? reserveConnectionsAndOpen(plan, self, arguments)
                : lockAndOpen(plan, self, arguments);
    }

    private static boolean locksForQuery(Object self, CheckpointPlan plan) {
        CrossProcessLock shared = InstanceLock.of(self).crossProcessLock();
        return shared != null && shared.locksForQuery(plan.method().method().getReturnType());
    }

    private static Scope reserveConnectionsAndOpen(
            CheckpointPlan plan, Object self, @Nullable Object @Nullable [] arguments) {
        return PoolOrder.open(plan.site(), PoolOrder.Call.OTHER, () -> lockAndOpen(plan, self, arguments));
    }

    /**
     * Locks the receiver, and opens a scope around a call.
     *
     * @throws dev.reknit.StateCaptureException if this is the outermost scope and an object cannot be copied; no scope
     *     is open then
     * @throws dev.reknit.CheckpointDeadlockException if waiting for the object's lock would deadlock
     */
    private static Scope lockAndOpen(CheckpointPlan plan, Object self, @Nullable Object @Nullable [] arguments) {
        UndoLog log = UndoLog.ofThread();
        // The log is busy while the runtime copies or restores state, which may call the application's methods.
        if (log.isBusy()) {
            return Scope.UNGUARDED;
        }
        HeldLocks transaction = log.transaction();
        InstanceLock lock = InstanceLock.of(self);
        if (transaction != null) {
            transaction.beforeNestedCall(self, lock, plan.site());
        }
        int heldBefore = lock.getHoldCount(); // The end of the call, or a failure here, returns to this count.
        LogScope scope;
        try {
            if (plan.readOnly() && transaction == null) { // Within a transaction, even a read excludes other processes.
                lock.enterToRead(self, plan.site());
            } else {
                lock.enter(self, plan.site());
            }
            if (transaction != null && heldBefore == 0) {
                lock.holder(transaction); // The transaction keeps the lock after this call.
            }
            scope = log.open(plan, self, lock);
            scope.heldBefore = heldBefore;
        } catch (Throwable failure) {
            log.notOpened(lock, heldBefore);
            throw failure;
        }
        return scope.opened(plan, self, arguments);
    }

    /**
     * Waits until no other thread is in a checkpointed method of the object. A method that takes the object's monitor
     * before {@link #open} calls this first, because a deadlock can be reported to a thread that waits here, but not to
     * one that is blocked on a monitor.
     *
     * @throws dev.reknit.CheckpointDeadlockException if waiting would deadlock; the monitor must not be taken then
     */
    public void approach(Object self) {
        InstanceLock lock = InstanceLock.of(self);
        if (lock.isLocked() && !UndoLog.ofThread().isBusy()) {
            lock.awaitRelease(self, new Site(lookup.lookupClass(), name + "()"));
        }
    }

    /** Notes that calls may be in database transactions from now on. */
    public static void expectTransactions() {
        expectsTransactions = true;
    }

    /** Returns whether any environment can report a transaction. Until then, calls do not look for one. */
    public static boolean expectsTransactions() {
        return expectsTransactions;
    }

    // ---- atomic calls

    /**
     * Opens a scope around a call of an atomic method. If this throws, nothing has changed, and the body must not run.
     *
     * @param self the receiver; null if the method is static
     * @param arguments the arguments, of which the durable ones are locked; may be null if all are primitives
     * @param transaction this thread's {@linkplain HeldLocks#current current} transaction, or a new one that ends with
     *     this call
     * @throws dev.reknit.StateCaptureException if an object cannot be captured
     * @throws dev.reknit.CheckpointDeadlockException if waiting for an object would deadlock
     * @throws dev.reknit.LockTimeoutException if an object was not released in time
     * @throws IllegalStateException if called within a checkpointed method that is not atomic
     */
    public Scope open(@Nullable Object self, @Nullable Object @Nullable [] arguments, HeldLocks transaction) {
        Optional<CheckpointPlan> known = linkedPlan();
        return known.isEmpty() ? Scope.UNGUARDED : openAtomic(known.get(), self, arguments, transaction);
    }

    /**
     * Opens a scope around an atomic call. The scope has no lock of its own: the transaction holds all locks.
     *
     * @param self null if the method is static
     * @param transaction this thread's transaction, or a new one that ends with this scope
     * @throws IllegalStateException if the transaction is new, and the rollback of an open scope could undo it
     */
    private static Scope openAtomic(
            CheckpointPlan plan,
            @Nullable Object self,
            @Nullable Object @Nullable [] arguments,
            HeldLocks transaction) {
        UndoLog log = UndoLog.ofThread();
        if (log.isBusy()) { // As in lockAndOpen.
            return Scope.UNGUARDED;
        }
        ScopeHeadroom.require();
        transaction.setLockTimeoutIfAbsent(plan.lockNanos());
        boolean beginsTransaction = log.transaction() != transaction;
        if (beginsTransaction) {
            refuseIfNested(log, plan);
            log.beginTransaction(transaction);
        }
        LogScope scope;
        try {
            transaction.enter(self, arguments, plan.site());
            scope = log.open(plan, self, /* lock= */ null);
        } catch (Throwable failure) {
            if (beginsTransaction) {
                log.finishOutermostCall(/* isRolledBack= */ true);
            }
            throw failure;
        }
        return scope.opened(plan, self, arguments);
    }

    /** Throws if a new transaction would begin within an open scope, whose rollback could undo it after its commit. */
    private static void refuseIfNested(UndoLog log, CheckpointPlan plan) {
        if (log.depth() > 0) {
            CheckpointPlan around = Objects.requireNonNull(log.scope(log.depth() - 1).plan);
            boolean isAtomic = plan.method().annotation(Atomic.class) != null;
            String why = isAtomic
                    ? " is @Atomic and called by " + around.site() + ", which is not"
                    : " joins the database transaction and is called by " + around.site() + ", which does not";
            throw new RefusedCallException(plan.site() + why
                    + ": its rollback would undo a committed transaction. Make that method @Atomic,"
                    + " too, or call this one from outside" + (isAtomic ? "" : HeldLocks.JOIN_ADVICE));
        }
    }

    // ---- the plan

    /** Returns the method's location, for messages. */
    public Site site() {
        Optional<CheckpointPlan> known = linkedPlan();
        return known.isEmpty()
                ? new Site(lookup.lookupClass(), name + "()")
                : known.get().site();
    }

    /** Names the method for messages. */
    public String describe() {
        return site().toString();
    }

    private Optional<CheckpointPlan> linkedPlan() {
        Optional<CheckpointPlan> known = linked;
        return known != null ? known : link();
    }

    private synchronized Optional<CheckpointPlan> link() {
        Optional<CheckpointPlan> known = linked;
        if (known == null) {
            known = readPlan();
            linked = known;
        }
        return known;
    }

    private Optional<CheckpointPlan> readPlan() {
        try {
            return Optional.of(CheckpointPlan.link(lookup, name, descriptor));
        } catch (Exception | LinkageError failure) {
            Site site = new Site(lookup.lookupClass(), name + "()");
            SetupException refusal = SetupException.of(site.toString(), failure);
            if (!SetupException.isToleratedIn(site.owner())) {
                throw refusal;
            }
            Environment.current().publish(new Event.PlanFailed(site, failure));
            return Optional.empty();
        }
    }

    /** Rejects a class that has no {@link WeavingFormat}. */
    public static CheckpointGate of(MethodHandles.Lookup lookup, String name, String descriptor) {
        throw WeavingFormat.unnumbered();
    }
}
