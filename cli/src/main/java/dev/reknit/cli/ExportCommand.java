package dev.reknit.cli;

import dev.reknit.runtime.durable.StoredStates.StoredState;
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

/** {@code reknit export FOLDER [NAME [KEY]]}. */
@Command(
        name = "export",
        mixinStandardHelpOptions = true,
        description = {
            "Writes the acknowledged states of all objects, or of those with a name, as JSON: a line for each object.",
            "Reports on stderr the objects with pending commands, and those whose state is not retained.",
            "Exits with 1 if the store is damaged. Changes nothing; the store may be in use."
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
            description = "The states at a time, local without an offset, or at a journal position.")
    private PointInTime at = PointInTime.NEWEST;

    @Option(names = "--json", description = "Has no effect: the output is always JSON.")
    private boolean json;

    private boolean anyPending;
    private boolean anyMissing;

    @Override
    public Integer call() {
        try (StoreView store = object.view()) {
            PrintWriter err = spec.commandLine().getErr();
            Holdings holdings = Holdings.of(store);
            List<StoredObject> selected = object.select(holdings);
            ObjectState.reader(store, at)
                    .read(selected.stream().map(StoredObject::identity).toList(), each -> export(each, holdings, err));
            holdings.reportDoubts(selected, err);
            boolean newest = at.equals(PointInTime.NEWEST);
            if (anyPending && newest) {
                err.println(
                        "To include pending commands, have the application load these objects, then stop it cleanly or run:"
                                + " reknit checkpoint PID");
            }
            return Math.max(object.told(store, err), anyMissing && newest ? Reknit.FOUND : 0);
        }
    }

    private void export(StoredState stored, Holdings holdings, PrintWriter err) {
        anyPending |= stored.pendingCommands() > 0;
        anyMissing |= !stored.isRetained();
        if (stored.tree() == null) {
            if (!stored.isRetained() || stored.pendingCommands() > 0) {
                err.println(ObjectState.absence(stored, at));
            }
            return;
        }
        ObjectState state = ObjectState.of(stored, holdings);
        Map<String, @Nullable Object> map = state.asMap();
        if (at.isLocal()) {
            map.put("at", at.text());
        }
        spec.commandLine().getOut().println(Json.of(map));
        if (state.pendingCommands() > 0) {
            err.println(state.pending());
        }
    }
}
