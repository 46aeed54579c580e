package dev.reknit.runtime.store.internal;

import dev.reknit.runtime.Services;
import dev.reknit.runtime.store.Flaw;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.StoreException;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds losses that checksums cannot show, because a whole file is missing. That requires knowledge of both durable
 * objects and backups, so a module that depends on both provides the implementation.
 */
public interface CopyAudit {
    /** Returns the audits on the class path; there is none without {@code reknit-durable}. */
    static List<CopyAudit> all() {
        return Services.of(CopyAudit.class);
    }

    /**
     * Returns the files that the log of a store refers to and that are absent. Reads the log and the head of each
     * checkpoint.
     *
     * @param store must not change meanwhile
     * @throws StoreException if it cannot be read, or a key is missing
     */
    List<Flaw> missingFiles(Folder store, @Nullable KeyProvider keys);

    /** Returns false if the log has only the records of starts and shutdowns after a position. */
    default boolean hasChangesAfter(long position, Folder store, @Nullable KeyProvider keys) {
        return true;
    }

    /** Checks that every backup of a repository has all its chunks, without reading them. */
    Repository repository(Folder repository, Folder store, @Nullable KeyProvider keys);

    /**
     * The state of a backup repository.
     *
     * @param newest the end of the store's newest complete backup; null if it has none
     */
    record Repository(List<String> damage, @Nullable Instant newest) {}
}
