package dev.reknit.runtime.backup;

import dev.reknit.runtime.internal.Internal;
import dev.reknit.runtime.internal.Locations;
import dev.reknit.runtime.store.BackupFile;
import dev.reknit.runtime.store.DiskFolder;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.IoThread;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.ReadOnlyFolder;
import dev.reknit.runtime.store.SharedFiles;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.StoreLayout;
import dev.reknit.runtime.store.internal.CopyInfo;
import dev.reknit.runtime.store.internal.History;
import dev.reknit.runtime.store.internal.RemoteFolder;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A repository of deduplicated backups of folders and stores.
 *
 * <pre>{@code
 * try (BackupRepository backups = BackupRepository.open(Path.of("/mnt/backups"))) {
 *     Backup backup = backups.backUp(Path.of("data"), BackupOptions.DEFAULTS);
 *     backups.restore(backup, Path.of("data-as-it-was"));
 * }
 * }</pre>
 *
 * <p>{@code Backups.open} in {@code reknit-durable} opens a repository on S3 or SFTP. One process at a time writes to a
 * repository; any number may read it meanwhile. Methods throw {@link StoreException} if they fail, and existing backups
 * stay intact. Not thread-safe.
 */
public final class BackupRepository implements AutoCloseable {
    /** The size of a pack. A crash loses at most one pack. */
    private static final int PACK_BYTES = 32 << 20;

    /**
     * The size of a pack in a remote repository. It is smaller because several packs are on the heap while they are
     * uploaded.
     */
    private static final int REMOTE_PACK_BYTES = 6 << 20;

    private final Folder folder;
    private final Storage storage;
    private final InstantSource clock;
    private String label = "";

    /** Whether the backups are those of {@link FileSavepoint}, which are needed for only one call. */
    private boolean holdsSavepoints;

    BackupRepository(Folder folder, @Nullable KeyProvider keys, InstantSource clock, int packBytes) {
        this.folder = folder;
        this.storage = new Storage(folder, keys, packBytes);
        this.clock = clock;
    }

    /**
     * Opens the unencrypted repository in a folder, and creates the folder if necessary.
     *
     * @throws StoreException if the folder is in use or not writable
     */
    public static BackupRepository open(Path folder) {
        return open(DiskFolder.open(folder), null);
    }

    /**
     * Opens a repository, which may be an empty folder.
     *
     * @param folder is closed with the repository
     * @param keys the current one encrypts new backups; null for no encryption
     */
    public static BackupRepository open(Folder folder, @Nullable KeyProvider keys) {
        return open(folder, keys, InstantSource.system());
    }

    /** Opens a repository that dates its backups by the given clock. */
    public static BackupRepository open(Folder folder, @Nullable KeyProvider keys, InstantSource clock) {
        return new BackupRepository(
                folder, keys, clock, folder instanceof RemoteFolder ? REMOTE_PACK_BYTES : PACK_BYTES);
    }

    /**
     * Identifies sources by their path and a label from now on. Without a label, a folder is identified by its path and
     * the host name, and a store by its id. Use a label where the host name changes, as in containers. A restored copy
     * of a store is never the same source as its original.
     *
     * @param label empty for none
     * @return this repository
     */
    public BackupRepository labelSources(String label) {
        this.label = label;
        return this;
    }

    /** Makes this a repository of {@link FileSavepoint}s, and returns it. */
    BackupRepository forSavepoints() {
        holdsSavepoints = true;
        return labelSources("savepoint");
    }

    /**
     * Runs one operation on the refreshed repository, and converts an I/O failure to a {@link StoreException}.
     *
     * @param what completes the message "Cannot ...", in which "them" stands for the backups
     */
    private <T> T operation(String what, IoThread.Task<T> task) {
        boolean done = false;
        try {
            storage.refresh();
            T result = task.run();
            done = true;
            return result;
        } catch (IOException e) {
            throw failure(what, e);
        } catch (UncheckedIOException e) {
            throw failure(what, Objects.requireNonNull(e.getCause()));
        } finally {
            if (!done) {
                storage.discardIndex(); // The index may list chunks that were not written.
            }
        }
    }

