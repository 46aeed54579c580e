package dev.reknit.cli;

import dev.reknit.runtime.durable.Identity;
import dev.reknit.runtime.durable.StoredStates.StoredState;
import dev.reknit.runtime.encoding.StateNode;
import dev.reknit.runtime.store.Store;
import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.RunReader;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The workflow runs of an unshared store, read from its durable objects without locking it. */
final class SavedRuns implements RunReader {
    private static final String SHARDS = "reknit.runs";

    private final NavigableMap<Id, History> runs =
            new TreeMap<>(Comparator.comparing(Id::name).thenComparing(Id::key));
    private boolean paused;

    private record Id(String name, String key) {}

    SavedRuns(Store store, Holdings holdings) {
        List<Identity> shards = holdings.from(new Identity(SHARDS, null))
                .takeWhile(each -> each.name().equals(SHARDS))
                .map(StoredObject::identity)
                .toList();
        ObjectState.reader(store, PointInTime.NEWEST).read(shards, each -> add(each, holdings));
        String damage = holdings.damage();
        if (damage != null) {
            throw new CannotException(damage);
        }
    }

    private void add(StoredState stored, Holdings holdings) {
        if (!stored.isRetained() || stored.pendingCommands() > 0) {
            throw new CannotException(ObjectState.absence(stored, PointInTime.NEWEST));
        }
        if (stored.tree() == null) {
            return;
        }
        State state = ObjectState.of(stored, holdings).state();
        Fields shard = new Fields(state, state.root());
        paused |= Boolean.parseBoolean(shard.text("paused"));
        Map<StateNode, StateNode> histories = shard.map("records");
        for (StateNode each : shard.map("runs").values()) {
            Fields row = new Fields(state, each);
            Run run = run(row);
            StateNode records = state.resolved(Objects.requireNonNull(histories.get(row.get("id"))));
            List<Entry> entries = ((StateNode.Elements) records)
                    .elements().stream()
                            .map(record -> entry(new Fields(state, record)))
                            .toList();
            runs.put(new Id(run.name(), run.key()), new History(run, entries));
        }
    }

    private static Run run(Fields row) {
        return new Run(
                row.text("name"),
                row.text("key"),
                (int) row.number("version"),
                RunState.valueOf(row.text("state")),
                row.number("created"),
                row.number("due"),
                Boolean.parseBoolean(row.text("cancelled")),
                row.text("reason"));
    }

    private static Entry entry(Fields row) {
        return new Entry(
                (int) row.number("position"),
                row.text("kind"),
                row.text("name"),
                row.number("time"),
                (int) row.number("attempt"),
                row.text("error"));
    }

    @Override
    public List<Run> list(
            @Nullable String name, @Nullable RunState state, String afterName, String afterKey, int limit) {
        return runs.tailMap(new Id(afterName, afterKey), false).values().stream()
                .map(History::run)
                .filter(each -> (name == null || each.name().equals(name)) && (state == null || each.state() == state))
                .limit(limit)
                .toList();
    }

    @Override
    public @Nullable History find(String name, String key) {
        return runs.get(new Id(name, key));
    }

    @Override
    public boolean isPaused() {
        return paused;
    }

    private record Fields(State state, StateNode object) {
        StateNode get(String name) {
            return state.resolved(Objects.requireNonNull(
                    ((StateNode.Fields) state.resolved(object)).fields().get(name), name));
        }

        String text(String name) {
            return String.valueOf(((StateNode.Value) get(name)).value());
        }

        long number(String name) {
            return Long.parseLong(text(name));
        }

        Map<StateNode, StateNode> map(String name) {
            return ((StateNode.Entries) get(name)).entries();
        }
    }
}
