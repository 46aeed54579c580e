package dev.reknit.cli.command;

import dev.reknit.cli.exit.CannotException;
import dev.reknit.cli.inspect.Checkpoint;
import dev.reknit.cli.inspect.PointInTime;
import dev.reknit.cli.text.Texts;
import dev.reknit.runtime.backup.Backup;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.internal.Location;
import dev.reknit.runtime.internal.LocationException;
import dev.reknit.runtime.internal.Locations;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options that select a backup. If the selection is uncertain, the command fails rather than use a different
 * backup.
 */
final class BackupChoice {
    @Option(names = "--backup", paramLabel = "NUMBER|NAME", description = "The backup; by default the newest.")
    private @Nullable String wanted;

    @Option(
            names = "--at",
            paramLabel = "TIME",
            converter = PointInTime.Converter.class,
            description =
                    "The newest backup completed by an instant such as 2026-11-21T21:00. A store is"
                            + " restored to that instant, or to a journal position. A date or minute means its start, so that nothing later is restored.")
    private PointInTime at = PointInTime.NEWEST;

    @Option(
            names = "--of",
            paramLabel = "SOURCE",
            description =
                    "The source, if there are several: its path or the end of it, its id, or its host. The path of a store within a folder selects that store.")
    private @Nullable String source;

    boolean isExplicit() {
        return wanted != null;
    }

    /** Returns the moment to restore; null if a backup is restored as it is. */
    @Nullable
    PointInTime moment() {
        return isExplicit() || at.equals(PointInTime.NEWEST) ? null : at.instant();
    }

    /** Returns the backups of the chosen source, oldest first. Those of replaced stores have to be asked for. */
    List<Backup> candidates(BackupRepository backups) {
        List<BackupRepository.Details> found = ofSource(backups.details()).stream()
                .filter(each -> isWanted(each.backup()))
                .toList();
        if (!isExplicit() && found.stream().anyMatch(each -> !each.backup().isOfReplacedStore())) {
            found = found.stream()
                    .filter(each -> !each.backup().isOfReplacedStore())
                    .toList();
        }
        Map<String, String> sources = new TreeMap<>();
        found.forEach(each -> sources.put(
                each.backup().source(),
                each.sourceId().isEmpty()
                        ? each.path() + " (by --backup " + each.backup().number() + ")"
                        : each.path() + "#" + each.sourceId() + " (host " + each.host() + ", last backed up "
                                + Checkpoint.text(each.backup().ended()) + ")"));
        if (sources.size() > 1) {
            throw new CannotException("There are backups of several folders; select one with --of: "
                    + Texts.plain(String.join(", ", sources.values())) + ".");
        }
        List<Backup> all = found.stream().map(BackupRepository.Details::backup).toList();
        refuseUnreadable(backups, all);
        refuseMisdated(all);
        if (all.isEmpty()) {
            throw noSuchBackup(backups);
        }
        return all;
    }

    /**
     * Fails if an unreadable backup may be the backup that the user asked for. Only the number of an unreadable backup
     * is known.
     */
    private void refuseUnreadable(BackupRepository backups, List<Backup> all) {
        long before = before(all).map(Backup::number).orElse(0L);
        long after = all.stream()
                .mapToLong(Backup::number)
                .filter(each -> each > before)
                .findFirst()
                .orElse(Long.MAX_VALUE);
        backups.unreadable().subMap(before, after).forEach((number, reason) -> {
            if (wanted == null || wanted.equals("" + number) || (before == 0 && !wanted.matches("\\d+"))) {
                throw new CannotException("Backup " + number + " cannot be read, and nothing was changed. " + reason
                        + ". Choose another with --backup " + (before == 0 ? "NUMBER" : before)
                        + ", or delete it with reknit forget.");
            }
        });
    }

    /**
     * Fails if a clock was set back across the chosen time, because a backup that is dated before that time may then
     * contain later data.
     */
    private void refuseMisdated(List<Backup> all) {
        PointInTime moment = moment();
        for (int i = 1; moment != null && i < all.size(); i++) {
            Backup earlier = all.get(i - 1);
            Backup later = all.get(i);
            if (!moment.isAtOrAfter(earlier.ended(), 0) && moment.isAtOrAfter(later.ended(), 0)) {
                throw new CannotException("--at is ambiguous: backup " + later.number() + " is dated " + later.ended()
                        + ", but follows backup " + earlier.number() + " of " + earlier.ended()
                        + ". Choose one with --backup, or delete the misdated one with reknit forget.");
            }
        }
    }

    /** Fails if the chosen time is in the future, by this host's clock and by the one that dated a backup. */
    void refuseFuture(Backup newest) {
        PointInTime moment = moment();
        Instant now = Instant.now();
        if (moment != null
                && moment.position() == Long.MAX_VALUE
                && moment.begin().isAfter(now)
                && moment.begin().isAfter(newest.ended())) {
            throw new CannotException("--at " + moment + " is in the future: it is now " + Checkpoint.text(now)
                    + ". Nothing was changed. Check the time zone.");
        }
    }

    Optional<Backup> before(List<Backup> all) {
        return all.stream()
                .filter(each -> at.instant().isAtOrAfter(each.ended(), each.position()))
                .reduce((one, later) -> later);
    }

    Backup last(BackupRepository backups, List<Backup> all) {
        return before(all).orElseThrow(() -> noSuchBackup(backups));
    }

    private static CannotException noSuchBackup(BackupRepository backups) {
        return new CannotException(
                "There is no such backup. To list them, run: reknit backups " + Texts.argument("" + backups));
    }

    private boolean isWanted(Backup backup) {
        return wanted == null || wanted.equals(wanted.matches("\\d+") ? "" + backup.number() : backup.name());
    }

    /** Backups record real paths, so the links in a path are resolved if it matches no source as it is written. */
    private List<BackupRepository.Details> ofSource(List<BackupRepository.Details> all) {
        if (source == null) {
            return all.stream().filter(each -> !each.isNested()).toList();
        }
        String written = source.replaceFirst("(?<=.)[/\\" + File.separator + "]$", "");
        String name = all.stream().anyMatch(each -> isOfSource(each, written)) ? written : real(written);
        return all.stream().filter(each -> isOfSource(each, name)).toList();
    }

    /** Resolves the links in the part of a path that still exists. */
    private static String real(String source) {
        try {
            Path path = Locations.path(source).toAbsolutePath();
            for (Path part = path; part != null; part = part.getParent()) {
                if (Files.exists(part)) {
                    return part.toRealPath().resolve(part.relativize(path)).toString();
                }
            }
            return source;
        } catch (IOException | LocationException e) {
            return source;
        }
    }

    private static boolean isOfSource(BackupRepository.Details backup, String name) {
        return (!backup.isNested() && (name.equals(backup.sourceId()) || name.equals(backup.host())))
                || Stream.of(backup.path(), backup.path() + "#" + backup.sourceId())
                        .anyMatch(each -> each.equals(name)
                                || withSlashes(each).endsWith("/" + withSlashes(name))
                                || each.equals(absolute(name)));
    }

    private static String withSlashes(String path) {
        return path.replace(File.separatorChar, '/');
    }

    /**
     * Returns the absolute form of a source. A value that cannot be parsed is matched by its text alone, because the
     * folder may no longer exist or may be on another system.
     */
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
