package dev.reknit.runtime.state;

import dev.reknit.CheckpointDeadlockException;
import dev.reknit.FaultToleranceException;
import dev.reknit.LockTimeoutException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.internal.VerticleQueue;
import dev.reknit.runtime.state.InstanceLock.HolderLimit;
import dev.reknit.runtime.time.Clock;
import dev.reknit.runtime.time.Nanos;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One call's wait for an object lock that another thread holds, with periodic deadlock detection.
 *
 * <p>A deadlock among object locks is detected at once, by the last call to arrive. A cycle that includes other locks,
 * such as an object's monitor, is detected a little later ({@link Waiter}).
 *
 * <p>The caller may hold the object's own monitor, as in {@code synchronized (seats) { if (seats.isFree(s))
 * seats.take(s); }}, while the owner of the lock is blocked on that monitor. If the owner has changed nothing yet, the
 * caller overtakes it, and runs without the lock: the monitor keeps the two apart, as it would in unwoven code.
 *
 * @hidden Internal; not part of the API.
 */
public final class LockWait {
    /** Serializes the searches for cycles, so that only one call of a cycle is rejected on arrival. */
    public static final Object CYCLE_SEARCH_LOCK = new Object();

    /** The delay before the first deadlock check. It doubles after each check. */
    private static final long FIRST_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /**
     * The delay before the first deadlock check if this thread holds the object's monitor. It is short, since other
     * threads may be waiting for that monitor.
     */
    private static final long FIRST_CHECK_WITH_MONITOR_NANOS = TimeUnit.MICROSECONDS.toNanos(50);

    private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** The end of a pause searches the lock's whole queue, so pauses grow with the number of waiting threads. */
    private static final long PAUSE_PER_WAITER_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /** The time after which a wait is reported, and a {@link #suspect} counts as deadlocked. */
    private static final long LONG_WAIT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final InstanceLock lock;
    private final Object object;
    private final Site site;
    /** Whether this thread holds the object's monitor. */
    private final boolean hasMonitor;

    /** The thread's transaction; null outside a transaction. */
    private final @Nullable HeldLocks unit = HeldLocks.current();

    private final Clock clock = Environment.current().clock();
    private final long began = clock.nanoTime();

    /** Limits the wait of a call outside a transaction, if a transaction holds the lock. */
    private final HolderLimit holderLimit;

    /** The owner of the lock, if it is blocked on a monitor that the JVM does not identify; otherwise null. */
    private @Nullable Thread suspect;

    private long suspectedSince;

    public LockWait(InstanceLock lock, Object object, Site site) {
        this.lock = lock;
        this.holderLimit = new HolderLimit(lock);
        this.object = object;
        this.site = site;
        this.hasMonitor = Thread.holdsLock(object);
    }

    /**
     * Waits until the call may run. The thread then holds the lock, unless the owner stays blocked for the duration of
     * the call.
     *
     * @throws CheckpointDeadlockException if waiting would deadlock
     */
    public void enter() {
        if (unit != null) {
            enterInTransaction(unit);
        } else if (lock.crossProcessLock() != null) {
            await(owner -> false); // Several processes share the object, so its commit needs the lock.
        } else if (!isNestedInOvertakingCall()) {
            await(this::tryOvertakeOwner);
        }
    }

    /** This thread lacks the lock. So if it has a scope on the object, that call has overtaken the owner. */
    private boolean isNestedInOvertakingCall() {
        UndoLog log = hasMonitor ? UndoLog.current() : null;
        return log != null && log.scopes().outermostOn(lock) != null;
    }

    private void enterInTransaction(HeldLocks unit) {
        try {
            boolean _ = await(owner -> false); // A transaction may roll back later, so it needs the lock.
            unit.waited(clock.nanoTime() - began);
        } catch (FaultToleranceException refused) {
            unit.waitedInVain(clock.nanoTime() - began, refused);
            throw refused;
        }
    }

