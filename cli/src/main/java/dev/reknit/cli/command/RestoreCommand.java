package dev.reknit.cli.command;

import dev.reknit.cli.copy.SharedBackups;
import dev.reknit.cli.exit.CannotException;
import dev.reknit.cli.exit.ExitCode;
import dev.reknit.cli.inspect.Checkpoint;
import dev.reknit.cli.inspect.PointInTime;
import dev.reknit.cli.location.LocationArguments;
import dev.reknit.cli.location.RepositoryArguments;
import dev.reknit.cli.location.Scratch;
import dev.reknit.cli.location.StoreLocation;
import dev.reknit.cli.render.WorkProgress;
import dev.reknit.cli.repair.ReplacedStores;
import dev.reknit.cli.repair.StoreRestoration;
import dev.reknit.cli.text.Texts;
import dev.reknit.runtime.backup.Backup;
import dev.reknit.runtime.backup.BackupProgress;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.durable.backup.BackupTarget;
import dev.reknit.runtime.durable.backup.StoreRestore;
import dev.reknit.runtime.shipping.Standby;
import dev.reknit.runtime.store.StoreLayout;
import dev.reknit.runtime.view.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code reknit restore TARGET [PATH] --to FOLDER}. */
@Command(
        name = "restore",
        mixinStandardHelpOptions = true,
        description = {
            "Restores a backup, one file or folder of it, or one durable object, and verifies every byte.",
            "Exits with 1 if the result is incomplete, or no journal reaches the time of --at."
        })
