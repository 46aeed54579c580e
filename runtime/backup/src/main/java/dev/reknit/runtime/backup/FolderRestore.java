package dev.reknit.runtime.backup;

import dev.reknit.runtime.internal.FileOperations;
import dev.reknit.runtime.store.SharedFiles;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.StoreLayout;
import dev.reknit.runtime.store.internal.Parallel;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Restores the selected files of a backup. A file that replaces another is written beside it, fsynced and renamed, so
 * at any moment the path has either the old or the new file. Files and folders are private until they are complete.
 *
 * <p>A <em>place</em> is the path that an entry of the backup gets in the target. A <em>spared</em> path is not
 * deleted, although the backup lacks it. {@link #run} has these steps:
 *
 * <ol>
 *   <li>Check that the target may be written.
 *   <li>{@link #put} each selected entry. A folder precedes its contents, and stays in {@link #openFolders} until an
 *       entry outside of it follows. Then {@link #finishFolder} deletes from it what the backup lacks. Written files
 *       wait in a {@link RestoreBatch} for their fsync and rename.
 *   <li>Mark the intact {@link RestoredStores} as finished.
 *   <li>Set the times and permissions of the folders, and fsync them.
 * </ol>
 *
 * <p>A file whose backup is damaged is skipped, and reported at the end, unless {@link #verifyReplacedStores} finds the
 * damage first. That ends the restore, as does an {@code IOException}.
 */
final class FolderRestore {
    private static final long PROGRESS_BYTES = 1 << 20;

    /** The bit of a POSIX mode that lets other users enter a folder. */
    private static final int OTHERS_EXECUTE = 0001;

    private final Selection selection;
    private final Iterable<Entry> entries;
    private final ChunkReader reader;

    /** The selected file or folder, from the root of the backup; empty for everything. */
    private final String wanted;

    private final Path target;
    private final Existing existing;

    /** Matches the existing paths that must not be deleted, although the backup lacks them. */
    private final Predicate<Path> spared;

    private final Consumer<BackupProgress> progress;

    /** The folders on the current path, innermost first, each with the names that the backup has in it. */
    private final Deque<OpenFolder> openFolders = new ArrayDeque<>();

    private final List<OpenFolder> finishedFolders = new ArrayList<>();

    private final RestoreBatch batch;
    private final RestoredStores stores;

    /** The entries that were skipped because their backup is damaged. */
    private final Set<String> damagedPaths = new LinkedHashSet<>();

    private @Nullable StoreException firstDamage;

    // The progress.
    private long files;
    private long bytes;
    private long reportedBytes;
    private long expectedBytes;

    /** The entries of unselected files that have a selected hard link. Null until the first is needed. */
    private @Nullable Map<String, Entry> unselected;

    /** The path at which each of these unselected files was restored. */
    private final Map<String, Path> placesOfUnselected = new HashMap<>();

    /** How existing files are treated. */
    enum Existing {
        /** The restore fails if any files exist. */
        REFUSED,
        /** Existing files are replaced unless their contents are identical. */
        COMPARED,
        /**
         * For the rollback of a savepoint: files with the size, times and inode that the backup recorded are not
         * touched. Others are rewritten in place.
         */
        TRUSTED
    }

    /**
     * A folder that is being restored.
     *
     * @param names the names that the backup has in it; its other files are deleted, unless they are spared
     * @param created its attributes if the restore has created it; otherwise null
     */
    private record OpenFolder(Path path, Entry entry, Set<Path> names, FileAttributes.@Nullable Found created) {
        boolean isNew() {
            return created != null;
        }

        /**
         * Returns whether a file created in this folder gets the user and group of the entry by default. A new file
         * gets the same owners as the new folder did, so they need not be looked up.
         */
        boolean givesOwnersOf(Entry file) {
            return created != null
                    && created.entry().user() == file.user()
                    && created.entry().group() == file.group();
        }
    }

    /** Prepares the restore of a selection. */
    FolderRestore(Selection selection, ChunkReader reader, Existing existing, Consumer<BackupProgress> progress) {
        this.selection = selection;
        this.entries = selection.manifest().entries(reader);
        this.reader = reader;
        this.wanted = selection.wanted();
        this.target = selection.target();
        this.existing = existing;
        this.spared = selection::spares;
        this.progress = progress;
        this.batch = new RestoreBatch(spared);
        this.stores = new RestoredStores(selection);
    }

    /**
     * Runs the restore.
     *
     * @param ofSource all backups of the source, whose histories a restored store replaces
     */
    BackupProgress run(List<Manifest> ofSource) throws IOException {
        checkIsFree();
        if (existing == Existing.COMPARED) {
            StoreFolders.refuseOpen(target, spared);
            verifyReplacedStores();
        }
        expectedBytes = selection.manifest().backup().bytes();
        try {
            putAll();
            stores.finish(damagedPaths, ofSource);
            restoreAndSyncFolders();
        } finally {
            batch.discard();
            stores.close();
        }
        if (firstDamage != null) {
            throw new StoreException(
                    "All was restored but " + damagedPaths.size() + " of the files, such as "
                            + damagedPaths.iterator().next() + ". " + firstDamage.getMessage(),
                    firstDamage);
        }
        if (files == 0) {
            throw selection.nothingFound();
        }
        return new BackupProgress(files, bytes, bytes);
    }

    /** Throws if the target is occupied and must not be replaced. */
    void checkIsFree() throws IOException {
        if (existing != Existing.REFUSED || !Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        if (!Files.isDirectory(target) || !SharedFiles.list(target).stream().allMatch(this::mayBeInFreeTarget)) {
            throw new FileAlreadyExistsException(
                    target.toString(), null, "the destination exists. Name another one, or have it replaced");
        }
    }

    private boolean mayBeInFreeTarget(String name) {
        return name.equals(StoreLayout.LOST_AND_FOUND) || (selection.besideStore() && StoreLayout.isOwn(name));
    }

    /**
     * Verifies the backup of each store that is to be replaced, by reading it before anything is changed. This is
     * needed because a store is replaced as a whole.
     */
    private void verifyReplacedStores() throws IOException {
        for (Entry each : entries) {
            if (selection.includes(each) && selection.isStoreFile(each.path())) {
                for (ChunkId piece : each.pieces()) {
                    ByteBuffer _ = reader.read(piece);
                }
            }
        }
    }

    private void putAll() throws IOException {
        for (Entry entry : entries) {
            if (selection.includes(entry)) {
                tryToPut(entry);
                files++;
                bytes += entry.size();
                reportProgress(bytes);
            }
        }
        while (!openFolders.isEmpty()) {
            finishFolder(openFolders.pop());
        }
        batch.flush();
    }

    /** Sets the attributes of the folders. This comes last, because each change in a folder sets its time. */
    private void restoreAndSyncFolders() throws IOException {
        List<Path> changed = new ArrayList<>();
        for (OpenFolder each : finishedFolders) {
            if (!isTrustedAndUnchanged(each.path(), each.entry())) {
                restoreAttributes(each);
                changed.add(each.path());
            }
        }
        if (target.getParent() != null) {
            changed.add(target.getParent());
        }
        Parallel.map(changed, Parallel.FSYNCS, FolderRestore::sync);
    }

    private void restoreAttributes(OpenFolder folder) throws IOException {
        try {
            FileAttributes.restore(folder.path(), folder.entry());
        } catch (FileSystemException e) {
            tolerateOnlyAtTarget(folder.path(), folder.entry(), e);
        }
    }

    /**
     * Rethrows a failure to set the attributes of a folder, unless that is the target itself. The target may be the
     * root of a volume, which often belongs to the superuser. It keeps its current attributes, unless they would expose
     * files.
     */
    private void tolerateOnlyAtTarget(Path folder, Entry entry, FileSystemException refused) throws IOException {
        FileAttributes.Found now = FileAttributes.read(folder, /* name= */ "");
        if (!folder.equals(target) || now == null || (othersMayEnter(now.entry()) && !othersMayEnter(entry))) {
            throw new IOException(
                    "the permissions of " + folder + " cannot be set. Restore as its owner, or into a new folder",
                    refused);
        }
    }

    private static boolean othersMayEnter(Entry folder) {
        return (folder.mode() & OTHERS_EXECUTE) != 0;
    }

    private static boolean sync(Path folder) {
        try {
            SharedFiles.sync(folder);
            return true;
        } catch (IOException unsupported) {
            return false; // Not every file system can fsync a folder.
        }
    }

    private void reportProgress(long done) {
        if (done - reportedBytes >= PROGRESS_BYTES) {
            reportedBytes = done;
            progress.accept(new BackupProgress(files, done, Math.max(expectedBytes, done)));
        }
    }

    // ---- Entries and folders

    /** Restores an entry. If its backup is damaged, the existing file is left unchanged, and the restore continues. */
    private void tryToPut(Entry entry) throws IOException {
        // An entry of the kind SAME is a hard link to an earlier entry, and is lost with it.
        if (entry.kind() == Entry.Kind.SAME && damagedPaths.contains(entry.target())) {
            damagedPaths.add(entry.path());
        }
        try {
            put(entry);
        } catch (StoreException e) {
            firstDamage = firstDamage == null ? e : firstDamage;
            damagedPaths.add(entry.path());
            // If this was a hard link that should have got the content, later links must not point to it.
            placesOfUnselected.remove(entry.target());
        }
    }

    private void put(Entry entry) throws IOException {
        Path place = selection.place(entry.path());
        enterParentOf(place);
        if (damagedPaths.contains(entry.path())) {
            return;
        }
        // Never replace the target folder itself by a single file, except in the rollback of a savepoint.
        if (openFolders.isEmpty()
                && entry.kind() != Entry.Kind.FOLDER
                && existing != Existing.TRUSTED
                && Files.isDirectory(place, LinkOption.NOFOLLOW_LINKS)) {
            throw new IOException("that is a folder, and the backup holds a file. Name the destination file");
        }
        switch (entry.kind()) {
            case FOLDER -> putFolder(place, entry);
            case FILE -> putFile(place, withRealAttributes(entry));
            case LINK -> putLink(place, entry);
            case SAME -> putHardLink(place, entry);
        }
    }

    /** Finishes the open folders that a place is outside of, and protects its name from deletion in its parent. */
    private void enterParentOf(Path place) throws IOException {
        while (!openFolders.isEmpty() && !place.startsWith(openFolders.peek().path())) {
            finishFolder(openFolders.pop());
        }
        if (!openFolders.isEmpty()) {
            openFolders.peek().names().add(place.getFileName());
        } else if (place.getParent() != null) {
            Files.createDirectories(place.getParent());
        }
    }

    /** Returns a file's entry with attributes that can be restored. A store's file takes them from its folder. */
    private Entry withRealAttributes(Entry file) {
        return selection.isStoreFile(file.path()) && !openFolders.isEmpty()
                ? file.privateIn(openFolders.element().entry())
                : file;
    }

    private void putFolder(Path place, Entry entry) throws IOException {
        boolean isNew = !Files.isDirectory(place, LinkOption.NOFOLLOW_LINKS);
        if (isNew) {
            FileOperations.deleteIfExists(place);
            Files.createDirectory(place, FileAttributes.PRIVATE_FOLDER);
        } else if (!Files.isWritable(place)) {
            // Its permissions are restored at the end.
            FileAttributes.makeWritable(place);
        } else {
            try {
                FileAttributes.restrict(place, entry);
            } catch (FileSystemException e) {
                tolerateOnlyAtTarget(place, entry, e);
            }
        }
        Set<Path> names = new HashSet<>();
        if (selection.manifest().origin().hasStoreAt(entry.path())) {
            if (selection.restoresStoreAt(entry.path())) {
                stores.begin(entry.path(), place);
            }
            // The store's own files that are here now must survive finishFolder.
            for (String each : SharedFiles.list(place)) {
                if (StoreLayout.isOwn(each)) {
                    names.add(FileNames.path(each));
                    FileAttributes.restoreOwners(place.resolve(each), entry);
                }
            }
        }
        openFolders.push(
                new OpenFolder(place, entry, names, isNew ? FileAttributes.read(place, /* name= */ "") : null));
    }

    /** Deletes the files that the backup does not have. */
    private void finishFolder(OpenFolder folder) throws IOException {
        finishedFolders.add(folder);
        if (!folder.isNew()) {
            for (Path each : children(folder.path())) {
                if (!folder.names().contains(each.getFileName()) && !batch.contains(each)) {
                    delete(each, spared);
                }
            }
        }
    }

    static List<Path> children(Path folder) throws IOException {
        try (Stream<Path> all = Files.list(folder)) {
            return all.sorted().toList();
        }
    }

    /** Deletes a folder at the given place, because a folder cannot be replaced by a file. */
    static void deleteIfFolder(Path place, Predicate<Path> spared) throws IOException {
        if (Files.isDirectory(place, LinkOption.NOFOLLOW_LINKS)) {
            delete(place, spared);
        }
    }

    /**
     * Deletes a file or folder, except spared paths and special files such as sockets. Returns whether everything was
     * deleted.
     */
    static boolean delete(Path path, Predicate<Path> spared) throws IOException {
        if (spared.test(path) || Selection.isSpecialFile(path)) {
            return false;
        }
        boolean isEmpty = true;
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            if (!Files.isWritable(path)) {
                FileAttributes.makeWritable(path);
            }
            try (DirectoryStream<Path> all = Files.newDirectoryStream(path)) {
                for (Path each : all) {
                    isEmpty &= delete(each, spared);
                }
            }
        }
        return isEmpty && FileOperations.deleteIfExists(path);
    }

    // ---- Files

    /** Keeps a file that has the right content, or rewrites it in place, or else writes a new one. */
    private void putFile(Path place, Entry entry) throws IOException {
        boolean inNewFolder = !openFolders.isEmpty() && openFolders.element().isNew();
        if (inNewFolder) {
            // There is no file to replace, so one that takes a single write needs no temporary name.
            Path file = entry.pieces().size() <= 1 ? place : batch.temporaryBeside(place);
            write(file, place, entry, StandardOpenOption.CREATE_NEW);
            return;
        }
        if (isTrustedAndUnchanged(place, entry)) {
            return;
        }
        if (canKeepFile(place, entry)) {
            FileAttributes.restore(place, entry);
        } else if (canRewriteInPlace(place, entry)) {
            FileAttributes.restrict(place, entry);
            write(place, place, entry, StandardOpenOption.WRITE);
        } else {
            write(batch.temporaryBeside(place), place, entry, StandardOpenOption.CREATE_NEW);
        }
    }

    /**
     * Returns whether a path may be skipped, because its attributes are {@linkplain Existing#TRUSTED trusted} and
     * unchanged.
     */
    private boolean isTrustedAndUnchanged(Path place, Entry entry) throws IOException {
        if (existing != Existing.TRUSTED || !Files.exists(place, LinkOption.NOFOLLOW_LINKS)) {
            return false;
        }
        FileAttributes.Found found = FileAttributes.read(place, /* name= */ "");
        return found != null
                && entry.isAsIn(found.entry())
                && entry.mode() == found.entry().mode();
    }

    /**
     * Returns whether a file already has an entry's content. False for a file with other hard links, which restoring
     * its attributes would also change.
     */
    private boolean canKeepFile(Path place, Entry entry) throws IOException {
        FileAttributes.@Nullable Found found =
                Files.exists(place, LinkOption.NOFOLLOW_LINKS) ? FileAttributes.read(place, /* name= */ "") : null;
        if (found == null
                || found.entry().kind() != Entry.Kind.FILE
                || found.entry().size() != entry.size()
                || found.names() > 1) {
            return false;
        }
        return hasContent(place, entry, reader);
    }

    static boolean hasContent(Path file, Entry entry, ChunkReader reader) {
        try (InputStream in = Files.newInputStream(file)) {
            for (ChunkId each : entry.pieces()) {
                if (!ChunkId.of(ByteBuffer.wrap(in.readNBytes(reader.length(each))))
                        .equals(each)) {
                    return false;
                }
            }
            return in.read() < 0;
        } catch (IOException unreadable) {
            return false;
        }
    }

    /**
     * Returns whether a file can be rewritten in place. Rewriting is preferred because the application may still have
     * the file open, and would lose its later writes if the file were replaced.
     */
    private boolean canRewriteInPlace(Path place, Entry entry) throws IOException {
        FileAttributes.Found found = existing == Existing.TRUSTED && Files.isWritable(place)
                ? FileAttributes.read(place, /* name= */ "")
                : null;
        return found != null
                && found.entry().kind() == Entry.Kind.FILE
                && found.entry().file() == entry.file();
    }

    /** Writes an entry to {@code file}, which is its place or a temporary file, and adds it to the batch. */
    private void write(Path file, Path place, Entry entry, StandardOpenOption how) throws IOException {
        FileChannel out =
                FileChannel.open(file, EnumSet.of(how, StandardOpenOption.WRITE), FileAttributes.PRIVATE_FILE);
        try {
            fill(out, entry);
            if (how == StandardOpenOption.WRITE) {
                out.truncate(entry.size());
            }
        } catch (IOException | RuntimeException e) {
            out.close();
            if (how == StandardOpenOption.CREATE_NEW) {
                FileOperations.delete(file);
            }
            throw e;
        }
        boolean hasOwners = !openFolders.isEmpty() && openFolders.element().givesOwnersOf(entry);
        batch.add(new RestoreBatch.Written(out, file, place, entry, hasOwners));
    }

    /**
     * Writes a file's content and pads it to its size, because the last segment of a log is stored without its trailing
     * zeros.
     */
    private void fill(FileChannel out, Entry entry) throws IOException {
        long written = 0;
        Iterator<ChunkId> pieces = entry.pieces().iterator();
        while (pieces.hasNext() || written < entry.size()) {
            ByteBuffer piece = pieces.hasNext()
                    ? reader.read(pieces.next())
                    : ByteBuffer.allocate((int) Math.min(PROGRESS_BYTES, entry.size() - written));
            while (piece.hasRemaining()) {
                written += out.write(piece);
            }
            reportProgress(bytes + written);
        }
    }

    // ---- Links

    private void putLink(Path place, Entry entry) throws IOException {
        Path temporary = batch.temporaryBeside(place);
        Files.createSymbolicLink(temporary, FileNames.path(entry.target()));
        FileAttributes.restore(temporary, entry);
        deleteIfFolder(place, spared);
        FileOperations.rename(temporary, place);
    }

    /** Restores a hard link. If its first name is not selected, the first selected name gets the content. */
    private void putHardLink(Path place, Entry entry) throws IOException {
        Path first = isWithinWanted(entry.target())
                ? selection.place(entry.target())
                : placesOfUnselected.get(entry.target());
        if (first == null) {
            placesOfUnselected.put(entry.target(), place);
            putFile(place, findUnselected(entry.target()));
            return;
        }
        batch.flush(); // The first name may still be a temporary file.
        Path temporary = batch.temporaryBeside(place);
        Files.createLink(temporary, first);
        deleteIfFolder(place, spared);
        FileOperations.deleteIfExists(place); // A rename between two links to the same file does nothing.
        FileOperations.rename(temporary, place);
    }

    private Entry findUnselected(String path) throws IOException {
        if (unselected == null) {
            Set<String> needed = new HashSet<>();
            for (Entry each : entries) {
                if (each.kind() == Entry.Kind.SAME && isWithinWanted(each.path())) {
                    needed.add(each.target());
                }
            }
            unselected = new HashMap<>();
            for (Entry each : entries) {
                if (needed.contains(each.path())) {
                    unselected.put(each.path(), each);
                }
            }
        }
        Entry found = unselected.get(path);
        if (found == null) {
            throw new IOException("there is no " + path + " in it");
        }
        return found;
    }

    private boolean isWithinWanted(String path) {
        return FileNames.isWithin(path, wanted);
    }
}
