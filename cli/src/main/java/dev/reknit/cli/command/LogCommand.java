package dev.reknit.cli.command;

import dev.reknit.cli.exit.ExitCode;
import dev.reknit.cli.inspect.LogReader;
import dev.reknit.cli.inspect.LogSelection;
import dev.reknit.cli.inspect.PointInTime;
import dev.reknit.cli.inspect.StoreInventory;
import dev.reknit.cli.render.LogJson;
import dev.reknit.cli.render.LogText;
import dev.reknit.runtime.durable.pack.PackedObject;
import dev.reknit.runtime.store.RecordReader;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreView;
import dev.reknit.runtime.view.Json;
import java.io.PrintWriter;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code reknit log FOLDER [NAME [KEY]]}. */
@Command(
        name = "log",
        mixinStandardHelpOptions = true,
        description = {
            "Shows each call in the journal of a store with its time, method, changes and stored"
                    + " arguments, and when the application started and stopped.",
            "Exits with 1 if the journal is damaged, after showing the entries before the damage."
                    + " Changes nothing; the store may be in use."
        })
public final class LogCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private ObjectArguments object = new ObjectArguments();

    @Option(
            names = "--from",
            paramLabel = "TIME|POSITION",
            converter = PointInTime.Converter.class,
            description = "Starts at a time such as 2026-11-21T21:00:00Z, 2026-11-21 21:00 or 2026-11-21, or"
                    + " at a position.")
    private @Nullable PointInTime from;

    @Option(
            names = "--to",
            paramLabel = "TIME|POSITION",
            converter = PointInTime.Converter.class,
            description = "Stops at this time or position.")
    private PointInTime to = PointInTime.NEWEST;

    @Option(names = "--last", paramLabel = "N", description = "Shows only the last N matching entries.")
    private int last = Integer.MAX_VALUE;

    @Option(names = "--json", description = "Prints one JSON object per line, with all changes and whole values.")
    private boolean json;

    @Override
    public Integer call() {
        if (last < 1) {
            throw new ParameterException(
                    spec.commandLine(), "Invalid value " + last + " for --last; allowed: 1 or more");
        }
        try (StoreView store = object.view()) {
            PrintWriter out = spec.commandLine().getOut();
            StoreInventory inventory = StoreInventory.of(store, true);
            LogSelection selection = new LogSelection(inventory, object::fits, from, to);
            LogSelection shown = last == Integer.MAX_VALUE
                    ? selection
                    : selection.last(last, each -> read(inventory, each, _ -> {}));
            LogText text = new LogText(out, store.durable());
            LogReader reader = new LogReader(
                    inventory, shown, json ? event -> out.println(Json.of(LogJson.of(event))) : text::print);
            read(inventory, reader, reader::forgetUnlessLogged);
            if (!json && !text.printedAny()) {
                out.println("The journal has no matching entries.");
            }
            String damage = inventory.damage() == null ? object.damage(store) : inventory.damage();
            if (damage != null) {
                out.println(json ? Json.of(Map.of("type", "damage", "text", damage)) : damage);
            }
            return damage == null ? 0 : ExitCode.FOUND;
        }
    }

    /** Reads the journal records that are stored in packs, object by object, and then the records in the log. */
    private void read(StoreInventory inventory, RecordReader reader, Consumer<PackedObject> finished) {
        object.select(inventory, each -> {
            PackedObject packed = each.packed();
            if (packed != null && !packed.records().isEmpty()) {
                inventory.readCarried(packed, reader);
                finished.accept(packed);
            }
        });
        Store store = inventory.index().store();
        store.read(store.first(), reader);
    }
}