    private StoreException failure(String what, IOException e) {
        return StoreException.on("Cannot " + what + ", with the backups in " + folder, e);
    }

    private Catalog catalog() {
        return operation("list them", storage::catalog);
    }

    // ---- The repository and its catalog

    /** Returns the finished backups, oldest first, without the {@linkplain #unreadable unreadable} ones. */
    public List<Backup> backups() {
        return catalog().finished().map(Manifest::backup).toList();
    }

    /**
     * Returns the reason, by number, for each backup whose manifest is damaged, lost, or encrypted with a key that was
     * not supplied.
     */
    public SortedMap<Long, String> unreadable() {
        return catalog().unreadable();
    }

    /** Returns the random id that the repository gets with its first backup; empty before. */
    public String id() {
        long id = catalog().repository();
        return id == 0 ? "" : Long.toHexString(id);
    }

    /**
     * Checks that this is the repository that earlier backups went to, and not an empty mount point or bucket.
     *
     * @param knownId an earlier result of {@link #id}; empty accepts any repository
     * @throws StoreException if the repository is missing or is a different one, unless this location was
     *     {@linkplain #initialize initialized}
     */
    public void expect(String knownId) {
        List<String> names = operation("list them", folder::list);
        if (knownId.isEmpty() || names.contains(BackupFile.INITIALIZED)) {
            return;
        }
        String id = id();
        // Without an id, the repository is missing only if the folder has no files of backups either.
        boolean isMissing = id.isEmpty() ? names.stream().noneMatch(BackupFile::isStored) : !id.equals(knownId);
        if (isMissing) {
            throw new StoreException(
                    "The backup repository " + knownId + " is missing in " + folder
                            + (id.isEmpty() ? "" : ", which has repository " + id)
                            + ". Mount it. If it is lost or was replaced on purpose, run: reknit init '" + folder + "'",
                    null);
        }
    }

    /**
     * Marks this location as a deliberately created repository, so that clients which {@linkplain #expect expect}
     * another repository accept this one.
     */
    public void initialize() {
        operation("initialize the repository", () -> {
            BackupNumbers.mark(folder, BackupFile.INITIALIZED);
            folder.sync();
            return true;
        });
    }

    // ---- Making and naming backups

    /**
     * Backs up a folder or a single file, which may change meanwhile. Each store in it is backed up consistently.
     *
     * @return the backup, which is complete if {@link Backup#missed} is empty
     * @throws StoreException if it fails; the next backup continues from there
     */
    public Backup backUp(Path source, BackupOptions options) {
        return backUp(Locations.path(source), repositoryFolder(), options);
    }

    /**
     * Returns a predicate that matches the repository's own folder, which may lie within a folder that is backed up.
     */
    private Predicate<Path> repositoryFolder() {
        if (!(folder instanceof DiskFolder || folder instanceof ReadOnlyFolder)) {
            return _ -> false;
        }
        Path own = operation("find them", () -> {
            Path path = folder instanceof DiskFolder disk ? disk.path() : Path.of(folder.toString());
            return FileAttributes.real(path);
        });
        return own::equals;
    }

    Backup backUp(Path source, Predicate<Path> leftOut, BackupOptions options) {
        return operation("back up " + source, () -> {
            Path root = source.toRealPath();
            return write(
                    FileNames.text(root),
                    storeAt(root),
                    options,
                    (known, writer) -> new FolderBackup(root, leftOut, options, known, writer).run());
        });
    }

    /** Returns the store in a folder; null if there is none, and for a savepoint, which leaves stores out. */
    private @Nullable Folder storeAt(Path root) throws IOException {
        return !holdsSavepoints && StoreLayout.isStore(root) ? new ReadOnlyFolder(root) : null;
    }

