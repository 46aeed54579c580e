package dev.reknit.runtime.durable.changes;

import dev.reknit.runtime.durable.context.ObjectState;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.encoding.ObjectTable;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.state.Keeper;
import dev.reknit.runtime.state.Marked;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * The parts of one state that other durable objects may have, too.
 *
 * <p>A commit that meets a part of another object takes it over, and that object stays a {@linkplain Keeper sharer}: only
 * a search of its state distinguishes a moved part from a shared one. The search is put off until the part changes, and
 * is made under the sharer's own lock, by its next commit or checkpoint. A part that it reaches is shared, and saved by
 * both. Any other is released, and costs nothing from then on.
 *
 * <p>Guarded by the object's lock, unless stated otherwise.
 */
public final class SharedParts {

    private final UnsavedState state;

    /** The changed parts that the state may have given away. Guarded by this. */
    private Set<Object> written = Set.of();

    private volatile boolean any;
    private boolean forgotten;

    SharedParts(UnsavedState state) {
        this.state = state;
    }

    /** Notes a changed part. Called by any thread. */
    synchronized void add(Object part) {
        if (!any) {
            written = Collections.newSetFromMap(new IdentityHashMap<>(4));
        }
        written.add(part);
        any = true;
    }

    /** Called by any thread. */
    boolean isEmpty() {
        return !any;
    }

    private synchronized Set<Object> take() {
        Set<Object> taken = written;
        written = Set.of();
        any = false;
        return taken;
    }

    /** Passes the changed parts that the state still has to the next encoding, and releases the others. */
    void resolve() {
        forgotten = false;
        Object self = any ? state.durable().object() : null;
        if (self == null) {
            return;
        }
        ObjectTable table = state.table();
        Set<Object> parts = take();
        boolean done = false;
        try {
            if (!state.hasCheckpoint() || !state.changed().isKnown()) {
                parts.forEach(state::foundShared);
            } else {
                List<Object> all = new ArrayList<>(parts);
                all.stream().filter(each -> !table.isSaved(each)).forEach(parts::remove);
                table.search(self, parts, state::foundShared);
                forgotten = !parts.isEmpty();
                all.stream().filter(each -> !table.isSaved(each)).forEach(table.keeper()::release);
            }
            done = true;
        } finally {
            if (!done) {
                state.renewed();
            }
        }
    }

    /** Returns whether the last search has found parts unreachable, which a rollback may restore. */
    boolean hasForgotten() {
        return forgotten;
    }

    /** Passes on the parts that the last encoding has taken over, with each other state that may have them. */
    public void forEachTaken(BiConsumer<Object, UnsavedState> to) {
        List<Marked> taken = state.table().takeForeign();
        for (int i = 0; i < taken.size(); i++) {
            Marked part = taken.get(i);
            state.table().shareUnmarkedIn(part);
            List<Keeper> keepers = new ArrayList<>(Keeper.sharing(part));
            Keeper owner = Keeper.of(part);
            if (owner != null) {
                keepers.add(owner);
            }
            for (Keeper each : keepers) {
                UnsavedState other = UnsavedState.of(each);
                if (other != null && other != state) {
                    to.accept(part, other);
                }
            }
        }
    }

    /**
     * Reports the parts of the last encoding that are really shared. That takes a search of both states, so it is done
     * once for each combination of classes, by the thread that writes the other object's checkpoints.
     */
    public void saved() {
        if (state.table().hasForeign()) {
            forEachTaken(this::reportLater);
        }
    }

    private void reportLater(Object part, UnsavedState sharer) {
        DurableObject own = state.durable();
        DurableObject other = sharer.durable();
        if (DurableObject.of(part) == null
                && other.state() == ObjectState.READY
                && own.store().isFirst(List.of(own.type().type(), other.type().type(), part.getClass()))) {
            var unused = other.store().submit(() -> {
                // With both locks, since the part may move again between two searches. Skipped if calls keep either
                // busy.
                if (own.betweenCalls(() -> other.betweenCalls(() -> has(other, part) && has(own, part)))) {
                    own.store().report(StoreCode.STATE_SHARED, part.getClass().getTypeName(), own, other);
                }
            });
        }
    }

    /** A removed or released object may still refer to a part, but does not save it. */
    private static boolean has(DurableObject durable, Object part) {
        return durable.state() == ObjectState.READY && durable.unsaved().has(part);
    }
}
