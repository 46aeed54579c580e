package dev.reknit.runtime.backup;

import dev.reknit.runtime.internal.FileOperations;
import dev.reknit.runtime.store.DiskFolder;
import dev.reknit.runtime.store.StoreLayout;
import dev.reknit.runtime.store.UnfinishedRestore;
import dev.reknit.runtime.store.internal.History;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The stores among the folders of a {@link FolderRestore}. While its files are written, a store is locked and marked as
 * unfinished, which keeps applications out. If all its files are intact, it then begins a new {@link History}, and the
 * marker is removed. Stores are identified by their paths in the backup. Not thread-safe.
 */
final class RestoredStores {
    private final Selection selection;
    private final Map<String, DiskFolder> folders = new HashMap<>();

    /** The histories that the folders had before the restore; none for a new folder. */
    private final Map<String, History> formerHistories = new HashMap<>();

    RestoredStores(Selection selection) {
        this.selection = selection;
    }

    /** Locks the folder into which a store is restored, marks it as unfinished, and deletes the former store's data. */
    void begin(String path, Path place) throws IOException {
        DiskFolder folder = DiskFolder.open(place);
        folders.put(path, folder);
        if (UnfinishedRestore.isInPlace(folder)) {
            formerHistories.put(path, History.of(folder));
        }
        UnfinishedRestore unfinished = new UnfinishedRestore(folder);
        unfinished.begin("");
        unfinished.clear();
    }

    /**
     * Marks the intact stores as finished, and deletes the lock files of all. A store with a damaged file stays marked
     * as unfinished.
     *
     * @param ofSource all backups of the source, whose histories a restored store replaces
     */
    void finish(Set<String> damagedPaths, List<Manifest> ofSource) throws IOException {
        for (Map.Entry<String, DiskFolder> each : folders.entrySet()) {
            String path = each.getKey();
            DiskFolder folder = each.getValue();
            if (damagedPaths.stream().noneMatch(damaged -> isFileOfStore(damaged, path))) {
                newHistory(path, ofSource).saveIn(folder);
                new UnfinishedRestore(folder).finish();
            }
            FileOperations.delete(folder.path().resolve(StoreLayout.LOCK));
        }
    }

    private boolean isFileOfStore(String file, String store) {
        return selection.isStoreFile(file) && FileNames.parent(file).equals(store);
    }

    /** Returns the history that branches off at the store's position in the backup. */
    private History newHistory(String path, List<Manifest> ofSource) {
        Manifest manifest = selection.manifest();
        Origin.StoreMark store = Objects.requireNonNull(manifest.origin().storeAt(path));
        History.Cause cause = formerHistories.containsKey(path) ? History.Cause.RESTORE : History.Cause.COPY;
        History backedUp = store.info().history();
        return backedUp.branch(cause, store.position(), manifest.backup().begun(), knownHistories(path, ofSource));
    }

    /** Returns the histories that a store has in the backups, and had at the destination. */
    private List<History> knownHistories(String path, List<Manifest> ofSource) {
        List<History> known = new ArrayList<>();
        for (Manifest each : ofSource) {
            Origin.StoreMark store = each.origin().storeAt(path);
            if (store != null) {
                known.add(store.info().history());
            }
        }
        known.add(formerHistories.getOrDefault(path, History.ORIGINAL));
        return known;
    }

    /** Releases the locks. */
    void close() throws IOException {
        for (DiskFolder each : folders.values()) {
            each.close();
        }
    }
}
