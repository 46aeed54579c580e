package dev.reknit.runtime.store;

import dev.reknit.runtime.Services;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Opens stores in folders.
 *
 * @hidden Internal; not part of the API.
 */
public final class FolderStoreProvider implements StoreProvider {
    static final String TYPE = "folder";

    private static final String FOLDER = "folder";

    /** A disk is nearly full if it has no room for this many segments. */
    private static final long SPARE_SEGMENTS = 4;

    /** Called by the service loader. */
    public FolderStoreProvider() {}

    @Override
    public String type() {
        return TYPE;
    }

    @Override
    public Set<String> words() {
        Set<String> words = new HashSet<>(FolderStoreSettings.WORDS);
        words.add(FOLDER);
        return words;
    }

    @Override
    public Store open(StoreSettings settings) {
        refuseMembers(settings);
        FolderStoreSettings form = FolderStoreSettings.of(settings);
        DiskFolder folder = DiskFolder.open(folder(settings));
        if (folder.path().toFile().getUsableSpace()
                < SPARE_SEGMENTS * form.log().segmentBytes()) {
            makeRoom(folder, settings);
        }
        return FolderStore.openConfigured(folder, form, settings);
    }

    /**
     * Prunes the journal that was retained while backups or shipping failed. An open store would do that only after it
     * has written more records. Closes the folder on failure.
     */
    private static void makeRoom(Folder folder, StoreSettings settings) {
        boolean isDone = false;
        try {
            if (!RecoveryStart.segmentsBefore(folder, Long.MAX_VALUE).isEmpty()) {
                for (StoreLayout.JournalPruner each : Services.of(StoreLayout.JournalPruner.class)) {
                    each.prune(folder, settings);
                }
            }
            isDone = true;
        } catch (IOException e) {
            throw StoreException.on("Cannot prune the journal in " + folder, e);
        } finally {
            if (!isDone) {
                FolderStore.close(folder);
            }
        }
    }

    @Override
    public boolean exists(StoreSettings settings) {
        try {
            return StoreLayout.isStore(folder(settings));
        } catch (IOException e) {
            throw new StoreException("Cannot read the store in " + folder(settings) + ": " + e + ".", e);
        }
    }

    @Override
    public @Nullable String locationIfNew(StoreSettings settings) {
        refuseMembers(settings);
        return exists(settings) ? null : folder(settings).toAbsolutePath().toString();
    }

    @Override
    public @Nullable Folder readIfExists(StoreSettings settings) {
        return exists(settings) ? StoreView.pin(new ReadOnlyFolder(folder(settings))) : null;
    }

    @Override
    public Store openToRead(StoreSettings settings, StoreException why) {
        try {
            return StoreView.of(
                    new ReadOnlyFolder(folder(settings)),
                    new StoreEncryption(FolderStoreSettings.of(settings).keys()),
                    why);
        } catch (StoreException notEvenThat) {
            why.addSuppressed(notEvenThat);
            throw why;
        }
    }

    /** Rejects the folder of a cluster member, since any store files in it predate the cluster. */
    private static void refuseMembers(StoreSettings settings) {

        File[] members = folder(settings)
                .toFile()
                .listFiles((parent, name) -> name.startsWith(ReplicatedStore.FOLDER)
                        && new File(
                                        new File(parent, name),
                                        ReplicatedStore.id(settings.name()).toString())
                                .exists());
        if (members != null && members.length > 0) {
            throw settings.refused(
                    FOLDER,
                    "The objects of store " + settings.name() + " are in a cluster, of which " + members[0]
                            + " is a member; alone, this process would have stale state or none. Set type, members"
                            + " and member again, or restore a backup of the cluster to another folder");
        }
    }

    /** Returns the configured folder. By default, each store has its own. */
    public static Path folder(StoreSettings settings) {
        return settings.path(FOLDER, defaultFolder(settings.name()));
    }

    static String defaultFolder(String store) {
        return "reknit-store" + (store.equals(Stores.DEFAULT) ? "" : "-" + store);
    }
}
