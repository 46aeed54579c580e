package dev.reknit.runtime.durable.changes;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.reknit.runtime.durable.checkpoint.EncodedCheckpoint;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.encoding.ObjectTable;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.TrackedCollection;
import dev.reknit.runtime.state.UndoLog;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What callers have in their hands of one state, and may change without a word: what was {@linkplain HandedOutParts handed out}, and what calls were {@linkplain
 * GivenParts given}. For whoever has the object's lock, but for what says otherwise.
 */
public final class UnmarkedParts {
    /** Each goes through the whole state. */
    private static final int MOST_SEARCHES = 3;

    private final UnsavedState state;
    private final ObjectTable table;
    private final HandedOutParts handedOut = new HandedOutParts();
    private final GivenParts given = new GivenParts();
    private final Consumer<Object> noteGiven = this::given;

    /** Those without numbers that calls were given or have copied: one that is given again may have come into the state meanwhile. By identity. */
    private @Nullable Cache<Object, Boolean> met;

    /** Whether another thread has taken one out during a call, for which it may be working. */
    private volatile boolean takenDuringCall;

    private int searches;
    private boolean readByStore;

    UnmarkedParts(UnsavedState state, ObjectTable table) {
        this.state = state;
        this.table = table;
    }

    /** One was taken out of the state. Called by any thread. */
    void handedOut(Object part) {
        boolean hasLock = state.durable().lock().isHeldByCurrentThread();
        if (!UndoLog.isPaused() && !(hasLock && readByStore)) {
            handedOut.add(part);
            if (!hasLock) {
                if (!takenDuringCall && state.durable().lock().isLocked()) {
                    takenDuringCall = true;
                }
                inHandsOfCaller(part);
            }
        }
    }

    /** Has the state written or compared outside of calls. What that takes out is in nobody's hands, and must not push out what is. */
    public boolean read(BooleanSupplier reading) {
        boolean before = readByStore;
        readByStore = true;
        try {
            return reading.getAsBoolean();
        } finally {
            readByStore = before;
        }
    }

    /** A call returns one. */
    public void returned(Object part) {
        handedOut.add(part);
        inHandsOfCaller(part);
    }

    /** A journaled call has ended that was given an object. */
    void given(Object argument) {
        if (!(argument instanceof TrackedCollection) && table.changesUnnoticed(argument)) {
            given.add(argument, table);
            inHandsOfCaller(argument);
        }
    }

    /** Notes a commit. Its new parts may have been arguments, which the caller can still change. */
    void committed(EncodedCheckpoint changes) {
        if (table.compares()) {
            if (!readByStore) {
                changes.encoding().forEachNew(noteGiven);
            }
            table.letGo();
        }
        if (isAnyHandedOut()) {
            forgetUnknown();
        }
    }

    private void inHandsOfCaller(Object part) {
        TakenParts.add(part, state);
        state.durable().hold().handedOut();
    }

    /** A call may have changed an object. */
    void changedByCall(Object object) {
        if (!given.isEmpty()) {
            given.changed(object, table);
        }
    }

    /** Whether callers may have one. */
    public boolean mayBeAny() {
        return table.compares() || met != null || isAnyHandedOut() || isAnyGiven();
    }

    boolean isAnyHandedOut() {
        return !handedOut.isEmpty();
    }

    public boolean isAnyGiven() {
        return !given.isEmpty();
    }

    /**
     * Gives the arguments that were changed.
     *
     * @param byCall whether a call looks, after which older ones are forgotten
     */
    public void compareGiven(boolean byCall, Consumer<Object> changed) {
        given.compare(table, changed);
        if (byCall) {
            given.trim();
        }
    }

    /**
     * The same for what was handed out.
     *
     * @param same takes those that are as they were when they were looked at last
     * @return whether there is one that no checkpoint knows, so that nobody can tell whether it was changed
     */
    boolean compareHandedOut(boolean byCall, Consumer<Object> changed, Consumer<Object> same) {
        boolean withLarge = byCall && takenDuringCall;
        if (withLarge) {
            takenDuringCall = false;
        }
        List<Object> parts = byCall ? handedOut.take() : handedOut.all();
        boolean[] anyNew = {false};
        HandedOutParts.forEach(parts, table, each -> {
            if (!table.isKnown(each)) {
                anyNew[0] |= table.changesUnnoticed(each);
            } else if (!withLarge && HandedOutParts.isLarge(each)) {
                handedOut.tellOfLarge(each, state.durable());
            } else {
                (table.isChanged(each, false) ? changed : same).accept(each);
            }
        });
        return anyNew[0];
    }

    /**
     * Compares as a journaled call does, at the end of an atomic unit: that may have changed one by a reference that no barrier has seen.
     *
     * @return whether there may be one in the state that no checkpoint has, so that nobody can tell
     */
    public boolean compareBehindUnit(Consumer<Object> changed) {
        if (state.durable().parts().takeJoined()) {
            table.compare(state::isKnownToBeChanged, changed);
            state.reflected().auditNow(changed);
        } else if (table.compares() && table.comparesLittle()) {
            table.compareBeforeCall(changed);
        }
        if (isAnyGiven()) {
            compareGiven(true, changed);
        }
        return isAnyHandedOut() && state.compareHandedOut(true, changed) && state.mayHaveNew();
    }

    /** Takes what a checkpoint is about to find changed by comparing, and warns of a part that no journaled call would have compared. */
    Consumer<Object> foundByCheckpoint() {
        if (searches == MOST_SEARCHES || table.comparesLittle()) {
            return any -> {};
        }
        Set<Object> watched = Collections.newSetFromMap(new IdentityHashMap<>());
        return part -> {
            if (searches == MOST_SEARCHES) {
                return;
            }
            if (watched.isEmpty()) {
                given.forEach(watched::add);
                HandedOutParts.forEach(handedOut.all(), table, watched::add);
            }
            if (!watched.contains(part)) {
                searches++;
                tellIfPart(part);
            }
        };
    }

    private void tellIfPart(Object part) {
        DurableObject owner = state.durable();
        if (state.has(part) && owner.store().isFirst(List.of(owner.type().type(), part.getClass()))) {
            owner.store()
                    .report(
                            StoreCode.CHANGE_DETECTED_LATE,
                            owner,
                            part.getClass().getTypeName());
        }
    }

    /** A checkpoint was taken: what it does not know is no part of the state. */
    public void forgetUnknown() {
        handedOut.removeIf(each -> !table.isKnown(each));
    }

    /** A call was given one that has no number, or has copied it. */
    void meet(Object object) {
        Cache<Object, Boolean> all = met;
        if (all == null) {
            all = Caffeine.newBuilder().weakKeys().build();
            met = all;
        }
        all.put(object, true);
    }

    /** Whether an object may be a part of the state. */
    public boolean mayBePart(Object object) {
        return (object instanceof Marked marked && table.keeper().keeps(marked))
                || table.isKnown(object)
                || (met != null && met.getIfPresent(object) != null);
    }

    /** Those that have come into the state have their numbers. */
    void forgetMet() {
        met = null;
    }
}
