package dev.reknit.cli.command;

import dev.reknit.cli.exit.ExitCode;
import dev.reknit.cli.inspect.StrandedCalls;
import dev.reknit.cli.location.LocationArguments;
import dev.reknit.cli.location.SiteArguments;
import dev.reknit.cli.location.StoreArguments;
import dev.reknit.cli.render.LogJson;
import dev.reknit.cli.render.LogText;
import dev.reknit.runtime.shipping.Standby;
import dev.reknit.runtime.store.StoreView;
import dev.reknit.runtime.view.Json;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code reknit stranded FOLDER SITE}. */
@Command(
        name = "stranded",
        mixinStandardHelpOptions = true,
        description = {
            "Lists the calls that the former primary has and the new primary lacks. Before a takeover,"
                    + " lists the calls not yet shipped.",
            "Exits with 1 if there are any. Changes nothing."
        })
public final class StrandedCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private StoreArguments arguments = new StoreArguments();

    @Parameters(
            index = "1",
            paramLabel = "SITE",
            converter = LocationArguments.Address.class,
            description = SiteArguments.DESCRIPTION)
    private String site = "";

    @Option(names = "--json", description = "Prints one JSON object per line, with whole arguments.")
    private boolean json;

    @Override
    public Integer call() {
        PrintWriter out = spec.commandLine().getOut();
        try (StoreView store = arguments.view();
                Standby standby = SiteArguments.standby(site)) {
            LogText text = new LogText(out, store.durable());
            StrandedCalls stranded = StrandedCalls.of(
                    store, standby, json ? event -> out.println(Json.of(LogJson.of(event))) : text::print);
            out.println(
                    json
                            ? Json.of(stranded.asMap())
                            : stranded.isEmpty() ? "The standby site has every call." : "Only here: " + stranded + ".");
            return Math.max(
                    arguments.reportDamage(store, spec.commandLine().getErr()),
                    stranded.isEmpty() ? 0 : ExitCode.FOUND);
        }
    }
}
