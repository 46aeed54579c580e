package dev.reknit.cli.command;

import dev.reknit.cli.exit.ExitCode;
import dev.reknit.cli.inspect.Checkpoint;
import dev.reknit.cli.inspect.StoreInventory;
import dev.reknit.cli.inspect.StoredObject;
import dev.reknit.cli.location.StoreArguments;
import dev.reknit.cli.location.StoreLocation;
import dev.reknit.cli.text.Table;
import dev.reknit.cli.text.Texts;
import dev.reknit.runtime.durable.pack.PackedObject;
import dev.reknit.runtime.journal.LoggedObject;
import dev.reknit.runtime.store.StoreView;
import dev.reknit.runtime.view.Json;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code reknit list FOLDER}. */
@Command(
        name = "list",
        mixinStandardHelpOptions = true,
        description = {
            "Lists the objects in a store, with their checkpoints and journal entries.",
            "Changes nothing; the store may be in use."
        })
public final class ListCommand implements Callable<Integer> {
    private static final int LONGEST_KEY = 60;
    private static final int PAGE = 10_000;
    private static final String JSON_START = "{\"objects\":[";

    @Spec
    private CommandSpec spec;

    @Mixin
    private StoreArguments arguments = new StoreArguments();

    @Option(names = "--json", description = "Prints one JSON object.")
    private boolean json;

    private final Table table =
            new Table("OBJECT", "KEY", ">CHECKPOINT", "WRITTEN", ">POSITION", "KIND", ">SIZE", "JOURNAL");
    private long count;

    @Override
    public Integer call() {
        StoreLocation place = arguments.place();
        Collection<StoreLocation> objects = place.objects().values();
        PrintWriter out = spec.commandLine().getOut();
        List<String> damages = new ArrayList<>();
        for (StoreLocation each : objects.isEmpty() ? List.of(place) : objects) {
            try (StoreView store = arguments.view(each)) {
                StoreInventory inventory = StoreInventory.of(store);
                inventory.all().forEach(object -> print(object, out));
                Stream.of(arguments.damage(store), inventory.damage())
                        .filter(Objects::nonNull)
                        .forEach(damages::add);
            }
        }
        finish(damages, out);
        return damages.isEmpty() ? 0 : ExitCode.FOUND;
    }

    private void finish(List<String> damages, PrintWriter out) {
        if (json) {
            out.println((count == 0 ? JSON_START : "") + "],\"damage\":"
                    + (damages.isEmpty() ? "null" : Json.of(String.join(" ", damages))) + "}");
            return;
        }
        if (count == 0) {
            out.println("There is no object in this store.");
        } else {
            table.print(out);
        }
        damages.forEach(out::println);
    }

    private void print(StoredObject object, PrintWriter out) {
        count++;
        if (json) {
            out.print((count == 1 ? JSON_START : ",") + Json.of(asMap(object)));
            return;
        }
        String name = Texts.plain(object.name());
        String key = object.key() == null ? "" : Texts.cut(Texts.plain(object.key()), LONGEST_KEY);
        String journal = journal(object.logged());
        for (Row each : rows(object)) {
            table.add(name, key, each.number, each.written, each.position, each.kind, each.size, journal);
            name = "";
            key = "";
            journal = "";
        }
        if (count % PAGE == 0) {
            table.print(out);
        }
    }

    private record Row(String number, String written, String position, String kind, String size) {}

    private static List<Row> rows(StoredObject object) {
        List<Row> rows = new ArrayList<>();
        for (Checkpoint each : object.checkpoints()) {
            rows.add(new Row(
                    "" + each.number(),
                    each.written(),
                    "" + each.position(),
                    each.kind(),
                    Texts.size(each.snapshot().bytes())));
        }
        PackedObject packed = object.packed();
        if (packed != null && bytes(packed) > 0) {
            rows.add(new Row("-", written(packed), "" + packed.last(), "packed", Texts.size(bytes(packed))));
        }
        return rows.isEmpty() ? List.of(new Row("-", "", "", "", "")) : rows;
    }

    private static String written(PackedObject packed) {
        return Checkpoint.text(Instant.ofEpochMilli(packed.millis()));
    }

    private static long bytes(PackedObject packed) {
        PackedObject.Image image = packed.image();
        return (image == null ? 0 : image.bytes())
                + packed.records().stream()
                        .mapToLong(each -> each.data().remaining())
                        .sum();
    }

    private static String journal(@Nullable LoggedObject logged) {
        return logged == null || logged.entries() == 0
                ? "-"
                : logged.first() + " to " + logged.last() + ", "
                        + (logged.entries() == 1 ? "1 call" : logged.entries() + " calls");
    }

    private static Map<String, @Nullable Object> asMap(StoredObject holding) {
        Map<String, @Nullable Object> map = new LinkedHashMap<>();
        map.put("name", holding.name());
        map.put("key", holding.key());
        List<Object> checkpoints = new ArrayList<>();
        holding.checkpoints().forEach(each -> checkpoints.add(each.asMap()));
        map.put("checkpoints", checkpoints);
        PackedObject packed = holding.packed();
        if (packed != null && bytes(packed) > 0) {
            map.put(
                    "packed",
                    new TreeMap<>(
                            Map.of("written", written(packed), "position", packed.last(), "bytes", bytes(packed))));
        }
        LoggedObject logged = holding.logged();
        if (logged != null && logged.first() != 0) {
            Map<String, Object> journal = new LinkedHashMap<>();
            journal.put("first", logged.first());
            journal.put("last", logged.last());
            journal.put("calls", logged.entries());
            map.put("journal", journal);
        }
        return map;
    }
}
