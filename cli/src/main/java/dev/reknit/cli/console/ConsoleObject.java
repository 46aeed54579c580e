package dev.reknit.cli.console;

import dev.reknit.cli.exit.CannotException;
import dev.reknit.cli.inspect.Checkpoint;
import dev.reknit.cli.inspect.LogEvent;
import dev.reknit.cli.inspect.LogReader;
import dev.reknit.cli.inspect.LogSelection;
import dev.reknit.cli.inspect.ObjectState;
import dev.reknit.cli.inspect.PointInTime;
import dev.reknit.cli.inspect.StoreInventory;
import dev.reknit.cli.inspect.StoredObject;
import dev.reknit.cli.state.State;
import dev.reknit.cli.state.StateLine;
import dev.reknit.console.Query;
import dev.reknit.console.Secrets;
import dev.reknit.runtime.durable.StoredStates;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.journal.records.JournalRecord;
import dev.reknit.runtime.journal.records.TransactionRecord;
import dev.reknit.runtime.store.RecordReader;
import dev.reknit.runtime.store.Store;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The history and the states of one stored object. A request selects a state by {@code checkpoint}, or by {@code at}
 * with a time or position. Not thread-safe.
 */
final class ConsoleObject {
    private static final int PAGE = 50;

    private final Store store;
    private final StoreInventory inventory;
    private final StoredObject object;
    private final boolean showsArguments;

    /** The cached state that is being explored, keyed by the request parameters that select it. */
    private final Map<List<String>, ObjectState> cached = new HashMap<>();

    ConsoleObject(Store store, StoreInventory inventory, StoredObject object, boolean showsArguments) {
        this.showsArguments = showsArguments;
        this.store = store;
        this.inventory = inventory;
        this.object = object;
    }

    Identity identity() {
        return object.identity();
    }

    /** Returns the checkpoints, and a page of the journal that ends at {@code until}, newest first. */
    ConsoleJson history(Query query) {
        PointInTime until = moment(query.text("until"));
        Deque<Long> positions = lastPositions(until, PAGE + 1);
        Long older = positions.size() > PAGE ? positions.remove() : null;
        Deque<ConsoleJson> entries = new ArrayDeque<>();
        if (!positions.isEmpty()) {
            LogSelection page = selection(PointInTime.of(older == null ? positions.getFirst() : older + 1), until);
            readJournal(new LogReader(
                    inventory,
                    page,
                    event -> describe(event)
                            .ifPresent(entry -> entries.addFirst(entry.with("position", event.position())))));
        }
        return new ConsoleJson()
                .verbatim("entries", entries)
                .with("older", older)
                .with(
                        "checkpoints",
                        object.checkpoints().stream().map(Checkpoint::asMap).toList());
    }

    private void readJournal(RecordReader reader) {
        if (object.packed() != null) {
            inventory.readCarried(object.packed(), reader);
        }
        if (object.packed() == null
                || object.logged() != null
                || object.packed().last() >= store.first()) {
            store.read(store.first(), reader);
        }
    }

    private LogSelection selection(@Nullable PointInTime from, PointInTime to) {
        return new LogSelection(inventory, identity()::equals, from, to);
    }

    private Deque<Long> lastPositions(PointInTime until, int count) {
        LogSelection selection = selection(null, until);
        Deque<Long> positions = new ArrayDeque<>();
        readJournal((position, type, data) -> {
            JournalRecord record = JournalRecord.read(position, type, data);
            if (!(record instanceof JournalRecord.Run) && selection.has(record)) {
                positions.add(position);
                if (positions.size() > count) {
                    positions.remove();
                }
            }
        });
        return positions;
    }

    private Optional<ConsoleJson> describe(LogEvent event) {
        ConsoleJson entry = null;
        if (event instanceof LogEvent.Commit commit) {
            entry = call(commit.time(), Objects.toString(commit.method(), "(no journaled call)"), commit.arguments());
        } else if (event instanceof LogEvent.Call call) {
            entry = call(call.time(), Objects.toString(call.method(), "(a call)"), call.arguments())
                    .with("remark", call.mark() == null ? "command" : "rolled back");
        } else if (event instanceof LogEvent.Transaction atomic) {
            TransactionRecord transaction = atomic.transaction();
            entry = call(Instant.ofEpochMilli(transaction.millis()), transaction.method(), null)
                    .with(
                            "remark",
                            switch (transaction.kind()) {
                                case DECIDED, FINISHED -> "atomic";
                                case PREPARED -> "prepared";
                                case DROPPED -> "rolled back";
                            });
        } else if (event instanceof LogEvent.Removal) {
            entry = new ConsoleJson().with("text", "(removed)");
        } else if (event instanceof LogEvent.Run run && run.afterFailure()) {
            entry = new ConsoleJson().with("text", "(restart after a crash)");
        }
        return Optional.ofNullable(entry);
    }

