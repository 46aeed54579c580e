package dev.reknit.runtime.durable.changes;

import dev.reknit.runtime.encoding.ObjectTable;
import dev.reknit.runtime.journal.JournalGate.JournaledCall;
import dev.reknit.runtime.state.ChangedObjects;
import dev.reknit.runtime.state.Keeper;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.Several;
import dev.reknit.runtime.state.Undo;
import dev.reknit.runtime.state.UndoLog;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads in the undo logs of calls what they have changed of one state, and notes that as {@linkplain UnsavedState unsaved}. For whoever has the object's lock. */
public final class CallChanges implements ChangedObjects {
    private final UnsavedState state;
    private final ObjectTable table;
    private final UnmarkedParts unmarked;
    private final CallDoubts doubts = new CallDoubts();
    private final DurableParts parts;

    private Origin origin = Origin.OTHER_CODE;
    private boolean any;

    /** Whether the call that goes on is known to have changed something. What had to be compared for that looks unchanged at its end. */
    private boolean anySoFar;

    private enum Origin {
        /** The opening of a journaled call, which copies, and has changed nothing yet. */
        OPENING,
        JOURNALED_CALL,
        OTHER_CODE
    }

    CallChanges(UnsavedState state, ObjectTable table, UnmarkedParts unmarked) {
        this.state = state;
        this.table = table;
        this.unmarked = unmarked;
        this.parts = new DurableParts(state);
    }

    public DurableParts parts() {
        return parts;
    }

    public CallDoubts doubts() {
        return doubts;
    }

    /** Whether what the opening of a journaled call has copied was changed before. */
    public boolean readOpening(UndoLog log, int from) {
        boolean changed = read(Origin.OPENING, log, from);
        origin = Origin.OTHER_CODE; // The call may fail, and an atomic unit come next.
        return changed;
    }

    /** Whether a call has changed anything that is within no other one on the object. */
    public boolean readOutermost(UndoLog log, int from, boolean journaled) {
        boolean changed = read(journaled ? Origin.JOURNALED_CALL : Origin.OTHER_CODE, log, from) || anySoFar;
        anySoFar = false;
        return changed;
    }

    /** Reads the entries of a call that is about to commit. */
    void readForCommit(UndoLog log, int from) {
        boolean unused = read(Origin.OTHER_CODE, log, from);
    }

    /** A journaled call has returned within another one on the object. */
    public void readInner(UndoLog log, int from) {
        if (read(Origin.JOURNALED_CALL, log, from)) {
            anySoFar = true;
            state.changedByCall(doubts.isUnrepeatable());
        }
    }

    /** As {@link dev.reknit.runtime.state.CommitListener#changedSoFar}. */
    public void readSoFar(Consumer<ChangedObjects> changes) {
        begin(Origin.OTHER_CODE);
        try {
            changes.accept(this);
        } catch (Throwable exhausted) {
            changedAnything();
        }
        if (any) {
            anySoFar = true;
            state.changedByCall(true);
        }
    }

    private boolean read(Origin of, UndoLog log, int from) {
        begin(of);
        try {
            log.changedSince(from, this);
        } catch (Throwable exhausted) {
            changedAnything();
        }
        if (of == Origin.JOURNALED_CALL && table.writtenHash().takeUnsteadyOrder()) {
            doubts.metUnsteadyOrder();
        }
        return any;
    }

    /** To store a reference costs a fence with most collectors. */
    private void begin(Origin of) {
        if (origin != of) {
            origin = of;
        }
        any = false;
    }

    private void changedAnything() {
        state.changedAnything();
        any = true;
    }

    @Override
    public void changed(Object object) {
        if (object instanceof Undo) {
            changedAnything();
        } else if (isOurs(object)) {
            state.changed().changed(object);
            any = true;
            changedGiven(object);
            if (isComparedByCalls(object)) {
                boolean unused = table.isChanged(object, true); // What it holds now is what the call has left.
            }
        }
    }

    private boolean isComparedByCalls(Object object) {
        return (table.compares() && table.comparesLittle())
                || (unmarked.isAnyHandedOut() && !HandedOutParts.isLarge(object));
    }

    @Override
    public void changedElement(Object array, int index) {
        if (isComparedByCalls(array) || !table.outdate(array)) {
            changed(array);
        } else {
            table.keeper().notifyOthers(array);
            state.changed().changedElement(array, index);
            any = true;
            changedGiven(array);
        }
    }

    @Override
    public void changed(Object collection, @Nullable Object key) {
        if (isOurs(collection)) {
            state.changed().changed(collection, key);
            any = true;
        }
    }

    @Override
    public void copied(Several all) {
        all.forEach(this::copied);
        if (all instanceof JournaledCall) {
            all.forEach(unmarked::given);
        }
    }

    @Override
    public void copied(Object object) {
        changedGiven(object);
        if (!table.watch(object) && table.isNew(object)) {
            unmarked.meet(object);
        }
        if (table.isChanged(object, origin != Origin.OPENING)) {
            if (origin == Origin.JOURNALED_CALL) {
                doubts.changed(object);
            }
            changed(object);
        } else if (origin != Origin.OPENING && table.isNew(object)) {
            any |= origin == Origin.OTHER_CODE; // No checkpoint says whether the call has changed it.
            if (origin == Origin.JOURNALED_CALL && state.hasCheckpoint()) {
                doubts.usedNew(object);
            }
        }
    }

    @Override
    public void touched(Object part) {
        boolean unused = table.isChanged(part, true); // The next comparison starts from these contents.
        if (origin == Origin.JOURNALED_CALL
                && (table.comparesLittle() || unmarked.isAnyHandedOut() || unmarked.isAnyGiven())) {
            // Here the next call would have found a write of another thread, which the new contents now hide.
            doubts.changed(part);
        }
        changed(part);
    }

    @Override
    public void touchedUnknown() {
        any |= origin == Origin.OTHER_CODE;
    }

    private void changedGiven(Object object) {
        if (origin != Origin.OPENING) {
            unmarked.changedByCall(object);
        }
    }

    /** Notifies the other durable objects that may have a part, since their own calls do not know of its change. */
    private boolean isOurs(Object object) {
        table.keeper().notifyOthers(object);
        if (!(object instanceof Marked marked) || table.keeper().keeps(marked)) {
            return true;
        }
        if (Keeper.isShared(marked)) {
            if (table.isKnown(marked)) {
                state.shared().add(marked); // It has come back, or the call has changed it in its new owner.
                any = true;
            }
            return false;
        }
        boolean isWatched = marked.reknit$mark() < 0;
        if (isWatched) {
            Keeper.written(marked);
        }
        return !isWatched || table.isKnown(marked);
    }
}
