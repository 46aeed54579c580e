package dev.reknit.runtime.backup;

import dev.reknit.runtime.store.StoreLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * The part of a backup that a restore covers, and its destination. A restore deletes the files at the destination that
 * the backup lacks, unless it <i>spares</i> them.
 *
 * <p>A <i>store file</i> belongs to a store. It is either <i>data</i> (a journal segment or a snapshot) or bookkeeping,
 * such as the lock file.
 *
 * @param wanted a path from the source; empty for everything
 * @param besideStore whether the source is a store that is restored separately, so that only its other files count
 * @param spared matches the files that the caller wants to be spared
 */
record Selection(Manifest manifest, String wanted, Path target, boolean besideStore, Predicate<Path> spared) {
    /** Creates a selection that also spares the files that the backup excluded or could not read. */
    static Selection of(Manifest manifest, String wanted, Path target, boolean besideStore, Predicate<Path> spared) {
        Predicate<String> unknown = manifest.backup().unknown();
        return new Selection(
                manifest,
                wanted,
                target,
                besideStore,
                spared.or(each ->
                        !each.equals(target) && unknown.test(FileNames.join(wanted, FileNames.between(target, each)))));
    }

    /** Returns whether the restore covers an entry of the backup. */
    boolean includes(Entry entry) throws IOException {
        String path = entry.path();
        if (!FileNames.isWithin(path, wanted)) {
            return false;
        }
        boolean isStoreFileRestoredSeparately = besideStore && StoreLayout.isOwn(path);
        return !isStoreFileRestoredSeparately && !isUnreadableLostAndFound(path);
    }

    /** Returns whether a path would be restored to a file system's own {@code lost+found}, which only root can read. */
    private boolean isUnreadableLostAndFound(String path) throws IOException {
        return path.endsWith(StoreLayout.LOST_AND_FOUND)
                && Files.isDirectory(place(path))
                && !Files.isReadable(place(path));
    }

    /** Returns whether a file is spared. A folder {@code lost+found} always is, since it belongs to the file system. */
    boolean spares(Path file) {
        return spared.test(file) || (file.endsWith(StoreLayout.LOST_AND_FOUND) && Files.isDirectory(file));
    }

    /** Returns whether a path is a store file of one of the stores in the backup. */
    boolean isStoreFile(String path) {
        return manifest.origin().isStoreFile(path);
    }

    /** Returns whether this restore replaces the store at a path. It does unless that store is restored separately. */
    boolean restoresStoreAt(String path) {
        return !(besideStore && path.isEmpty());
    }

    /** Returns where a path of the backup is restored. Throws if that lies outside of the target. */
    Path place(String path) throws IOException {
        Path place = path.equals(wanted)
                ? target
                : target.resolve(FileNames.path(wanted.isEmpty() ? path : path.substring(wanted.length() + 1)))
                        .normalize();
        if (!place.startsWith(target)) {
            throw new IOException("it has a path that leads out of its folder: " + path);
        }
        return place;
    }

    /** Reports each file that a restore would create, replace or delete. */
    void preview(ChunkReader reader, BiConsumer<String, String> changes) throws IOException {
        Set<Path> places = new HashSet<>();
        for (Entry each : manifest.entries(reader)) {
            if (includes(each)) {
                Path place = place(each.path());
                places.add(place);
                if (!Files.exists(place, LinkOption.NOFOLLOW_LINKS)) {
                    changes.accept("create", FileNames.text(place));
                } else if (differs(place, each, reader)) {
                    changes.accept("replace", FileNames.text(place));
                }
            }
        }
        if (places.isEmpty()) {
            throw nothingFound();
        }
        previewDeletions(target, places, changes);
    }

    /** Returns the error for a backup that does not contain the wanted path. */
    IOException nothingFound() {
        return new IOException("there is no " + wanted + " in it. PATH is relative to "
                + Origin.path(manifest.backup().source()) + "; reknit files lists the paths");
    }

    private boolean differs(Path place, Entry entry, ChunkReader reader) throws IOException {
        FileAttributes.Found now = FileAttributes.read(place, /* name= */ "");
        return now == null
                || now.entry().kind() != entry.kind()
                || !now.entry().target().equals(entry.target())
                || (entry.kind() == Entry.Kind.FILE && !FolderRestore.hasContent(place, entry, reader));
    }

    /** Reports the deletions at and below a place, and returns whether the place itself would be deleted. */
    private boolean previewDeletions(Path place, Set<Path> restored, BiConsumer<String, String> changes)
            throws IOException {
        boolean isDeleted = !restored.contains(place);
        if (isDeleted && isKept(place)) {
            return false;
        }
        if (Files.isDirectory(place, LinkOption.NOFOLLOW_LINKS)) {
            for (Path each : FolderRestore.children(place)) {
                isDeleted &= previewDeletions(each, restored, changes);
            }
        }
        if (isDeleted) {
            changes.accept("delete", FileNames.text(place));
        }
        return isDeleted;
    }

    /** Returns whether a file that the backup lacks would survive the restore. */
    private boolean isKept(Path place) throws IOException {
        String path = FileNames.join(wanted, FileNames.between(target, place));
        if (isStoreFile(path)) {
            // A restore deletes only the former data of the stores that it replaces, and leaves their bookkeeping.
            return !(StoreLayout.isData(FileNames.last(path)) && restoresStoreAt(FileNames.parent(path)));
        }
        return spares(place) || isSpecialFile(place);
    }

    /** Returns whether a file is of a type that backups do not hold, such as a socket. */
    static boolean isSpecialFile(Path place) throws IOException {
        return FileAttributes.read(place, /* name= */ "") == null;
    }
}
