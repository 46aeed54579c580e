package dev.reknit.cli.command;

import dev.reknit.cli.exit.CannotException;
import dev.reknit.cli.exit.ExitCode;
import dev.reknit.cli.inspect.Checkpoint;
import dev.reknit.cli.inspect.ObjectState;
import dev.reknit.cli.inspect.PointInTime;
import dev.reknit.cli.inspect.StoreInventory;
import dev.reknit.cli.inspect.StoredObject;
import dev.reknit.cli.state.StatePaths;
import dev.reknit.cli.state.StatePaths.Shown;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.view.Json;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code reknit diff FOLDER [NAME [KEY]]}. */
@Command(
        name = "diff",
        mixinStandardHelpOptions = true,
        description = {
            "Compares two states of an object, by default the newest with the preceding checkpoint, path"
                    + " by path: + added, - removed, ~ changed.",
            "Exits with 1 if there is a difference. Changes nothing; the store may be in use."
        })
public final class DiffCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private ObjectArguments object = new ObjectArguments();

    @Option(names = "--from", paramLabel = "N", description = "The earlier checkpoint.")
    private @Nullable Long from;

    @Option(names = "--to", paramLabel = "N", description = "The later checkpoint.")
    private @Nullable Long to;

    @Option(
            names = "--from-at",
            paramLabel = "TIME|POSITION",
            converter = PointInTime.Converter.class,
            description = "The earlier state, at a time or a journal position.")
    private @Nullable PointInTime fromAt;

    @Option(
            names = "--to-at",
            paramLabel = "TIME|POSITION",
            converter = PointInTime.Converter.class,
            description = "The later state, at a time or a journal position.")
    private @Nullable PointInTime toAt;

    @Option(
            names = "--depth",
            paramLabel = "N",
            description = "The number of levels to compare path by path; deeper differences are only counted.")
    private int depth = Integer.MAX_VALUE;

    @Option(names = "--json", description = "Prints one JSON object.")
    private boolean json;

    private final Map<String, String> added = new LinkedHashMap<>();
    private final Map<String, String> removed = new LinkedHashMap<>();
    private final Map<String, List<String>> changed = new LinkedHashMap<>();

    @Override
    public Integer call() {
        if ((from != null && fromAt != null) || (to != null && toAt != null)) {
            throw new ParameterException(
                    spec.commandLine(), "Give either --from or --from-at, and either --to or --to-at");
        }
        try (Store store = object.view()) {
            StoreInventory inventory = StoreInventory.of(store, toAt != null);
            StoredObject holding = object.one(inventory);
            ObjectState later = to == null
                    ? ObjectState.at(store, inventory, holding, toAt == null ? PointInTime.NEWEST : toAt)
                    : ObjectState.of(store, holding, holding.checkpoint(to));
            ObjectState earlier = fromAt == null
                    ? ObjectState.of(store, holding, from == null ? before(holding, later) : holding.checkpoint(from))
                    : ObjectState.at(store, inventory, holding, fromAt);
            compare(StatePaths.of(earlier.state(), depth), StatePaths.of(later.state(), depth));
            report(holding, earlier, later);
        }
        return added.isEmpty() && removed.isEmpty() && changed.isEmpty() ? 0 : ExitCode.FOUND;
    }

    private static Checkpoint before(StoredObject holding, ObjectState later) {
        int index = holding.checkpoints().indexOf(later.checkpoint()) - (later.commits() == 0 ? 1 : 0);
        if (index < 0) {
            throw new CannotException(holding + " has no checkpoint before " + name(later, "") + " to compare it with."
                    + (holding.logged() == null ? "" : " Give an earlier time or position with --from-at."));
        }
        return holding.checkpoints().get(index);
    }

    private static String name(ObjectState state, String beforeNumber) {
        Long number = number(state);
        return number == null ? "position " + state.position() : beforeNumber + number;
    }

    private static @Nullable Long number(ObjectState state) {
        Checkpoint exact = state.exactCheckpoint();
        return exact == null ? null : exact.number();
    }

    private void compare(Map<String, Shown> earlier, Map<String, Shown> later) {
        Set<String> paths = new LinkedHashSet<>(earlier.keySet());
        paths.addAll(later.keySet());
        for (String each : paths) {
            String path = StatePaths.name(each);
            Shown before = earlier.get(each);
            Shown after = later.get(each);
            if (before == null) {
                added.put(path, Objects.requireNonNull(after).text());
            } else if (after == null) {
                removed.put(path, before.text());
            } else if (!before.equals(after)) {
                changed.put(path, List.of(before.text(), after.text() + places(before.differences(after))));
            }
        }
    }

    private static String places(long differences) {
        if (differences == 0) {
            return "";
        }
        return differences == 1 ? ", differs in 1 place" : ", differs in " + differences + " places";
    }

    private void report(StoredObject holding, ObjectState earlier, ObjectState later) {
        PrintWriter out = spec.commandLine().getOut();
        if (json) {
            Map<String, @Nullable Object> map = new LinkedHashMap<>();
            map.put("name", holding.name());
            map.put("key", holding.key());
            map.put("from", number(earlier));
            map.put("to", number(later));
            map.put("fromPosition", earlier.position());
            map.put("toPosition", later.position());
            map.put("fromPendingCommands", earlier.pendingCommands());
            map.put("toPendingCommands", later.pendingCommands());
            map.put("added", added);
            map.put("removed", removed);
            map.put("changed", changed);
            out.println(Json.of(map));
            return;
        }
        out.println(holding + ", from " + name(earlier, "checkpoint ") + " to "
                + name(later, number(earlier) == null ? "checkpoint " : ""));
        removed.forEach((path, value) -> out.println("- " + path + " = " + value));
        added.forEach((path, value) -> out.println("+ " + path + " = " + value));
        changed.forEach((path, values) -> out.println("~ " + path + " = " + values.get(0) + " → " + values.get(1)));
        out.println(added.size() + " added, " + removed.size() + " removed, " + changed.size() + " changed");
        Stream.of(earlier, later)
                .filter(each -> each.pendingCommands() > 0)
                .forEach(each -> out.println(each.pending()));
    }
}
