package dev.reknit.cli;

import dev.reknit.runtime.journal.LoggedObject;
import dev.reknit.runtime.store.StoreView;
import dev.reknit.runtime.view.Json;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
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
final class ListCommand implements Callable<Integer> {
    private static final int LONGEST_KEY = 60;

    @Spec
    private CommandSpec spec;

    @Mixin
    private StoreArguments arguments = new StoreArguments();

    @Option(names = "--json", description = "Prints one JSON object.")
    private boolean json;

    @Override
    public Integer call() {
        StorePlace place = arguments.place();
        Collection<StorePlace> objects = place.objects().values();
        List<StoredObject> all = new ArrayList<>();
        List<String> damages = new ArrayList<>();
        for (StorePlace each : objects.isEmpty() ? List.of(place) : objects) {
            try (StoreView store = arguments.view(each)) {
                all.addAll(Holdings.of(store).all());
                String damage = arguments.damage(store);
                if (damage != null) {
                    damages.add(damage);
                }
            }
        }
        tell(all, damages, spec.commandLine().getOut());
        return damages.isEmpty() ? 0 : Reknit.FOUND;
    }

    private void tell(List<StoredObject> all, List<String> damages, PrintWriter out) {
        if (json) {
            Map<String, @Nullable Object> map = new LinkedHashMap<>();
            map.put("objects", all.stream().map(ListCommand::asMap).toList());
            map.put("damage", damages.isEmpty() ? null : String.join(" ", damages));
            out.println(Json.of(map));
            return;
        }
        if (all.isEmpty()) {
            out.println("There is no object in this store.");
        } else {
            print(all, out);
        }
        damages.forEach(out::println);
    }

    private static void print(List<StoredObject> all, PrintWriter out) {
        Table table = new Table("OBJECT", "KEY", ">CHECKPOINT", "WRITTEN", ">POSITION", "KIND", ">SIZE", "JOURNAL");
        for (StoredObject each : all) {
            String name = Texts.plain(each.name());
            String key = each.key() == null ? "" : Texts.cut(Texts.plain(each.key()), LONGEST_KEY);
            String journal = journal(each.logged());
            if (each.checkpoints().isEmpty()) {
                table.add(name, key, "-", "", "", "", "", journal);
            }
            for (Checkpoint checkpoint : each.checkpoints()) {
                table.add(
                        name,
                        key,
                        "" + checkpoint.number(),
                        checkpoint.written(),
                        "" + checkpoint.position(),
                        checkpoint.kind(),
                        size(checkpoint.snapshot().bytes()),
                        journal);
                name = "";
                key = "";
                journal = "";
            }
        }
        table.print(out);
    }

    private static String journal(@Nullable LoggedObject logged) {
        return logged == null || logged.entries() == 0
                ? "-"
                : logged.first() + " to " + logged.last() + ", "
                        + (logged.entries() == 1 ? "1 call" : logged.entries() + " calls");
    }

    static String size(long bytes) {
        if (bytes < 1 << 10) {
            return bytes + " B";
        }
        return bytes < 1 << 20 ? (bytes >> 10) + " KiB" : (bytes >> 20) + " MiB";
    }

    private static Map<String, @Nullable Object> asMap(StoredObject holding) {
        Map<String, @Nullable Object> map = new LinkedHashMap<>();
        map.put("name", holding.name());
        map.put("key", holding.key());
        List<Object> checkpoints = new ArrayList<>();
        holding.checkpoints().forEach(each -> checkpoints.add(asMap(each)));
        map.put("checkpoints", checkpoints);
        LoggedObject logged = holding.logged();
        if (logged != null) {
            Map<String, Object> journal = new LinkedHashMap<>();
            journal.put("first", logged.first());
            journal.put("last", logged.last());
            journal.put("calls", logged.entries());
            map.put("journal", journal);
        }
        return map;
    }

    static Map<String, Object> asMap(Checkpoint checkpoint) {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("number", checkpoint.number());
        map.put("written", checkpoint.written());
        map.put("position", checkpoint.position());
        map.put("bytes", checkpoint.snapshot().bytes());
        map.put("base", checkpoint.header().base());
        return map;
    }
}
