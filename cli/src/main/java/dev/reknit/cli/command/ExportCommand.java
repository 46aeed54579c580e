package dev.reknit.cli.command;

import dev.reknit.cli.exit.CannotException;
import dev.reknit.cli.exit.ExitCode;
import dev.reknit.cli.inspect.ObjectState;
import dev.reknit.cli.inspect.PointInTime;
import dev.reknit.cli.inspect.StoreInventory;
import dev.reknit.cli.inspect.StoredObject;
import dev.reknit.cli.location.StoreArguments;
import dev.reknit.cli.location.StoreLocation;
import dev.reknit.cli.render.WorkProgress;
import dev.reknit.cli.text.Texts;
import dev.reknit.runtime.durable.StoredStates;
import dev.reknit.runtime.durable.StoredStates.StoredState;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.SharedStore.Member;
import dev.reknit.runtime.store.StoreCorruptException;
import dev.reknit.runtime.store.StoreView;
import dev.reknit.runtime.store.internal.SharedStoreLocator;
import dev.reknit.runtime.view.Json;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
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
    private boolean anyDamage;

    /** Prints lines between the updates of the progress bar. */
    private final class Output {
        private final WorkProgress progress;
        private final Runnable exported;

        Output(WorkProgress progress, long expected) {
            this.progress = progress;
            this.exported = progress.counting("exported", expected);
        }

        void state(String line) {
            progress.beforeOutput();
            spec.commandLine().getOut().println(line);
            exported.run();
        }

        void problem(@Nullable String line) {
            progress.erase();
            spec.commandLine().getErr().println(line);
        }
    }

    @Override
    public Integer call() {
        PrintWriter err = spec.commandLine().getErr();
        StoreLocation place = object.wholeStore();
        try (WorkProgress progress = WorkProgress.onTerminal(spec.commandLine(), false)) {
            if (place.isShared()) {
                exportShared(place, progress);
            } else {
                try (StoreView store = object.view()) {
                    export(store, object::select, new Output(progress, 0));
                    progress.erase();
                    anyDamage |= object.reportDamage(store, err) != 0;
                }
            }
        }
        boolean newest = at.equals(PointInTime.NEWEST);
        if (anyPending && newest) {
            err.println(
                    "To include pending commands, have the application load these objects, then stop it cleanly or run:"
                            + " reknit checkpoint PID");
        }
        return anyDamage || (anyMissing && newest) ? ExitCode.FOUND : 0;
    }

    /** Exports the objects of a shared store as of one moment. A damaged object does not affect the others. */
    private void exportShared(StoreLocation place, WorkProgress progress) {
        KeyProvider keys = object.keys();
        try (SharedStoreLocator.Transaction transaction = place.readShared()) {
            List<Member> selected = object.select(transaction.objects());
            if (selected.size() > 1 && at.position() != Long.MAX_VALUE) {
                throw new CannotException("Each object of a shared store has its own positions. Pass a time to --at,"
                        + " or name one object.");
            }
            Output output = new Output(progress, selected.size());
            transaction.read(selected, (member, files) -> {
                boolean isDamaged = true;
                try (StoreView store = StoreArguments.view(files, keys)) {
                    export(store, (inventory, to) -> inventory.all().forEach(to), output);
                    isDamaged = StoreArguments.isDamaged(store);
                } catch (StoreCorruptException | StateReadException damaged) {
                    output.problem(damaged.getMessage());
                }
                if (isDamaged) {
                    anyDamage = true;
                    output.problem(Texts.object(new Identity(member.name(), member.key()))
                            + " is damaged, and its latest changes are not shown. See: reknit verify "
                            + Texts.argument(place.forCommand()));
                }
            });
        }
    }

    private void export(StoreView store, BiConsumer<StoreInventory, Consumer<StoredObject>> selection, Output output) {
        StoreInventory inventory = StoreInventory.of(store, !at.equals(PointInTime.NEWEST));
        StoredStates states = ObjectState.reader(store, at);
        List<Identity> batch = new ArrayList<>();
        selection.accept(inventory, each -> {
            batch.add(each.identity()); // A packed object would keep its state in memory.
            inventory.reportDoubts(List.of(each), spec.commandLine().getErr());
            if (batch.size() == BATCH) {
                flush(batch, states, inventory, output);
            }
        });
        flush(batch, states, inventory, output);
        String damage = inventory.damage();
        if (damage != null) {
            anyDamage = true;
            output.problem(damage);
        }
    }

    private void flush(List<Identity> batch, StoredStates states, StoreInventory inventory, Output output) {
        states.read(batch, each -> export(each, inventory, output));
        batch.clear();
    }

    private void export(StoredState stored, StoreInventory inventory, Output output) {
        anyPending |= stored.pendingCommands() > 0;
        anyMissing |= !stored.isRetained();
        if (stored.tree() == null) {
            if (!stored.isRetained() || stored.pendingCommands() > 0) {
                output.problem(ObjectState.absence(stored, at));
            }
            return;
        }
        ObjectState state = ObjectState.of(stored, inventory);
        Map<String, @Nullable Object> map = state.asMap();
        if (at.isLocal()) {
            map.put("at", at.text());
        }
        output.state(Json.of(map));
        if (state.pendingCommands() > 0) {
            output.problem(state.pending());
        }
    }
}
