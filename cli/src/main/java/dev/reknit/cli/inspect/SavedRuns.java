package dev.reknit.cli.inspect;

import dev.reknit.cli.exit.CannotException;
import dev.reknit.cli.location.StoreLocation;
import dev.reknit.cli.state.State;
import dev.reknit.runtime.durable.StoredStates;
import dev.reknit.runtime.durable.StoredStates.StoredState;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.encoding.compare.StateNode;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.SharedFiles;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreLayout;
import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.ArchiveReader;
import dev.reknit.workflow.internal.ArchivedRun;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.history.UnreadMessages;
import dev.reknit.workflow.internal.operator.Operations;
import dev.reknit.workflow.internal.operator.RecordedValues;
import dev.reknit.workflow.internal.operator.RunViews;
import dev.reknit.workflow.internal.store.RunReader;
import dev.reknit.workflow.internal.store.RunStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The workflow runs of an unshared store, read from its durable objects without locking it. Loads the shards at once,
 * and archived runs on demand, so the store must stay open.
 */
public final class SavedRuns implements RunReader {
    /** The name of the shards, which also begins that of the other objects that hold runs. */
    public static final String SHARDS = "reknit.runs";

    private final NavigableMap<Id, Report> runs =
            new TreeMap<>(Comparator.comparing(Id::name).thenComparing(Id::key));
    private final Map<Id, List<RunStore.Message>> unread = new HashMap<>();
    private final Map<Id, List<Recorded>> values = new HashMap<>();

    /** Selects the names and keys whose values are retained. */
    private final BiPredicate<String, String> keepsValues;

    private final List<RunStore.Count> archivedCounts = new ArrayList<>();
    private final SavedArchive archive;
    private final String holder;
    private final RunStore.@Nullable Sink sink;
    private boolean paused;

    private record Id(String name, String key) {}

    public SavedRuns(Store store, StoreInventory inventory, StoreLocation place) {
        this(store, inventory, place, null, (name, key) -> false);
    }

    /** Reads the runs, and also the {@link #values} of some names and keys. */
    public static SavedRuns withValues(
            Store store, StoreInventory inventory, StoreLocation place, BiPredicate<String, String> of) {
        return new SavedRuns(store, inventory, place, null, of);
    }

    /** Passes all runs and messages of a store, with their payloads, to a sink, and finishes the sink. */
    public static void copy(Store store, StoreInventory inventory, StoreLocation place, RunStore.Sink to) {
        SavedRuns saved = new SavedRuns(store, inventory, place, to, (name, key) -> false);
        saved.archive.all().forEach(each -> {
            each.messages().forEach(to::add);
            to.add(each.run(), each.history());
        });
        to.finish(saved.isPaused());
    }

    private SavedRuns(
            Store store,
            StoreInventory inventory,
            StoreLocation place,
            RunStore.@Nullable Sink sink,
            BiPredicate<String, String> keepsValues) {
        this.keepsValues = keepsValues;
        this.sink = sink;
        holder = holder(place.pathIfAny());
        List<Identity> shards = inventory
                .from(new Identity(SHARDS, null))
                .takeWhile(each -> each.name().equals(SHARDS))
                .map(StoredObject::identity)
                .toList();
        StoredStates states = ObjectState.reader(store, PointInTime.NEWEST);
        archive = new SavedArchive(inventory, states);
        states.read(shards, each -> add(each, inventory));
        String damage = inventory.damage();
        if (damage != null) {
            throw new CannotException(damage);
        }
        paused |= isRestored(store)
                && runs.values().stream()
                        .anyMatch(each -> !each.summary().run().state().hasEnded());
    }

