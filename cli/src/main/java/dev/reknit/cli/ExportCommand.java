package dev.reknit.cli;

import dev.reknit.runtime.durable.Identity;
import dev.reknit.runtime.store.Store;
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

/** {@code reknit export FOLDER [NAME [KEY]]}. */
@Command(
        name = "export",
        mixinStandardHelpOptions = true,
        description = {
            "Writes the newest checkpoints of all objects, or of those with a name, as JSON: a line for each object. The error"
                    + " stream names the objects that have later calls.",
            "Changes nothing; the store may be in use."
        })
final class ExportCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private ObjectArguments object = new ObjectArguments();

    @Option(
            names = "--at",
            paramLabel = "TIME|POSITION",
            converter = PointInTime.Converter.class,
            description =
                    "The newest checkpoints at a time, local without an offset, or at a position of the log; objects that have none are left out.")
    private PointInTime at = PointInTime.NEWEST;

    @Option(names = "--json", description = "What is done in any case.")
    private boolean json;

    @Override
    public Integer call() {
        try (Store store = object.view()) {
            at.check(store);
            Holdings holdings = Holdings.of(store);
            List<StoredObject> selected = object.select(holdings);
            for (StoredObject each : selected) {
                if (each.checkpoints().stream().anyMatch(checkpoint -> at.isAtOrAfter(checkpoint.snapshot()))) {
                    Checkpoint checkpoint = each.at(at);
                    State state = State.of(store, each, checkpoint);
                    Map<String, @Nullable Object> map = ShowCommand.asMap(each, checkpoint, state);
                    if (at.isLocal()) {
                        map.put("at", at.text());
                    }
                    spec.commandLine().getOut().println(Json.of(map));
                }
            }
            if (at.equals(PointInTime.NEWEST)) {
                tellOfLater(holdings.calls(store, selected, ExportCommand::exportedUpTo));
            }
        }
        return 0;
    }

    private static long exportedUpTo(StoredObject holding) {
        return holding.checkpoints().isEmpty()
                ? 0
                : holding.at(PointInTime.NEWEST).position();
    }

    private void tellOfLater(Map<Identity, Long> calls) {
        PrintWriter err = spec.commandLine().getErr();
        calls.forEach((identity, count) -> err.println(identity + ": "
                + (count == 1 ? "1 call is" : count + " calls are") + " in no checkpoint, and not exported."));
        if (!calls.isEmpty()) {
            err.println(
                    "To export all, have the program write checkpoints while it has these objects: reknit checkpoint PID");
        }
    }
}