    /**
     * Backs up a store, which may be in use, and verifies the backup. Other files in its folder are not included.
     *
     * @param store its files, as {@link dev.reknit.runtime.store.Store#files} has them
     * @return the backup, which is complete unless it {@linkplain Backup#hasDamagedStore has a damaged store}
     */
    public Backup backUpStore(Folder store, BackupOptions options) {
        return operation(
                "back up the store in " + store,
                () -> write(Sources.location(store), store, options, (known, writer) -> {
                    StoreBackup backup = known.store(store, "", writer);
                    for (Entry each : backup.run().values()) {
                        writer.add(each);
                    }
                    return backup.position();
                }));
    }

    /**
     * Backs up a closed store that a restore replaces, in the given source, or with null in a separate one.
     *
     * @hidden Internal; not part of the API.
     */
    @Internal
    @SuppressWarnings("exports")
    public Backup backUpReplaced(Folder store, @Nullable String source, @Nullable CopyInfo info) {
        return operation("back up " + store, () -> new ReplacedStoreBackup(storage, clock, store).run(source, info));
    }

    /** Adds the files of a source to a backup. */
    interface Work {
        /** Returns the last position of a store's log, 0 for other folders. */
        long run(KnownFiles known, BackupWriter writer) throws IOException;
    }

    /** Writes one backup of the source at a path. {@code store} is null unless that source is a store. */
    Backup write(String path, @Nullable Folder store, BackupOptions options, Work work) throws IOException {
        storage.recover();
        Catalog catalog = storage.catalog();
        return new BackupRun(storage, catalog, clock, identifySource(catalog, path, store), options).run(work);
    }

    private BackupRun.Source identifySource(Catalog catalog, String path, @Nullable Folder store) throws IOException {
        try (ChunkReader reader = storage.reader()) {
            Sources.Match match = new Sources(catalog, reader, label).of(path, store);
            return new BackupRun.Source(match.name(), match.id(), store != null, holdsSavepoints);
        }
    }

    /** Returns the {@link Backup#source} that the backups of a folder or file have. */
    public String sourceOf(Path source) {
        return operation("identify " + source, () -> {
            Path root = Locations.path(source).toRealPath();
            return identifySource(storage.catalog(), FileNames.text(root), storeAt(root))
                    .name();
        });
    }

    /** Returns the {@link Backup#source} that the backups of a store have. */
    public String sourceOf(Folder store) {
        return operation(
                "identify " + store,
                () -> identifySource(storage.catalog(), Sources.location(store), store)
                        .name());
    }

    /**
     * Returns whether a backup has a whole shared store.
     *
     * @hidden Internal; not part of the API.
     */
    public boolean isOfSharedStore(Backup backup) {
        return catalog().stores(backup.source()).stream().anyMatch(Manifest.StorePart::isOfSharedStore);
    }

    /** Names a backup, so that retention keeps it. */
    public Backup name(Backup backup, String name) {
        return operation("name backup " + backup.number(), () -> {
            Catalog catalog = storage.catalog();
            catalog.save(catalog.get(backup.number()).named(name));
            return backup.named(name);
        });
    }

    // ---- Listing and restoring files

    /**
     * A file, folder or link in a backup.
     *
     * @param path from the source, with slashes; empty for the source itself
     * @param type {@code file}, {@code folder}, {@code link}, {@code hardlink}, or {@code store} for a file of a store
     * @param target of a link; otherwise empty
     */
    public record Item(String path, String type, long bytes, Instant modified, String target) {}

    /**
     * Lists the contents of a backup, each folder before its files.
     *
     * @param path a file or folder, from the source; empty for everything
     */
    public List<Item> files(Backup backup, String path) {
        String wanted = FileNames.normalized(path);
        return operation("list backup " + backup.number(), () -> {
            Manifest manifest = storage.catalog().get(backup.number());
            List<Item> items = new ArrayList<>();
            try (ChunkReader reader = storage.reader(manifest.key())) {
                for (Entry each : manifest.entries(reader)) {
                    if (FileNames.isWithin(each.path(), wanted)) {
                        items.add(item(each, manifest));
                    }
                }
            }
            return items;
        });
    }

