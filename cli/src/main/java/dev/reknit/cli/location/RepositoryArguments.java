package dev.reknit.cli.location;

import dev.reknit.cli.exit.CannotException;
import dev.reknit.runtime.backup.Backup;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.durable.backup.BackupTarget;
import dev.reknit.runtime.internal.Location;
import dev.reknit.runtime.store.BackupFile;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.ReadOnlyFolder;
import dev.reknit.runtime.store.StoreLayout;
import dev.reknit.runtime.store.internal.RemoteFolder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Opens a backup repository. */
public final class RepositoryArguments extends KeyArguments {
    public static final String DESCRIPTION = "The backup repository: a folder, s3://… or sftp://….";

    @Option(
            names = "--lock-wait",
            paramLabel = "SECONDS",
            description = "How long a command that writes waits for another one. Default: ${DEFAULT-VALUE}.")
    private int lockWait = (int) BackupTarget.LOCK_WAIT.toSeconds();

    @Option(names = "--repository", paramLabel = "NAME", description = SiteArguments.REPOSITORY)
    private String shipped = "";

    /**
     * Locks a repository for writing. Creates the repository if necessary, unless a previously known repository is
     * expected at the target.
     */
    public BackupRepository create(BackupTarget target, String knownId) {
        Path folder = target.path();
        if (folder != null && !isRepository(folder) && !isEmpty(folder)) {
            throw new CannotException(
                    folder + " has other files than backups. Name a folder that is empty or does not exist.");
        }
        return target.write(orNone(keys()), InstantSource.system(), Duration.ofSeconds(lockWait), knownId);
    }

    /** Locks an existing repository for writing. */
    public BackupRepository change(BackupTarget target) {
        return change(target, keys(), Duration.ofSeconds(lockWait));
    }

    public static BackupRepository change(BackupTarget target, @Nullable KeyProvider keys, Duration wait) {
        try (Folder files = existing(target, "")) {
            if (isShipped(files)) {
                throw new CannotException("The backups in " + target
                        + " are a shipped copy. Change the repository that backup.to names.");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return target.write(orNone(keys), InstantSource.system(), wait, "");
    }

    /** Locks an existing repository for a backup that is encrypted only if one of its backups is. */
    public BackupRepository extend(BackupTarget target) {
        boolean isPlain;
        try (BackupRepository backups = openToRead(target, keys())) {
            isPlain = backups.unreadable().isEmpty()
                    && backups.details().stream().allMatch(each -> each.key().isEmpty());
        }
        return change(target, isPlain ? null : keys(), Duration.ofSeconds(lockWait));
    }

    /** Returns whether backups are written to a place, as opposed to shipped there. It may be a site as well. */
    public static boolean hasRepository(BackupTarget target) throws IOException {
        if (target.path() != null) {
            return isRepository(target.path());
        }
        try (Folder files = target.read("")) {
            return !isShipped(files);
        }
    }

    private static boolean isShipped(Folder files) {
        return !(files instanceof ReadOnlyFolder || files instanceof RemoteFolder);
    }

    /** Opens a repository for reading; another process may write to it. */
    public BackupRepository openToRead(BackupTarget target) {
        return BackupRepository.open(existing(target, shipped), orNone(keys()));
    }

    public static BackupRepository openToRead(BackupTarget target, @Nullable KeyProvider keys) {
        return BackupRepository.open(existing(target, ""), orNone(keys));
    }

    public static KeyProvider orNone(@Nullable KeyProvider keys) {
        return keys == null ? new GivenKeys(null) : keys;
    }

    private static Folder existing(BackupTarget target, String shipped) {
        if (target.path() != null && !Files.isDirectory(target.path())) {
            throw new CannotException("There is no folder " + target + ".");
        }
        Folder files = target.read(shipped);
        try {
            if (files.list().stream().noneMatch(BackupFile::isStored)) {
                files.close();
                throw new CannotException("There are no backups in " + target + ".");
            }
            return files;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the repository or site that an argument names; null if it names a store. */
    public static @Nullable BackupTarget at(StoreLocation place) {
        boolean isOne = place.location() instanceof Location.Local local
                ? isRepository(local.path()) || isSite(local.path())
                : place.isSite();
        try {
            return isOne ? new BackupTarget(place.text(), RepositoryArguments.class.getClassLoader()) : null;
        } catch (IllegalArgumentException e) {
            throw new CannotException("The repository cannot be used: " + e.getMessage() + ".");
        }
    }

    static boolean isRepository(Path folder) {
        return names(folder).stream().anyMatch(BackupFile::isStored);
    }

    private static boolean isSite(Path folder) {
        List<String> names = names(folder);
        return names.stream().anyMatch(each -> each.matches("term-\\d+"))
                && names.stream().noneMatch(StoreLayout::isData);
    }

    private static boolean isEmpty(Path folder) {
        return names(folder).stream()
                .allMatch(each -> BackupFile.isStored(each)
                        || each.equals(StoreLayout.LOCK)
                        || each.equals(StoreLayout.LOST_AND_FOUND)
                        || each.endsWith(".tmp"));
    }

    private static List<String> names(Path folder) {
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        try (Stream<Path> all = Files.list(folder)) {
            return all.map(each -> each.getFileName().toString()).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static Map<String, Object> asMap(Backup backup) {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("number", backup.number());
        map.put("name", backup.name());
        map.put("source", backup.source());
        map.put("store", backup.isStore());
        map.put("kind", kind(backup));
        map.put("begun", backup.begun());
        map.put("ended", backup.ended());
        map.put("position", backup.position());
        map.put("files", backup.files());
        map.put("bytes", backup.bytes());
        map.put("read", backup.read());
        map.put("stored", backup.stored());
        map.put("excluded", backup.excluded());
        map.put("missed", backup.missed());
        return map;
    }

    public static String kind(Backup backup) {
        return backup.kind().name().toLowerCase(java.util.Locale.ROOT);
    }
}
