package dev.reknit.runtime.backup;

import dev.reknit.runtime.store.PackedRecord;
import dev.reknit.runtime.store.ReadOnlyFolder;
import dev.reknit.runtime.store.StoreCorruptException;
import dev.reknit.runtime.store.StoreLayout;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Adds the files of a source folder to a backup, in the order of names and each folder before its contents. A store
 * within the folder is passed to a {@link StoreBackup}. A file that cannot be read, or keeps changing, is reported and
 * recorded as <i>missed</i>, and the backup continues.
 */
final class FolderBackup {
    /** The maximum number of attempts to read a file that changes while it is read. */
    private static final int ATTEMPTS = 3;

    /**
     * File timestamps advance in steps of a few milliseconds, so a change made less than this long before a read may
     * have the same timestamp as a later change.
     */
    private static final long TIMESTAMP_STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final Path root;
    private final Predicate<Path> leftOut;
    private final BackupOptions options;

    /** The files of the earlier backups, whose contents are reused if they are unchanged. */
    private final KnownFiles known;

    private final BackupWriter writer;
    private long position;

    /** The first path of each file that has several hard links, by device and inode number. */
    private final Map<List<Long>, String> firstPaths = new HashMap<>();

    FolderBackup(Path root, Predicate<Path> leftOut, BackupOptions options, KnownFiles known, BackupWriter writer) {
        this.root = root;
        writer.beginFolder(Exclusions.from(root, options.excluded()));
        Predicate<String> excluded = Exclusions.matching(writer.excluded());
        this.leftOut = options.excluded().isEmpty()
                ? leftOut
                : leftOut.or(path -> excluded.test(FileNames.between(root, path)));
        this.options = options;
        this.known = known;
        this.writer = writer;
    }

    /** Returns the last position of the log if the folder itself is a store, else 0. */
    long run() throws IOException {
        FileAttributes.Found found = FileAttributes.read(root, "");
        if (found == null) {
            throw new IOException(root + " is neither a folder nor a file");
        }
        try (FolderSize size = new FolderSize(root, leftOut)) {
            writer.expect(size);
            add(root, found);
        }
        return position;
    }

    private void add(Path path, FileAttributes.Found found) throws IOException {
        Entry entry = found.entry();
        switch (entry.kind()) {
            case FOLDER -> addFolder(path, entry);
            case FILE -> addFile(path, found);
            default -> writer.add(entry);
        }
    }

    private void addFolder(Path folder, Entry entry) throws IOException {
        SortedSet<String> children = new TreeSet<>();
        boolean isStore = false;
        try (DirectoryStream<Path> all = Files.newDirectoryStream(folder)) {
            all.forEach(each -> children.add(FileNames.text(each.getFileName())));
            isStore = children.stream().anyMatch(StoreLayout::isOwn) && StoreLayout.isStore(folder);
        } catch (IOException | DirectoryIteratorException e) {
            reportUnreadable(entry.path(), folder, e.toString());
        }
        writer.add(entry);
        Map<String, Entry> ofStore = isStore ? addStore(folder, entry.path(), children) : Map.of();
        for (String each : children) {
            Entry stored = ofStore.get(each);
            if (stored != null) {
                writer.add(stored);
            } else {
                addChild(folder.resolve(FileNames.path(each)), FileNames.join(entry.path(), each));
            }
        }
    }

    /**
     * Removes a store's files from {@code children}, and backs up a consistent set of them instead. A store is included
     * or excluded as a whole, so a pattern such as {@code *.log} does not exclude its journal.
     */
    private Map<String, Entry> addStore(Path folder, String path, Set<String> children) throws IOException {
        boolean isExcluded = Stream.concat(
                        Stream.of(StoreLayout.LOCK), children.stream().filter(StoreLayout::isData))
                .map(folder::resolve)
                .allMatch(leftOut);
        children.removeIf(StoreLayout::isOwn);
        if (isExcluded) {
            return Map.of();
        }
        StoreBackup store = known.store(new ReadOnlyFolder(folder), path, writer);
        try {
            Map<String, Entry> files = store.run();
            children.addAll(files.keySet());
            if (path.isEmpty()) {
                position = store.position();
            }
            return files;
        } catch (StoreCorruptException | AccessDeniedException e) {
            // An unreadable store fails the backup only if it is the source itself.
            if (path.isEmpty()) {
                throw e;
            }
            reportUnreadable(path, folder, "" + e.getMessage());
            return Map.of();
        }
    }

