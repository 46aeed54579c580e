package dev.reknit.cli.inspect;

import dev.reknit.cli.exit.CannotException;
import dev.reknit.cli.inspect.LogEvent.Change;
import dev.reknit.cli.inspect.LogEvent.Changed;
import dev.reknit.cli.state.State;
import dev.reknit.runtime.durable.CheckpointHeader;
import dev.reknit.runtime.durable.Identity;
import dev.reknit.runtime.durable.format.LoggedCheckpoints;
import dev.reknit.runtime.durable.format.ObjectSource;
import dev.reknit.runtime.durable.pack.PackedObject;
import dev.reknit.runtime.encoding.RecordSink;
import dev.reknit.runtime.encoding.StateChanges;
import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.StateTree;
import dev.reknit.runtime.journal.CommitRecord;
import dev.reknit.runtime.journal.LoggedPart;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreException;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** Follows the states of the selected objects through a log, to find the changes of each commit. For one thread. */
final class LogStates {
    /** The states of further objects are read again when they are needed. */
    private static final int MAX_STATES = 5_000;

    private final Store store;
    private final Holdings holdings;
    private final LongPredicate selected;
    private final Map<Long, Followed> states = new LinkedHashMap<>(16, 0.75f, true);
    private final Map<Long, Parts> undecided = new HashMap<>();

    private static final class Followed {
        final StateTree tree;
        long position;

        /** Null unless the previous commit was shown. */
        @Nullable
        ChangePaths paths;

        Followed(StateTree tree) {
            this.tree = tree;
        }
    }

    /** A commit or checkpoint that takes several records of the log. */
    private static final class Parts {
        final List<Integer> types = new ArrayList<>();
        final List<ByteArrayOutputStream> records = new ArrayList<>();
        long end;

        void forEachAfterHeader(RecordSink to) {
            for (int i = 1; i < types.size(); i++) {
                to.record(
                        types.get(i),
                        records.get(i).toByteArray(),
                        records.get(i).size());
            }
        }
    }

    LogStates(Store store, Holdings holdings, LongPredicate selected) {
        this.store = store;
        this.holdings = holdings;
        this.selected = selected;
    }

    /** Takes a part of a checkpoint in the log. */
    void readPart(long position, ByteBuffer data) {
        LoggedPart part = LoggedPart.read(data);
        if (part.isFirst() && selected.test(part.object())) {
            undecided.put(part.object(), new Parts());
        }
        Parts parts = undecided.get(part.object());
        if (parts == null) {
            return;
        }
        if (!part.goesOn()) {
            parts.types.add(part.type());
            parts.records.add(new ByteArrayOutputStream());
        }
        parts.records.get(parts.records.size() - 1).writeBytes(LogReader.bytes(data));
        parts.end = position;
        if (part.isLast() && !part.ofUnit() && holdings.mark(position) == null) {
            Changed unused = applyParts(part.object(), position, false);
        }
    }

    /** Applies the parts that end at a position. */
    Changed applyParts(long object, long end, boolean isShown) {
        Parts parts = undecided.get(object);
        if (parts == null || parts.end != end) {
            return unread(object);
        }
        undecided.remove(object);
        CheckpointHeader header =
                CheckpointHeader.read(ByteBuffer.wrap(parts.records.get(0).toByteArray()));
        return apply(new Step(object, header.root(), header.base(), end, parts::forEachAfterHeader), isShown);
    }

    /** Applies a section of a redo record. */
    Changed apply(long position, CommitRecord.Section section, boolean isShown) {
        if (!selected.test(section.object())) {
            return unread(section.object());
        }
        return section.isInline()
                ? apply(new Step(section.object(), section.root(), section.base(), position, section::forEach), isShown)
                : applyParts(section.object(), section.spilledAt(), isShown);
    }

    Changed unread(long object) {
        return new Changed(holdings.identity(object), null, "");
    }

    private record Step(long object, long root, long base, long position, Consumer<RecordSink> records) {}

    private Changed apply(Step step, boolean isShown) {
        Identity identity = holdings.identity(step.object);
        try {
            Followed state = stateBefore(step, identity);
            if (state == null) {
                return new Changed(identity, null, "the state before them is not retained");
            }
            List<Change> changes = advance(state, step, isShown);
            state.position = step.position;
            states.put(step.object, state);
            if (states.size() > MAX_STATES) {
                states.remove(states.keySet().iterator().next());
            }
            return new Changed(identity, changes, "");
        } catch (StateReadException | StoreException | CannotException damaged) {
            states.remove(step.object);
            return new Changed(identity, null, String.valueOf(damaged.getMessage()));
        }
    }

    private @Nullable Followed stateBefore(Step step, Identity identity) {
        Followed state = step.base == 0 ? new Followed(new StateTree()) : states.get(step.object);
        if (state != null && state.position >= step.base) {
            return state;
        }
        StoredObject object = holdings.object(identity);
        Checkpoint file = object.checkpoints().stream()
                .filter(each -> each.position() < step.position)
                .reduce((older, newer) -> newer)
                .orElse(null);
        StateTree[] tree = {new StateTree()};
        long start = file == null ? 0 : file.position();
        // Not the object's current entry, which a later removal hides.
        PackedObject packed = holdings.packs().find(identity);
        PackedObject.Image image = packed == null || packed.number() != step.object ? null : packed.image();
        if (packed != null && image != null && packed.floor() >= start && packed.floor() < step.position) {
            image.forEach(tree[0]::record);
            start = packed.floor();
        } else if (file != null) {
            tree[0] = object.read(store, file);
        }
        if (start < step.base) {
            ObjectSource source = holdings.index().source(identity, holdings.packs());
            LoggedCheckpoints changes = new LoggedCheckpoints(
                    source.logged(),
                    start,
                    () -> tree[0] = new StateTree(),
                    (type, bytes) -> tree[0].record(type, bytes));
            source.read(start, step.position - 1, (position, type, data) -> {
                if (position < step.position) {
                    changes.read(position, type, data);
                }
            });
            start = changes.position();
        }
        return start < step.base ? null : new Followed(tree[0]);
    }

    private static @Nullable List<Change> advance(Followed state, Step step, boolean isShown) {
        StateTree tree = state.tree;
        Runnable records = () -> step.records.accept((type, bytes, length) -> tree.record(type, bytes));
        if (!isShown || step.base == 0) {
            records.run();
            state.paths = null;
            return isShown
                    ? List.of(new Change(StateChanges.Operation.SET, "", new State(tree, tree.node(step.root))))
                    : null;
        }
        ChangePaths paths = state.paths == null ? new ChangePaths(tree, step.root) : state.paths;
        state.paths = paths;
        return paths.describe(StateChanges.of(tree, records));
    }
}
