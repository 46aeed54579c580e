package dev.reknit.runtime.state;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.Site;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Orders connection pools before object locks. A transaction holds its connection while it waits for an object. A call
 * that held the object while it waited for a connection would deadlock with a pool full of such transactions. So an
 * outermost call reserves its connections before its first lock. Thread-safe.
 *
 * @hidden Internal; not part of the API.
 */
public final class PoolOrder {
    private final List<Pool> pools = new CopyOnWriteArrayList<>();

    /** The kinds of outermost calls. */
    public enum Call {
        /** A checkpointed or journaled call, or the first atomic call in a surrounding transaction. */
        OTHER,
        /** An atomic call that begins its own transaction. */
        ATOMIC,
        /**
         * An atomic call that begins its own transaction, of a method that has never returned yet. The pools that it
         * needs are therefore unknown.
         */
        FIRST_ATOMIC
    }

    /** A connection pool. */
    public interface Pool {
        /**
         * Reserves a connection for this thread's call, if the call may need one. A failure of the pool is not thrown.
         *
         * @return a task that gives the connection back unless the call has used it; null if nothing was reserved
         */
        @Nullable
        Runnable reserve(Site method, Call call);
    }

    private PoolOrder() {}

    /** Returns the instance that belongs to an environment. */
    public static PoolOrder of(Environment environment) {
        return environment.part(PoolOrder.class, _ -> new PoolOrder());
    }

    /** Adds a pool. Its connections are reserved after those of all pools added earlier. */
    public void add(Pool pool) {
        pools.add(pool);
        CheckpointGate.hasPools = true;
    }

    /** Removes a pool that closes. */
    public void remove(Pool pool) {
        pools.remove(pool);
    }

    /** Returns whether any environment has a pool; if not, no call has to reserve a connection. */
    public static boolean isUsed() {
        return CheckpointGate.hasPools;
    }

    /**
     * Records that this thread's outermost call needs a connection. Returns the method of that call, or null if the
     * thread is in no call.
     */
    public static @Nullable Site noteUse() {
        HeldLocks transaction = HeldLocks.current();
        if (transaction != null && transaction.poolUser != null) {
            return transaction.poolUser;
        }
        CheckpointPlan plan =
                UndoLog.isOutside() ? null : UndoLog.ofThread().scope(0).plan();
        if (plan == null) {
            return null;
        }
        plan.usesPool().set(true);
        return plan.site();
    }

    /**
     * Opens the scope of a call. An outermost call first reserves its connections, and keeps them until the scope ends.
     */
    public static Scope open(Site method, Call call, Supplier<Scope> opener) {
        if (!UndoLog.isOutside()) {
            return opener.get();
        }
        List<Runnable> releases = new ArrayList<>(1);
        UndoLog log = null;
        try {
            for (Pool each : of(Environment.current()).pools) {
                Runnable release = each.reserve(method, call);
                if (release != null) {
                    releases.add(release);
                }
            }
            Scope scope = opener.get();
            log = scope.log();
            return scope;
        } finally {
            // Releases at once if no scope was opened, and otherwise after the outermost scope.
            releases.forEach(log == null ? Runnable::run : log::afterwards);
        }
    }
}
