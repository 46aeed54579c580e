package dev.reknit.runtime.backup;

import dev.reknit.runtime.store.DataFile;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.ReadOnlyFolder;
import dev.reknit.runtime.store.SharedFiles;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.StoreFiles;
import dev.reknit.runtime.store.StoreLayout;
import dev.reknit.runtime.store.internal.History;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides to which <i>source</i>, or series of backups, a folder or store belongs. Retention applies to each source
 * separately, so two stores in one source would delete each other's backups. In case of doubt, a store therefore begins
 * a new source.
 *
 * <ul>
 *   <li>The <i>owner</i> of the data is a label, the random <i>store id</i> in a store's files, or else the host. A
 *       restored copy shares the store id of its original, so its owner also includes a <i>copy id</i>.
 *   <li>A <i>place id</i> is a hash of a path and an owner. The <i>source id</i> is the place id of the first backup.
 *   <li>The <i>name</i> of a source is its first path, with the source id appended if that name was taken.
 *   <li>A <i>legacy</i> backup predates these ids, and belongs to a source only by the name.
 * </ul>
 */
final class Sources {
    /** Stands for the store id of a plain folder or a labelled source, which any legacy backup of its path matches. */
    private static final long ANY_STORE = 0;

    private final Catalog catalog;
    private final ChunkReader reader;
    private final String label;

    Sources(Catalog catalog, ChunkReader reader, String label) {
        this.catalog = catalog;
        this.reader = reader;
        this.label = label;
    }

    /**
     * A source of the repository.
     *
     * @param name as in {@link Backup#source}; no other source has it
     * @param id the source id, followed by the place id if the source has moved
     */
    record Match(String name, String id) {}

    /** Returns the location of a store, without symbolic links if it is a folder. */
    static String location(Folder store) throws IOException {
        Path folder = folderAt(store.toString());
        return folder == null ? store.toString() : FileNames.text(folder.toRealPath());
    }

    private static @Nullable Path folderAt(String location) {
        try {
            Path path = FileNames.path(location);
            return path.isAbsolute() && Files.isDirectory(path) ? path : null;
        } catch (InvalidPathException url) {
            return null;
        }
    }

    /**
     * Finds or names the source at a location.
     *
     * @param store null unless the source is a store
     */
    Match of(String path, @Nullable Folder store) throws IOException {
        String owner = owner(label, store);
        String placeId = Origin.id(path, owner);
        // First, a source that began at this path with this owner, or that has been backed up from here since.
        for (Manifest each : catalog.all()) {
            if (each.origin().placeId().equals(placeId)
                    || each.origin().sourceId().equals(placeId)) {
                return match(each, placeId);
            }
        }
        // Second, the source of a store that has moved here.
        if (store != null) {
            for (Manifest each : newestOfEachSource()) {
                String formerPath = Origin.path(each.backup().source());
                if (each.origin().sourceId().equals(Origin.id(formerPath, owner))
                        && hasMoved(store, formerPath, each)) {
                    return match(each, placeId);
                }
            }
        }
        // Otherwise the source gets its id now. If it takes the plain path as its name, it thereby continues the legacy
        // backups of that name.
        long storeId = store == null || !label.isEmpty() ? ANY_STORE : StoreLayout.id(store);
        boolean isCopy = store != null && !StoreLayout.copyId(store).isEmpty();
        return new Match(isNameOfOtherSource(path, storeId, isCopy) ? path + "#" + placeId : path, placeId);
    }

    /** Returns the text that distinguishes the sources with one path. {@code store} is null for a plain folder. */
    static String owner(String label, @Nullable Folder store) throws IOException {
        if (store == null) {
            return label.isEmpty() ? "host " + SharedFiles.thisHost() : "label " + label;
        }
        String copy = StoreLayout.copyId(store);
        if (copy.equals(StoreLayout.OF_SHARED_STORE)) {
            return "shared store " + label; // Each of its copies has another store id.
        }
        return (label.isEmpty() ? "store " + StoreLayout.id(store) : "label " + label)
                + (copy.isEmpty() ? "" : " copy " + copy);
    }

    /**
     * Continues the source of an earlier backup. If the source has moved, the new place id is recorded too, so that the
     * next backup from this place finds the source at once.
     */
    private static Match match(Manifest earlier, String placeId) {
        String sourceId = earlier.origin().sourceId();
        return new Match(earlier.backup().source(), sourceId.equals(placeId) ? sourceId : sourceId + placeId);
    }

