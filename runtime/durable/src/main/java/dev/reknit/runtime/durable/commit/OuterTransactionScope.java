package dev.reknit.runtime.durable.commit;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.atomic.AtomicCalls;
import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.atomic.Deciders;
import dev.reknit.runtime.atomic.OuterTransaction;
import dev.reknit.runtime.atomic.PendingTransaction;
import dev.reknit.runtime.atomic.RolledBackException;
import dev.reknit.runtime.event.AtomicEvent;
import dev.reknit.runtime.lock.LeaseRegistry;
import dev.reknit.runtime.lock.TransactionWatch;
import dev.reknit.runtime.metrics.AtomicMeters;
import dev.reknit.runtime.state.CheckpointGate;
import dev.reknit.runtime.state.PoolOrder;
import dev.reknit.runtime.state.Scope;
import dev.reknit.runtime.state.UndoLog;
import org.jspecify.annotations.Nullable;

/**
 * Makes calls on durable objects commit or roll back with a database transaction that began before them. It opens one
 * {@linkplain dev.reknit.runtime.durable scope} of the undo log around all calls that join the transaction. So the
 * objects that they change stay locked, and can be rolled back, until the transaction ends. Not thread-safe.
 *
 * <p>{@link #begin} or {@link #join} attaches an instance to the transaction, which later calls {@link #commit} or
 * {@link #rollBack}. The static {@link #end} and {@link #holdLeases} serve all object transactions, also those that an
 * atomic call ends itself.
 */
public final class OuterTransactionScope implements PendingTransaction {
    /** Holds the leases of {@code @Locked} methods until the surrounding object transaction ends. */
    private enum Units implements TransactionWatch {
        WATCH;

        @Override
        public boolean atEnd(Runnable task) {
            UndoLog log = UndoLog.current();
            if (log == null || log.transaction() == null) {
                return false;
            }
            log.afterwards(task);
            return true;
        }
    }

    private final AtomicUnit unit;
    private final Scope scope;
    private final AtomicMeters meters;

    private OuterTransactionScope(AtomicUnit unit, Scope scope, AtomicMeters meters) {
        this.meters = meters;
        this.unit = unit;
        this.scope = scope;
    }

    /** Makes the object transactions of an environment hold the leases that are acquired in them. Idempotent. */
    public static void holdLeases(Environment environment) {
        LeaseRegistry.of(environment).watch(Units.WATCH);
    }

    /**
     * Begins an object transaction if this thread is in a transaction; otherwise returns null.
     *
     * @param gate the gate of the atomic method that is about to be called
     * @param meters the meters of that method
     */
    public static @Nullable AtomicUnit begin(CheckpointGate gate, AtomicMeters meters) {
        OuterTransaction transaction = Deciders.of(Environment.current()).surrounding(gate.site());
        return transaction == null ? null : begin(transaction, gate, meters);
    }

    /** Begins an object transaction for a method that is not atomic, if this thread is in a transaction. */
    public static void join(CheckpointGate gate) {
        Environment environment = Environment.current();
        OuterTransaction transaction = Deciders.of(environment).surrounding(gate.site());
        if (transaction != null) {
            holdLeases(environment);
            AtomicMeters meters = AtomicCalls.of(environment, gate.site()).meters();
            AtomicUnit unit = begin(transaction, gate.forTransaction(), meters);
            if (unit != null) {
                unit.joined();
            }
        }
    }

    private static @Nullable AtomicUnit begin(OuterTransaction transaction, CheckpointGate gate, AtomicMeters meters) {
        AtomicUnit unit = new AtomicUnit(gate.site(), meters, TransactionChanges::join);
        // Reserves the database connections before the scope opens.
        Scope scope = PoolOrder.open(
                gate.site(), PoolOrder.Call.OTHER, () -> gate.open(/* self= */ null, /* arguments= */ null, unit));
        if (scope.log() == null) { // The call runs unguarded.
            return null;
        }
        unit.decidedBy(transaction);
        transaction.attach(new OuterTransactionScope(unit, scope, meters));
        return unit;
    }

    @Override
    public AtomicUnit transaction() {
        return unit;
    }

    /** Returns whether the object transaction can end now, because none of its calls is running. */
    @Override
    public boolean isFree() {
        return unit.isBetweenCalls();
    }

    @Override
    public void commit() {
        Runnable commit;
        try {
            // Created within the try, so that the object transaction is also rolled back if there is no memory for the
            // lambda.
            commit = () -> scope.committed(unit);
            unit.applyDeferred();
        } catch (Throwable failure) {
            rollBack();
            throw failure;
        }
        end(unit, meters, commit);
    }

    /** Commits an object transaction, waits until it is durable, and updates the meters and listeners. */
    public static void end(AtomicUnit unit, AtomicMeters meters, Runnable commit) {
        Environment environment = Environment.current();
        long startNanos = startOfCommit(environment);
        try {
            commit.run();
        } catch (Throwable failure) {
            if (unit.isInDoubt()) {
                meters.inDoubt();
            } else {
                meters.rolledBack();
            }
            throw failure;
        }
        try {
            unit.awaitSafe();
        } catch (Throwable unknown) {
            meters.inDoubt();
            throw unknown;
        }
        unit.counted(); // Adds the outcome to the meters.
        if (!unit.changed().isEmpty()) { // The changed objects are named only if a listener wants the event.
            long took = environment.clock().nanoTime() - startNanos;
            environment.publish(new AtomicEvent.Committed(unit.site(), unit.changed(), unit.size(), took));
        }
    }

    /**
     * Reads the clock, if a listener wants the duration. Tolerates an exhausted heap or stack, because only the commit
     * releases the locks.
     */
    private static long startOfCommit(Environment environment) {
        try {
            return environment.wants(AtomicEvent.Committed.class)
                    ? environment.clock().nanoTime()
                    : 0;
        } catch (VirtualMachineError exhausted) {
            return 0;
        }
    }

    @Override
    public void rollBack() {
        unit.rollBack();
        meters.rolledBack();
        scope.failed(new RolledBackException());
    }
}
