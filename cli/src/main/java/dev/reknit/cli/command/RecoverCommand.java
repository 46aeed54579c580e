package dev.reknit.cli.command;

import dev.reknit.cli.exit.CannotException;
import dev.reknit.cli.exit.ExitCode;
import dev.reknit.cli.location.ClusterFiles;
import dev.reknit.cli.location.KeyArguments;
import dev.reknit.cli.text.Texts;
import dev.reknit.runtime.Services;
import dev.reknit.runtime.durable.ReplicaCheckpoints;
import dev.reknit.runtime.internal.FileOperations;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.MemberContents;
import dev.reknit.runtime.store.SharedFiles;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreProvider;
import dev.reknit.runtime.view.Json;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code reknit recover FOLDER [--to FOLDER]}. */
@Command(
        name = "recover",
        mixinStandardHelpOptions = true,
        description = {
            "Converts the folder of a stopped cluster member into a store, after reporting what may be lost. Needs no quorum, and does not change the folder.",
            "The store runs alone, or founds a new cluster with any members. That cluster rejects the former members. Exits with 1 if data is known to be lost."
        })
public final class RecoverCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private KeyArguments encryption = new KeyArguments();

    @Parameters(index = "0", paramLabel = "FOLDER", description = "The store's folder, or replica-NAME within it.")
    private Path source = Path.of("");

    @Option(
            names = "--to",
            paramLabel = "FOLDER",
            description = "A new folder for the store. Without it, the command only reports.")
    private @Nullable Path target;

    @Option(
            names = "--skip",
            paramLabel = "ENTRY",
            split = ",",
            description = "Log entries to leave out, as in the property skipEntries.")
    private Set<Long> skipped = new HashSet<>();

    @Option(names = "--json", description = "One JSON object.")
    private boolean json;

    @Override
    public Integer call() throws IOException {
        Path to = target;
        if (to != null && Files.exists(to) && !Arrays.equals(to.toFile().list(), new String[0])) {
            throw new CannotException(to + " is not an empty folder. Choose a new folder for --to.");
        }
        MemberContents contents = read(ClusterFiles.onlyMember(source));
        PrintWriter out = spec.commandLine().getOut();
        if (!json) {
            report(contents, out);
        }
        if (to != null) {
            write(contents, to.toAbsolutePath().normalize());
        }
        if (json) {
            out.println(Json.of(asMap(contents)));
        } else if (to == null) {
            out.println(
                    "Nothing was written. Choose the member with the highest term, then entry, and add --to FOLDER.");
        } else {
            out.println(
                    "Wrote the store to " + to + ". Stop all former members. Then run it alone, or start a new cluster:"
                            + " one member with this folder, the others with empty ones.");
        }
        return contents.losses().isEmpty() ? 0 : ExitCode.FOUND;
    }

    private MemberContents read(Path member) {
        for (StoreProvider each : Services.of(StoreProvider.class)) {
            MemberContents contents = each.readMember(member, skipped);
            if (contents != null) {
                return contents;
            }
        }
        throw new CannotException(
                "This command needs reknit-cluster on the class path. Use bin/reknit of the distribution.");
    }

    private static void report(MemberContents contents, PrintWriter out) {
        out.println(Texts.plain("member:      " + contents.member()
                + (contents.voters().isEmpty() ? "" : " of " + String.join(", ", contents.voters()))));
        out.println("last entry:  " + contents.lastEntry() + " of term " + contents.term() + ", last write "
                + contents.written().truncatedTo(ChronoUnit.SECONDS));
        out.println("objects:     " + contents.objects().size());
        out.println("to replay:   " + pendingCalls(contents) + " calls, when the application loads their objects");
        out.println("May be lost: calls that the other members acknowledged after entry " + contents.lastEntry()
                + ". All locks are released.");
        out.println("May be included: the last calls, even if their callers received no result.");
        contents.losses().forEach(each -> out.println(Texts.plain("Lost: " + each)));
        out.flush();
    }

    private Map<String, Object> asMap(MemberContents contents) {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("member", contents.member());
        map.put("voters", contents.voters());
        map.put("term", contents.term());
        map.put("lastEntry", contents.lastEntry());
        map.put("snapshotEntry", contents.snapshotEntry());
        map.put("lastWrite", contents.written().toString());
        map.put("objects", contents.objects().size());
        map.put("callsToReplay", pendingCalls(contents));
        map.put("losses", contents.losses());
        map.put("dryRun", target == null);
        return map;
    }

    private static long pendingCalls(MemberContents contents) {
        return contents.objects().values().stream()
                .mapToLong(each -> each.later().size())
                .sum();
    }

    /**
     * Writes the store under a temporary name and then renames it, because a partly written store would open with some
     * of its objects missing.
     */
    private void write(MemberContents contents, Path to) {
        Path partial = to.resolveSibling(to.getFileName() + ".partial");
        if (Files.exists(partial)) {
            throw new CannotException(partial + " exists, probably from an interrupted recovery. Delete it first.");
        }
        KeyProvider keys = encryption.keys();
        try (Store store = FolderStore.open(
                partial, keys == null ? FolderStoreSettings.DEFAULTS : FolderStoreSettings.DEFAULTS.withKeys(keys))) {
            contents.objects().forEach((object, saved) -> ReplicaCheckpoints.write(object, saved, store));
        }
        try {
            FileOperations.rename(partial, to);
            SharedFiles.sync(Objects.requireNonNull(to.getParent()));
        } catch (IOException failure) {
            throw new CannotException("The store is complete, but renaming " + partial + " to " + to + " failed ("
                    + failure + "). Move its files there.");
        }
    }
}