    /**
     * Returns whether the store is a copy or was restored from a backup, in which case its unfinished runs will be
     * paused when the application next starts.
     */
    private static boolean isRestored(Store store) {
        try {
            Folder files = store.files();
            return files != null && !files.list().contains(StoreLayout.WORKFLOWS);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the process that has the store open; empty if there certainly is none. */
    private static String holder(@Nullable Path folder) {
        return folder == null ? "the process that holds the store, if any" : SharedFiles.holder(folder);
    }

    private void add(StoredState stored, StoreInventory inventory) {
        if (!stored.isRetained() || stored.pendingCommands() > 0) {
            throw new CannotException(ObjectState.absence(stored, PointInTime.NEWEST));
        }
        if (stored.tree() == null) {
            return;
        }
        State state = ObjectState.of(stored, inventory).state();
        Fields shard = new Fields(state, state.root());
        paused |= Boolean.parseBoolean(shard.text("paused")) || shard.hasElements("restored");
        if (shard.has("archived")) {
            shard.map("archived")
                    .forEach((label, count) -> archivedCounts.add(
                            ArchiveReader.count(shard.text(label), Long.parseLong(shard.text(count)))));
        }
        Map<StateNode, StateNode> histories = shard.map("records");
        Map<StateNode, StateNode> owners = shard.map("owners");
        Map<Id, List<RunStore.Message>> messages = messages(shard);
        messages.forEach((id, sent) -> unread.put(id, UnreadMessages.among(sent, List.of())));
        if (sink != null) {
            messages.values().forEach(each -> each.forEach(sink::add));
        }
        for (StateNode each : shard.map("runs").values()) {
            Fields row = new Fields(state, each);
            StoredRun run = run(row);
            StateNode history = state.resolved(Objects.requireNonNull(histories.get(row.get("id"))));
            List<StoredRecord> records = ((StateNode.Elements) history)
                    .elements().stream()
                            .map(record -> record(new Fields(state, record)))
                            .toList();
            if (sink != null) {
                sink.add(run, records);
            }
            StoredRecord last = records.isEmpty() ? null : records.getLast();
            String owner = owners.containsKey(row.get("id")) ? holder : "";
            Id id = new Id(run.name(), run.key());
            runs.put(id, Operations.describe(new RunStore.Row(run, last, owner, null), records));
            unread.computeIfPresent(id, (_, all) -> UnreadMessages.among(all, records));
            if (keepsValues.test(id.name, id.key)) {
                values.put(id, RecordedValues.in(records));
            }
        }
    }

    /** Returns the messages of a shard. */
    private Map<Id, List<RunStore.Message>> messages(Fields shard) {
        Map<Id, List<RunStore.Message>> messages = new HashMap<>();
        for (StateNode ofKey : shard.has("letters") ? shard.map("letters").values() : List.<StateNode>of()) {
            for (StateNode each :
                    ((StateNode.Entries) shard.state.resolved(ofKey)).entries().values()) {
                Fields row = new Fields(shard.state, each);
                Id id = new Id(row.text("name"), row.text("key"));
                boolean needsPayload =
                        sink != null || keepsValues.test(id.name.replace(RunStore.Message.QUEUED, ""), id.key);
                messages.computeIfAbsent(id, _ -> new ArrayList<>())
                        .add(new RunStore.Message(
                                UUID.fromString(row.text("id")),
                                id.name,
                                id.key,
                                row.text("topic"),
                                row.number("sent"),
                                row.number("expires"),
                                needsPayload
                                        ? row.text("payload").getBytes(StandardCharsets.ISO_8859_1)
                                        : new byte[0]));
            }
        }
        return messages;
    }

    private static StoredRun run(Fields row) {
        return new StoredRun(
                row.text("name"),
                row.text("key"),
                UUID.fromString(row.text("id")),
                (int) row.number("version"),
                RunState.valueOf(row.text("state")),
                row.number("created"),
                row.number("due"),
                row.number("keep"),
                row.number("epoch"),
                (int) row.number("claims"),
                Boolean.parseBoolean(row.text("cancelled")),
                row.text("reason"),
                row.has("tenant") ? row.text("tenant") : "");
    }

    private static StoredRecord record(Fields row) {
        return new StoredRecord(
                (int) row.number("index"),
                (int) row.number("position"),
                StoredRecord.Kind.valueOf(row.text("kind")),
                row.text("name"),
                row.number("time"),
                (int) row.number("attempt"),
                row.text("error"),
                row.text("payload").getBytes(StandardCharsets.ISO_8859_1));
    }

    @Override
    public List<Run> list(
            @Nullable String name, @Nullable RunState state, String afterName, String afterKey, int limit) {
        return search(RunViews.queryAfter(name, state, afterName, afterKey), limit).stream()
                .map(Summary::run)
                .toList();
    }

    @Override
    public List<RunStore.Count> counts() {
        return RunViews.sum(Stream.concat(
                runs.values().stream().map(each -> RunViews.count(each.summary().run())), archivedCounts.stream()));
    }

    @Override
    public @Nullable History find(String name, String key) {
        Report report = report(name, key);
        return report == null
                ? null
                : new History(
                        report.summary().run(),
                        report.records().stream().map(Detail::entry).toList());
    }

    @Override
    public List<Summary> search(Query query, int limit) {
        Run after = query.newestFirst() ? null : query.after();
        Stream<Summary> found = (after == null ? runs : runs.tailMap(new Id(after.name(), after.key()), false))
                .values().stream().map(Report::summary).filter(query::matches);
        Stream<Summary> archived = archive.search(query, limit).stream().map(RunViews::summary);
        return Stream.concat(query.newestFirst() ? found : found.limit(limit), archived)
                .sorted(Comparator.comparing(Summary::run, query.order()))
                .limit(limit)
                .toList();
    }

    @Override
    public @Nullable Report report(String name, String key) {
        return archived(name, key)
                .map(each -> Operations.describe(each.row(), each.history()))
                .orElse(runs.get(new Id(name, key)));
    }

    private Optional<ArchivedRun> archived(String name, String key) {
        return Optional.ofNullable(runs.containsKey(new Id(name, key)) ? null : archive.find(name, key));
    }

    @Override
    public List<Unread> unread(String name, String key) {
        return Operations.unread(unreadMessages(name, key).toList(), List.of());
    }

    private Stream<RunStore.Message> unreadMessages(String name, String key) {
        return Stream.concat(
                archived(name, key).stream().flatMap(each -> each.unread().stream()),
                Stream.of(name, name + RunStore.Message.QUEUED)
                        .flatMap(each -> unread.getOrDefault(new Id(each, key), List.of()).stream()));
    }

    @Override
    public List<RunStore.Address> recipients() {
        return RecordedValues.recipients(Stream.concat(
                unread.keySet().stream().map(each -> new RunStore.Address(each.name, each.key)), archive.recipients()));
    }

    @Override
    public List<Pending> pending(String name, String key, boolean withPayloads) {
        return RecordedValues.of(unreadMessages(name, key));
    }

    @Override
    public List<Recorded> values(String name, String key) {
        return archived(name, key)
                .map(each -> RecordedValues.in(each.history()))
                .orElse(values.getOrDefault(new Id(name, key), List.of()));
    }

    @Override
    public boolean isPaused() {
        return paused;
    }

    record Fields(State state, StateNode object) {
        StateNode get(String name) {
            return state.resolved(Objects.requireNonNull(
                    ((StateNode.Fields) state.resolved(object)).fields().get(name), name));
        }

        String text(String name) {
            return text(get(name));
        }

        String text(StateNode node) {
            return String.valueOf(((StateNode.Value) state.resolved(node)).value());
        }

        long number(String name) {
            return Long.parseLong(text(name));
        }

        /** Returns whether a field exists. An earlier release may have saved the object without the field. */
        boolean has(String name) {
            return ((StateNode.Fields) state.resolved(object)).fields().containsKey(name);
        }

        boolean hasElements(String name) {
            return has(name) && !((StateNode.Elements) get(name)).elements().isEmpty();
        }

        Map<StateNode, StateNode> map(String name) {
            return ((StateNode.Entries) get(name)).entries();
        }
    }
}
