package dev.reknit.runtime.backup;

import dev.reknit.runtime.store.StoreException;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Puts files back as a backup has them. A file is written beside its place and renamed, so at any moment it is the old one or the new one. Times
 * and permissions of folders come last, when nothing is written into them any more.
 */
final class FolderRestore {
    private static final String UNBORN = ".reknit-restore";
    private static final long TOLD_BYTES = 1 << 20;

    private final Iterable<Entry> entries;
    private final PieceReader reader;
    private final String wanted;
    private final Path target;
    private final Existing existing;
    private final Predicate<Path> spared;
    private final Consumer<BackupProgress> progress;

    /** The folders that are gone through, the innermost first, with the names of what belongs there. */
    private final Deque<Open> open = new ArrayDeque<>();

    private final Set<String> damaged = new LinkedHashSet<>();
    private @Nullable StoreException damage;
    private long files;
    private long bytes;
    private long told;
    private long expected;

    /** Files that were not wanted, and have another name that is: what they hold. Null until there is one. */
    private @Nullable Map<String, Entry> outside;

    /** Where these were put. */
    private final Map<String, Path> placed = new HashMap<>();

    /** What becomes of files that are there. */
    enum Existing {
        /** There must be none. */
        REFUSED,
        /** They are replaced unless each byte is as it was. */
        COMPARED,
        /** The same, but those that have the size, times and file number that the backup saw are not touched, and others are written in place. */
        TRUSTED
    }

    private record Open(Path path, Entry entry, Set<String> names) {}

    /**
     * Creates one.
     *
     * @param spared what stays though the backup does not have it
     */
    FolderRestore(
            Iterable<Entry> entries,
            PieceReader reader,
            String wanted,
            Path target,
            Existing existing,
            Predicate<Path> spared,
            Consumer<BackupProgress> progress) {
        this.entries = entries;
        this.reader = reader;
        this.wanted = wanted;
        this.target = target;
        this.existing = existing;
        this.spared = spared;
        this.progress = progress;
    }

    BackupProgress run(long expected) throws IOException {
        checkIsFree();
        if (existing == Existing.COMPARED) {
            StoreFolders.refuseOpen(target, spared);
        }
        this.expected = expected;
        for (Entry entry : entries) {
            if (isWanted(entry.path())) {
                tryToPut(entry);
                files++;
                bytes += entry.size();
                tell(bytes);
            }
        }
        while (!open.isEmpty()) {
            finish(open.pop());
        }
        if (damage != null) {
            throw new StoreException(
                    "All was restored but " + damaged.size() + " of the files, such as "
                            + damaged.iterator().next() + ". " + damage.getMessage(),
                    damage);
        }
        if (files == 0) {
            throw new IOException("there is no " + wanted + " in it");
        }
        return new BackupProgress(files, bytes, bytes);
    }

    private void tell(long done) {
        if (done - told >= TOLD_BYTES) {
            told = done;
            progress.accept(new BackupProgress(files, done, Math.max(expected, done)));
        }
    }

