package dev.reknit.cli.copy;

import dev.reknit.cli.exit.CannotException;
import dev.reknit.cli.location.StoreLocation;
import dev.reknit.runtime.internal.FileOperations;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.StoreCopy;
import dev.reknit.runtime.store.StoreLayout;
import dev.reknit.runtime.store.StoreLockedException;
import dev.reknit.runtime.store.UnfinishedRestore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The folder or unshared database store that receives a copy. Until {@link #finish}, a marker keeps applications from
 * opening it, and lets the next copy start over. Closing it before then deletes all that was written.
 */
final class UnsharedTarget implements AutoCloseable {
    private final Folder folder;
    private final UnfinishedRestore files;

    /** The directory that this copy has created, if any. */
    private final @Nullable Path created;

    private boolean isUnfinished;

    /** Opens the target, and locks it. */
    UnsharedTarget(StoreLocation place) throws IOException {
        Path path = place.pathIfAny();
        created = path != null && !Files.exists(path) ? path : null;
        if (path != null && created == null) {
            checkIsFolder(place, path);
        }
        try {
            folder = place.create();
        } catch (StoreLockedException inUse) {
            throw new CannotException(notFree(place).getMessage() + " " + inUse.getMessage());
        }
        files = new UnfinishedRestore(folder);
    }

    /** Rejects a directory with other files before a lock file is created in it. */
    private static void checkIsFolder(StoreLocation place, Path path) throws IOException {
        if (!Files.isDirectory(path)) {
            throw new CannotException(path + " is a file. Name a new or empty folder.");
        }
        try (Stream<Path> all = Files.list(path)) {
            if (!Files.exists(path.resolve(StoreLayout.LOCK)) && all.findAny().isPresent()) {
                throw notFree(place);
            }
        }
    }

    static CannotException notFree(StoreLocation place) {
        return new CannotException("There is something in " + place + ". Name a new or empty "
                + (place.pathIfAny() == null ? "store, as in URL#NAME." : "folder."));
    }

    /** Returns whether the target is empty, or has only an interrupted copy. */
    boolean isFree() throws IOException {
        String note = files.note();
        return note == null ? files.list().isEmpty() : note.equals(StoreCopy.NOTE);
    }

    /** Returns the files as every other reader sees them. */
    Folder existing() {
        return folder;
    }

    /** Marks the target as unfinished, empties it, and returns its files without the marker. */
    Folder begin() throws IOException {
        isUnfinished = true;
        if (files.note() == null) {
            files.begin(StoreCopy.NOTE);
        }
        deleteAll(files);
        return files;
    }

    void finish() throws IOException {
        files.finish();
        isUnfinished = false;
    }

    private static void deleteAll(Folder from) throws IOException {
        for (String each : from.list()) {
            from.delete(each);
        }
        from.sync();
    }

    @Override
    public void close() throws IOException {
        boolean isEmpty;
        try (folder) {
            if (isUnfinished) {
                deleteAll(files);
                deleteAll(folder); // The marker goes last.
            }
            isEmpty = folder.list().isEmpty();
        }
        if (isEmpty && created != null) {
            FileOperations.deleteIfExists(created.resolve(StoreLayout.LOCK));
            FileOperations.deleteIfExists(created);
        }
    }
}
