package dev.reknit.cli.command;

import dev.reknit.cli.inspect.Checkpoint;
import dev.reknit.cli.location.LocationArguments;
import dev.reknit.cli.location.SiteArguments;
import dev.reknit.cli.text.Table;
import dev.reknit.cli.text.Texts;
import dev.reknit.runtime.shipping.Standby;
import dev.reknit.runtime.view.Json;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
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

    @Option(names = "--json", description = "Prints one JSON object.")
    private boolean json;

    @Override
    public Integer call() {
        PrintWriter out = spec.commandLine().getOut();
        try (Standby standby = SiteArguments.standby(site)) {
            Map<String, Object> all = new LinkedHashMap<>();
            Table table = new Table("GENERATION", "AS OF", ">POSITION", ">SIZE");
            standby.generations().forEach((name, state) -> {
                all.put(name, SiteArguments.asMap(state));
                table.add(name, Checkpoint.text(state.time()), "" + state.position(), Texts.size(state.bytes()));
            });
            if (json) {
                out.println(Json.of(Map.of("generations", all, "repositories", standby.repositories())));
            } else {
                table.print(out);
                standby.repositories().forEach(each -> out.println("repository " + each));
            }
        }
        return 0;
    }
}
