package dev.reknit.cli.command;

import dev.reknit.cli.copy.Copier;
import dev.reknit.cli.copy.Inventory;
import dev.reknit.cli.exit.ExitCode;
import dev.reknit.cli.location.LocationArguments;
import dev.reknit.cli.location.StoreArguments;
import dev.reknit.cli.location.StoreLocation;
import dev.reknit.cli.render.FindingsReport;
import dev.reknit.cli.render.WorkProgress;
import dev.reknit.cli.text.Texts;
import dev.reknit.runtime.store.StoreVerification;
import dev.reknit.runtime.view.Json;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code reknit copy FOLDER TARGET}. */
@Command(
        name = "copy",
        mixinStandardHelpOptions = true,
        description = {
            "Copies a store between folders and databases, shared or not, and verifies the copy.",
            "The copy contains every call acknowledged before it began, with pending messages and workflow runs. The"
                    + " source is only read, and may be in use. An encrypted store stays encrypted.",
            "An interrupted copy cannot be opened. Run the command again to finish it."
        })
public final class CopyCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private StoreArguments arguments = new StoreArguments();

    @Parameters(
            index = "1",
            paramLabel = "TARGET",
            converter = LocationArguments.Store.class,
            description = "A new or empty folder, or a database URL followed by #NAME.")
    private String target = "copy";

    @Option(
            names = "--shared",
            description = "Makes the copy a shared store, for applications with reknit.store.<name>.shared = on.")
    private boolean shared;

    @Option(
            names = "--move",
            description = "Declares that the copy replaces the source, which must not be in use, and is kept."
                    + " Unfinished workflow runs then continue in the copy, instead of being paused.")
    private boolean move;

    @Option(names = "--json", description = "Prints one JSON object.")
    private boolean json;

    @Override
    public Integer call() throws IOException {
        StoreLocation to = new StoreLocation(target);
        arguments.warnOfCluster(arguments.place());
        Copier.Result copy;
        try (WorkProgress progress = WorkProgress.onTerminal(spec.commandLine(), json)) {
            copy = new Copier(arguments.place(), to, arguments.keys(), move, progress).copy(shared);
        }
        spec.commandLine().getOut().println(json ? Json.of(asMap(to, copy)) : asText(to, copy));
        PrintWriter err = spec.commandLine().getErr();
        Inventory inventory = copy.inventory();
        if (inventory != null && inventory.isPaused()) {
            err.println("The workflow runs of the copy are paused. To continue them: reknit runs "
                    + (copy.files() == null ? Texts.argument(to.forCommand()) : "PID") + " resume");
        }
        if (copy.files() == null || copy.files().unknown() == null) {
            return 0;
        }
        err.println("The checksums of the copy are right, but its objects were not checked. "
                + copy.files().unknown());
        return ExitCode.FOUND;
    }

    private static String asText(StoreLocation to, Copier.Result copy) {
        String heading = (copy.isNew() ? "copied to " : "already copied to ") + to + ": ";
        Inventory inventory = copy.inventory();
        if (inventory == null) {
            return heading
                    + FindingsReport.summary(
                            Objects.requireNonNull(copy.files()).verification());
        }
        return heading
                + (copy.files() == null ? "a shared store with " : "an unshared store with ")
                + count(inventory.objects(), "object")
                + (inventory.runs() == 0
                        ? ""
                        : ", " + count(inventory.runs(), "workflow run") + " (" + inventory.unfinishedRuns()
                                + " unfinished)")
                + (inventory.messages() == 0 ? "" : ", " + count(inventory.messages(), "workflow message"));
    }

    private static String count(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }

    private static Map<String, Object> asMap(StoreLocation to, Copier.Result copy) {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("copy", to.toString());
        map.put("shared", copy.files() == null);
        if (copy.files() != null) {
            StoreVerification found = copy.files().verification();
            map.put("first", found.first());
            map.put("last", found.last());
            map.put(
                    "checkpoints",
                    found.snapshots().stream().map(each -> each.number()).toList());
        }
        Inventory inventory = copy.inventory();
        if (inventory != null) {
            map.put("objects", inventory.objects());
            map.put("runs", inventory.runs());
            map.put("unfinishedRuns", inventory.unfinishedRuns());
            map.put("messages", inventory.messages());
            map.put("paused", inventory.isPaused());
        }
        return map;
    }
}
