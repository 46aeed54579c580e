package dev.reknit.runtime.state;

import dev.reknit.CheckpointDeadlockException;
import dev.reknit.FaultToleranceException;
import dev.reknit.LockTimeoutException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.state.InstanceLock.HolderLimit;
import dev.reknit.runtime.time.Clock;
import dev.reknit.runtime.time.Nanos;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A call that waits for the lock of its object, which another thread has. It looks now and then whether it would wait for ever.
 *
 * <p>Calls that wait for each other are found at once, by the last one that comes. Circles with other locks in them, such as the monitor of an
 * object, are found a little later ({@link Waiter}).
 *
 * <p>A caller may have the object's own monitor, as in {@code synchronized (seats) { if (seats.isFree(s)) seats.take(s); }}, and the owner of the lock may be about
 * to take that. It stands still until the caller lets go. If it has changed nothing yet, the call is made before it goes on: the monitor keeps them apart, as it
 * would without a lock.
 */
final class LockWait {
    private static final Object SEARCH = new Object();

    /** When a thread looks for the first time; each time it is twice as long. */
    private static final long FIRST_LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** The same for a thread that has the monitor of the object, so that others may wait for it. */
    private static final long FIRST_LOOK_WITH_MONITOR_NANOS = TimeUnit.MICROSECONDS.toNanos(50);

    private static final long LONGEST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long LONG_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final InstanceLock lock;
    private final Object object;
    private final Site site;
    private final boolean hasMonitor;

    /** What the atomic unit has locked that the thread is in; null outside of one. */
    private final @Nullable HeldLocks unit = HeldLocks.current();

    private final Clock clock = Environment.current().clock();
    private final long began = clock.nanoTime();

    private final HolderLimit limit;

    /** The owner, if it is blocked and nobody tells by what, and since when. */
    private @Nullable Thread suspect;

    private long suspectedSince;

    LockWait(InstanceLock lock, Object object, Site site) {
        this.lock = lock;
        this.limit = new HolderLimit(lock);
        this.object = object;
        this.site = site;
        this.hasMonitor = Thread.holdsLock(object);
    }

    /**
     * Waits until the call may be made. The thread has the lock then, unless its owner stands still for the time of the call.
     *
     * @throws CheckpointDeadlockException if it would wait for ever
     */
    void enter() {
        if (unit != null) {
            enter(unit);
        } else if (!hasMonitor || !UndoLog.isThreadIn(lock)) {
            await(this::ownerLetsIn);
        }
    }

    private void enter(HeldLocks unit) {
        try {
            boolean unused = await(owner -> false); // What it may take back later, it has to have a lock for.
            unit.waited(clock.nanoTime() - began);
        } catch (FaultToleranceException refused) {
            unit.waitedInVain(clock.nanoTime() - began, refused);
            throw refused;
        }
    }

    /**
     * Waits until nobody has the lock, or its owner has let go of the monitor to wait for a notification. The thread does not have the lock then.
     *
     * @throws CheckpointDeadlockException if it would wait for ever
     */
    void pass() {
        if (!hasMonitor && await(this::ownerAwaitsNotification)) {
            lock.unlock();
        }
    }

    /** When a call need not wait any more though another thread has the lock. */
    private interface Unless {
        boolean applies(Thread owner);
    }