public final class RestoreCommand extends RepositoryCommand {

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "PATH|NAME",
            description = "A file or folder, relative to the source, or the name of a durable object; by default"
                    + " everything.")
    private String path = "";

    @Parameters(index = "2", arity = "0..1", paramLabel = "KEY", description = "The key of the object, if it has one.")
    private @Nullable String key;

    @Option(names = "--alone", description = "Restores an object without its partners in later transactions.")
    private boolean alone;

    @Option(
            names = "--to",
            paramLabel = "FOLDER",
            converter = LocationArguments.Store.class,
            description = "The destination: a new or empty folder, or for a store the URL of a database.")
    private @Nullable String to;

    @Option(
            names = "--replace",
            description =
                    "Replaces changed files at the destination, and deletes new ones. A store there is first backed up under the name replaced-store.")
    private boolean replace;

    @Option(names = "--discard", description = "Keeps no backup of the calls that the restore replaces or abandons.")
    private boolean discard;

    @Option(
            names = "--continue",
            description =
                    "Declares that a store in a new folder succeeds its lost original, and continues its backups and its site. Otherwise it is a copy.")
    private boolean continues;

    @Option(
            names = "--site",
            paramLabel = "SITE",
            description =
                    "The site that the store is shipped to. The restored store replaces its history, and its journal"
                            + " continues the backups up to --at.")
    private @Nullable BackupTarget site;

    @Option(
            names = "--history",
            paramLabel = "ID",
            description =
                    "The history that --at refers to, if two were in use then: an id from reknit backups, or original.")
    private @Nullable String history;

    @Option(names = "--verify", description = "Restores into a temporary folder, and reports how long it took.")
    private boolean verify;

    @Option(
            names = "--dry-run",
            description = "Lists what would be created, replaced and deleted, and changes nothing.")
    private boolean dryRun;

    @Mixin
    private BackupChoice choice = new BackupChoice();

    private final Map<String, Object> facts = new LinkedHashMap<>();
    private final List<String> lines = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private final List<String> changes = new ArrayList<>();
    private final long begun = System.nanoTime();

    /** Whether the backups are those of a whole shared store. */
    private boolean isShared;

    @Override
    public Integer call() throws IOException {
        if (verify == (to != null)) {
            throw new ParameterException(spec.commandLine(), "Give --to FOLDER, or --verify");
        }
        try (BackupRepository backups = arguments.openToRead(target);
                WorkProgress progress = WorkProgress.of(spec.commandLine(), json)) {
            if (to != null) {
                restore(backups, new StoreLocation(to), progress);
            } else {
                Scratch.with(scratch -> restore(backups, new StoreLocation(scratch), progress));
            }
        }
        facts.put("warnings", warnings);
        facts.put("millis", (System.nanoTime() - begun) / 1_000_000);
        if (!notes.isEmpty()) {
            facts.put("notes", notes);
            lines.addAll(notes);
        }
        warnings.forEach(each -> lines.add(Texts.plain(each)));
        if (dryRun) {
            facts.put("changes", changes);
            changes.forEach(each -> lines.add("would " + Texts.plain(each)));
            lines.add("Nothing has been changed.");
        }
        (json ? List.of(Json.of(facts)) : lines).forEach(out()::println);
        return warnings.isEmpty() ? 0 : ExitCode.FOUND;
    }

    private void restore(BackupRepository backups, StoreLocation place, WorkProgress progress) throws IOException {
        List<Backup> all = choice.candidates(backups);
        Backup newest = all.getLast();
        isShared = backups.isOfSharedStore(newest);
        checkDestination(place);
        PointInTime moment = moment();
        if (replace || continues || site != null) {
            choice.refuseFuture(newest);
        }
        ReplacedStores replaced =
                new ReplacedStores(backups, target, arguments, (replace || continues) && !discard, notes::add);
        if (newest.isStore()
                && (path.isEmpty()
                        || key != null
                        || !hasFiles(
                                backups,
                                ofWholeFolder(backups, choice.before(all).orElse(newest)),
                                path))) {
            try (Standby shipped = openSite(moment)) {
                StoreRestore restore = new StoreRestore(backups, newest.source(), arguments.keys())
                        .replacing(replace)
                        .alone(alone)
                        .continuing(continues)
                        .succeeding(site != null)
                        .inHistory(history);
                if (shipped != null) {
                    restore.using(shipped);
                }
                if (!dryRun && !verify) {
                    restore.guardedBy(replaced.of(
                            newest.source(),
                            shipped == null ? List.of() : shipped.histories(),
                            continues || site != null));
                }
                restoreStore(restore, replaced, backups, all, place, progress);
            }
            if (moment == null && path.isEmpty() && !choice.isExplicit()) {
                noteLaterCalls(newest);
            }
        } else if (key != null
                || alone
                || continues
                || site != null
                || (moment != null && moment.position() != Long.MAX_VALUE)) {
            throw new ParameterException(
                    spec.commandLine(),
                    "KEY, --alone, --continue, --site and positions are for stores, and " + Texts.plain(newest.source())
                            + " is none. Give one PATH and a time, or select a store in it with --of");
        } else {
            Backup backup = ofWholeFolder(backups, sound(backups, all));
            if (replace && !dryRun) {
                replaced.beforeFiles(backup, path, place.path());
            }
            restoreFiles(backups, backup, place.path(), progress);
        }
        if (!replaced.kept().isEmpty()) {
            facts.put("kept", replaced.kept());
        }
    }

    /** The backups of a shared store have no journal between them, so a time only selects one of them. */
    private @Nullable PointInTime moment() {
        return isShared ? null : choice.moment();
    }

    private boolean createsSharedStore(StoreLocation place) {
        return isShared && path.isEmpty() && place.pathIfAny() == null;
    }

    private void checkDestination(StoreLocation place) {
        PointInTime at = choice.moment();
        if (isShared && (continues || site != null || (at != null && at.position() != Long.MAX_VALUE))) {
            throw new ParameterException(
                    spec.commandLine(),
                    "A shared store has no site and no positions; omit --continue, --site and a position");
        }
        if (replace && createsSharedStore(place)) {
            throw new CannotException("A shared store is not replaced. Omit --replace, and name a new database, or a"
                    + " new store as in URL#NAME.");
        }
        if (place.lacksSharedStore()) {
            throw new CannotException(place + " is an object of a shared store that this database does not have."
                    + " Start the application on that database once, or restore a backup of the whole store.");
        }
    }

    /** Restores into a temporary folder, and converts that. */
    private StoreRestoration.Done restoreShared(
            StoreRestoration restoration, StoreLocation place, WorkProgress progress) throws IOException {
        List<StoreRestoration.Done> done = new ArrayList<>(1);
        Scratch.with(scratch -> {
            done.add(restoration.run(new StoreLocation(scratch), progress));
            new SharedBackups(place, arguments.keys(), progress).createFrom(scratch);
        });
        return done.getFirst();
    }

    /** The newest backup at a site is usually older than the store that was shipped there. */
    private void noteLaterCalls(Backup restored) {
        try (Standby shipped = (site == null ? target : site).site()) {
            if (shipped != null
                    && shipped.histories().stream()
                            .limit(1)
                            .anyMatch(each -> each.info().lastRecord() > restored.position())) {
                lines.add(
                        "The site has later records, which this store lacks. To keep them, run instead: reknit takeover");
            }
        }
    }

    /** Opens the site of the store; null if there is none, or the restore has no use for it. */
    private @Nullable Standby openSite(@Nullable PointInTime moment) {
        boolean usesSite = moment != null || path.isEmpty();
        if ((history != null && moment == null) || (site != null && !usesSite)) {
            throw new ParameterException(spec.commandLine(), "--history needs --at, and so does --site for one object");
        }
        Standby shipped = usesSite ? (site == null ? target : site).site() : null;
        if (site != null && shipped == null) {
            throw new CannotException("No store was shipped to " + site + ". Name the site that ship.to names.");
        }
        return shipped;
    }

    /**
     * Returns the backup to restore. A backup of a damaged store is restored only on request, and never over other
     * data.
     */
    private Backup sound(BackupRepository backups, List<Backup> all) {
        Backup backup = choice.last(backups, all);
        if (backup.hasDamagedStore() && !missed(backup).isEmpty() && (replace || !choice.isExplicit())) {
            String complete = choice.before(
                            all.stream().filter(each -> !each.hasDamagedStore()).toList())
                    .map(each -> "" + each.number())
                    .orElse("NUMBER");
            throw new CannotException("The store in backup " + backup.number() + " is damaged: "
                    + Texts.plain("" + backup.missed()) + ". Restore a complete one with --backup " + complete
                    + ", or this one to an empty folder with --backup " + backup.number() + ".");
        }
        return backup;
    }

    /** Returns whether a backup has files at a path that do not belong to the store. */
    private static boolean hasFiles(BackupRepository backups, Backup backup, String within) {
        return backups.backups().contains(backup)
                && backups.files(backup, within).stream()
                        .anyMatch(each -> !each.path().isEmpty() && !StoreLayout.isOwn(each.path()));
    }

    private void restoreStore(
            StoreRestore restore,
            ReplacedStores replaced,
            BackupRepository backups,
            List<Backup> all,
            StoreLocation place,
            WorkProgress progress)
            throws IOException {
        if (continues && !path.isEmpty()) {
            throw new ParameterException(spec.commandLine(), "--continue is for a whole store; omit the object");
        }
        Backup backup = moment() == null ? sound(backups, all) : all.getLast();
        StoreRestoration restoration = new StoreRestoration(
                restore,
                backup,
                moment(),
                path.isEmpty() ? null : each -> CheckpointCommand.isMeant(each.toString(), path, key),
                arguments.keys());
        Path folder = place.pathIfAny();
        Backup chosen = choice.before(all).orElse(all.get(0));
        // Other files at the destination are kept, because they are likely newer than the files of an earlier backup.
        boolean keepsOthers = path.isEmpty() && hasOtherFiles(folder);
        Backup beside = keepsOthers || !path.isEmpty() ? chosen : ofWholeFolder(backups, chosen);
        boolean hasOthers = path.isEmpty() && hasFiles(backups, beside, "");
        boolean isNew = folder != null && Files.notExists(folder);
        if (!(hasOthers && replace)) {
            StoreRestoration.checkIsFree(folder, replace);
        } else if (folder != null && !dryRun) {
            replaced.beforeFiles(beside, "", folder);
        }
        report(
                backup,
                dryRun
                        ? restoration.rehearse(place, replace, progress, changes::add)
                        : createsSharedStore(place)
                                ? restoreShared(restoration, place, progress)
                                : restoration.run(place, progress));

        if (folder == null || choice.before(all).isEmpty()) {
            if (hasOthers) {
                warnings.add(
                        "The other files of the store's folder were not restored. Restore them to a folder with --backup "
                                + beside.number() + ".");
            }
        } else if (hasOthers && dryRun) {
            backups.preview(beside, "", folder, replace, this::wouldChange);
        } else if (hasOthers) {
            lines.add(backups.restoreBesideStore(beside, folder, replace).files() - 1
                    + " other files restored from backup " + beside.number() + " of "
                    + Checkpoint.text(beside.ended()));
            facts.put("otherFilesBackup", beside.number());
        } else if (keepsOthers) {
            lines.add(
                    "Backup " + chosen.number() + " has only the store; the other files in its folder are unchanged.");
        } else if (isNew
                && !dryRun
                && path.isEmpty()
                && backups.backups().contains(beside)
                && backups.files(beside, "").get(0).path().isEmpty()) {
            backups.restoreBesideStore(beside, folder, false); // Restores the owner and permissions of the folder.
        }
        if (moment() == null || !chosen.hasDamagedStore()) {
            warnOfMissed(chosen);
        }
        if (hasOthers && !beside.equals(chosen)) {
            warnOfMissed(beside);
        }
    }

    /**
     * Returns the backup of the whole folder that belongs with the backup of a store. A store that was selected within
     * the backup of a folder is restored alone, so its backup is returned unchanged.
     */
    private static Backup ofWholeFolder(BackupRepository backups, Backup backup) {
        return backup.isStore() && backups.backups().contains(backup) ? backups.lastOfWholeFolder(backup) : backup;
    }

    private static boolean hasOtherFiles(@Nullable Path folder) throws IOException {
        if (folder == null || !Files.isDirectory(folder)) {
            return false;
        }
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(each -> "" + each.getFileName())
                    .anyMatch(each -> !StoreLayout.isOwn(each) && !each.equals(StoreLayout.LOST_AND_FOUND));
        }
    }

    private void report(Backup backup, StoreRestoration.Done done) {
        facts.put("source", backup.source());
        facts.put("position", done.position());
        facts.put("objects", done.objects());
        String what = done.objects().isEmpty()
                ? "store of " + Texts.plain(backup.source()) + " at position " + done.position()
                : done.objects().get(0);
        lines.add(what + (verify || dryRun ? " can be restored in " : " restored and verified in ") + elapsed());
        done.objects().stream()
                .skip(1)
                .forEach(each -> lines.add(each + (dryRun ? " would go" : " went")
                        + " back with it, to before their first transaction since"));
        if (done.lastCall() != null) {
            facts.put("lastCall", done.lastCall());
            lines.add("The last restored call is of " + Checkpoint.text(done.lastCall()) + ".");
        }
        if (done.pausesRuns()) {
            facts.put("runsPaused", true);
            lines.add(
                    "Unfinished workflow runs are paused, since they may repeat steps. Check them, then run: reknit runs PID resume");
        }
        warnings.addAll(done.warnings());
    }

    private void restoreFiles(BackupRepository backups, Backup backup, Path folder, WorkProgress progress) {
        facts.put("backup", RepositoryArguments.asMap(backup));
        String which = "backup " + backup.number() + " of " + Checkpoint.text(backup.ended());
        if (dryRun) {
            lines.add(which);
            backups.preview(backup, path, folder, replace, this::wouldChange);
        } else {
            BackupProgress done = backups.restore(backup, path, folder, replace, progress);
            facts.put("files", done.files());
            facts.put("bytes", done.bytes());
            lines.add(which + ": " + done.files() + " files, " + Texts.size(done.bytes())
                    + (verify ? " can be restored in " : " restored in ") + elapsed());
        }
        warnOfMissed(backup);
    }

    private void wouldChange(String verb, String file) {
        changes.add(verb + " " + file);
    }

    private String elapsed() {
        return WorkProgress.time(System.nanoTime() - begun);
    }

    private void warnOfMissed(Backup backup) {
        missed(backup)
                .forEach(each -> warnings.add(
                        "The backup could not read all of ./" + each + "; existing files that it lacks were left."));
    }

    /** Returns the paths within the requested path that the backup missed. */
    private List<String> missed(Backup backup) {
        String prefix = Stream.of(path.split("/", -1))
                .filter(each -> !each.isEmpty() && !each.equals("."))
                .map(each -> each + "/")
                .collect(Collectors.joining());
        return backup.missed().stream()
                .filter(each -> (each + "/").startsWith(prefix))
                .toList();
    }
}
