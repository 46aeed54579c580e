package dev.reknit.runtime.durable.commit;

import dev.reknit.RefusedCallException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.durable.changes.UnsavedState;
import dev.reknit.runtime.durable.context.ObjectState;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.event.AtomicEvent;
import dev.reknit.runtime.state.ChangedObjects;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.Keeper;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.Tracked;
import dev.reknit.runtime.state.Undo;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.Verification;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds the durable objects that an atomic unit has changed, by what its undo log has, and has their stores take part. What belongs to an object that
 * the unit has not locked is refused: others may have seen it, or may have saved it without the rest. For one thread.
 */
public final class UnitChanges implements ChangedObjects {
    private final AtomicUnit unit;
    private final List<DurableObject> locked = new ArrayList<>(4);
    private final Map<Keeper, DurableObject> byKeeper = new IdentityHashMap<>(4);
    private final Set<DurableObject> changed = Collections.newSetFromMap(new IdentityHashMap<>(4));

    /** Whether something was changed that is not durable itself. */
    private boolean anyPart;

    private UnitChanges(AtomicUnit unit) {
        this.unit = unit;
        unit.forEachLock(each -> {
            if (each.listener() instanceof DurableObject durable) {
                locked.add(durable);
                byKeeper.put(durable.keeper(), durable);
                anyPart |= durable.parts().takeAssumedOutside();
            }
        });
    }

    /**
     * Has the stores of all durable objects that a unit has changed take part in it.
     *
     * @throws IllegalStateException if one of them cannot
     */
    public static void join(AtomicUnit unit, UndoLog log) {
        UnitChanges found = new UnitChanges(unit);
        UnlockedParts.check(unit, log, found.locked);
        log.changedSince(0, found);
        found.addUnnoticed();
        found.addSuspects();
        found.addThoseThatAreNew();
        List<DurableObject> changed = new ArrayList<>(found.locked);
        changed.retainAll(found.changed);
        for (DurableObject each : changed) {
            if (each.state() != ObjectState.READY) {
                throw new IllegalStateException(
                        unit + " was rolled back: it has changed " + each + ", which is not saved: " + each.ending());
            }
            unit.join(new StoreParticipant(each.store())).add(each);
        }
        if (found.anyPart) {
            found.joinThoseThatMayHaveNew();
        }
        if (Verification.isOn()) {
            found.verifyUnchanged();
        }
        unit.changed(changed.size());
        if (Environment.current().wants(AtomicEvent.Committed.class)) {
            unit.describe(changed.stream().map(DurableObject::toString).collect(Collectors.joining(", ")));
        }
    }

    /** An object whose change was missed takes no part in the commit. One with older unsaved changes is verified later. */
    private void verifyUnchanged() {
        for (DurableObject each : locked) {
            UnsavedState state = each.unsaved();
            if (!changed.contains(each) && each.saves() && state.hasCheckpoint() && !state.mayHaveNew()) {
                CommitVerification.check(unit, each, null);
            }
        }
    }

    /** The log lacks a copied part that was changed by a reference from before the unit, such as one in a field of a service. */
    private void addUnnoticed() {
        for (DurableObject each : locked) {
            if (each.saves()
                    && (locked.size() == 1 || !each.store().isOfOneObject())
                    && each.unsaved().unmarked().compareBehindUnit(part -> tell(each, state -> state.found(part)))) {
                tell(each, any -> {});
            }
        }
    }

    /** No log says whether reflection has written to them; what is saved of them finds that. */
    private void addSuspects() {
        for (DurableObject each : locked) {
            if (each.unsaved().reflected().isSuspect()
                    && each.saves()
                    && !each.store().isOfOneObject()) {
                tell(each, any -> {});
            }
        }
    }

    /** Those that the unit has constructed, and new ones to which it may have stored a reference. */
    private void addThoseThatAreNew() {
        boolean anyChanged = !changed.isEmpty();
        for (DurableObject each : locked) {
            if ((anyChanged ? each.isOnlyConstructed() : each.origin().isNewInUnit())
                    && !each.store().isOfOneObject()) {
                tell(each, any -> {});
            }
        }
    }

    /**
     * What a journaled call was given is in the log as it was then, and no checkpoint knows it yet. If it was changed now, the objects that may have it are saved
     * with what they have got since their last checkpoint.
     */
    private void joinThoseThatMayHaveNew() {
        for (DurableObject each : locked) {
            if (!changed.contains(each)
                    && each.state() == ObjectState.READY
                    && !each.store().isOfOneObject()
                    && each.unsaved().mayHaveNew()) {
                unit.join(new StoreParticipant(each.store())).add(each);
            }
        }
    }

