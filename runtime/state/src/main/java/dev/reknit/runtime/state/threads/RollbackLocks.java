package dev.reknit.runtime.state.threads;

import static dev.reknit.runtime.state.threads.ThreadTraits.MAX_WAIT_NANOS;

import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.LockWait;
import dev.reknit.runtime.state.ScopeSlot;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.Waiter;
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
 * of them while it holds another. If the owner of a lock waits for this thread, the rollback runs without that lock.
 *
 * <p>A wait for a monitor cannot be abandoned, and the application's locks do not reveal their owner. So a <i>probe</i>
 * thread waits for such a lock first, and the JVM reports the thread that blocks the probe.
 */
final class RollbackLocks {

    private static final long CHECK_INTERVAL_MILLIS = 10;

    private final List<Lock> wanted = new ArrayList<>();
    private final List<Lock> acquired = new ArrayList<>();

    /**
     * The locks that could not be acquired. The value is the undo log of the owner if that waits for this thread, and
     * so writes nothing during the rollback; otherwise null.
     */
    final Map<Object, @Nullable UndoLog> missing = new IdentityHashMap<>(0);

    private enum Outcome {
        SUCCEEDED,
        DEADLOCKED,
        TIMED_OUT
    }

    /** One short wait. */
    private interface Attempt {
        boolean succeeds() throws InterruptedException;
    }

    /** Returns whether this thread holds a monitor or an exclusive lock; false for locks that cannot tell. */
    static boolean isHeld(Object lock) {
        if (lock instanceof ReentrantLock reentrant) {
            return reentrant.isHeldByCurrentThread();
        }
        return lock instanceof ReentrantReadWriteLock.WriteLock write
                ? write.isHeldByCurrentThread()
                : Thread.holdsLock(lock);
    }

    /**
     * Runs a rollback under these locks. A monitor is taken only if there is no second.
     *
     * @param holdsOtherLock whether this thread holds a lock of the application, whose waiters detect no deadlock
     */
    void run(Collection<Object> locks, boolean holdsOtherLock, Runnable rollback) {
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
            if (monitors.size() == 1 && holdsOtherLock && !awaitRelease(monitors.get(0), began)) {
                monitors.clear();
            }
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
        Attempt locking = () -> lock.tryLock(CHECK_INTERVAL_MILLIS, TimeUnit.MILLISECONDS) && acquired.add(lock);
        if (lock instanceof InstanceLock known) {
            if (await(lock, known::owner, locking, began) == Outcome.DEADLOCKED) {
                Thread owner = known.owner();
                missing.put(lock, owner == null ? null : ScopeSlot.of(owner));
            }
            return;
        }
        Thread probe = probe(lock);
        Attempt lockingOrProbing = () -> {
            boolean isLocked = locking.succeeds();
            if (!isLocked && probe.getState() == Thread.State.NEW) {
                probe.start();
            }
            return isLocked;
        };
        if (await(lock, () -> probe, lockingOrProbing, began) == Outcome.DEADLOCKED) {
            wanted.remove(lock);
        }
    }

    /** Returns whether a monitor has become free. */
    private boolean awaitRelease(Object monitor, long began) {
        Thread probe = probe(monitor);
        probe.start();
        Attempt joining = () -> {
            probe.join(CHECK_INTERVAL_MILLIS);
            return !probe.isAlive();
        };
        return await(monitor, () -> probe, joining, began) == Outcome.SUCCEEDED;
    }

    private static Thread probe(Object lock) {
        Runnable passing = () -> {
            if (lock instanceof Lock explicit) {
                explicit.lock();
                explicit.unlock();
            } else {
                synchronized (lock) {
                    Thread.onSpinWait();
                }
            }
        };
        Thread probe = new Thread(null, passing, "reknit-lock-probe", 0, /* inheritThreadLocals= */ false);
        probe.setDaemon(true);
        return probe;
    }

    private Outcome await(Object lock, Supplier<@Nullable Thread> awaited, Attempt attempt, long began) {
        boolean interrupted = false;
        try (Waiter waiter = Waiter.ofRollback(awaited)) {
            while (System.nanoTime() - began < MAX_WAIT_NANOS) {
                try {
                    if (isDeadlocked(waiter, awaited.get())) {
                        return Outcome.DEADLOCKED;
                    }
                    if (attempt.succeeds()) {
                        return Outcome.SUCCEEDED;
                    }
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
            missing.put(lock, null);
            return Outcome.TIMED_OUT;
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Of several rollbacks that wait for each other, only one finds the cycle, since it leaves the cycle at once. */
    private static boolean isDeadlocked(Waiter waiter, @Nullable Thread awaited) {
        if (awaited == null || !awaited.isAlive() || awaited.getState() == Thread.State.RUNNABLE) {
            return false;
        }
        synchronized (LockWait.CYCLE_SEARCH_LOCK) {
            if (waiter.stableCycle().isEmpty()) {
                return false;
            }
            waiter.close();
            return true;
        }
    }

    private void releaseAll() {
        while (!acquired.isEmpty()) {
            acquired.removeLast().unlock();
        }
    }
}
