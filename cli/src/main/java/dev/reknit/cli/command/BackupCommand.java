package dev.reknit.cli.command;

import dev.reknit.cli.copy.SharedBackups;
import dev.reknit.cli.exit.CannotException;
import dev.reknit.cli.exit.ExitCode;
import dev.reknit.cli.location.ClusterFiles;
import dev.reknit.cli.location.LocationArguments;
import dev.reknit.cli.location.RepositoryArguments;
import dev.reknit.cli.location.StoreLocation;
import dev.reknit.cli.render.WorkProgress;
import dev.reknit.cli.text.Texts;
import dev.reknit.runtime.backup.Backup;
import dev.reknit.runtime.backup.BackupKind;
import dev.reknit.runtime.backup.BackupOptions;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.backup.Retention;
import dev.reknit.runtime.backup.Throttle;
import dev.reknit.runtime.durable.backup.BackupTarget;
import dev.reknit.runtime.internal.OperatingSystem;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.runtime.view.Json;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;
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
            "Backs up a folder, a file or a store, which may be in use. Unchanged data is stored once.",
            "An interrupted backup continues when it is run again. Exits with 1 if the backup is incomplete, or if it found damage or a sudden loss of data."
        })
public final class BackupCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private RepositoryArguments arguments = new RepositoryArguments();

    @Parameters(
            index = "0",
            paramLabel = "FOLDER",
            converter = LocationArguments.Store.class,
            description = "The folder or file, or the URL of a store in a database.")
    private String source = "";

    @Option(names = "--to", required = true, paramLabel = "REPOSITORY", description = RepositoryArguments.DESCRIPTION)
    private BackupTarget target;

    @Option(
            names = "--kind",
            paramLabel = "KIND",
            description = {
                "Which files are read: all (full), those that changed since the last backup (incremental), or since the last full one"
                        + " (differential). Default: ${DEFAULT-VALUE}."
            })
    private BackupKind kind = BackupKind.INCREMENTAL;

    @Option(names = "--name", description = "A name for the backup. --keep never deletes a named backup; forget does.")
    private String name = "";

    @Option(
            names = "--exclude",
            paramLabel = "PATTERN",
            description = "Excludes files and folders whose name or path matches, such as '*.tmp' or 'target/**'.")
    private List<String> excluded = new ArrayList<>();

    @Option(
            names = "--keep",
            paramLabel = "RULES",
            description = "The retention policy, such as 'within 2d, 7 daily, 12 monthly'. Other backups of this"
                    + " source are deleted.")
    private @Nullable String keep;

    @Option(names = "--max-rate", paramLabel = "MIB", description = "Limits the read rate, in MiB per second.")
    private int maxRate;

    @Option(
            names = "--label",
            description = "Identifies the source instead of the host name, which changes in containers.")
    private String label = "";

    @Option(names = "--existing", description = "Fails if the repository does not exist yet; see reknit init.")
    private boolean existing;

    @Option(names = "--dry-run", description = "Lists the backups that --keep would delete, and changes nothing.")
    private boolean dryRun;

    @Option(names = "--json", description = "Prints one JSON object.")
    private boolean json;

    private final List<String> problems = new ArrayList<>();

    @Override
    public Integer call() throws IOException {
        Retention retention = retention();
        try {
            excluded.forEach(
                    each -> FileSystems.getDefault().getPathMatcher("glob:" + OperatingSystem.portableGlob(each)));
        } catch (PatternSyntaxException e) {
            throw new ParameterException(spec.commandLine(), "--exclude " + e.getPattern() + ": " + e.getDescription());
        }
        if (name.matches("\\d+") || maxRate < 0) {
            throw new ParameterException(
                    spec.commandLine(),
                    maxRate < 0
                            ? "--max-rate: allowed: 0 for no limit, or more"
                            : "--name: " + name + " would be mistaken for the number of a backup; add a letter");
        }
        StoreLocation place = new StoreLocation(source);
        Path path = place.pathIfAny();
        if (path != null && !Files.exists(path)) {
            throw new CannotException("There is no " + source + ".");
        }
        String ofCluster = path == null ? null : ClusterFiles.instead(path);
        if (ofCluster != null) {
            throw new CannotException("Cannot back up " + source + ": " + ofCluster);
        }
        if (path != null) {
            warnOfExclusionsThroughLink(path);
        }
        if (existing) {
            arguments.openToRead(target).close();
        }
        KnownRepositories known = new KnownRepositories(
                path == null ? place.toString() : path.toRealPath().toString(), target);
        if (dryRun) {
            preview(place, retention, known.id());
            return 0;
        }
        try (BackupRepository backups = arguments.create(target, known.id()).labelSources(label)) {
            backUp(backups, place, retention);
            if (!known.remember(backups.id()) && !existing && !json) {
                spec.commandLine()
                        .getOut()
                        .println(
                                "The id of the repository cannot be saved. Set XDG_STATE_HOME or pass --existing, so that a missing mount is noticed.");
            }
        }
        return problems.isEmpty() ? 0 : ExitCode.FOUND;
    }

    /** Warns of each pattern that begins with the source's path as it was typed, if that path contains a link. */
    private void warnOfExclusionsThroughLink(Path path) throws IOException {
        if (path.toAbsolutePath().normalize().equals(path.toRealPath())) {
            return;
        }
        List<String> spellings = Stream.of(path, path.toAbsolutePath())
                .map(each -> each.normalize().toString().replace(File.separatorChar, '/') + "/")
                .toList();
        for (String each : excluded) {
            String pattern = OperatingSystem.portableGlob(each).replaceFirst("^\\./", "");
            spellings.stream()
                    .filter(pattern::startsWith)
                    .findFirst()
                    .ifPresent(typed -> spec.commandLine()
                            .getErr()
                            .println("reknit: warning: links in --exclude " + each + " are not resolved. To exclude "
                                    + pattern.substring(typed.length()) + " of the source, write ./"
                                    + pattern.substring(typed.length())));
        }
    }

    private void backUp(BackupRepository backups, StoreLocation place, @Nullable Retention retention)
            throws IOException {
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
            backup = place.pathIfAny() == null
                    ? withFiles(place, progress, store -> backups.backUpStore(store, options))
                    : backups.backUp(place.path(), options);
        }
        int deleted = 0;
        try {
            deleted = retention == null
                    ? 0
                    : backups.keep(retention, backup.source()).size();
        } catch (StoreException e) {
            problems.add("" + e.getMessage());
        }
        report(backup, deleted, System.nanoTime() - begun);
    }

    /** Applies a function to the files of a store in a database. */
    private <T> T withFiles(StoreLocation place, WorkProgress progress, Function<Folder, T> function)
            throws IOException {
        if (place.isShared()) {
            return new SharedBackups(place, arguments.keys(), progress).withCopy(/* isEmpty= */ dryRun, function);
        }
        try (Folder store = place.openToRead()) {
            return function.apply(store);
        }
    }

    private void preview(StoreLocation place, @Nullable Retention retention, String knownId) throws IOException {
        List<Backup> expiring;
        try (BackupRepository backups =
                        BackupRepository.open(target.read(""), RepositoryArguments.orNone(arguments.keys()));
                WorkProgress progress = WorkProgress.of(spec.commandLine(), json)) {
            backups.labelSources(label).expect(knownId);
            String own = place.pathIfAny() == null
                    ? withFiles(place, progress, backups::sourceOf)
                    : backups.sourceOf(place.path());
            expiring = retention == null ? List.of() : backups.expiring(retention, own);
        }
        PrintWriter out = spec.commandLine().getOut();
        if (json) {
            out.println(Json.of(Map.of(
                    "dryRun",
                    true,
                    "expiring",
                    expiring.stream().map(Backup::number).toList())));
        } else {
            expiring.forEach(
                    each -> out.println("would delete backup " + each.number() + ForgetCommand.described(each)));
            out.println("Nothing has been changed.");
        }
    }

    private @Nullable Retention retention() {
        try {
            return keep == null ? null : Retention.of(keep);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), "--keep: " + e.getMessage());
        }
    }

    private void report(Backup backup, int deleted, long nanos) {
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
                + " files, " + Texts.size(backup.bytes()) + "; " + Texts.size(backup.read()) + " read, "
                + Texts.size(backup.stored()) + " new; " + WorkProgress.time(nanos));
        if (deleted > 0) {
            out.println(deleted == 1 ? "1 older backup deleted" : deleted + " older backups deleted");
        }
    }
}
