package dev.reknit.cli.command;

import dev.reknit.cli.inspect.Checkpoint;
import dev.reknit.cli.inspect.NeededKeys;
import dev.reknit.cli.location.KeyArguments;
import dev.reknit.cli.location.LocationArguments;
import dev.reknit.cli.location.SiteArguments;
import dev.reknit.cli.text.Table;
import dev.reknit.cli.text.Texts;
import dev.reknit.runtime.shipping.Standby;
import dev.reknit.runtime.store.internal.JournalCopy;
import dev.reknit.runtime.view.Json;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code reknit generations SITE}. */
@Command(
        name = "generations",
        mixinStandardHelpOptions = true,
        description = "Lists the states of a shipped store that its site retains, and the shipped backup repositories.")
public final class GenerationsCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Parameters(
            index = "0",
            paramLabel = "SITE",
            converter = LocationArguments.Address.class,
            description = SiteArguments.DESCRIPTION)
    private String site = "";

    /** Accepted like the other commands for a site do; the headers of files are not encrypted. */
    @Mixin
    private KeyArguments keys = new KeyArguments();

    @Option(names = "--json", description = "Prints one JSON object.")
    private boolean json;

    @Override
    public Integer call() {
        PrintWriter out = spec.commandLine().getOut();
        var _ = keys.keys(); // Rejects an unreadable key file.
        try (Standby standby = SiteArguments.standby(site)) {
            Map<String, Object> all = new LinkedHashMap<>();
            Table table = new Table("GENERATION", "AS OF", ">POSITION", ">SIZE", "KEY", "HISTORY");
            Map<String, JournalCopy> states = standby.states();
            for (Map.Entry<String, Standby.Shipment> each :
                    standby.generations().entrySet()) {
                Standby.Shipment state = each.getValue();
                JournalCopy copy = states.get(each.getKey());
                List<String> needed = copy == null ? List.of() : keysOf(copy);
                String history = copy == null ? "" : copy.info().history().toString();
                Map<String, Object> map = SiteArguments.asMap(state);
                map.put("keys", needed);
                map.put("history", history);
                all.put(each.getKey(), map);
                table.add(
                        each.getKey(),
                        Checkpoint.text(state.time()),
                        "" + state.position(),
                        Texts.size(state.bytes()),
                        Texts.plain(String.join(",", needed)),
                        history);
            }
            if (json) {
                out.println(Json.of(Map.of("generations", all, "repositories", standby.repositories())));
            } else {
                table.print(out);
                standby.repositories().forEach(each -> out.println("repository " + each));
            }
        }
        return 0;
    }

    /** A damaged generation is listed too, because this list is the way to an intact one. */
    private static List<String> keysOf(JournalCopy state) {
        try {
            return List.copyOf(NeededKeys.of(state.files()));
        } catch (IOException damaged) {
            return List.of("?");
        }
    }
}
