package dev.reknit.runtime.state;

/**
 * Repairs the mark of a part after reflection has overwritten it, as a mapper does that copies all fields of one object
 * into another. A {@link Touch} notes the mark and the {@link #callersClaim} before such code runs, and
 * {@link #restoreIdentity} applies them afterwards.
 *
 * <p>A <i>claim</i> is the id of a {@link ChangeTracker} and its number for the part. The mark holds the claim of the
 * owner, and {@link Sharers} holds those of other trackers.
 */
final class MarkRepair {
    private MarkRepair() {}

    /**
     * Returns the claim on a shared object of a change tracker on whose state this thread has a call; 0 if there is
     * none.
     */
    static long callersClaim(Object part) {
        if (part instanceof Marked object && ChangeTracker.isShared(object)) {
            synchronized (ChangeTracker.markLock(object)) {
                for (ChangeTracker each : ChangeTracker.sharersAndOwner(object)) {
                    long claim = each.claimOn(object);
                    if (each.numberIn(claim) != 0 && UndoLog.ofThread().scopes().isIn(each)) {
                        return claim;
                    }
                }
            }
        }
        return 0;
    }

    /**
     * Restores the mark and lock of a touched object. Reflective code overwrites these fields if it copies all fields
     * of another object into this one.
     */
    static void restoreIdentity(Touch touch) {
        if (touch.object instanceof Marked marked) {
            restore(marked, touch.mark);
            if (touch.claim != 0) {
                restoreClaim(marked, touch.claim);
            }
        }
        if (touch.lock != null && touch.object instanceof Tracked tracked && tracked.reknit$lock() != touch.lock) {
            tracked.reknit$lock(touch.lock);
        }
    }

    /** Restores the mark of a numbered object, if reflection has replaced it with the mark of another object. */
    private static void restore(Marked object, long mark) {
        if (object.reknit$mark() != mark) {
            synchronized (ChangeTracker.markLock(object)) {
                if (isNumbered(object, mark) && !isNumbered(object, object.reknit$mark())) {
                    object.reknit$mark(mark);
                }
            }
        }
    }

    /**
     * Makes the change tracker of a claim the owner of an object, or else one of its sharers. {@link #restore} alone
     * can lose that claim: another tracker may release or claim the object on another thread while its mark is being
     * overwritten.
     */
    private static void restoreClaim(Marked object, long claim) {
        long trackerId = ChangeTracker.trackerId(claim);
        synchronized (ChangeTracker.markLock(object)) {
            if (!isNumbered(object, object.reknit$mark())) {
                boolean isShared = Sharers.remove(object, trackerId);
                object.reknit$mark(ChangeTracker.watchedMark(object, claim, isShared));
            } else if (ChangeTracker.ownerId(object) != trackerId) {
                Sharers.add(object, trackerId, claim);
                object.reknit$mark(object.reknit$mark() | ChangeTracker.SHARED);
            }
        }
    }

    /** Returns whether a mark holds a number that a live change tracker has given to this object. */
    private static boolean isNumbered(Marked object, long mark) {
        long claim = ChangeTracker.claimIn(object, mark);
        ChangeTracker tracker = ChangeTracker.find(ChangeTracker.trackerId(claim));
        return tracker != null && tracker.numberIn(claim) != 0;
    }
}
