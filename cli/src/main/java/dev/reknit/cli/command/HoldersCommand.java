package dev.reknit.cli.command;

import dev.reknit.cli.exit.CannotException;
import dev.reknit.cli.location.LocationArguments;
import dev.reknit.cli.location.StoreLocation;
import dev.reknit.cli.text.Table;
import dev.reknit.cli.text.Texts;
import dev.reknit.runtime.lock.FolderLeaseStore;
import dev.reknit.runtime.store.FolderLocator.Held;
import dev.reknit.runtime.view.Json;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code reknit holders PLACE}. */
@Command(
        name = "holders",
        mixinStandardHelpOptions = true,
        description = {
            "Lists the holders of stores, objects, locks and leaderships in a database or a lock folder,"
                    + " with their fencing tokens.",
            "Changes nothing."
        })
public final class HoldersCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Parameters(
            index = "0",
            paramLabel = "PLACE",
            converter = LocationArguments.Store.class,
            description = "The URL of the database, or the folder of locks.")
    private String place = "";

    @Option(names = "--json", description = "Prints one JSON object.")
    private boolean json;

    @Override
    public Integer call() {
        PrintWriter out = spec.commandLine().getOut();
        Path member = new StoreLocation(place).pathIfAny();
        if (member != null && Files.isDirectory(member.resolve("cell-0"))) {
            throw new CannotException(
                    place + " is a member of a quorum. See: reknit quorum status " + Texts.argument(place));
        }
        List<Held> all = held();
        if (json) {
            out.println(Json.of(
                    Map.of("holders", all.stream().map(HoldersCommand::asMap).toList())));
        } else if (all.isEmpty()) {
            out.println("There are no holders.");
        } else {
            Table table = new Table("WHAT", ">TOKEN", "UNTIL", "HOLDER");
            all.forEach(each ->
                    table.add(Texts.plain(each.name()), "" + each.token(), until(each), Texts.plain(each.holder())));
            table.print(out);
        }
        return 0;
    }

    private List<Held> held() {
        Path folder = new StoreLocation(place).pathIfAny();
        if (folder == null || !Files.isDirectory(folder) || Files.exists(folder.resolve("lock"))) {
            return new StoreLocation(place).held();
        }
        try {
            return FolderLeaseStore.holders(folder).entrySet().stream()
                    .map(each -> new Held(
                            each.getKey(),
                            each.getValue().token(),
                            each.getValue().holder(),
                            Instant.MAX))
                    .toList();
        } catch (IOException e) {
            throw new CannotException("The locks in " + place + " cannot be read: " + e + ".");
        }
    }

    private static String until(Held held) {
        return held.until().equals(Instant.MAX) ? "released" : held.until().toString();
    }

    private static Map<String, Object> asMap(Held held) {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("name", held.name());
        map.put("token", held.token());
        map.put("until", until(held));
        map.put("holder", held.holder());
        return map;
    }
}
