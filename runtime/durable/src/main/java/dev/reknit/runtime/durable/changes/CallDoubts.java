package dev.reknit.runtime.durable.changes;

import dev.reknit.runtime.state.Marked;

/**
 * Why the journaled call that ends now cannot be trusted to do the same when it is run again. What such a call has left is logged as values. For whoever has the
 * object's lock.
 */
public final class CallDoubts {
    private boolean unrepeatable;
    private boolean newAtomic;

    /** The call has gone through a hash table that may have another order in the next process. */
    void metUnsteadyOrder() {
        unrepeatable = true;
    }

    /** Something that cannot log its changes was changed during the call. If it is made for several threads, nobody can tell by which. */
    void changed(Object copied) {
        unrepeatable |=
                !(copied instanceof Marked) && copied.getClass().getName().startsWith("java.util.concurrent.");
    }

    /** The call has used something of that kind that no checkpoint has yet. If it is an atomic, recovery could not tell that it writes something else. */
    void usedNew(Object copied) {
        newAtomic |= copied.getClass().getName().startsWith("java.util.concurrent.atomic.");
    }

    /** Whether the log alone may not lead to the state that the call has left. */
    public boolean isUnrepeatable() {
        return unrepeatable;
    }

    /** Whether there is any doubt; forgets them. */
    public boolean take() {
        boolean any = unrepeatable || newAtomic;
        unrepeatable = false;
        newAtomic = false;
        return any;
    }
}