    private void checkIsFree() throws IOException {
        if (existing != Existing.REFUSED || !Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        if (Files.isDirectory(target)) {
            try (DirectoryStream<Path> all = Files.newDirectoryStream(target)) {
                if (!all.iterator().hasNext()) {
                    return;
                }
            }
        }
        throw new FileAlreadyExistsException(
                target.toString(), null, "something is there. Name another place, or have it replaced");
    }

    private boolean isWanted(String path) {
        return wanted.isEmpty() || path.equals(wanted) || path.startsWith(wanted + "/");
    }

    private Path place(String path) throws IOException {
        Path place = path.equals(wanted)
                ? target
                : target.resolve(wanted.isEmpty() ? path : path.substring(wanted.length() + 1))
                        .normalize();
        if (!place.startsWith(target)) {
            throw new IOException("it has a path that leads out of its folder: " + path);
        }
        return place;
    }

    /** A file of which the backups are damaged stays as it is, and the others go on. */
    private void tryToPut(Entry entry) throws IOException {
        if (entry.kind() == Entry.Kind.SAME && damaged.contains(entry.target())) {
            damaged.add(entry.path());
        }
        try {
            put(entry);
        } catch (StoreException e) {
            damage = damage == null ? e : damage;
            damaged.add(entry.path());
            placed.remove(entry.target());
            Files.deleteIfExists(place(entry.path()).resolveSibling(UNBORN));
        }
    }

    private void put(Entry entry) throws IOException {
        Path place = place(entry.path());
        while (!open.isEmpty() && !place.startsWith(open.peek().path())) {
            finish(open.pop());
        }
        if (!open.isEmpty()) {
            open.peek().names().add(place.getFileName().toString());
        } else if (place.getParent() != null) {
            Files.createDirectories(place.getParent());
        }
        if (damaged.contains(entry.path())) {
            return;
        }
        if (open.isEmpty()
                && entry.kind() != Entry.Kind.FOLDER
                && existing != Existing.TRUSTED
                && Files.isDirectory(place, LinkOption.NOFOLLOW_LINKS)) {
            throw new IOException(
                    "that is a folder, and what is restored is a file. Name what the file is to be called");
        }
        switch (entry.kind()) {
            case FOLDER -> putFolder(place, entry);
            case FILE -> putFile(place, entry);
            case LINK -> putLink(place, entry);
            case SAME -> putSame(place, entry);
        }
    }

    private void putFolder(Path place, Entry entry) throws IOException {
        if (!Files.isDirectory(place, LinkOption.NOFOLLOW_LINKS)) {
            Files.deleteIfExists(place);
            Files.createDirectory(place);
        }
        if (!Files.isWritable(place)) {
            FileAttributes.open(place);
        }
        open.push(new Open(place, entry, new HashSet<>()));
    }

    /** Deletes what was not there, and gives the folder its permissions and time. */
    private void finish(Open folder) throws IOException {
        List<Path> others = new ArrayList<>();
        try (DirectoryStream<Path> all = Files.newDirectoryStream(folder.path())) {
            all.forEach(each -> {
                if (!folder.names().contains(each.getFileName().toString())) {
                    others.add(each);
                }
            });
        }
        for (Path each : others) {
            delete(each, spared);
        }
        if (!isTrusted(folder.path(), folder.entry()) || !others.isEmpty()) {
            sync(folder.path());
            FileAttributes.restore(folder.path(), folder.entry());
        }
    }

    private boolean isTrusted(Path place, Entry entry) throws IOException {
        if (existing != Existing.TRUSTED || !Files.exists(place, LinkOption.NOFOLLOW_LINKS)) {
            return false;
        }
        FileAttributes.Found found = FileAttributes.read(place, "");
        return found != null
                && entry.isAsIn(found.entry())
                && entry.mode() == found.entry().mode();
    }

    private static void sync(Path folder) {
        try (FileChannel channel = FileChannel.open(folder)) {
            channel.force(true);
        } catch (IOException unsupported) {
            // Not every file system can do that for a folder.
        }
    }

    /** Deletes a file or folder, but for what is spared, and what no backup can have, such as sockets; whether all is gone. */
    static boolean delete(Path path, Predicate<Path> spared) throws IOException {
        if (spared.test(path) || !FileAttributes.hasName(path) || FileAttributes.read(path, "") == null) {
            return false;
        }
        boolean isEmpty = true;
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            if (!Files.isWritable(path)) {
                FileAttributes.open(path);
            }
            try (DirectoryStream<Path> all = Files.newDirectoryStream(path)) {
                for (Path each : all) {
                    isEmpty &= delete(each, spared);
                }
            }
        }
        return isEmpty && Files.deleteIfExists(path);
    }

