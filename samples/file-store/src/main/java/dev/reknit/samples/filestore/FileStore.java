package dev.reknit.samples.filestore;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The files, by name. A call's changes are durable when it returns; a checkpoint every 500 changes keeps recovery
 * short. Safe for use by several threads, one call at a time.
 */
@Checkpointed(name = "file-store", every = 500, keep = 2, recoverFinals = true)
class FileStore {
    private final TreeMap<String, StoredFile> files = new TreeMap<>();

    /** The last version of each file that was deleted. */
    private final Map<String, StoredFile> deleted = new HashMap<>();

    private long revision;

    /** Creates or replaces a file, and returns its revision. */
    @Journaled
    long put(String name, byte[] content) {
        files.put(name, new StoredFile(content, ++revision, Instant.now()));
        return revision;
    }

    /** Deletes a file, and returns whether it existed. */
    @Journaled
    boolean delete(String name) {
        StoredFile file = files.remove(name);
        if (file == null) {
            return false;
        }
        deleted.put(name, file);
        revision++;
        return true;
    }

    /**
     * Restores the last version of a deleted file.
     *
     * @throws IllegalStateException if no such file was deleted, or the name is in use again; the store is rolled back
     */
    @Journaled
    void recover(String name) {
        StoredFile file = deleted.remove(name);
        if (file == null) {
            throw new IllegalStateException("no file " + name + " was deleted");
        }
        revision++;
        if (files.put(name, file) != null) {
            // The exception rolls back the changes above.
            throw new IllegalStateException("there is another file " + name + "; delete it first");
        }
    }

    /** Returns the file with a name, or null if there is none. */
    @Nullable
    StoredFile get(String name) {
        return files.get(name);
    }

    /** Returns the number of changes made so far. */
    long revision() {
        return revision;
    }

    /** How many files there are. */
    int size() {
        return files.size();
    }
}
