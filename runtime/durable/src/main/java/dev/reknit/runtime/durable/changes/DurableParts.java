package dev.reknit.runtime.durable.changes;

import dev.reknit.runtime.durable.context.ObjectState;
import dev.reknit.runtime.durable.context.StoreContext;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.types.FixedObjects;
import dev.reknit.runtime.encoding.types.LibraryTypes;
import dev.reknit.runtime.encoding.types.Serializers;
import dev.reknit.runtime.encoding.write.ObjectTable;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.journal.commands.JournalOwner;
import dev.reknit.runtime.state.CopyRules;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.StateParts;
import dev.reknit.runtime.state.collections.ViewAccess;
import dev.reknit.runtime.store.IoThread;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Answers the undo log's question whether an object is a {@linkplain dev.reknit.runtime.durable part} of one durable
 * object. Unwoven code has no write barriers, so the undo log copies a part before it is passed to such code. This
 * class also registers the owner of unwoven parts, which have no mark to name it, and warns of large copies.
 */
final class DurableParts extends StateParts {
    /** Leaves out the immutable classes of the known libraries, which many states hold as values. */
    private static final ClassValue<Boolean> UNWOVEN = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            Serializer serializer = Serializers.of(type);
            return LibraryTypes.isUnwoven(serializer)
                    && !(LibraryTypes.isKnown(type) && serializer.descriptor().isFixed());
        }
    };

    private final ObjectTable table;
    private final PendingChanges pending;
    private final StateBinding binding;
    private final WatchList watchList;
    private boolean hasUnwoven;

    DurableParts(ObjectTable table, PendingChanges pending, StateBinding binding, WatchList watchList) {
        this.watchList = watchList;
        this.table = table;
        this.pending = pending;
        this.binding = binding;
    }

    /**
     * Registers this state as the owner of a newly numbered, mutable part without a mark, so that calls on other
     * objects can find the owner. To spare other states the cost, this starts with the first part of an unwoven class.
     * It covers all later parts, because the collections within an unwoven part have no marks either.
     */
    void numbered(Object part) {
        hasUnwoven = hasUnwoven || UNWOVEN.get(part.getClass());
        if (hasUnwoven && CopyRules.isCopied(part) && !FixedObjects.isFixed(part)) {
            own(part);
            if (binding.object().isMovable() && isEntityOrCollection(part) && !isOnlyOwner(part)) {
                table.addForeign(part);
            }
        }
    }

    /** Leaves out the comparators and factories that the collections of a known library have in common. */
    private static boolean isEntityOrCollection(Object part) {
        return UNWOVEN.get(part.getClass())
                && (part instanceof Iterable || part instanceof Map || !LibraryTypes.isKnown(part.getClass()));
    }

    @Override
    public boolean isBackground(Thread thread) {
        return thread instanceof IoThread;
    }

    /** Has the next calls compare a part that was handed out. */
    @Override
    protected void watch(Object part) {
        watchList.addRead(part);
    }

    /** Returns the application's object; null if it was garbage collected. */
    @Override
    public @Nullable Object root() {
        return binding.object().object();
    }

    /** Returns whether an object is known to be a part, by its mark or its number, without a search of the state. */
    @Override
    public boolean isKnown(Object object) {
        return (object instanceof Marked marked && table.changeTracker().keeps(marked)) || table.isKnown(object);
    }

    /** Returns whether the state may have further parts, which only a search finds. */
    @Override
    protected boolean mayHaveUnknown() {
        return pending.mayHaveNewParts();
    }

    /** Returns whether this thread runs or replays a command: a journaled call that is logged by its arguments. */
    @Override
    protected boolean isInJournaledCall() {
        return JournalOwner.isInCommand();
    }

    @Override
    protected boolean replaysCalls() {
        // An object that is not recovered yet may be replaying commands, whatever its mode is now.
        return binding.mode().replaysCalls() || binding.object().state() == ObjectState.WAITING;
    }

    /** Returns the objects within a JDK wrapper, such as a synchronized list. */
    @Override
    public List<Object> wrappedBy(Object wrapper) {
        return ViewAccess.by(wrapper);
    }

    @Override
    protected long size() {
        return table.last(); // The highest part number approximates the count of parts.
    }

    @Override
    protected void reportExpensive(String place, long size) {
        StoreContext store = binding.object().store();
        if (store.isFirst(List.of(DurableParts.class, place))) {
            store.report(StoreCode.LARGE_PART_COPIED, place, size);
        }
    }
}