    private List<Manifest> newestOfEachSource() {
        List<Manifest> all = new ArrayList<>(catalog.regular().toList());
        Collections.reverse(all);
        Set<String> seen = new HashSet<>();
        all.removeIf(each -> !seen.add(each.backup().source())); // Keeps the newest backup of each source.
        return all;
    }

    /** Returns whether a store is the one that was backed up at another path, and not a copy of it. */
    private boolean hasMoved(Folder store, String formerPath, Manifest newest) throws IOException {
        Path there = folderAt(formerPath);
        Path here = folderAt(store.toString());
        if (there != null && here != null && Files.isSameFile(there, here)) {
            return true;
        }
        Manifest.StorePart part = newest.stores()
                .filter(each -> each.mark().isSourceItself())
                .findFirst()
                .orElse(null);
        long id = StoreLayout.id(store);
        if (part == null || part.mark().id() != id) {
            return false;
        }
        History history = History.of(store);
        // A restore or a takeover has deliberately put this store in the place of the one that was backed up.
        if (history.supersedes(part.info().history())) {
            return true;
        }
        // Otherwise the files may have been copied. They count as moved only if the store's history includes all of the
        // backup, no store with this id is left at the former path, and the journal continues that of the backup.
        return part.info().leadsTo(history) && !mayHoldStore(there, id) && continuesJournal(store, part);
    }

    /** Returns whether a folder may hold the store with an id. A folder that cannot be read is assumed to hold it. */
    private static boolean mayHoldStore(@Nullable Path folder, long id) {
        try {
            return folder != null && StoreLayout.id(new ReadOnlyFolder(folder)) == id;
        } catch (IOException unreadable) {
            return true;
        }
    }

    /** Returns whether a store has the last segment of a backup with all its records, or has pruned that segment. */
    private boolean continuesJournal(Folder store, Manifest.StorePart part) throws IOException {
        try {
            Map<String, Entry> files = part.files(reader);
            String last = files.keySet().stream().filter(StoreLayout::isSegment).reduce("", (one, later) -> later);
            if (last.isEmpty()) {
                return false;
            }
            try (DataFile now = store.open(last);
                    DataFile then = new BackupFolder(files, reader, "").open(last)) {
                return StoreFiles.continuesExactly(then, now, Long.parseLong(last.substring(0, last.indexOf('.'))));
            } catch (NoSuchFileException pruned) {
                List<String> segments =
                        store.list().stream().filter(StoreLayout::isSegment).toList();
                return !segments.isEmpty() && Collections.min(segments).compareTo(last) > 0;
            }
        } catch (StoreException damagedBackup) {
            return false;
        }
    }

    /**
     * Returns whether a path is already the name of backups that a source without an id of its own must not continue. A
     * restored copy continues none.
     */
    private boolean isNameOfOtherSource(String path, long storeId, boolean isCopy) throws IOException {
        for (Manifest each : catalog.all()) {
            if (each.backup().source().equals(path)) {
                boolean mayContinue = !isCopy && isLegacy(each) && matchesStore(each, storeId);
                if (!mayContinue) {
                    return true;
                }
            }
        }
        // The name may also be that of a store within a folder that was backed up. Only that store may continue it.
        return catalog.stores(path).stream()
                .anyMatch(each ->
                        !each.mark().isSourceItself() && (isCopy || each.mark().id() != storeId));
    }

    private static boolean isLegacy(Manifest manifest) {
        return manifest.origin().id().isEmpty();
    }

    /**
     * Returns whether a legacy backup may be continued by the store with an id. Its files must show that id, with two
     * exceptions: an unfinished backup may lack these files, and a named backup is never deleted by retention.
     */
    private boolean matchesStore(Manifest manifest, long storeId) throws IOException {
        if (storeId == ANY_STORE
                || !manifest.isFinished()
                || !manifest.backup().name().isEmpty()) {
            return true;
        }
        try {
            Manifest.StorePart store = manifest.stores().findFirst().orElse(null);
            return store != null && StoreLayout.id(new BackupFolder(store.files(reader), reader, "")) == storeId;
        } catch (StoreException damage) {
            return false;
        }
    }
}
