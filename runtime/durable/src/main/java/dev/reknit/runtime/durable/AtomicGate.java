package dev.reknit.runtime.durable;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.WeavingFormat;
import dev.reknit.runtime.atomic.AtomicCalls;
import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.atomic.RolledBackException;
import dev.reknit.runtime.durable.commit.OuterTransactionScope;
import dev.reknit.runtime.durable.commit.ReadSet;
import dev.reknit.runtime.durable.commit.TransactionChanges;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.journal.commands.WorkflowBody;
import dev.reknit.runtime.metrics.AtomicMeters;
import dev.reknit.runtime.state.CheckpointGate;
import dev.reknit.runtime.state.CopyRules;
import dev.reknit.runtime.state.PoolOrder;
import dev.reknit.runtime.state.Scope;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.store.StoreException;
import java.lang.invoke.MethodHandles;
import org.jspecify.annotations.Nullable;

/**
 * The interceptor of one {@link dev.reknit.Atomic} method, held in a constant of the woven class. The woven method is
 * equivalent to:
 *
 * <pre>{@code
 * AtomicCall call = GATE.open(this, new Object[] {from, to, cents});     // null in place of this if it is static
 * R result;
 * try {
 *     result = reknit$transfer(from, to, cents);                         // the body, as for CheckpointGate
 * } catch (Throwable failure) {
 *     call.failed(failure);
 *     throw failure;
 * }
 * call.succeeded(result);                                                // returns when the changes are durable
 * return result;
 * }</pre>
 *
 * <p>{@link AtomicUnit} describes the commit. Thread-safe.
 *
 * <p>If the thread is already in an atomic call or a database transaction, the
 * call joins its transaction, and leaves the commit to it. Otherwise the call creates a transaction, and commits or
 * rolls it back at its own end. Only such a call has {@code meters}, which is how {@code AtomicCall} distinguishes the two cases.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public final class AtomicGate {
    private final CheckpointGate gate;

    /** The method's meters, in the environment that last called it. */
    private volatile @Nullable AtomicCalls statistics;

    /**
     * Whether a call has committed its own transaction, and so has shown which connection pools the method needs. Until
     * then, a call reserves connections as a precaution.
     */
    private volatile boolean knowsItsPools;

    /** The alternate whose calls this gate opens; null for the method itself. */
    private final @Nullable Site alternate;

    private AtomicGate(CheckpointGate gate, @Nullable Site alternate) {
        this.alternate = alternate;
        this.gate = gate;
    }

    /** Creates the gate of a method. A woven class's initializer calls this, so all setup is left to the first call. */
    public static AtomicGate create(MethodHandles.Lookup lookup, String name, String descriptor) {
        return new AtomicGate(CheckpointGate.create(lookup, name, descriptor), /* alternate= */ null);
    }

    /**
     * Creates the gate for one alternate of a method. It reserves only the connections that the alternate itself has
     * needed, since it may stand in for a database that is down.
     */
    static AtomicGate ofAlternate(MethodHandles.Lookup lookup, String name, String descriptor, Site alternate) {
        return new AtomicGate(CheckpointGate.create(lookup, name, descriptor), alternate);
    }

    /**
     * Begins a call, in this thread's transaction or in a new one.
     *
     * @param self the object; null if the method is static
     * @param arguments may be null if none is an object
     * @throws dev.reknit.FaultToleranceException as {@link CheckpointGate#open(Object, Object[],
     *     dev.reknit.runtime.state.HeldLocks)}; the body must not run
     */
    public AtomicCall open(@Nullable Object self, @Nullable Object @Nullable [] arguments) {
        WorkflowBody.beforeDurableCall(gate);
        AtomicUnit enclosing = AtomicUnit.current();
        if (enclosing == null) {
            // Begins an object transaction only if the thread is in a database transaction.
            enclosing = OuterTransactionScope.begin(gate, currentStatistics().meters());
        }
        if (enclosing != null) {
            return openInTransaction(self, arguments, enclosing);
        }
        // This is the outermost call, so it creates the transaction.
        AtomicMeters meters = currentStatistics().meters();
        int sampleWeight = meters.pick();
        AtomicUnit unit = new AtomicUnit(gate.site(), meters, TransactionChanges::join);
        unit.enter();
        unit.reads(new ReadSet(unit, gate.site()));
        long began = sampleWeight == 0 ? 0 : Environment.current().clock().nanoTime();
        try {
            // One expression, so that the call is allocated before its scope takes the locks.
            return new AtomicCall(
                    PoolOrder.isUsed()
                            ? reserveConnectionsAndOpen(self, arguments, unit)
                            : gate.open(self, arguments, unit),
                    unit,
                    this,
                    meters,
                    sampleWeight,
                    began);
        } catch (Throwable refused) {
            unit.reads(null);
            unit.rollBack(); // Locking a shared object may have begun a transaction.
            meters.rolledBack();
            throw refused;
        }
    }

    /** Begins a call that locks neither its object nor its arguments, but only the objects that it goes on to call. */
    AtomicCall openUnlocked(@Nullable Object self, @Nullable Object[] arguments) {
        AtomicGate detached = new AtomicGate(gate.detachedFrom(self), alternate);
        detached.statistics = currentStatistics();
        AtomicCall call = detached.open(/* self= */ null, /* arguments= */ null);
        if (call.meters != null) { // The call has its own transaction.
            call.unit.skipCopiesOnRead();
            if (call.unit.reads() instanceof ReadSet reads) {
                reads.exempt(self, arguments);
            }
        }
        return call;
    }

    private Scope reserveConnectionsAndOpen(
            @Nullable Object self, @Nullable Object @Nullable [] arguments, AtomicUnit unit) {
        if (alternate != null) {
            unit.usePoolsAs(alternate);
            return PoolOrder.open(alternate, PoolOrder.Call.ATOMIC, () -> gate.open(self, arguments, unit));
        }
        PoolOrder.Call call = knowsItsPools ? PoolOrder.Call.ATOMIC : PoolOrder.Call.FIRST_ATOMIC;
        return PoolOrder.open(gate.site(), call, () -> gate.open(self, arguments, unit));
    }

    private AtomicCall openInTransaction(
            @Nullable Object self, @Nullable Object @Nullable [] arguments, AtomicUnit enclosing) {
        enclosing.enter();
        try {
            if (enclosing.depth() == 1) { // Only a database transaction surrounds the call.
                enclosing.reads(new ReadSet(enclosing, gate.site()));
            }
            return new AtomicCall(
                    gate.open(self, arguments, enclosing),
                    enclosing,
                    this,
                    /* meters= */ null,
                    /* sampleWeight= */ 0,
                    /* began= */ 0);
        } catch (Throwable refused) {
            if (enclosing.depth() == 1) {
                enclosing.reads(null);
            }
            enclosing.leave();
            throw refused;
        }
    }

    /**
     * Returns the method's meters in the current environment. On first use there, also makes transactions hold the
     * leases of {@code @Locked} methods until they end.
     */
    private AtomicCalls currentStatistics() {
        AtomicCalls known = statistics;
        Environment environment = Environment.current();
        if (known == null || known.environment() != environment) {
            known = AtomicCalls.of(environment, gate.site());
            OuterTransactionScope.holdLeases(environment);
            statistics = known;
        }
        return known;
    }

    /** One call of an atomic method. Confined to the calling thread. */
    public static final class AtomicCall {
        private final Scope scope;
        private final AtomicUnit unit;
        private final AtomicGate method;

        /** Null if an enclosing call or a database transaction ends the transaction. */
        private final @Nullable AtomicMeters meters;

        /** The number of calls that this call represents as a timing sample; 0 if it is not timed. */
        private final int sampleWeight;

        private final long began;
        /** The number of updates in the surrounding database transaction when the call began. */
        private final long outerChangesBefore;

        private AtomicCall(
                Scope scope,
                AtomicUnit unit,
                AtomicGate method,
                @Nullable AtomicMeters meters,
                int sampleWeight,
                long began) {
            this.scope = scope;
            this.unit = unit;
            this.method = method;
            this.meters = meters;
            this.sampleWeight = sampleWeight;
            this.began = began;
            this.outerChangesBefore = unit.outerChanges();
        }

        /** Returns the undo log for the body's changes; null if the call is not guarded. */
        public @Nullable UndoLog log() {
            return scope.log();
        }

        /**
         * Rolls back a call whose body has thrown; the caller rethrows. If the call has updated rows in a surrounding
         * transaction, its objects stay changed too, and that transaction decides for both.
         *
         * @throws dev.reknit.AtomicConflictException after the rollback, if the body's reads have become invalid
         */
        public void failed(Throwable failure) {
            RuntimeException conflict = null;
            try {
                ReadSet reads = ownReads();
                conflict = reads == null ? null : reads.validateAfter(failure);
            } finally {
                rollBack(conflict == null ? failure : conflict);
            }
            if (conflict != null) {
                throw conflict;
            }
        }

        /** Returns the reads that this call must validate; null if it is nested in another atomic call. */
        private @Nullable ReadSet ownReads() {
            return (meters != null || unit.depth() == 1) && unit.reads() instanceof ReadSet reads ? reads : null;
        }

        private void validateReads() {
            ReadSet reads = ownReads();
            if (reads != null) {
                reads.validate();
            }
        }

        private void rollBack(Throwable failure) {
            if (meters != null) { // The outermost call rolls back the whole transaction.
                try {
                    unit.rollBack();
                    unit.meters().rolledBack();
                } finally {
                    scope.failed(failure);
                }
                return;
            }
            try {
                boolean areRowsRolledBack = unit.rollBackStatements(outerChangesBefore);
                if (areRowsRolledBack) {
                    scope.failed(failure);
                } else {
                    unit.failedHalfway(method.gate.site());
                    // Its rows cannot be rolled back, so keep the changes of its objects too.
                    scope.succeeded();
                }
            } finally {
                leave(failure);
            }
        }

        private void leave(Throwable failure) {
            try {
                unit.leave();
            } catch (RuntimeException unended) {
                failure.addSuppressed(unended);
            }
        }

        /**
         * Commits a call whose body has returned, unless an enclosing call or transaction does that.
         *
         * @throws dev.reknit.AtomicConflictException if the call's reads have become invalid; it is rolled back
         * @throws dev.reknit.StateCaptureException if a changed object cannot be saved; the call is rolled back
         * @throws IllegalStateException if a changed object cannot take part; the call is rolled back
         * @throws StoreException if the changes could not be written, and are rolled back; or if the store failed
         *     before they were durable, so that they stay in memory and their outcome is unknown. The message says
         *     which
         */
        public void succeeded(@Nullable Object result) {
            try {
                scope.bodyReturned();
                if (meters == null) {
                    validateReads();
                }
            } catch (Throwable failure) {
                failed(failure);
                throw failure;
            }
            try {
                if (CopyRules.isCopied(result)) {
                    // The untracked result may be a part of any of the locked objects.
                    unit.forEachLock(each -> each.returned(result));
                }
            } catch (VirtualMachineError exhausted) {
                // As in InstanceLock.returned: the call has to end, and the next checkpoint compares the result.
            }
            if (meters == null) { // An enclosing call or transaction commits.
                scope.succeeded(result);
                unit.keptCall();
                unit.leave();
                return;
            }
            Runnable commit;
            try {
                // Created within the try, so that the transaction is also rolled back if there is no memory for the
                // lambda.
                commit = () -> scope.succeeded(result, unit);
                unit.applyDeferred();
                validateReads(); // Last, since the call must have all its locks.
            } catch (Throwable failure) {
                failed(failure);
                throw failure;
            }
            try {
                OuterTransactionScope.end(unit, unit.meters(), commit);
            } catch (RolledBackException byTheApplication) {
                return; // The application has chosen the rollback, so the call returns normally.
            }
            if (!method.knowsItsPools) {
                method.knowsItsPools = true;
            }
            if (sampleWeight > 0) {
                unit.meters().took(Environment.current().clock().nanoTime() - began, sampleWeight);
            }
        }
    }

    /** Rejects a class that has no {@link WeavingFormat}. */
    public static AtomicGate of(MethodHandles.Lookup lookup, String name, String descriptor) {
        throw WeavingFormat.unnumbered();
    }
}
