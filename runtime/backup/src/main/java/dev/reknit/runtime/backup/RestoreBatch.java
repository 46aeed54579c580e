package dev.reknit.runtime.backup;

import dev.reknit.runtime.internal.FileOperations;
import dev.reknit.runtime.store.internal.Parallel;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The files that a {@link FolderRestore} has written and not yet made durable. They are fsynced together, in parallel,
 * and only then renamed to their final paths. Not thread-safe.
 */
final class RestoreBatch {
    private static final String TEMPORARY = ".reknit-restore";
    private static final int MAX_FILES = 512;
    private static final long MAX_BYTES = 64 << 20;

    /** Matches the paths that must not be deleted to make way for a file. */
    private final Predicate<Path> spared;

    private final List<Written> files = new ArrayList<>();
    private long bytes;

    /**
     * A file that awaits its fsync.
     *
     * @param file where it was written: either its place or a temporary file
     * @param place its final path
     * @param hasOwners whether it already has the right user and group
     */
    record Written(FileChannel channel, Path file, Path place, Entry entry, boolean hasOwners) {
        boolean isTemporary() {
            return !file.equals(place);
        }
    }

    RestoreBatch(Predicate<Path> spared) {
        this.spared = spared;
    }

    /** Returns a free path beside a place. The same name is used again until the next {@link #add}. */
    Path temporaryBeside(Path place) throws IOException {
        Path temporary = place.resolveSibling(TEMPORARY + files.size());
        FileOperations.deleteIfExists(temporary);
        return temporary;
    }

    /** Takes over a file with its open channel, and flushes the batch if it is full. */
    void add(Written written) throws IOException {
        files.add(written);
        bytes += written.entry().size();
        if (files.size() >= MAX_FILES || bytes >= MAX_BYTES) {
            flush();
        }
    }

    boolean contains(Path file) {
        return files.stream().anyMatch(each -> each.file().equals(file));
    }

    /** Sets the attributes of the files, fsyncs them, and renames them to their places. */
    void flush() throws IOException {
        Parallel.map(files, Parallel.FSYNCS, each -> {
            try (FileChannel channel = each.channel()) {
                if (!each.hasOwners()) {
                    FileAttributes.restoreOwners(each.file(), each.entry());
                }
                FileAttributes.restoreModeAndTime(each.file(), each.entry());
                channel.force(true);
            }
            return true;
        });
        for (Written each : files) {
            if (each.isTemporary()) {
                FolderRestore.deleteIfFolder(each.place(), spared);
                FileOperations.rename(each.file(), each.place());
            }
        }
        files.clear();
        bytes = 0;
    }

    /** Closes the files that were not flushed, and deletes those with a temporary name. */
    void discard() throws IOException {
        for (Written each : files) {
            each.channel().close();
            if (each.isTemporary()) {
                FileOperations.deleteIfExists(each.file());
            }
        }
    }
}