    private void putFile(Path place, Entry entry) throws IOException {
        if (isTrusted(place, entry)) {
            return;
        }
        if (isThere(place, entry)) {
            FileAttributes.restore(place, entry);
        } else if (isSameFile(place, entry)) {
            write(place, entry, StandardOpenOption.WRITE);
            FileAttributes.restore(place, entry);
        } else {
            Path unborn = unborn(place);
            write(unborn, entry, StandardOpenOption.CREATE_NEW);
            FileAttributes.restore(unborn, entry);
            clear(place);
            Files.move(unborn, place, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        }
    }

    /** The program that has changed it may have it open still, and would write on into nothing if it were replaced. */
    private boolean isSameFile(Path place, Entry entry) throws IOException {
        FileAttributes.Found found =
                existing == Existing.TRUSTED && Files.isWritable(place) ? FileAttributes.read(place, "") : null;
        return found != null
                && found.entry().kind() == Entry.Kind.FILE
                && found.entry().file() == entry.file();
    }

    private static Path unborn(Path place) throws IOException {
        Path unborn = place.resolveSibling(UNBORN);
        Files.deleteIfExists(unborn);
        return unborn;
    }

    /** A folder cannot be replaced by a file. */
    private void clear(Path place) throws IOException {
        if (Files.isDirectory(place, LinkOption.NOFOLLOW_LINKS)) {
            delete(place, spared);
        }
    }

    private void write(Path file, Entry entry, StandardOpenOption how) throws IOException {
        try (FileChannel out = FileChannel.open(file, how, StandardOpenOption.WRITE)) {
            long written = 0;
            for (PieceId each : entry.pieces()) {
                ByteBuffer piece = reader.read(each);
                while (piece.hasRemaining()) {
                    written += out.write(piece);
                }
                tell(bytes + written);
            }
            out.truncate(written).force(false);
        }
    }

    /** Whether a file has the content of an entry, piece by piece. Another one that shares it by a second name would be changed with it. */
    private boolean isThere(Path place, Entry entry) throws IOException {
        FileAttributes.@Nullable Found found =
                Files.exists(place, LinkOption.NOFOLLOW_LINKS) ? FileAttributes.read(place, "") : null;
        if (found == null
                || found.entry().kind() != Entry.Kind.FILE
                || found.entry().size() != entry.size()
                || found.names() > 1) {
            return false;
        }
        try (FileInputStream in = new FileInputStream(place.toFile())) {
            for (PieceId each : entry.pieces()) {
                if (!PieceId.of(ByteBuffer.wrap(in.readNBytes(reader.length(each))))
                        .equals(each)) {
                    return false;
                }
            }
            return true;
        } catch (IOException unreadable) {
            return false;
        }
    }

    private void putLink(Path place, Entry entry) throws IOException {
        Path unborn = unborn(place);
        Files.createSymbolicLink(unborn, unborn.getFileSystem().getPath(entry.target()));
        FileAttributes.restore(unborn, entry);
        clear(place);
        Files.move(unborn, place, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    /** The first name may be one that was not wanted; then the first one that is gets the content. */
    private void putSame(Path place, Entry entry) throws IOException {
        Path first = isWanted(entry.target()) ? place(entry.target()) : placed.putIfAbsent(entry.target(), place);
        if (first == null) {
            putFile(place, outside(entry.target()));
            return;
        }
        Path unborn = unborn(place);
        Files.createLink(unborn, first);
        clear(place);
        Files.deleteIfExists(place); // Renaming a file to another name of it does nothing.
        Files.move(unborn, place, StandardCopyOption.ATOMIC_MOVE);
    }

    private Entry outside(String path) throws IOException {
        if (outside == null) {
            Set<String> needed = new HashSet<>();
            for (Entry each : entries) {
                if (each.kind() == Entry.Kind.SAME && isWanted(each.path())) {
                    needed.add(each.target());
                }
            }
            outside = new HashMap<>();
            for (Entry each : entries) {
                if (needed.contains(each.path())) {
                    outside.put(each.path(), each);
                }
            }
        }
        Entry found = outside.get(path);
        if (found == null) {
            throw new IOException("there is no " + path + " in it");
        }
        return found;
    }
}
