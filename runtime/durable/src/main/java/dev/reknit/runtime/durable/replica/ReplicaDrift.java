package dev.reknit.runtime.durable.replica;

/** Whether one replica was changed in a way that the others were not. For whoever has the object's lock, but for what says otherwise. */
public final class ReplicaDrift {
    private volatile boolean strayed;

    /** Whether other replicas have made the call that goes on. */
    private boolean repeated;

    /** Whether it runs a call of the front, so that comparisons find what that call has changed. */
    private boolean leading;

    /** Something was changed in this replica alone. Called by any thread. */
    public void strayed() {
        if (!strayed) {
            strayed = true;
        }
    }

    public boolean hasStrayed() {
        return strayed;
    }

    /** The replicas have the same state. */
    public void inLine() {
        strayed = false;
    }

    /** A comparison has found a change. */
    public void found() {
        if (!leading) {
            strayed();
        }
    }

    /** A call has ended. */
    public void committed(boolean changed) {
        if (changed && !repeated) {
            strayed();
        }
        repeated = false;
    }

    void leads(boolean now) {
        leading = now;
    }

    boolean leads() {
        return leading;
    }

    void repeated(boolean byOthers) {
        repeated = byOthers;
    }
}