    /**
     * Describes a call. Any argument may be a secret, so the values appear only on request, and only if the names of
     * the parameters are known, by which the obvious secrets are masked. A method such as {@code setPassword}
     * shows none.
     */
    private ConsoleJson call(Instant time, String method, @Nullable State arguments) {
        String shown = "";
        if (arguments != null) {
            Map<String, ?> parts = arguments.parts(arguments.root());
            boolean namesSecret = Secrets.isSecret(method.substring(method.lastIndexOf('.') + 1));
            shown = parts.isEmpty() || (showsArguments && !namesSecret && !parts.containsKey(".arg0"))
                    ? StateLine.of(ConsoleTree.masked(arguments, arguments.root()))
                    : "(" + (showsArguments && namesSecret ? Secrets.MASK : "…") + ")";
        }
        return new ConsoleJson().with("time", time).verbatim("text", method + shown);
    }

    /** Returns the children of the node at {@code path}, provided that the state is still at {@code position}. */
    ConsoleJson state(Query query) {
        ObjectState state = selected(query);
        if (query.number("position", state.position()) != state.position()) {
            throw new CannotException("The object has changed meanwhile. Press Refresh.");
        }
        StringWriter doubts = new StringWriter();
        inventory.reportDoubts(List.of(object), new PrintWriter(doubts));
        return ConsoleTree.children(state.state(), query.text("path"), query.number("offset", 0))
                .with("position", state.position())
                .with("remark", doubts + (state.pendingCommands() == 0 ? "" : state.pending()));
    }

    private ObjectState selected(Query query) {
        List<String> key = List.of(query.text("checkpoint"), query.text("at"));
        cached.keySet().retainAll(Set.of(key));
        return cached.computeIfAbsent(
                key,
                _ -> query.text("checkpoint").isEmpty()
                        ? at(moment(query.text("at")))
                        : ObjectState.of(store, object, object.checkpoint(query.number("checkpoint", 0))));
    }

    /**
     * Returns the changes between {@code since} and the selected state. By default, returns the changes of the last
     * step before the selected state.
     */
    ConsoleJson difference(Query query) {
        ObjectState later = selected(query);
        if (!query.text("since").isEmpty()) {
            ObjectState earlier = at(moment(query.text("since")));
            return ConsoleDifference.of(earlier.state(), later.state())
                    .with("title", "Changes since position " + earlier.position());
        } else if (later.pendingCommands() > 0) {
            return remark("The journal has commands here, whose changes only the application can compute.");
        }
        Long commit = query.text("checkpoint").isEmpty()
                ? lastPositions(moment(query.text("at")), 1).peek()
                : null;
        return commit == null ? sincePreviousCheckpoint(later) : ofCommit(commit, later);
    }

    private ConsoleJson sincePreviousCheckpoint(ObjectState later) {
        int index = later.checkpoint() == null ? 0 : object.checkpoints().indexOf(later.checkpoint());
        if (index < 1) {
            return remark("No earlier state is retained.");
        }
        Checkpoint previous = object.checkpoints().get(index - 1);
        return ConsoleDifference.of(ObjectState.of(store, object, previous).state(), later.state())
                .with("title", "Changes since checkpoint " + previous.number());
    }

    private ConsoleJson ofCommit(long position, ObjectState later) {
        List<StoredStates.StoredState> read = new ArrayList<>();
        new StoredStates(store, Instant.MAX, position - 1, identity()).read(List.of(identity()), read::add);
        StoredStates.StoredState before = read.get(0);
        if (!before.isRetained() || before.pendingCommands() > 0) {
            return sincePreviousCheckpoint(later);
        }
        State earlier =
                before.tree() == null ? null : ObjectState.of(before, inventory).state();
        return ConsoleDifference.of(earlier, later.state()).with("title", "Changes of commit " + position);
    }

    private static ConsoleJson remark(String text) {
        return new ConsoleJson().with("changes", List.of()).with("remark", text);
    }

    private ObjectState at(PointInTime moment) {
        return ObjectState.at(store, inventory, object, moment);
    }

    private static PointInTime moment(String text) {
        return text.isEmpty() ? PointInTime.NEWEST : new PointInTime.Converter().convert(text);
    }
}
