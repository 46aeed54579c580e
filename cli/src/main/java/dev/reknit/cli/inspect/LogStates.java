package dev.reknit.cli.inspect;

import dev.reknit.cli.exit.CannotException;
import dev.reknit.cli.inspect.LogEvent.Change;
import dev.reknit.cli.inspect.LogEvent.Changed;
import dev.reknit.cli.state.State;
import dev.reknit.runtime.durable.format.EncodedRecords;
import dev.reknit.runtime.durable.format.LoggedCheckpoints;
import dev.reknit.runtime.durable.format.LoggedState;
import dev.reknit.runtime.durable.format.ObjectSource;
import dev.reknit.runtime.durable.format.RecoveryRule;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.durable.pack.PackedObject;
import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.compare.StateChanges;
import dev.reknit.runtime.encoding.compare.StateTree;
import dev.reknit.runtime.journal.records.CommitRecord;
import dev.reknit.runtime.journal.records.JournalRecord;
import dev.reknit.runtime.store.StoreException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** Follows the states of the selected objects through a log, to find the changes of each commit. Not thread-safe. */
final class LogStates {
    /** The maximum number of states in memory. The states of further objects are read again when they are needed. */
    private static final int MAX_STATES = 5_000;

    private final StoreInventory inventory;
    private final LongPredicate selected;
    private final Map<Long, Followed> states = new LinkedHashMap<>(16, 0.75f, true);
    private final Map<Long, LoggedState.Parts> unfinished = new HashMap<>();
    private final Map<Long, LoggedState> undecided = new HashMap<>();

    private static final class Followed {
        final StateTree tree;
        long position;

        /** The paths of the objects in this state; null unless the previous commit was shown. */
        @Nullable
        ChangePaths paths;

        Followed(StateTree tree) {
            this.tree = tree;
        }
    }

    LogStates(StoreInventory inventory, LongPredicate selected) {
        this.inventory = inventory;
        this.selected = selected;
    }

    /** Reads a part of a checkpoint that is stored in the journal. */
    void readPart(JournalRecord.CheckpointPart record) {
        long object = record.object();
        if (record.part().isFirst() && selected.test(object)) {
            undecided.remove(object);
            unfinished.put(object, new LoggedState.Parts());
        }
        LoggedState.Parts parts = unfinished.get(object);
        LoggedState whole = parts == null ? null : parts.add(record);
        if (whole == null) {
            return;
        }
        unfinished.remove(object);
        if (!record.part().ofTransaction() && inventory.mark(record.position()) == null) {
            apply(whole, false);
        } else {
            undecided.put(object, whole);
        }
    }

    /** Applies the checkpoint of a transaction, which ends at a position. */
    Changed applyParts(long object, long end, boolean isShown) {
        LoggedState checkpoint = undecided.get(object);
        if (checkpoint == null || checkpoint.position() != end) {
            return unread(object);
        }
        undecided.remove(object);
        return apply(checkpoint, isShown);
    }

    /** Applies a section of a redo record. */
    Changed apply(long position, CommitRecord.Section section, boolean isShown) {
        if (!selected.test(section.object())) {
            return unread(section.object());
        }
        return section.isInline()
                ? apply(LoggedState.of(position, section), isShown)
                : applyParts(section.object(), section.spilledAt(), isShown);
    }

    Changed unread(long object) {
        return new Changed(inventory.identity(object), null, "");
    }

    private Changed apply(LoggedState step, boolean isShown) {
        Identity identity = inventory.identity(step.object());
        try {
            Followed state = stateBefore(step, identity);
            if (state == null) {
                return new Changed(identity, null, "the state before them is not retained");
            }
            List<Change> changes = advance(state, step, isShown);
            state.position = step.position();
            states.put(step.object(), state);
            if (states.size() > MAX_STATES) {
                states.remove(states.keySet().iterator().next());
            }
            return new Changed(identity, changes, "");
        } catch (StateReadException | StoreException | CannotException damaged) {
            states.remove(step.object());
            return new Changed(identity, null, String.valueOf(damaged.getMessage()));
        }
    }

    private @Nullable Followed stateBefore(LoggedState step, Identity identity) {
        Followed state =
                step.base() == 0 && step.isSelfContained() ? new Followed(new StateTree()) : states.get(step.object());
        if (state != null && state.position >= step.base()) {
            return state;
        }
        // Read the pack directly, because the object's current entry is hidden if the object was removed later.
        PackedObject packed = inventory.packs().find(identity);
        boolean isEarlier = packed != null
                && packed.number() == step.object()
                && packed.image() != null
                && packed.floor() < step.position();
        ObjectSource source = inventory.index().source(identity, inventory.packs());
        RecoveryRule.Base base = RecoveryRule.base(
                source.files(), isEarlier ? packed : null, file -> file.position() < step.position(), _ -> true);
        StateTree[] tree = {new StateTree()};
        source.read(base, (type, bytes) -> {
            if (type != EncodedRecords.CLUSTER_CALL) {
                tree[0].record(type, bytes);
            }
        });
        long start = base.position();
        if (start < step.base()) {
            LoggedCheckpoints changes = new LoggedCheckpoints(
                    source.logged(),
                    base,
                    () -> tree[0] = new StateTree(),
                    (type, bytes) -> tree[0].record(type, bytes));
            source.read(start, step.position() - 1, (position, type, data) -> {
                if (position < step.position()) {
                    changes.read(position, type, data);
                }
            });
            start = changes.position();
        }
        return start < step.base() ? null : new Followed(tree[0]);
    }

    private static @Nullable List<Change> advance(Followed state, LoggedState step, boolean isShown) {
        StateTree tree = state.tree;
        Runnable records = () -> step.records().accept(tree::record);
        if (!isShown || step.base() == 0) {
            records.run();
            state.paths = null;
            return isShown
                    ? List.of(new Change(StateChanges.Operation.SET, "", new State(tree, tree.node(step.root()))))
                    : null;
        }
        ChangePaths paths = state.paths == null ? new ChangePaths(tree, step.root()) : state.paths;
        state.paths = paths;
        return paths.describe(StateChanges.of(tree, records));
    }
}
