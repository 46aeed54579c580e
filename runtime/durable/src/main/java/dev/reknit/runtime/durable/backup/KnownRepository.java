package dev.reknit.runtime.durable.backup;

import dev.reknit.runtime.store.DiskFolder;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.SharedFiles;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.StoreLayout;
import dev.reknit.runtime.store.internal.SmallFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Records the id of a store's backup repository in a file. A repository that has disappeared is therefore not mistaken
 * for one that was never created, even after a restart.
 */
public final class KnownRepository {
    private final Folder store;
    private final String addressLine;

    /**
     * The file that holds the repository's id for a temporary store, whose folder is deleted after each backup. Null if
     * the id is kept in the store's own folder.
     */
    private final @Nullable Path externalFile;

    public KnownRepository(Folder store, boolean isTemporary, BackupTarget target) {
        this.store = store;
        this.addressLine = target.absolute() + "\n";
        this.externalFile = isTemporary && store instanceof DiskFolder disk
                ? disk.path()
                        .resolveSibling(
                                StoreLayout.REPOSITORY + "-" + disk.path().getFileName())
                : null;
    }

    /** Returns the repository's id; empty if this target was never used. */
    public String id() {
        try {
            byte[] bytes = externalFile == null
                    ? SmallFiles.read(store, StoreLayout.REPOSITORY)
                    : SharedFiles.read(externalFile);
            String text = bytes == null ? "" : new String(bytes, StandardCharsets.UTF_8);
            return text.startsWith(addressLine) ? text.substring(addressLine.length()) : "";
        } catch (IOException e) {
            throw StoreException.on("Cannot read the file " + StoreLayout.REPOSITORY + " of " + store, e);
        }
    }

    /** Returns the address of the repository that a store remembers; empty if there is none. */
    public static String addressIn(Folder store) throws IOException {
        byte[] bytes = SmallFiles.read(store, StoreLayout.REPOSITORY);
        return bytes == null
                ? ""
                : new String(bytes, StandardCharsets.UTF_8).lines().findFirst().orElse("");
    }

    public void remember(String id) {
        if (id.isEmpty() || id.equals(id())) {
            return;
        }
        byte[] bytes = (addressLine + id).getBytes(StandardCharsets.UTF_8);
        try {
            if (externalFile == null) {
                SmallFiles.replace(store, StoreLayout.REPOSITORY, bytes);
            } else {
                Files.write(externalFile, bytes);
            }
        } catch (IOException e) {
            throw StoreException.on("Cannot write the file " + StoreLayout.REPOSITORY + " of " + store, e);
        }
    }
}
