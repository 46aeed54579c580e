package dev.reknit.runtime.state;

/**
 * A call's use of the parts of a durable object that it has not locked. Locking at the first use would make calls that
 * only read exclude each other.
 *
 * @param calls the number of calls that had acquired the owner's lock
 * @param wasIdle whether none of them was running
 */
record UnlockedUse(StateParts owner, InstanceLock lock, int calls, boolean wasIdle) {

    static UnlockedUse begin(StateParts owner, InstanceLock lock) {
        int calls = lock.calls();
        Thread holder = lock.owner();
        return new UnlockedUse(owner, lock, calls, holder == null || owner.isBackground(holder));
    }

    /** Returns whether another call may have changed the parts since, so that their copies must not be restored. */
    boolean isOverlapped() {
        return !wasIdle || lock.calls() - calls > (lock.isHeldByCurrentThread() ? 1 : 0);
    }
}
