package dev.reknit.cli.inspect;

import dev.reknit.cli.state.State;
import dev.reknit.runtime.durable.pack.PackedObject;
import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.compare.StateNode;
import dev.reknit.runtime.encoding.compare.StateTree;
import dev.reknit.runtime.encoding.read.CallShape;
import dev.reknit.runtime.encoding.stored.RecordSink;
import dev.reknit.runtime.journal.StoredArguments;
import dev.reknit.runtime.journal.commands.Identities;
import dev.reknit.runtime.journal.records.CommitRecord;
import dev.reknit.runtime.journal.records.Declaration;
import dev.reknit.runtime.journal.records.Declaration.DeclaredMethod;
import dev.reknit.runtime.journal.records.JournalRecord;
import dev.reknit.runtime.journal.records.TransactionRecord;
import dev.reknit.runtime.store.RecordReader;
import java.lang.constant.MethodTypeDesc;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Turns the journal of a store ({@code docs/reference/format.md}) into events, from its beginning. Needs no application
 * classes. Not thread-safe.
 */
public final class LogReader implements RecordReader {
    private final StoreInventory inventory;
    private final LogSelection selection;
    private final Consumer<LogEvent> events;
    private final Map<Long, Declared> declared = new HashMap<>();
    private final Map<List<DeclaredMethod>, List<DeclaredMethod>> sharedMethods = new HashMap<>();
    private final LogStates states;
    private boolean running;

    /** The methods in the last declaration of an object, and the known classes of its arguments. */
    private static final class Declared {
        List<DeclaredMethod> methods = List.of();
        final List<byte[]> undecoded = new ArrayList<>(1);
        private @Nullable StateTree classes;

        /** Returns the known classes. They are decoded on demand, since most objects log no commands. */
        StateTree classes() {
            StateTree tree = classes == null ? new StateTree() : classes;
            classes = tree;
            for (byte[] each : undecoded) {
                try {
                    tree.record(RecordSink.CLASSES, each);
                } catch (StateReadException pruned) {
                    // The record continues a declaration that was pruned. Each call whose arguments need the
                    // declaration reports the problem.
                }
            }
            undecoded.clear();
            return tree;
        }
    }

    public LogReader(StoreInventory inventory, LogSelection selection, Consumer<LogEvent> events) {
        this.inventory = inventory;
        this.selection = selection;
        this.events = events;
        this.states = new LogStates(inventory, selection::isOfThem);
    }

    @Override
    public void read(long position, int type, ByteBuffer data) {
        JournalRecord record = JournalRecord.read(position, type, data);
        boolean isShown = selection.has(record);
        switch (record) {
            case JournalRecord.Declared declaration -> declared(declaration);
            case JournalRecord.Run run -> run(run, isShown);
            case JournalRecord.CheckpointPart part -> states.readPart(part);
            case JournalRecord.Commit redo -> commit(position, redo.commit(), isShown);
            case JournalRecord.Transaction outcome -> transaction(position, outcome.transaction(), isShown);
            case JournalRecord _ when !isShown -> {}
            case JournalRecord.Call call -> events.accept(call(call));
            case JournalRecord.Abort abort ->
                events.accept(new LogEvent.Abort(position, inventory.named(abort.object()), abort.target()));
            case JournalRecord.Directory _,
                    JournalRecord.NewestPack _,
                    JournalRecord.Erasure _,
                    JournalRecord.Other _ ->
                selection.removed(record).forEach(each -> events.accept(new LogEvent.Removal(position, each)));
        }
    }

    private void declared(JournalRecord.Declared record) {
        long number = record.object();
        if (selection.isOfThem(number)) {
            Declaration declaration = record.declaration();
            Declared now = declared.compute(
                    number, (_, before) -> declaration.isAnew() || before == null ? new Declared() : before);
            now.methods = sharedMethods.computeIfAbsent(declaration.methods(), same -> same);
            now.undecoded.add(record.classes());
        }
    }

    /**
     * Discards the declarations of an object after its records in a pack have been read, unless the log has further
     * records of the object.
     */
    public void forgetUnlessLogged(PackedObject object) {
        if (inventory.named(object.number()) == null) {
            declared.remove(object.number());
        }
    }

    private void commit(long position, CommitRecord commit, boolean isShown) {
        List<LogEvent.Changed> objects = new ArrayList<>();
        commit.sections().forEach(each -> objects.add(states.apply(position, each, isShown)));
        if (isShown) {
            StoredArguments stored = StoredArguments.of(commit);
            events.accept(new LogEvent.Commit(
                    position,
                    Instant.ofEpochMilli(commit.millis()),
                    commit.isOfCall() ? commit.method() : null,
                    stored == null ? null : arguments(stored),
                    objects));
        }
    }

    private static State arguments(StoredArguments stored) {
        StateTree classes = new StateTree();
        classes.record(RecordSink.CLASSES, bytes(stored.classes()));
        return arguments(classes, stored.method(), bytes(stored.values()), Map.of());
    }

    private void transaction(long position, TransactionRecord transaction, boolean isShown) {
        List<LogEvent.Changed> objects = new ArrayList<>();
        for (TransactionRecord.Part each : transaction.parts()) {
            objects.add(
                    transaction.kind().isKept()
                            ? states.applyParts(each.object(), each.position(), isShown)
                            : states.unread(each.object()));
        }
        if (isShown) {
            events.accept(new LogEvent.Transaction(position, transaction, objects));
        }
    }

    private void run(JournalRecord.Run run, boolean isShown) {
        boolean afterFailure = run.isStart() && running;
        running = run.isStart();
        if (isShown) {
            events.accept(
                    new LogEvent.Run(run.position(), run.isStart(), run.failures(), run.runMillis(), afterFailure));
        }
    }

    private LogEvent call(JournalRecord.Call call) {
        long number = call.object();
        int index = call.method();
        ByteBuffer data = call.arguments();
        Map<Integer, Long> ofState = call.hasReturned() ? Identities.read(data) : Map.of();
        Declared by = declared.get(number);
        DeclaredMethod method = by == null || index >= by.methods.size() ? null : by.methods.get(index);
        State arguments = null;
        String unreadable = "";
        if (method == null || by == null) {
            unreadable = "its declaration is in a pruned part of the journal";
        } else {
            try {
                arguments = arguments(by.classes(), method, bytes(data), ofState);
            } catch (StateReadException e) {
                unreadable = String.valueOf(e.getMessage());
            }
        }
        return new LogEvent.Call(
                call.position(),
                inventory.named(number),
                Instant.ofEpochMilli(call.millis()),
                method == null ? null : method.name(),
                method == null ? 0 : method.version(),
                arguments,
                unreadable,
                inventory.mark(call.position()));
    }

    private static State arguments(StateTree classes, DeclaredMethod method, byte[] bytes, Map<Integer, Long> ofState) {
        List<String> types = MethodTypeDesc.ofDescriptor(method.descriptor()).parameterList().stream()
                .map(each -> each.descriptorString())
                .toList();
        CallShape shape = CallShape.of(method.name(), method.parameters(), types);
        return new State(classes, new StateNode.Fields(0, "", classes.arguments(bytes, shape, ofState)));
    }

    static byte[] bytes(ByteBuffer data) {
        byte[] bytes = new byte[data.remaining()];
        data.get(bytes);
        return bytes;
    }
}
