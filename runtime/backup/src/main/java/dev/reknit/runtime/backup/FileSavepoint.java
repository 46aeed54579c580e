package dev.reknit.runtime.backup;

import dev.reknit.runtime.internal.Locations;
import dev.reknit.runtime.store.DiskFolder;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.StoreLayout;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The state of one folder or file before an attempt. Its repository stays open, and so locked against other processes,
 * until the last savepoint in it has ended. Meanwhile a marker file records that the newest backup is still needed. The
 * caller holds the {@link FileClaim}.
 */
final class FileSavepoint {
    private static final String SUFFIX = ".reknit-backup";
    private static final String MARKER_FILE = "attempt.tmp";

    private static final Map<Path, SharedRepository> OPEN = new ConcurrentHashMap<>();

    private final Path path;
    private final SharedRepository repository;
    private Predicate<String> excluded = _ -> false;

    /** Null if the path did not exist. */
    private @Nullable Backup backup;

    /** A repository that nested attempts share. */
    private static final class SharedRepository {
        private final Path place;
        private final DiskFolder folder;
        private final BackupRepository backups;
        private int users;

        /** Whether to delete the marker file when the last user has ended. */
        private boolean deletesMarker;

        SharedRepository(Path place) {
            this.place = place;
            this.folder = DiskFolder.open(place);
            this.backups = BackupRepository.open(folder, null).forSavepoints();
        }
    }

    private FileSavepoint(Path path, SharedRepository repository) {
        this.path = path;
        this.repository = repository;
    }

    /**
     * Opens the repository for a real path. The caller must {@linkplain #end end} the savepoint.
     *
     * @param to the value of {@link dev.reknit.BackedUp#to}
     * @throws dev.reknit.runtime.store.StoreLockedException if another process has the repository open
     */
    static FileSavepoint open(Path path, String to) {
        Path place = repositoryPlace(path, to);
        return new FileSavepoint(path, OPEN.compute(place, (_, known) -> {
            SharedRepository repository = known == null ? new SharedRepository(place) : known;
            repository.users++;
            return repository;
        }));
    }

    /**
     * Returns the folder of a path's repository: a hidden one beside the path, or one with a unique name in {@code to}.
     */
    private static Path repositoryPlace(Path path, String to) {
        String name = FileNames.last(FileNames.text(path).replace(File.separatorChar, '/'));
        if (to.isEmpty()) {
            return path.resolveSibling(FileNames.path("." + name + SUFFIX));
        }
        Path parent = Locations.path(to).toAbsolutePath().normalize();
        UUID hashOfPath = UUID.nameUUIDFromBytes(FileNames.encode(FileNames.text(path)));
        return parent.resolve(FileNames.path(name + "-" + hashOfPath + SUFFIX));
    }

    /**
     * Takes the backup. If a crashed process has left a backup behind, passes the command that restores that backup to
     * a consumer.
     */
    void take(List<String> exclude, Consumer<String> onInterrupted) throws IOException {
        excluded = Exclusions.matching(Exclusions.from(path, exclude));
        synchronized (repository) {
            // An outermost attempt can find the marker only if an earlier attempt has crashed, or failed to restore the
            // files.
            if (repository.users == 1 && repository.folder.list().contains(MARKER_FILE)) {
                repository.backups.backups().stream()
                        .filter(each -> each.name().isEmpty())
                        .findFirst()
                        .ifPresent(each -> onInterrupted.accept(keep(each)));
                repository.folder.delete(MARKER_FILE);
            }
            if (Files.notExists(path)) {
                return;
            }
            BackupOptions all = new BackupOptions(BackupKind.INCREMENTAL, "", exclude, progress -> {}, problem -> {
                throw new StoreException(problem, null);
            });
            Backup made = repository.backups.backUp(path, FileSavepoint::isStoreOrRepository, all);
            backup = made;
            if (repository.users == 1) {
                List<Backup> _ = repository.backups.keep(Retention.NEWEST, made.source());
                repository.folder.create(MARKER_FILE).close();
                repository.deletesMarker = true;
                repository.folder.sync();
            }
        }
    }

    /**
     * Returns whether a path belongs to a store or a backup repository. Stores and repositories keep their own history,
     * and may be open.
     */
    private static boolean isStoreOrRepository(Path file) {
        return file.toString().endsWith(SUFFIX)
                || StoreFolders.isOne(file)
                || (StoreLayout.isOwn("" + file.getFileName()) && StoreFolders.isOne(file.resolveSibling("")));
    }

    /** Restores the files. If that fails, the backup is kept. */
    void restore() throws IOException {
        Backup before = backup;
        if (before == null) {
            if (Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
                FolderRestore.delete(
                        path,
                        each -> isStoreOrRepository(each)
                                || (!each.equals(path) && excluded.test(FileNames.between(path, each))));
            }
            return;
        }
        synchronized (repository) {
            try {
                repository.backups.rollBack(before, path, FileSavepoint::isStoreOrRepository);
            } catch (StoreException failure) {
                repository.deletesMarker = false;
                throw new StoreException(failure.getMessage() + " " + restoreAdvice(before), failure);
            }
        }
    }

    /** Names a backup, so that retention keeps it, and returns the advice on restoring it. */
    private String keep(Backup needed) {
        return restoreAdvice(repository.backups.name(needed, "interrupted"));
    }

    private String restoreAdvice(Backup to) {
        return "To restore them: reknit restore " + repository.place + " --backup " + to.number() + " --to " + path
                + " --replace";
    }

    /** Releases the savepoint after the attempt. */
    void end() throws IOException {
        SharedRepository stillOpen = OPEN.computeIfPresent(repository.place, (_, known) -> {
            known.users--;
            return known.users == 0 ? null : known;
        });
        if (stillOpen == null) {
            try (DiskFolder folder = repository.folder) {
                if (repository.deletesMarker) {
                    folder.delete(MARKER_FILE);
                }
            }
        }
    }
}