    /** Whether it got the lock; otherwise it need not have it. */
    private boolean await(Unless unless) {
        Waiter waiter = begin();
        boolean interrupted = false;
        long pause = hasMonitor ? FIRST_LOOK_WITH_MONITOR_NANOS : FIRST_LOOK_NANOS;
        boolean told = false;
        long now = began;
        try {
            while (true) {
                if (applies(unless)) {
                    return false;
                }
                try {
                    if (lock.tryLock(Math.min(pause, left(now)), TimeUnit.NANOSECONDS)) {
                        return true;
                    }
                } catch (InterruptedException e) {
                    interrupted = true;
                    continue;
                }
                List<String> circle = waiter.lastingCircle();
                if (!circle.isEmpty() && applies(unless)) {
                    return false; // By now, and that is what closes the circle.
                }
                check(circle);
                pause = Math.min(2 * pause, LONGEST_PAUSE_NANOS);
                now = clock.nanoTime();
                checkSuspect(now);
                if (left(now) <= 0) {
                    throw tooLong(now);
                }
                if (!told && now - began >= LONG_NANOS) {
                    told = true;
                    tell(now - began);
                }
            }
        } finally {
            waiter.close();
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** How long it may wait still. */
    private long left(long now) {
        return unit == null ? limit.left(now) : began + unit.limitNanos() - now;
    }

    private boolean applies(Unless unless) {
        Thread owner = lock.owner();
        return owner != null && owner.getState() != Thread.State.RUNNABLE && unless.applies(owner);
    }

    private Waiter begin() {
        synchronized (SEARCH) {
            Waiter waiter = Waiter.begin(lock::owner, () -> "in " + site + " waits for " + name());
            try {
                check(waiter.circleOfWaiters());
                return waiter;
            } catch (CheckpointDeadlockException refused) {
                waiter.close();
                throw refused;
            }
        }
    }

    /** This thread has the monitor that the owner waits for, so it stays where it is. It has the lock still, since it could not give it up. */
    private boolean ownerLetsIn(Thread owner) {
        return hasMonitor
                && LockOwner.of(owner.getId()).isAt(object)
                && lock.owner() == owner
                && UndoLog.tryOvertake(owner, lock);
    }

    private boolean ownerAwaitsNotification(Thread owner) {
        return owner.getState() != Thread.State.BLOCKED
                && LockOwner.of(owner.getId()).isAt(object);
    }

    // ---- circles

    private void check(List<String> circle) {
        if (!circle.isEmpty()) {
            throw new CheckpointDeadlockException(
                    site + " waits for " + name() + ", which is held by " + String.join("; ", circle)
                            + ". This is a deadlock, so the call is rejected; call checkpointed methods of several"
                            + " objects in a consistent order, or put @Retry on the outer call");
        }
    }

    /**
     * The JVM does not tell what a virtual thread is blocked by. If it stays so for long while this one has the object's monitor, that is most
     * likely what it waits for.
     */
    private void checkSuspect(long now) {
        Thread owner = lock.owner();
        if (!hasMonitor
                || owner == null
                || owner.getState() != Thread.State.BLOCKED
                || LockOwner.of(owner.getId()).lock() != null) {
            suspect = null;
        } else if (owner != suspect) {
            suspect = owner;
            suspectedSince = now;
        } else if (now - suspectedSince >= LONG_NANOS) {
            check(List.of("thread " + owner.getName() + " (" + owner.getId() + "), which has been blocked for "
                    + TimeUnit.NANOSECONDS.toSeconds(now - suspectedSince)
                    + " s, most likely by this thread, which has the monitor of "
                    + name()));
        }
    }

    private String name() {
        String type = object.getClass().getName();
        String simple = type.substring(Math.max(type.lastIndexOf('.'), type.lastIndexOf('$')) + 1);
        return simple + "@" + Integer.toHexString(System.identityHashCode(object));
    }

    private void tell(long nanos) {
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

    private LockTimeoutException tooLong(long now) {
        Thread owner = lock.owner();
        HeldLocks holds = lock.holder();
        String by =
                owner == null ? "" : ", which is held by " + describe(owner) + (holds == null ? "" : ", in " + holds);
        return new LockTimeoutException(
                site + " has waited " + Nanos.text(now - began) + " for " + name() + by + ". The call is rejected; "
                        + (unit == null
                                ? "if that @Atomic method waits for this thread, move the wait out of it; if it"
                                        + " needs the time, raise its lockTimeout"
                                : "put @Retry on the atomic method, or raise its @Atomic(lockTimeout)"));
    }
}
