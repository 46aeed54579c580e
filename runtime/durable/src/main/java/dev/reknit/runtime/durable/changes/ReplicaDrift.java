package dev.reknit.runtime.durable.changes;

/**
 * Tracks whether one replica has changes that the others lack. Guarded by the object's lock, unless stated otherwise.
 *
 * <p>Replicas in one process stay equal by executing the same calls. Any other change sets {@link #diverged}, so that
 * the affected standbys count as behind and get a new state; {@link #markInSync} then clears the flag. A replicated
 * call exempts its own changes in two ways: it sets {@link #leading} while the primary executes the body, and calls
 * {@link #repeated} before its scope ends, so that {@link #committed} ignores the change.
 */
public final class ReplicaDrift {
    private volatile boolean diverged;

    /** Whether the other replicas have also executed the running call. */
    private boolean repeatedByOthers;

    /**
     * Whether this replica <i>leads</i>: as the primary, it is executing a call that the application has made on the
     * replicas' proxy. A change that is found meanwhile belongs to that call, and is no divergence.
     */
    private boolean leading;

    /** Notes a change of this replica alone. Called by any thread. */
    public void markDiverged() {
        if (!diverged) {
            diverged = true;
        }
    }

    public boolean hasDiverged() {
        return diverged;
    }

    /** Notes that the replicas have the same state. */
    public void markInSync() {
        diverged = false;
    }

    /** Notes a change that a comparison has found. */
    public void found() {
        if (!leading) {
            markDiverged();
        }
    }

    /** Notes the end of a call. */
    public void committed(boolean changed) {
        if (changed && !repeatedByOthers) {
            markDiverged();
        }
        repeatedByOthers = false;
    }

    public void leads(boolean now) {
        leading = now;
    }

    public boolean leads() {
        return leading;
    }

    public void repeated(boolean byOthers) {
        repeatedByOthers = byOthers;
    }
}