    private static Item item(Entry entry, Manifest manifest) {
        boolean ofStore = manifest.origin().isStoreFile(entry.path());
        // These entries record no modification time, so the time of the backup is shown.
        if (ofStore || entry.kind() == Entry.Kind.SAME) {
            return new Item(
                    entry.path(),
                    ofStore ? "store" : "hardlink",
                    entry.size(),
                    manifest.backup().ended(),
                    entry.target());
        }
        return new Item(
                entry.path(),
                entry.kind().name().toLowerCase(Locale.ROOT),
                entry.size(),
                Instant.EPOCH.plusNanos(entry.modified()),
                entry.target());
    }

    /**
     * Restores a whole backup into a new or empty target, and verifies every byte.
     *
     * @return the number and size of the files
     * @throws StoreException if the target contains other files, or the backup is damaged
     */
    public BackupProgress restore(Backup backup, Path target) {
        return restore(backup, "", target, /* replace= */ false, progress -> {});
    }

    /**
     * Restores a backup, or one file or folder of it, and verifies every byte.
     *
     * @param path a file or folder, from the source; empty for everything
     * @param to the path that the restored file or folder gets
     * @param replace whether the target may exist. Its files are then replaced, and those that the backup lacks are
     *     deleted, unless it excluded or missed them
     * @return the number and size of the files
     * @throws StoreException if it fails; it can be repeated with {@code replace}
     */
    public BackupProgress restore(
            Backup backup, String path, Path to, boolean replace, Consumer<BackupProgress> progress) {
        return restoreSelection(
                select(backup, path, to, /* besideStore= */ false), treatmentOfExisting(replace), progress);
    }

    /**
     * Returns the last backup, up to the given one, that includes the other files in a store's folder; a scheduled
     * backup does not include them. Returns the given backup if there is no such backup.
     *
     * @hidden Internal; not part of the API.
     */
    public Backup lastOfWholeFolder(Backup backup) {
        return catalog().of(backup.source()).stream()
                .filter(each ->
                        each.number() <= backup.number() && each.origin().coversFolder())
                .map(Manifest::backup)
                .reduce(backup, (earlier, later) -> later);
    }

    /**
     * Restores the other files in the folder of a store, after the store itself.
     *
     * @hidden Internal; not part of the API.
     */
    public BackupProgress restoreBesideStore(Backup backup, Path to, boolean replace) {
        return restoreSelection(
                select(backup, "", to, /* besideStore= */ true), treatmentOfExisting(replace), progress -> {});
    }

    /**
     * Reports the changes that a restore would make, each as a verb and a path, without making them. For a whole backup
     * of a store, only the files that do not belong to the store are reported.
     *
     * @hidden Internal; not part of the API.
     */
    public void preview(Backup backup, String path, Path to, boolean replace, BiConsumer<String, String> changes) {
        Selection selection = select(backup, path, to, backup.isStore() && path.isEmpty());
        operation("restore backup " + backup.number() + " to " + to, () -> {
            try (ChunkReader reader = storage.reader(selection.manifest().key())) {
                new FolderRestore(selection, reader, treatmentOfExisting(replace), progress -> {}).checkIsFree();
                selection.preview(reader, changes);
                return true;
            }
        });
    }

    private static FolderRestore.Existing treatmentOfExisting(boolean replace) {
        return replace ? FolderRestore.Existing.COMPARED : FolderRestore.Existing.REFUSED;
    }