    /**
     * Waits until the lock is free, or its owner has released the monitor in {@link Object#wait()}. The thread does not
     * hold the lock afterwards. {@code CheckpointGate.approach} waits here before a call takes the object's monitor.
     *
     * @throws CheckpointDeadlockException if waiting would deadlock
     */
    public void awaitRelease() {
        if (hasMonitor) {
            return; // The thread will not block on the monitor.
        }
        boolean isAcquired = await(this::ownerAwaitsNotification);
        if (isAcquired) {
            lock.unlock();
        }
    }

    /**
     * Waits for the lock in pauses of growing length. Before each pause it tries the bypass, and after each it checks
     * for a deadlock and the timeout.
     *
     * @return true if the lock was acquired, and false if the call may proceed without it
     */
    private boolean await(Bypass bypass) {
        Waiter waiter = registerWaiter();
        boolean interrupted = false;
        long pause = hasMonitor ? FIRST_CHECK_WITH_MONITOR_NANOS : FIRST_CHECK_NANOS;
        boolean reported = false;
        long now = began;
        try (var _ = Thread.currentThread().isVirtual() ? VerticleQueue.leave() : null) {
            while (true) {
                if (tryBypass(bypass)) {
                    return false;
                }
                pause = hasMonitor ? pause : Math.max(pause, Waiter.count() * PAUSE_PER_WAITER_NANOS);
                try {
                    if (lock.tryLock(Math.min(pause, remainingNanos(now)), TimeUnit.NANOSECONDS)) {
                        return true;
                    }
                } catch (InterruptedException e) {
                    interrupted = true;
                    continue;
                }
                List<String> cycle = confirmedCycle(waiter);
                if (!cycle.isEmpty() && tryBypass(bypass)) {
                    return false; // The owner has begun to wait for this thread's monitor since the first try.
                }
                throwIfDeadlocked(cycle);
                pause = Math.min(2 * pause, MAX_PAUSE_NANOS);
                now = clock.nanoTime();
                followSuspect(now);
                if (remainingNanos(now) <= 0) {
                    throw timeoutException(now);
                }
                if (!reported && now - began >= LONG_WAIT_NANOS) {
                    reported = true;
                    reportLongWait(now - began);
                }
            }
        } finally {
            waiter.close();
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Returns the remaining time to wait, in nanoseconds. */
    private long remainingNanos(long now) {
        return unit == null ? holderLimit.updateRemaining(now) : began + unit.lockTimeoutNanos() - now;
    }

    // ---- proceeding without the lock

    /** A way for a call to proceed although another thread holds the lock. */
    private interface Bypass {
        /** Returns whether the call may proceed. If so, this may have prepared the owner's call for that. */
        boolean tryPass(Thread owner);
    }

    private boolean tryBypass(Bypass bypass) {
        Thread owner = lock.owner();
        return owner != null && owner.getState() != Thread.State.RUNNABLE && bypass.tryPass(owner);
    }

    /**
     * Overtakes the owner if it waits for the monitor that this thread holds, and so can neither proceed nor release
     * the lock. Returns whether this thread may proceed.
     */
    private boolean tryOvertakeOwner(Thread owner) {
        return hasMonitor
                && LockOwner.of(owner.threadId()).waitsForMonitorOf(object)
                && lock.owner() == owner
                && tryOvertakeCall(owner);
    }

    /** Prepares the blocked owner's call to be overtaken. Returns false if it has changed or logged anything. */
    private boolean tryOvertakeCall(Thread owner) {
        UndoLog log = ScopeSlot.of(owner);
        LogScope call = log == null ? null : log.scopes().outermostOn(lock);
        return log != null
                && log.transaction() == null
                && call != null
                && call.start() == log.endPosition() // The undo log has not grown.
                && call.discardUnchangedTouches();
    }

    private boolean ownerAwaitsNotification(Thread owner) {
        return owner.getState() != Thread.State.BLOCKED
                && LockOwner.of(owner.threadId()).waitsForMonitorOf(object);
    }

    // ---- deadlocks

    /** Registers this thread as waiting, and throws if that closes a cycle of registered waiters alone. */
    private Waiter registerWaiter() {
        synchronized (CYCLE_SEARCH_LOCK) {
            Supplier<String> doing = () -> "in " + site + " waits for " + name();
            ReadLog reads = unit == null ? null : unit.reads();
            Waiter waiter = reads != null && reads.givesWay()
                    ? Waiter.givingWay(lock::owner, doing)
                    : Waiter.begin(lock::owner, doing);
            try {
                throwIfDeadlocked(waiter.circleOfWaiters());
                return waiter;
            } catch (CheckpointDeadlockException refused) {
                waiter.close();
                throw refused;
            }
        }
    }

    /**
     * Searches for a cycle that may also include monitors and other locks. If it finds one, it searches again under the
     * search lock, since a call that is still in {@link #registerWaiter} may be about to break the cycle itself.
     */
    private static List<String> confirmedCycle(Waiter waiter) {
        if (waiter.stableCycle().isEmpty()) {
            return List.of();
        }
        synchronized (CYCLE_SEARCH_LOCK) {
            return waiter.stableCycle();
        }
    }

    private void throwIfDeadlocked(List<String> cycle) {
        if (!cycle.isEmpty()) {
            throw new CheckpointDeadlockException(
                    site + " waits for " + name() + ", which is held by " + String.join("; ", cycle)
                            + ". This is a deadlock, so the call is rejected; call checkpointed methods of several"
                            + " objects in a consistent order, or put @Retry on the outer call" + joinAdvice());
        }
    }

    /**
     * The JVM does not report which monitor blocks a virtual thread. If the owner stays blocked for long while this
     * thread holds the object's monitor, it is most likely waiting for that monitor.
     */
    private void followSuspect(long now) {
        Thread owner = lock.owner();
        if (!hasMonitor || owner == null || !isBlockedOnUnknownMonitor(owner)) {
            suspect = null;
        } else if (owner != suspect) {
            suspect = owner;
            suspectedSince = now;
        } else if (now - suspectedSince >= LONG_WAIT_NANOS) {
            throwIfDeadlocked(
                    List.of("thread " + owner.getName() + " (" + owner.threadId() + "), which has been blocked for "
                            + TimeUnit.NANOSECONDS.toSeconds(now - suspectedSince)
                            + " s, most likely by this thread, which has the monitor of "
                            + name()));
        }
    }

    private static boolean isBlockedOnUnknownMonitor(Thread thread) {
        return thread.getState() == Thread.State.BLOCKED
                && LockOwner.of(thread.threadId()).lock() == null;
    }

    // ---- messages

    private String name() {
        String type = object.getClass().getName();
        String simple = type.substring(Math.max(type.lastIndexOf('.'), type.lastIndexOf('$')) + 1);
        return simple + "@" + Integer.toHexString(System.identityHashCode(object));
    }

    private void reportLongWait(long nanos) {
        Thread owner = lock.owner();
        if (owner != null) {
            Environment.current().publish(new Event.CallWaits(site, name(), describe(owner), nanos));
        }
    }

    private static String describe(Thread owner) {
        StackTraceElement[] trace = owner.getStackTrace();
        String at = trace.length == 0 ? "" : " at " + trace[0];
        return "thread " + owner.getName() + ", " + owner.getState() + at;
    }

    private LockTimeoutException timeoutException(long now) {
        Thread owner = lock.owner();
        HeldLocks transaction = lock.holder();
        String by = owner == null
                ? ""
                : ", which is held by " + describe(owner) + (transaction == null ? "" : ", in " + transaction);
        return new LockTimeoutException(
                site + " has waited " + Nanos.text(now - began) + " for " + name() + by + ". The call is rejected; "
                        + (unit == null
                                ? "if that @Atomic method waits for this thread, move the wait out of it; if it"
                                        + " needs the time, raise its lockTimeout"
                                : "put @Retry on the atomic method, or raise its @Atomic(lockTimeout)")
                        + joinAdvice());
    }

    private String joinAdvice() {
        String own = HeldLocks.joinAdvice(unit);
        return own.isEmpty() ? HeldLocks.joinAdvice(lock.holder()) : own;
    }
}
