package dev.reknit.cli.command;

import dev.reknit.cli.exit.ExitCode;
import dev.reknit.cli.inspect.Holdings;
import dev.reknit.cli.inspect.ObjectState;
import dev.reknit.cli.inspect.PointInTime;
import dev.reknit.cli.inspect.StoredObject;
import dev.reknit.runtime.durable.StoredStates;
import dev.reknit.runtime.durable.StoredStates.StoredState;
import dev.reknit.runtime.store.StoreView;
import dev.reknit.runtime.view.Json;
import java.io.PrintWriter;
import java.util.ArrayList;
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
public final class ExportCommand implements Callable<Integer> {
    private static final int BATCH = 10_000;

    @Spec
    private CommandSpec spec;

    @Mixin
    private ObjectArguments object = new ObjectArguments();

    @Option(
            names = "--at",
            paramLabel = "TIME|POSITION",
            converter = PointInTime.Converter.class,
            description =
                    "The states at a time, local without an offset, or at a journal position. A date or minute means its end, and for restore its start.")
    private PointInTime at = PointInTime.NEWEST;

    @Option(names = "--json", description = "Has no effect: the output is always JSON.")
    private boolean json;

    private boolean anyPending;
    private boolean anyMissing;

    @Override
    public Integer call() {
        try (StoreView store = object.view()) {
            PrintWriter err = spec.commandLine().getErr();
            boolean newest = at.equals(PointInTime.NEWEST);
            Holdings holdings = Holdings.of(store, !newest);
            StoredStates states = ObjectState.reader(store, at);
            List<StoredObject> batch = new ArrayList<>();
            object.select(holdings, each -> {
                batch.add(each);
                if (batch.size() == BATCH) {
                    flush(batch, states, holdings, err);
                }
            });
            flush(batch, states, holdings, err);
            String damage = holdings.damage();
            if (damage != null) {
                err.println(damage);
            }
            if (anyPending && newest) {
                err.println(
                        "To include pending commands, have the application load these objects, then stop it cleanly or run:"
                                + " reknit checkpoint PID");
            }
            return Math.max(
                    object.reportDamage(store, err), damage != null || (anyMissing && newest) ? ExitCode.FOUND : 0);
        }
    }

    private void flush(List<StoredObject> batch, StoredStates states, Holdings holdings, PrintWriter err) {
        states.read(batch.stream().map(StoredObject::identity).toList(), each -> export(each, holdings, err));
        holdings.reportDoubts(batch, err);
        batch.clear();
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
