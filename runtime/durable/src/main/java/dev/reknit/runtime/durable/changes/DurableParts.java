package dev.reknit.runtime.durable.changes;

import dev.reknit.runtime.durable.context.ObjectState;
import dev.reknit.runtime.durable.context.StoreContext;
import dev.reknit.runtime.encoding.ObjectTable;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.journal.JournalOwner;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.StateParts;
import dev.reknit.runtime.state.collections.Shown;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tells the undo log which objects are parts of a state, so that the log copies these parts before they are passed to
 * unwoven code.
 */
final class DurableParts extends StateParts {
    private final ObjectTable table;
    private final PendingChanges pending;
    private final StateBinding binding;

    DurableParts(ObjectTable table, PendingChanges pending, StateBinding binding) {
        this.table = table;
        this.pending = pending;
        this.binding = binding;
    }

    @Override
    protected @Nullable Object root() {
        return binding.object().object();
    }

    @Override
    protected boolean isKnown(Object object) {
        return (object instanceof Marked marked && table.keeper().keeps(marked)) || table.isKnown(object);
    }

    @Override
    protected boolean mayHaveUnknown() {
        return pending.mayHaveNewParts();
    }

    @Override
    protected boolean isInJournaledCall() {
        return JournalOwner.isInCommand();
    }

    @Override
    protected boolean replaysCalls() {
        return binding.mode().replaysCalls() || binding.object().state() == ObjectState.WAITING;
    }

    @Override
    protected List<Object> wrappedBy(Object wrapper) {
        return Shown.by(wrapper);
    }

    @Override
    protected long size() {
        return table.last();
    }

    @Override
    protected void reportExpensive(String place, long size) {
        StoreContext store = binding.object().store();
        if (store.isFirst(List.of(DurableParts.class, place))) {
            store.report(StoreCode.LARGE_PART_COPIED, place, size);
        }
    }
}