    /**
     * Resolves what to restore, and where. With {@code besideStore}, only the files that do not belong to the store are
     * selected.
     */
    private Selection select(Backup backup, String path, Path to, boolean besideStore) {
        Path target = Locations.path(to);
        String wanted = FileNames.normalized(path);
        Predicate<Path> spared = repositoryFolder();
        return operation("restore backup " + backup.number() + " to " + target, () -> {
            // When the whole backup is restored, a target that is a link is followed to its folder, as it was when the
            // folder was backed up.
            Path place = wanted.isEmpty() || !Files.isSymbolicLink(target)
                    ? FileAttributes.real(target)
                    : target.toAbsolutePath().normalize();
            Manifest manifest = storage.catalog().get(backup.number());
            if (!wanted.isEmpty() && isMeantAsParent(place, wanted, backup)) {
                throw new StoreException(
                        wanted + " would replace " + target + " and all that is in it. Name its full path, such as "
                                + target + File.separator + wanted + ".",
                        null);
            }
            return Selection.of(manifest, wanted, place, besideStore, spared);
        });
    }

    /**
     * Returns whether the caller has probably named the folder to restore a part of a backup into, instead of the path
     * that the part gets. A part may replace a non-empty folder only if that has the same name, and is not the root of
     * the source.
     */
    private static boolean isMeantAsParent(Path place, String wanted, Backup backup) throws IOException {
        if (!Files.isDirectory(place)
                || SharedFiles.list(place).stream().allMatch(StoreLayout.LOST_AND_FOUND::equals)) {
            return false;
        }
        boolean hasSameName = place.endsWith(FileNames.path(FileNames.last(wanted)));
        return !hasSameName || FileNames.text(place).equals(Origin.path(backup.source()));
    }

    /** Restores a savepoint, and skips the files whose attributes show no change. */
    void rollBack(Backup backup, Path target, Predicate<Path> spared) {
        Manifest manifest = operation(
                "read backup " + backup.number(), () -> storage.catalog().get(backup.number()));
        restoreSelection(
                Selection.of(manifest, "", target, /* besideStore= */ false, spared),
                FolderRestore.Existing.TRUSTED,
                progress -> {});
    }

    private BackupProgress restoreSelection(
            Selection selection, FolderRestore.Existing existing, Consumer<BackupProgress> progress) {
        return operation("restore backup " + selection.manifest().number() + " to " + selection.target(), () -> {
            try (ChunkReader reader = storage.reader(selection.manifest().key())) {
                return new FolderRestore(selection, reader, existing, progress)
                        .run(storage.catalog().of(selection.manifest().backup().source()));
            }
        });
    }

    // ---- Provenance, and earlier states of a store

    /**
     * A backup with its provenance.
     *
     * @param path the source without its id
     * @param storeId 0 for a folder, and if it was not recorded
     * @param isNested whether it stands for a store within the folder that was backed up
     * @hidden Internal; not part of the API.
     */
    @SuppressWarnings("exports")
    public record Details(
            Backup backup,
            String path,
            String sourceId,
            String host,
            String key,
            long storeId,
            boolean isNested,
            CopyInfo info) {
        /** Describes a backup that has no place in the history of a store. */
        public Details(
                Backup backup, String path, String sourceId, String host, String key, long storeId, boolean isNested) {
            this(backup, path, sourceId, host, key, storeId, isNested, withoutHistory());
        }
    }

    private static CopyInfo withoutHistory() {
        return new CopyInfo(History.ORIGINAL, /* lastRecord= */ 0, /* copyId= */ null, /* isRecorded= */ false);
    }

    /**
     * Describes all backups, oldest first. Each is followed by the stores within its folder.
     *
     * @hidden Internal; not part of the API.
     */
    public List<Details> details() {
        List<Details> all = new ArrayList<>();
        catalog().finished().forEach(each -> {
            if (!each.origin().hasStoreAt("")) {
                all.add(toDetails(each, each.backup(), 0, withoutHistory()));
            }
            each.stores()
                    .forEach(store ->
                            all.add(toDetails(each, store.backup(), store.mark().id(), store.info())));
        });
        return all;
    }

    private static Details toDetails(Manifest manifest, Backup backup, long storeId, CopyInfo info) {
        return new Details(
                backup,
                Origin.path(backup.source()),
                manifest.origin().sourceId(),
                manifest.origin().host(),
                manifest.key(),
                storeId,
                !backup.source().equals(manifest.backup().source()),
                info);
    }

