package dev.reknit.cli;

import dev.reknit.runtime.backup.Backup;
import dev.reknit.runtime.backup.BackupProgress;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.durable.StoreRestore;
import dev.reknit.runtime.internal.Location;
import dev.reknit.runtime.internal.LocationException;
import dev.reknit.runtime.internal.Locations;
import dev.reknit.runtime.view.Json;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code reknit restore TARGET [PATH] --to FOLDER}. */
@Command(
        name = "restore",
        mixinStandardHelpOptions = true,
        description = {
            "Brings back what a backup has: all of it, one file or folder, or one durable object. Each byte is checked.",
            "With --verify, into a folder that is deleted afterwards: so you know that it can be done, and how long it takes."
        })
final class RestoreCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private RepositoryArguments arguments = new RepositoryArguments();

    @Parameters(index = "0", paramLabel = "TARGET", description = "The folder where backups are kept.")
    @SuppressWarnings("NullAway.Init") // set by picocli
    private Path repository;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "PATH|NAME",
            description =
                    "What is wanted, from the folder that was backed up, or the name of an object of a store; all unless told.")
    private String path = "";

    @Parameters(index = "2", arity = "0..1", paramLabel = "KEY", description = "The key of the object, if it has one.")
    private @Nullable String key;

    @Option(names = "--alone", description = "Restores an object without its partners in atomic units since.")
    private boolean alone;

    @Option(
            names = "--to",
            paramLabel = "FOLDER",
            converter = LocationArguments.Store.class,
            description =
                    "Where it is put: a folder that is empty, or not there; for a store also the url of a database.")
    private @Nullable String to;

    @Option(
            names = "--replace",
            description = "Makes what is there as it is in the backup: other files are replaced, new ones deleted.")
    private boolean replace;

    @Option(names = "--verify", description = "Restores into a folder that is deleted afterwards.")
    private boolean verify;

    @Option(names = "--backup", paramLabel = "NUMBER|NAME", description = "Which backup; the newest unless told.")
    private @Nullable String wanted;

    @Option(
            names = "--at",
            paramLabel = "TIME",
            converter = PointInTime.Converter.class,
            description =
                    "The newest backup that had ended at a time such as 2026-11-21T21:00. Of a store, its state at that time, or at a position of its log.")
    private PointInTime at = PointInTime.NEWEST;

    @Option(
            names = "--of",
            paramLabel = "FOLDER",
            description = "Which folder was backed up, or the end of its path, if there are backups of several.")
    private @Nullable String source;

    @Option(names = "--json", description = "One JSON object.")
    private boolean json;

    @Override
    public Integer call() throws IOException {
        if (verify == (to != null)) {
            throw new ParameterException(spec.commandLine(), "Give --to FOLDER, or --verify");
        }
        try (BackupRepository backups = arguments.look(repository)) {
            String folder = to;
            if (folder != null) {
                return restore(backups, folder);
            }
            Path scratch = Files.createTempDirectory("reknit-verify");
            try {
                return restore(backups, scratch.resolve("restored").toString());
            } finally {
                Scratch.delete(scratch);
            }
        }
    }

    private int restore(BackupRepository backups, String folder) throws IOException {
        List<Backup> all = ofOneFolder(backups.backups());
        Backup newest = all.get(all.size() - 1);
        if (newest.isStore()) {
            return restoreStore(backups, wanted == null ? newest : chosen(all), folder);
        }
        if (key != null || alone || at.position() != Long.MAX_VALUE) {
            throw new ParameterException(
                    spec.commandLine(),
                    "KEY, --alone and positions are for stores, and " + Texts.plain(newest.source())
                            + " is none. Give one PATH, and a time such as 2026-11-21T21:00");
        }
        restore(backups, chosen(all), Locations.path(folder));
        return missed(chosen(all)).isEmpty() ? 0 : Reknit.FOUND;
    }

    private int restoreStore(BackupRepository backups, Backup backup, String folder) throws IOException {
        long begun = System.nanoTime();
        StoreRestoration restoration = new StoreRestoration(
                new StoreRestore(backups, backup.source(), arguments.keys())
                        .replacing(replace)
                        .alone(alone),
                backup,
                wanted == null && !at.equals(PointInTime.NEWEST) ? at : null,
                path.isEmpty() ? null : each -> CheckpointCommand.isMeant(each.toString(), path, key),
                arguments.keys());
        StoreRestoration.Done done;
        try (WorkProgress progress = WorkProgress.of(spec.commandLine(), json)) {
            done = restoration.run(folder, replace, progress);
        }
        tell(backup, done, System.nanoTime() - begun);
        if (!json && restoration.isBehindTheBackups() && (path.isEmpty() || !replace)) {
            spec.commandLine()
                    .getOut()
                    .println("That is the newest backup, of " + Checkpoint.text(backup.ended())
                            + "; nothing later is in it.");
        }
        return done.warnings().isEmpty() ? 0 : Reknit.FOUND;
    }

    private void tell(Backup backup, StoreRestoration.Done done, long nanos) {
        PrintWriter out = spec.commandLine().getOut();
        if (json) {
            Map<String, Object> map = new LinkedHashMap<>();
            map.put("source", backup.source());
            map.put("position", done.position());
            map.put("objects", done.objects());
            map.put("warnings", done.warnings());
            map.put("millis", nanos / 1_000_000);
            out.println(Json.of(map));
            return;
        }
        String what = done.objects().isEmpty()
                ? "store of " + Texts.plain(backup.source()) + " at position " + done.position()
                : done.objects().get(0);
        out.println(what + (verify ? " can be restored in " : " restored and verified in ") + WorkProgress.time(nanos));
        done.objects().stream()
                .skip(1)
                .forEach(each -> out.println(each + " went back with it, to before their first atomic unit since"));
        done.warnings().forEach(out::println);
    }

    private void restore(BackupRepository backups, Backup backup, Path folder) {
        long begun = System.nanoTime();
        try (WorkProgress progress = WorkProgress.of(spec.commandLine(), json)) {
            BackupProgress done = backups.restore(backup, path, folder, replace, progress);
            progress.close();
            tell(backup, done, System.nanoTime() - begun);
        }
    }

    private void tell(Backup backup, BackupProgress done, long nanos) {
        PrintWriter out = spec.commandLine().getOut();
        if (json) {
            Map<String, Object> map = new LinkedHashMap<>();
            map.put("backup", RepositoryArguments.asMap(backup));
            map.put("files", done.files());
            map.put("bytes", done.bytes());
            map.put("millis", nanos / 1_000_000);
            out.println(Json.of(map));
        } else {
            out.println("backup " + backup.number() + " of " + Checkpoint.text(backup.ended()) + ": " + done.files()
                    + " files, " + ListCommand.size(done.bytes()) + (verify ? " can be restored in " : " restored in ")
                    + WorkProgress.time(nanos));
            missed(backup)
                    .forEach(each -> out.println("The backup could not read all of ./" + Texts.plain(each)
                            + "; what is there of it was left."));
        }
    }

    /** Of what is wanted. */
    private List<String> missed(Backup backup) {
        String wantedPath = Path.of(path).normalize().toString();
        return backup.missed().stream()
                .filter(each -> wantedPath.isEmpty() || (each + "/").startsWith(wantedPath + "/"))
                .toList();
    }

    private List<Backup> ofOneFolder(List<Backup> all) {
        List<Backup> found = all.stream()
                .filter(this::isOfFolder)
                .filter(each -> wanted == null || wanted.equals(isNumber(wanted) ? "" + each.number() : each.name()))
                .toList();
        TreeSet<String> sources = found.stream().map(Backup::source).collect(Collectors.toCollection(TreeSet::new));
        if (sources.size() > 1) {
            throw new CannotException("There are backups of several folders; say which by --of: "
                    + Texts.plain(String.join(", ", sources)) + ".");
        }
        if (found.isEmpty()) {
            throw noSuchBackup();
        }
        return found;
    }

    private Backup chosen(List<Backup> all) {
        return all.stream()
                .filter(each -> wanted == null || wanted.equals("" + each.number()) || wanted.equals(each.name()))
                .filter(each -> at.isAtOrAfter(each.ended(), each.position()))
                .reduce((one, later) -> later)
                .orElseThrow(this::noSuchBackup);
    }

    private CannotException noSuchBackup() {
        return new CannotException(
                "There is no such backup. Which there are, says: reknit backups " + Texts.argument("" + repository));
    }

    private static boolean isNumber(@Nullable String text) {
        return text != null && text.matches("\\d+");
    }

    private boolean isOfFolder(Backup backup) {
        return source == null
                || Path.of(backup.source()).endsWith(source)
                || backup.source().equals(absolute(source));
    }

    /** A value that cannot be parsed selects by its text alone: the folder may be gone, or on another system. */
    private static String absolute(String source) {
        try {
            return Locations.parse(source) instanceof Location.Local folder
                    ? folder.path().toAbsolutePath().normalize().toString()
                    : source;
        } catch (LocationException e) {
            return source;
        }
    }
}
