package dev.reknit.cli.command;

import dev.reknit.cli.exit.CannotException;
import dev.reknit.cli.exit.ExitCode;
import dev.reknit.cli.inspect.Findings;
import dev.reknit.cli.location.LocationArguments;
import dev.reknit.cli.location.StoreArguments;
import dev.reknit.cli.location.StorePlace;
import dev.reknit.cli.render.FindingsReport;
import dev.reknit.cli.text.Texts;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.StoreCopy;
import dev.reknit.runtime.store.Verification;
import dev.reknit.runtime.store.internal.History;
import dev.reknit.runtime.view.Json;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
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
            "Copies a store, which may be in use, into a new folder, and verifies the copy.",
            "The copy contains every call acknowledged before it began. An encrypted store stays"
                    + " encrypted; its keys allow a fuller verification.",
            "An unfinished copy is reported as damaged, so it cannot be mistaken for a complete one."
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

    @Option(names = "--json", description = "Prints one JSON object.")
    private boolean json;

    @Override
    public Integer call() throws IOException {
        Path folder = new StorePlace(target).pathIfAny();
        boolean isNew = folder != null && !Files.exists(folder);
        Findings found = null;
        try (Folder from = arguments.place().openToRead()) {
            arguments.warnOfCluster(arguments.place());
            if (folder != null) {
                checkIsFolder(folder);
            }
            found = copied(from);
        } finally {
            if (found == null && folder != null && isNew) {
                Files.deleteIfExists(folder.resolve("lock"));
                Files.deleteIfExists(folder);
            }
        }
        report(found.verification());
        if (found.unknown() == null) {
            return 0;
        }
        spec.commandLine()
                .getErr()
                .println("The checksums of the copy are right, but its objects were not checked. " + found.unknown());
        return ExitCode.FOUND;
    }

    /** Copies the store and verifies the copy. If either step fails, no copied file is left behind. */
    private Findings copied(Folder from) throws IOException {
        boolean isWhole = false;
        try (Folder to = new StorePlace(target).create()) {
            if (!to.list().isEmpty()) {
                throw notFree(to.toString());
            }
            try {
                Instant begun = Instant.ofEpochMilli(System.currentTimeMillis());
                StoreCopy.make(from, to);
                Findings found = Findings.of(to, arguments.keys());
                History.of(from)
                        .branch(History.Cause.COPY, found.verification().last(), begun)
                        .saveIn(to);
                isWhole = !found.isDamaged();
                if (isWhole) {
                    return found;
                }
                throw new CannotException("The store is damaged, and was not copied: "
                        + found.damage().get(0) + ". See: reknit verify "
                        + Texts.argument(arguments.place().toString()));
            } finally {
                if (!isWhole) {
                    for (String each : to.list()) {
                        to.delete(each);
                    }
                }
            }
        }
    }

    private static void checkIsFolder(Path folder) throws IOException {
        if (!Files.exists(folder)) {
            return;
        }
        if (!Files.isDirectory(folder)) {
            throw new CannotException(folder + " is a file. Name a new or empty folder.");
        }
        try (Stream<Path> files = Files.list(folder)) {
            if (files.anyMatch(each -> !each.endsWith("lock"))) {
                throw notFree(folder.toString());
            }
        }
    }

    private static CannotException notFree(String place) {
        return new CannotException("There is something in " + place + ". Name a new or empty folder.");
    }

    private void report(Verification found) {
        PrintWriter out = spec.commandLine().getOut();
        List<Long> checkpoints =
                found.snapshots().stream().map(each -> each.number()).toList();
        if (json) {
            out.println(Json.of(Map.of(
                    "copy",
                    new StorePlace(target).toString(),
                    "first",
                    found.first(),
                    "last",
                    found.last(),
                    "checkpoints",
                    checkpoints)));
        } else {
            out.println("copied to " + new StorePlace(target) + ": " + FindingsReport.summary(found));
        }
    }
}
