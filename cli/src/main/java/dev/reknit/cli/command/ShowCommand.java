package dev.reknit.cli.command;

import dev.reknit.cli.exit.ExitCode;
import dev.reknit.cli.inspect.ObjectState;
import dev.reknit.cli.inspect.StoreInventory;
import dev.reknit.cli.inspect.StoredObject;
import dev.reknit.cli.state.StateText;
import dev.reknit.runtime.store.StoreView;
import dev.reknit.runtime.view.Json;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code reknit show FOLDER [NAME [KEY]]}. */
@Command(
        name = "show",
        mixinStandardHelpOptions = true,
        description = {
            "Shows the acknowledged state of an object, by default the newest, and reports pending commands. Its classes are not needed.",
            "Changes nothing; the store may be in use."
        })
public final class ShowCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private ObjectArguments object = new ObjectArguments();

    @Mixin
    private PointInTimeArguments when = new PointInTimeArguments();

    @Option(names = "--json", description = "Prints one JSON object.")
    private boolean json;

    @Option(names = "--depth", paramLabel = "N", description = "How many levels are shown; 100 by default.")
    private int depth = 100;

    @Override
    public Integer call() {
        try (StoreView store = object.view()) {
            PrintWriter out = spec.commandLine().getOut();
            StoreInventory inventory = StoreInventory.of(store, when.isPast());
            StoredObject holding = object.one(inventory);
            ObjectState shown = when.of(store, inventory, holding);
            inventory.reportDoubts(List.of(holding), spec.commandLine().getErr());
            if (json) {
                Map<String, @Nullable Object> map = shown.asMap();
                if (when.localTime() != null) {
                    map.put("at", when.localTime());
                }
                out.println(Json.of(map));
                return object.damage(store) == null ? 0 : ExitCode.FOUND;
            }
            if (when.localTime() != null) {
                out.println("At " + when.localTime() + ":");
            }
            out.println(shown.heading());
            new StateText(shown.state(), out, depth).print();
            String log = object.command("log", holding) + " --from " + (shown.position() + 1);
            long calls = when.isCheckpoint() ? inventory.calls(store, holding, shown.position()) : 0;
            if (calls > 0) {
                out.println(
                        (calls == 1 ? "1 call after this checkpoint is" : calls + " calls after this checkpoint are")
                                + " in the journal: " + log);
            } else if (shown.pendingCommands() > 0) {
                out.println(shown.pending() + " See: " + log);
            }
            return object.reportDamage(store, out);
        }
    }
}
