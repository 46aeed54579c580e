package dev.reknit.cli;

import dev.reknit.runtime.backup.Backup;
import dev.reknit.runtime.backup.BackupKind;
import dev.reknit.runtime.backup.BackupOptions;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.backup.Retention;
import dev.reknit.runtime.backup.Throttle;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.runtime.view.Json;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code reknit backup FOLDER --to TARGET}. */
@Command(
        name = "backup",
        mixinStandardHelpOptions = true,
        description = {
            "Backs up a folder, a file or a store of durable objects. It may change meanwhile. Each piece of a file is stored once, however many backups have it.",
            "If it was interrupted, run it again: it goes on where it was. Ends with 1 if a file could not be read."
        })
final class BackupCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private RepositoryArguments arguments = new RepositoryArguments();

    @Parameters(
            index = "0",
            paramLabel = "FOLDER",
            converter = LocationArguments.Store.class,
            description = "What is backed up; of a store in a database, its url.")
    private String source = "";

    @Option(
            names = "--to",
            required = true,
            paramLabel = "TARGET",
            description = "The folder where backups are kept, of any number of folders. Best on another disk.")
    private Path target;

    @Option(
            names = "--kind",
            paramLabel = "KIND",
            description = {
                "Which files are read: all (full), those that changed since the last backup (incremental), or since the last full one"
                        + " (differential). Default: ${DEFAULT-VALUE}."
            })
    private BackupKind kind = BackupKind.INCREMENTAL;

    @Option(names = "--name", description = "A name to restore it by. --keep spares it; forget deletes it.")
    private String name = "";

    @Option(
            names = "--exclude",
            paramLabel = "PATTERN",
            description = "Leaves out files and folders whose name or path it matches, such as '*.tmp' or 'target/**'.")
    private List<String> excluded = new ArrayList<>();

    @Option(
            names = "--keep",
            paramLabel = "RULES",
            description = "Deletes older backups of the folder but these, such as '24 hourly, 7 daily, 12 monthly'.")
    private @Nullable String keep;

    @Option(
            names = "--max-rate",
            paramLabel = "MIB",
            description =
                    "Reads no more than so many MiB in a second, which leaves the machine to a program that is busy.")
    private int maxRate;

    @Option(names = "--json", description = "One JSON object.")
    private boolean json;

    private final List<String> problems = new ArrayList<>();

    @Override
    public Integer call() throws IOException {
        Retention retention = retention();
        if (name.matches("\\d+") || maxRate < 0) {
            throw new ParameterException(
                    spec.commandLine(),
                    maxRate < 0
                            ? "--max-rate: allowed: 0 for no limit, or more"
                            : "--name: " + name + " would be taken for the number of a backup; add a letter");
        }
        StorePlace place = new StorePlace(source);
        Path path = place.pathIfAny();
        if (path != null && !Files.exists(path)) {
            throw new CannotException("There is no " + source + ".");
        }
        String outdated = place.isStore() ? ClusterFiles.warning(path) : null;
        if (outdated != null) {
            throw new CannotException(outdated); // A job of before the cluster must not go on as if all were well.
        }
        Collection<StorePlace> objects = place.objects().values();
        try (BackupRepository backups = arguments.open(target)) {
            for (StorePlace each : objects.isEmpty() ? List.of(place) : objects) {
                backUp(backups, each, retention);
            }
        }
        return problems.isEmpty() ? 0 : Reknit.FOUND;
    }

    private void backUp(BackupRepository backups, StorePlace place, @Nullable Retention retention) throws IOException {
        long begun = System.nanoTime();
        Backup backup;
        try (WorkProgress progress = WorkProgress.of(spec.commandLine(), json)) {
            BackupOptions options = new BackupOptions(
                    kind,
                    name,
                    excluded,
                    maxRate == 0
                            ? progress
                            : progress.andThen(new Throttle(() -> (long) maxRate << 20, SystemTime.INSTANCE)),
                    problems::add);
            backup = place.isStore() ? backUpStore(backups, place, options) : backups.backUp(place.path(), options);
        }
        List<Backup> deleted = retention == null ? List.of() : backups.keep(retention, backup.source());
        tell(backup, deleted.size(), System.nanoTime() - begun);
    }

    private static Backup backUpStore(BackupRepository backups, StorePlace given, BackupOptions options)
            throws IOException {
        Path path = given.pathIfAny();
        StorePlace place = path == null ? given : new StorePlace(path.toRealPath());
        try (Folder store = place.look()) {
            return backups.backUpStore(store, options);
        }
    }

    private @Nullable Retention retention() {
        try {
            return keep == null ? null : Retention.of(keep);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), "--keep: " + e.getMessage());
        }
    }

    private void tell(Backup backup, int deleted, long nanos) {
        PrintWriter out = spec.commandLine().getOut();
        if (json) {
            Map<String, Object> map = RepositoryArguments.asMap(backup);
            map.put("problems", problems);
            map.put("deleted", deleted);
            out.println(Json.of(map));
            return;
        }
        problems.forEach(each -> out.println(Texts.plain(each)));
        out.println("backup " + backup.number() + " of " + Texts.plain(backup.source()) + ": " + backup.files()
                + " files, " + ListCommand.size(backup.bytes()) + "; " + ListCommand.size(backup.read()) + " read, "
                + ListCommand.size(backup.stored()) + " new; " + WorkProgress.time(nanos));
        if (deleted > 0) {
            out.println(deleted == 1 ? "1 older backup deleted" : deleted + " older backups deleted");
        }
    }
}
