package dev.reknit.runtime.durable.changes;

import dev.reknit.runtime.durable.context.ObjectState;
import dev.reknit.runtime.durable.lifecycle.DurableStore;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.journal.JournalOwner;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.StateParts;
import dev.reknit.runtime.state.collections.Shown;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The parts of a durable object, as its checkpoints know them. */
public final class DurableParts extends StateParts {
    private final UnsavedState state;

    DurableParts(UnsavedState state) {
        this.state = state;
    }

    @Override
    protected @Nullable Object root() {
        return state.durable().object();
    }

    @Override
    protected boolean isKnown(Object object) {
        return (object instanceof Marked marked && state.table().keeper().keeps(marked))
                || state.table().isKnown(object);
    }

    @Override
    protected boolean mayHaveUnknown() {
        return state.mayHaveNew();
    }

    @Override
    protected boolean isInJournaledCall() {
        return JournalOwner.isInCommand();
    }

    @Override
    protected boolean replaysCalls() {
        return state.durable().effects() == null || state.durable().state() == ObjectState.WAITING;
    }

    @Override
    protected List<Object> wrappedBy(Object wrapper) {
        return Shown.by(wrapper);
    }

    @Override
    protected long size() {
        return state.table().last();
    }

    @Override
    protected void reportExpensive(String place, long size) {
        DurableStore store = state.durable().store();
        if (store.isFirst(List.of(DurableParts.class, place))) {
            store.report(StoreCode.LARGE_PART_COPIED, place, size);
        }
    }
}
