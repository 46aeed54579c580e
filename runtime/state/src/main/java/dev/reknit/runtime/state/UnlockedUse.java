package dev.reknit.runtime.state;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.RuntimeCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Decides whether a rollback may restore the {@linkplain dev.reknit.runtime.state parts} of a durable object that the
 * failed call has used without holding that object's lock. The call copies such parts, but restoring a copy would also
 * undo what other calls have written meanwhile. So this class detects the two kinds of calls that can overlap with this
 * one:
 *
 * <ul>
 *   <li>Calls on the durable object, the <i>owner</i>. One was running if the lock was held at the start, and the lock
 *       counts the later ones.
 *   <li>Other calls without the lock. Each registers the parts that it uses in the owner's map of {@link Users}.
 * </ul>
 *
 * <p>Taking the lock at the first use instead would make calls that only read exclude each other. Used by one thread.
 *
 * @hidden Internal; not part of the API.
 */
public final class UnlockedUse {
    private final StateParts owner;
    private final InstanceLock lock;
    private final Map<Object, Users> usersByPart;
    private final List<Object> parts = new ArrayList<>(2);

    /** The number of calls that had acquired the owner's lock when this use began. */
    private final int callsAtStart;

    /** Whether none of those calls was running. A background thread may hold the lock, but makes no calls. */
    private final boolean wasIdle;

    private boolean hasWarned;

    /** The running uses of one part. Guarded by the map that holds them. */
    public static final class Users {
        private final Thread firstThread = Thread.currentThread();
        private int count;

        /** Whether a second thread has used the part. Stays set until the last use ends. */
        private boolean areConcurrent;

        /** Whether another thread may have changed the part under the lock. This only selects the event to log. */
        private boolean isUsedUnderLock;

        public void usedUnderLock() {
            isUsedUnderLock |= firstThread != Thread.currentThread();
        }
    }

    public UnlockedUse(StateParts owner, InstanceLock lock) {
        this.owner = owner;
        this.lock = lock;
        usersByPart = owner.unlockedUsers();
        callsAtStart = lock.calls();
        Thread lockingThread = lock.owner();
        wasIdle = lockingThread == null || lock.isHeldByCurrentThread() || owner.isBackground(lockingThread);
    }

    public StateParts owner() {
        return owner;
    }

    /** Adds a part, before it is copied. */
    public void add(Object part) {
        synchronized (usersByPart) {
            Users users = usersByPart.computeIfAbsent(part, _ -> new Users());
            users.count++;
            users.areConcurrent |= users.firstThread != Thread.currentThread();
            parts.add(part);
        }
    }

    /** Ends this use, after the outermost call. The last user of a part removes its entry. */
    public void end() {
        synchronized (usersByPart) {
            parts.forEach(
                    each -> usersByPart.computeIfPresent(each, (part, users) -> --users.count == 0 ? null : users));
        }
    }

    /** Logs the first changed part that a rollback has to skip. Another user of the part may have made that change. */
    public void warnNotRestored(Object part) {
        if (!hasWarned) {
            hasWarned = true;
            RuntimeCode code = hasOtherUsers(part) || isUsedUnderLock(part)
                    ? RuntimeCode.PART_USED_CONCURRENTLY
                    : RuntimeCode.PART_NOT_ROLLED_BACK;
            Environment.current().publish(code.with(part.getClass().getName()));
        }
    }

    /** Returns whether another call may have changed a part since, so that its copy must not be restored. */
    public boolean isOverlapped(Object part) {
        // If this thread has locked the owner since, one of the counted calls is its own.
        return !wasIdle || lock.calls() - callsAtStart > (lock.isHeldByCurrentThread() ? 1 : 0) || hasOtherUsers(part);
    }

    private boolean isUsedUnderLock(Object part) {
        synchronized (usersByPart) {
            Users users = usersByPart.get(part);
            return users != null && users.isUsedUnderLock;
        }
    }

    private boolean hasOtherUsers(Object part) {
        synchronized (usersByPart) {
            Users users = usersByPart.get(part);
            return users == null || users.areConcurrent; // Once its entry is gone, other users cannot be ruled out.
        }
    }
}
