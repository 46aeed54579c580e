package dev.reknit.runtime.state;

import java.util.ArrayList;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Takes the locks of a failed call's {@linkplain LockSections sections} again for its rollback. It never waits for one
 * of them while it holds another, so it adds no deadlock to those that the call itself could have had.
 */
final class RollbackLocks {
    private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long CHECK_INTERVAL_MILLIS = 10;

    private final List<Lock> wanted = new ArrayList<>();
    private final List<Lock> acquired = new ArrayList<>();

    /**
     * The locks that could not be acquired. The value is the undo log of the owner if that waits for this thread, and
     * so writes nothing during the rollback; otherwise null.
     */
    final Map<Object, @Nullable UndoLog> missing = new IdentityHashMap<>(0);

    /** Returns whether this thread holds a monitor or an exclusive lock; false for locks that cannot tell. */
    static boolean isHeld(Object lock) {
        if (lock instanceof ReentrantLock reentrant) {
            return reentrant.isHeldByCurrentThread();
        }
        return lock instanceof ReentrantReadWriteLock.WriteLock write
                ? write.isHeldByCurrentThread()
                : Thread.holdsLock(lock);
    }

    /** Runs a rollback under these locks. A monitor cannot be given up, so it is taken only if there is no second. */
    void run(Collection<Object> locks, Runnable rollback) {
        List<Object> monitors = new ArrayList<>();
        for (Object each : locks) {
            if (each instanceof ReentrantLock || each instanceof ReentrantReadWriteLock.WriteLock) {
                wanted.add((Lock) each);
            } else if (!(each instanceof Lock) && !Thread.holdsLock(each)) {
                monitors.add(each);
            }
        }
        long began = System.nanoTime();
        while (true) {
            Lock busy;
            synchronized (monitors.size() == 1 ? monitors.get(0) : this) {
                try {
                    busy = tryAll();
                    if (busy == null) {
                        rollback.run();
                        return;
                    }
                } finally {
                    releaseAll();
                }
            }
            // The lock's owner may need the monitor, and the monitor's owner the lock.
            await(busy, began);
            if (monitors.size() == 1) {
                releaseAll();
            }
        }
    }

    /** Returns the first lock that another thread holds, or null if all were acquired. */
    private @Nullable Lock tryAll() {
        for (Lock each : wanted) {
            if (!missing.containsKey(each)) {
                if (!each.tryLock()) {
                    return each;
                }
                acquired.add(each);
            }
        }
        return null;
    }

    private void await(Lock lock, long began) {
        boolean interrupted = false;
        Supplier<@Nullable Thread> owner = () -> lock instanceof InstanceLock known ? known.owner() : null;
        try (Waiter waiter = Waiter.begin(owner, () -> "waits to roll back a nested call")) {
            while (System.nanoTime() - began < MAX_WAIT_NANOS) {
                try {
                    if (isDeadlocked(waiter, lock, owner.get())) {
                        return;
                    }
                    if (lock.tryLock(CHECK_INTERVAL_MILLIS, TimeUnit.MILLISECONDS)) {
                        acquired.add(lock);
                        return;
                    }
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
            missing.put(lock, null);
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Of several rollbacks that wait for each other, only one finds the cycle, since it leaves the cycle at once. */
    private boolean isDeadlocked(Waiter waiter, Lock lock, @Nullable Thread owner) {
        synchronized (LockWait.CYCLE_SEARCH_LOCK) {
            if (owner == null
                    || owner.getState() == Thread.State.RUNNABLE
                    || waiter.stableCycle().isEmpty()) {
                return false;
            }
            waiter.close();
        }
        missing.put(lock, ScopeSlot.of(owner));
        return true;
    }

    private void releaseAll() {
        while (!acquired.isEmpty()) {
            acquired.remove(acquired.size() - 1).unlock();
        }
    }
}