    /**
     * The files of a store at an earlier moment.
     *
     * @param base the backup that the checkpoints come from; null if the log is complete from its beginning
     * @param files read-only, and valid while the repository is open; the log may continue beyond the moment
     * @param history the same files and the checkpoints of later backups; closed with {@code files}
     */
    public record StoreState(@Nullable Backup base, Folder files, Folder history) {}

    /**
     * Finds the state of a store at a moment, in one backup or in several consecutive ones.
     *
     * @param source as in {@link Backup#source}
     * @param isBefore tests whether a backup contains nothing later than the moment
     * @param isBehind tests whether a backup contains everything up to the moment
     * @return null if no backup contains the state
     */
    public @Nullable StoreState findStore(String source, Predicate<Backup> isBefore, Predicate<Backup> isBehind) {
        Predicate<Backup> reachesMoment = isBehind; // "Behind" in the sense of "later than the moment".
        Optional<StoreState> state = operation("look for the store of " + source, () -> {
            List<Manifest.StorePart> all = storage.catalog().stores(source);
            ChunkReader reader = storage.reader();
            return Optional.ofNullable(new StoreHistory(all, reader).find(isBefore, reachesMoment))
                    .map(each -> new StoreState(
                            each.base(),
                            new BackupFolder(each.files(), reader, folder.toString()),
                            new BackupFolder(each.withLaterSnapshots(), reader, folder.toString())));
        });
        return state.orElse(null);
    }

    // ---- Deleting

    /**
     * Deletes the backups of a source that the rules do not keep, after verifying the newest.
     *
     * @param source as in {@link Backup#source}
     * @return the deleted backups
     * @throws StoreException if the newest backup is damaged or unverified; nothing is deleted then
     */
    public List<Backup> keep(Retention retention, String source) {
        return operation("delete old ones", () -> new Pruning(storage).keep(retention, source));
    }

    /**
     * Returns the backups that {@link #keep} would delete if another complete backup were made now. Changes nothing.
     */
    public List<Backup> expiring(Retention retention, String source) {
        Instant now = clock.instant();
        // The maximal number, position and size make it the newest backup, and one that shows no loss of data.
        Backup next = new Backup(
                Long.MAX_VALUE, "", source, false, BackupKind.FULL, now, now, Long.MAX_VALUE, 0, Long.MAX_VALUE, 0, 0);
        return operation("list them", () -> {
            List<Manifest> expired = new Pruning(storage).expired(retention, source, List.of(next));
            return expired.stream().map(Manifest::backup).toList();
        });
    }

    /**
     * Returns the number of a backup.
     *
     * @param numberOrName a number also finds a damaged or interrupted backup
     * @throws StoreException if there is none, or several have that name
     */
    public long numberOf(String numberOrName) {
        return operation("find backup " + numberOrName, () -> {
            List<Long> found = numbersOf(numberOrName);
            if (found.isEmpty()) {
                throw noSuchBackup(numberOrName);
            }
            if (found.size() > 1) {
                throw new StoreException(
                        "Several backups in " + folder + " are named " + numberOrName + ". Select one by its number: "
                                + found.stream().map(String::valueOf).collect(Collectors.joining(" ")),
                        null);
            }
            return found.get(0);
        });
    }

    private List<Long> numbersOf(String numberOrName) throws IOException {
        if (numberOrName.matches("\\d{1,18}")) {
            long number = Long.parseLong(numberOrName);
            return BackupNumbers.expected(folder).contains(number) ? List.of(number) : List.of();
        }
        return backups().stream()
                .filter(each -> !each.name().isEmpty() && each.name().equals(numberOrName))
                .map(Backup::number)
                .toList();
    }

    private StoreException noSuchBackup(String which) {
        return new StoreException(
                "There is no backup " + which + " in " + folder + ". To list them, run: reknit backups " + folder,
                null);
    }