    private void reportUnreadable(String name, Path path, String why) {
        writer.miss(name);
        options.problems().accept(path + " cannot be read: " + why);
    }

    private void addChild(Path path, String name) throws IOException {
        if (leftOut.test(path)
                || (name.endsWith("lock") && StoreFolders.isLock(path))
                || StoreFolders.isLostAndFound(path)) {
            return;
        }
        FileAttributes.Found found;
        try {
            found = FileAttributes.read(path, name);
        } catch (NoSuchFileException gone) {
            return;
        } catch (IOException e) {
            reportUnreadable(name, path, e.toString());
            return;
        }
        if (found != null) {
            add(path, found);
        }
    }

    private void addFile(Path path, FileAttributes.Found found) throws IOException {
        // The file has several hard links. Only the first is stored with its contents.
        if (found.names() > 1) {
            String first = firstPaths.putIfAbsent(
                    List.of(found.device(), found.entry().file()), found.entry().path());
            if (first != null) {
                writer.add(hardLinkTo(first, found.entry()));
                return;
            }
        }
        Entry unchanged = known.unchanged(found.entry());
        if (unchanged != null) {
            writer.add(unchanged);
        } else if (!readAndAdd(path, found.entry())) {
            // The file is not in the backup, so a further hard link must not refer to it.
            firstPaths.remove(List.of(found.device(), found.entry().file()));
        }
    }

    private static Entry hardLinkTo(String first, Entry entry) {
        return new Entry(entry.path(), Entry.Kind.SAME, Entry.NO_MODE, 0, 0, 0, 0, 0, 0, first, List.of());
    }

    /** Reads a file, and returns whether the backup now contains it. */
    private boolean readAndAdd(Path path, Entry found) throws IOException {
        Entry before = found;
        for (int i = 1; ; i++) {
            long begun = TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis());
            ContentWriter.Stored stored;
            FileAttributes.Found after;
            try (InputStream in = open(path)) {
                stored = writer.store(in::read, before.size(), PackedRecord::fastest);
                after = FileAttributes.read(path, before.path());
            } catch (NoSuchFileException | ContentWriter.UnreadableException e) {
                if (!Files.notExists(path)) {
                    reportUnreadable(found.path(), path, "" + Objects.requireNonNullElse(e.getCause(), e));
                }
                return false;
            }
            boolean isUnchanged = after != null && after.entry().isAsIn(before);
            if (isUnchanged || after == null || i == ATTEMPTS) {
                // The next backup reads the file again if it changed, or if its timestamps could hide a change.
                writer.add(before.with(stored, !isUnchanged || isRecent(before, begun)));
                if (!isUnchanged) {
                    reportChanging(found.path(), path, i);
                }
                return true;
            }
            before = after.entry();
        }
    }

    private void reportChanging(String name, Path path, int attempts) {
        // Another program's log may be named like a segment, and must not be mistaken for a damaged store.
        if (!StoreLayout.isData(FileNames.last(name))) {
            writer.miss(name);
        }
        options.problems().accept(path + " changed while it was read, " + attempts + " times");
    }

    private static boolean isRecent(Entry entry, long begun) {
        return Math.max(entry.modified(), entry.changed()) > begun - TIMESTAMP_STEP_NANOS;
    }

    private static InputStream open(Path path) throws ContentWriter.UnreadableException {
        try {
            return Files.newInputStream(path);
        } catch (IOException e) {
            throw new ContentWriter.UnreadableException(e);
        }
    }
}