    private static boolean isDurable(Object object) {
        InstanceLock lock = object instanceof Tracked tracked ? tracked.reknit$lock() : null;
        return lock != null && lock.listener() != null;
    }

    @Override
    public void changed(Object object) {
        tell(object, each -> each.mayHave(object), each -> each.calls().changed(object));
    }

    @Override
    public void changed(Object collection, @Nullable Object key) {
        tell(collection, each -> each.mayHave(collection), each -> each.calls().changed(collection, key));
    }

    @Override
    public void changedElement(Object array, int index) {
        tell(array, each -> each.mayHave(array), each -> each.calls().changedElement(array, index));
    }

    @Override
    public void copied(Object object) {
        tell(object, each -> each.isChangedInUnit(object), each -> each.calls().changed(object));
    }

    @Override
    public void touched(Object part) {
        tell(part, each -> each.mayHave(part), each -> each.calls().touched(part));
    }

    @Override
    public void touchedUnknown() {
        anyPart = true;
    }

    /** What bears no mark may belong to any of them that has met it. */
    private void tell(Object object, Predicate<UnsavedState> mayHave, Consumer<UnsavedState> to) {
        anyPart |= !isDurable(object);
        Keeper keeper = Keeper.of(object);
        if (keeper != null) {
            DurableObject owner = byKeeper.get(keeper);
            List<Keeper> others = Keeper.sharing(object);
            if (owner == null || !others.isEmpty()) {
                owner = onlyOwner(object, keeper, others);
            }
            if (owner != null) {
                tell(owner, to);
                return;
            }
            Keeper.written((Marked) object); // Whose mark it bears has to know, in case it comes back.
        }
        for (DurableObject each : locked) {
            if (object instanceof Undo || mayHave.test(each.unsaved())) {
                tell(each, to);
            }
        }
    }

    /**
     * Returns the durable object that has a part, of all that had it once; null if none has it. That takes as long as they
     * are large, and is only needed for parts that were moved, or were created by a call on another object.
     */
    private @Nullable DurableObject onlyOwner(Object part, Keeper keeper, List<Keeper> others) {
        List<Keeper> candidates = new ArrayList<>(others);
        candidates.add(keeper);
        UnsavedState owner = UnsavedState.of(keeper);
        boolean isClosed = owner != null && owner.isClosed(); // The unit may be salvaging the part.
        DurableObject only = null;
        for (DurableObject each : locked) {
            if ((candidates.remove(each.keeper()) || isClosed) && each.unsaved().has(part)) {
                if (only != null) {
                    throw shared(unit, part, only, each);
                }
                only = each;
            }
        }
        boolean hasOwner = only != null
                || byKeeper.containsKey(keeper)
                || (!others.isEmpty()
                        && locked.stream().anyMatch(each -> each.unsaved().has(part)));
        for (Keeper each : candidates) {
            UnsavedState state = UnsavedState.of(each);
            if (state != null && UnlockedParts.isIn(state, part, unit, hasOwner)) {
                throw only == null ? notLocked(unit, part, state.durable()) : shared(unit, part, state.durable(), only);
            }
        }
        return only;
    }

    private void tell(DurableObject durable, Consumer<UnsavedState> to) {
        if (changed.add(durable)) {
            durable.unsaved().changedInUnit();
        }
        to.accept(durable.unsaved());
    }

    static RefusedCallException notLocked(AtomicUnit unit, Object part, DurableObject owner) {
        return new RefusedCallException(unit + " was rolled back: it has changed " + name(part) + ", which belongs to "
                + owner + ", without locking that object. Change it in a method of that object, or pass that"
                + " object to the atomic method");
    }

    /** Two copies would come back from the disk, and what changes one of them then does not change the other. */
    static RefusedCallException shared(AtomicUnit unit, Object part, DurableObject one, DurableObject other) {
        return new RefusedCallException(unit + " was rolled back: " + name(part) + " belongs to both " + one + " and "
                + other + ", and each would have its own copy after a restart. Keep it in one of them, and its key"
                + " in the other; or make it durable itself, with @Checkpointed and a @Key; or make its"
                + " fields final");
    }

    private static String name(Object part) {
        return part.getClass().getSimpleName() + "@" + Integer.toHexString(System.identityHashCode(part));
    }
}