    /**
     * Deletes backups, including named and damaged ones, and frees their space. All other backups stay complete.
     *
     * @param numbers the backups to delete; if empty, only the space left by an interrupted deletion is freed
     * @throws StoreException if a backup does not exist, in which case nothing was deleted; or if the deletion fails,
     *     in which case each backup is either intact or gone
     */
    public Deletion delete(Collection<Long> numbers) {
        return operation("delete backups " + numbers, () -> {
            Set<Long> existing = BackupNumbers.expected(folder);
            for (long each : numbers) {
                if (!existing.contains(each)) {
                    throw noSuchBackup("" + each);
                }
            }
            return new Pruning(storage).delete(numbers, Pruning.UNUSED_AFTER_DELETE);
        });
    }

    // ---- Keys, repair and verification

    /**
     * Encrypts all backups with the current key, and deletes their earlier copies. It can be interrupted and repeated.
     * That includes the files of an encrypted store within a backup, unless their key was not given; see {@link #keys}.
     *
     * @return the backups that were changed
     * @throws StoreException if there are no keys, or a backup is damaged or needs a key that was not given
     */
    public List<Backup> reencrypt() {
        return operation("encrypt them", () -> new Pruning(storage).reencrypt());
    }

    /** Returns the ids of all keys that a restore needs, by the number of the backup. Omits the unreadable backups. */
    public SortedMap<Long, SortedSet<String>> keys() {
        return operation("list their keys", () -> new StoreKeys(storage).needed());
    }

    /**
     * Renames damaged packs to {@code *.damaged}, after copying their intact chunks. The next backup stores the lost
     * chunks again if the source still has them.
     *
     * @return the damage found; empty if there was none
     */
    public List<String> repair() {
        return operation("repair them", () -> new RepositoryDamage(folder, storage).repair());
    }

    /**
     * Restores each damaged file of a closed store for which a backup has an intact copy. {@code reknit repair --from}
     * also repairs files that were written after the last backup.
     *
     * @param source as in {@link Backup#source}
     * @param missing the names of the files that the store should have and lacks
     * @param apply whether the files are replaced, or only found
     * @return the names of the repairable files, each with the number of a backup that has an intact copy
     */
    public Map<String, Long> repairStoreFiles(Folder store, String source, Collection<String> missing, boolean apply) {
        return operation("repair the store in " + store, () -> {
            try (ChunkReader reader = storage.reader()) {
                Map<Long, Folder> newestFirst = new TreeMap<>(Comparator.reverseOrder());
                for (Manifest.StorePart each : storage.catalog().stores(source)) {
                    // Use only backups whose data belongs to the store's history, if that history is known.
                    if (History.isUnknown(store) || each.info().leadsTo(History.of(store))) {
                        newestFirst.put(
                                each.backup().number(),
                                new BackupFolder(each.files(reader), reader, folder.toString()));
                    }
                }
                return FileRepair.run(store, newestFirst, missing, apply);
            }
        });
    }

    /** The former name of {@link #repairStoreFiles}. */
    public Map<String, Long> mendStore(Folder store, String source, Collection<String> missing, boolean apply) {
        return repairStoreFiles(store, source, missing, apply);
    }

    /**
     * Reads every chunk of every backup, and checks that all keys for a restore were given.
     *
     * @return the damage and the missing keys; empty if there is none
     */
    public List<String> verify() {
        return verify(progress -> {});
    }

    /** Verifies like {@link #verify()}, and reports its progress. */
    public List<String> verify(Consumer<BackupProgress> progress) {
        return operation("verify them", () -> new RepositoryDamage(folder, storage).verify(progress));
    }

    /**
     * Returns the reason, by number, for each backup that has lost its manifest or a pack. Reads no file contents.
     *
     * @hidden Internal; not part of the API.
     */
    public SortedMap<Long, String> broken() {
        return operation("check them", () -> new RepositoryDamage(folder, storage).broken());
    }

    @Override
    public void close() {
        try {
            folder.close();
        } catch (IOException e) {
            throw failure("close them", e);
        }
    }

    @Override
    public String toString() {
        return folder.toString();
    }
}
