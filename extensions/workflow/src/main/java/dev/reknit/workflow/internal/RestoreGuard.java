package dev.reknit.workflow.internal;

import dev.reknit.runtime.store.DataFile;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.StoreLayout;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Detects a restored or copied store by the absence of the marker file {@link StoreLayout#WORKFLOWS}, which is created
 * before the first run, and which a restore deletes. A restore therefore needs neither encryption keys nor any
 * knowledge of the store's content.
 */
final class RestoreGuard {
    private final @Nullable Folder folder;

    RestoreGuard(Store store) {
        folder = store.isStandby() ? null : store.files();
    }

    /** Returns whether the store is new, or was restored since {@link #markHandled}. */
    boolean isRestored() {
        try {
            return folder != null && !folder.list().contains(StoreLayout.WORKFLOWS);
        } catch (IOException failure) {
            throw StoreException.on("Cannot list the files in " + folder, failure);
        }
    }

    /**
     * Records that the restored runs have been durably marked as waiting for an operator, so that runs started later
     * are not treated as restored.
     */
    void markHandled() {
        if (folder == null) {
            return;
        }
        try (DataFile file = folder.create(StoreLayout.WORKFLOWS)) {
            file.force();
            folder.sync();
        } catch (IOException failure) {
            throw StoreException.on("Cannot create " + StoreLayout.WORKFLOWS + " in " + folder, failure);
        }
    }
}
