package dev.reknit.cli.command;

import dev.reknit.cli.console.ConsoleTree;
import dev.reknit.cli.inspect.Checkpoint;
import dev.reknit.cli.state.State;
import dev.reknit.cli.state.StateJson;
import dev.reknit.cli.state.StateText;
import dev.reknit.cli.text.Table;
import dev.reknit.cli.text.Texts;
import dev.reknit.console.Secrets;
import dev.reknit.runtime.encoding.compare.StateNode;
import dev.reknit.runtime.encoding.compare.StateTree;
import dev.reknit.runtime.view.Json;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.store.RunReader;
import dev.reknit.workflow.internal.store.RunReader.Pending;
import dev.reknit.workflow.internal.store.RunReader.Recorded;
import dev.reknit.workflow.internal.store.RunStore;
import dev.reknit.workflow.internal.store.RunStore.Address;
import dev.reknit.workflow.internal.values.Values;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Prints unread messages, and the values of runs, for {@code reknit runs}. */
final class RunValues {
    private static final int MAX_DEPTH = 100;
    private static final String DIRECTION_CONTROLS = "[\\u202a-\\u202e\\u2066-\\u2069]";

    private RunValues() {}

    /** Lists the unread messages of some keys. */
    static void printMessages(RunReader runs, List<Address> keys, boolean withValues, boolean json, PrintWriter out) {
        Table table = new Table("WORKFLOW", "KEY", "MESSAGE", "SENT", "BY", "ID");
        boolean found = false;
        for (Address to : keys) {
            for (Pending each : runs.pending(to.name(), to.key(), withValues)) {
                found = true;
                if (json) {
                    out.println(Json.of(fields(to, each, withValues)));
                    continue;
                }
                table.add(
                        Texts.plain(to.name()),
                        Texts.plain(to.key()),
                        Texts.plain(each.name()),
                        Checkpoint.text(Instant.ofEpochMilli(each.sent())),
                        each.queued() ? "sendOrStart" : "send",
                        each.id());
                if (withValues) {
                    table.print(out);
                    print("Payload", each.name(), read(each.value()), out);
                }
            }
        }
        if (!json && found) {
            table.print(out);
        } else if (!json) {
            out.println("No unread messages found.");
        }
    }

    /** Prints the values in the records of a run, and then those of its unread messages. */
    static void printAll(String workflow, List<Recorded> values, List<Pending> unread, PrintWriter out) {
        out.println();
        // The record of a child's result does not name that child, so the names of all children count.
        String children = values.stream()
                .map(each -> each.entry().name())
                .filter(each -> each.startsWith(RunStore.CHILD_START))
                .distinct()
                .collect(Collectors.joining(","));
        for (Recorded each : values) {
            String name =
                    each.entry().kind().equals("END") ? workflow : each.entry().name();
            print(title(each.entry()), name.equals(StoredRun.RECEIVING) ? children : name, read(each), out);
        }
        unread.forEach(
                each -> print("Unread message " + each.name() + " " + each.id(), each.name(), read(each.value()), out));
    }

    private static String title(RunReader.Entry entry) {
        return switch (entry.kind()) {
            case "START" -> "Arguments";
            case "PATCH" -> "Arguments of the continuation";
            case "END" -> "Result";
            default ->
                "Step " + entry.position() + ", "
                        + (entry.name().equals(StoredRun.RECEIVING) ? "result of a child" : entry.name());
        };
    }

    /** The name of a workflow, step or message counts like that of a field, as in {@code fetchToken}. */
    private static void print(String title, String name, State value, PrintWriter out) {
        out.print(Texts.plain(title) + ": ");
        if (Secrets.isSecret(name)) {
            out.println(Secrets.MASK);
            return;
        }
        PrintWriter escaping = new PrintWriter(out) {
            @Override
            public void println(String line) {
                super.println(Texts.plain(line).replaceAll(DIRECTION_CONTROLS, "\ufffd"));
            }
        };
        new StateText(ConsoleTree.masked(value, value.root()), escaping, MAX_DEPTH).print();
        escaping.flush();
    }

    static Map<String, @Nullable Object> fields(Address to, Pending message, boolean withValue) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("workflow", to.name());
        fields.put("key", to.key());
        fields.putAll(Json.components(message));
        fields.remove("value");
        if (withValue) {
            fields.put("value", StateJson.of(read(message.value())));
        }
        return fields;
    }

    static Map<String, @Nullable Object> fields(Recorded record) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>(Json.components(record.entry()));
        fields.put("value", StateJson.of(read(record)));
        return fields;
    }

    private static State read(Recorded record) {
        State all = read(record.value());
        if (!List.of("START", "PATCH").contains(record.entry().kind())) {
            return all;
        }
        StateNode arguments =
                all.resolved(((StateNode.Elements) all.root()).elements().get(1));
        return new State(number -> all.resolved(new StateNode.Reference(number)), arguments);
    }

    private static State read(byte[] value) {
        StateTree tree = new StateTree();
        StateNode root = Values.inspect(value, tree);
        return new State(tree, root instanceof StateNode.Reference reference ? tree.node(reference.number()) : root);
    }
}
