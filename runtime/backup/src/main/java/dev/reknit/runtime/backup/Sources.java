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
 * Decides to which source of a repository a folder or store belongs. Retention applies to each source separately, so
 * two stores in one source would delete each other's backups. In case of doubt, a store therefore begins a new source.
 *
 * <p>A source is identified by its path and its owner: a label, the id of a store, or else the host. A restored copy
 * has a different owner than its original. A store that appears at another path continues its source if its
 * {@link History} supersedes that of the newest backup. Otherwise it may be a copy of the files, so its journal must
 * continue the newest backup, and no other copy of the store may remain at the former path.
 */
final class Sources {
    /** Stands for the id of a source that is a plain folder, or is identified by a label. */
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
     * @param id as in {@link Origin#id}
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
        String here = Origin.id(path, owner);
        // First, a source that began at this path with this owner, or that has been backed up from here since.
        for (Manifest each : catalog.all()) {
            if (each.origin().placeId().equals(here) || each.origin().sourceId().equals(here)) {
                return match(each, here);
            }
        }
        // Second, the source of a store that has moved here.
        if (store != null) {
            for (Manifest each : newestOfEachSource()) {
                String formerPath = Origin.path(each.backup().source());
                if (each.origin().sourceId().equals(Origin.id(formerPath, owner))
                        && hasMoved(store, formerPath, each)) {
                    return match(each, here);
                }
            }
        }
        // Otherwise the source is named after the path, with the id appended if another source has that name.
        long storeId = store == null || !label.isEmpty() ? ANY_STORE : StoreLayout.id(store);
        boolean isCopy = store != null && !StoreLayout.copyId(store).isEmpty();
        return new Match(isTaken(path, storeId, isCopy) ? path + "#" + here : path, here);
    }

    /** Returns the text that distinguishes the sources with one path. {@code store} is null for a plain folder. */
    static String owner(String label, @Nullable Folder store) throws IOException {
        if (store == null) {
            return label.isEmpty() ? "host " + SharedFiles.thisHost() : "label " + label;
        }
        String copy = StoreLayout.copyId(store);
        return (label.isEmpty() ? "store " + StoreLayout.id(store) : "label " + label)
                + (copy.isEmpty() ? "" : " copy " + copy);
    }

    /** Continues the source of an earlier backup. Away from its first place, the id of the new place is appended. */
    private static Match match(Manifest earlier, String placeId) {
        String sourceId = earlier.origin().sourceId();
        return new Match(earlier.backup().source(), sourceId.equals(placeId) ? sourceId : sourceId + placeId);
    }

    private List<Manifest> newestOfEachSource() {
        List<Manifest> all = new ArrayList<>(catalog.regular().toList());
        Collections.reverse(all);
        Set<String> seen = new HashSet<>();
        all.removeIf(each -> !seen.add(each.backup().source()));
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
                .filter(each -> each.mark().path().isEmpty())
                .findFirst()
                .orElse(null);
        long id = StoreLayout.id(store);
        if (part == null || part.mark().id() != id) {
            return false;
        }
        History history = History.of(store);
        if (history.supersedes(part.info().history())) {
            return true;
        }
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
     * Returns whether another source has a path as its name.
     *
     * @param storeId the store id that backups which predate ids must have in order to be continued, or
     *     {@link #ANY_STORE}
     */
    private boolean isTaken(String path, long storeId, boolean isCopy) throws IOException {
        for (Manifest each : catalog.all()) {
            if (each.backup().source().equals(path) && (isCopy || !predatesIds(each, storeId))) {
                return true;
            }
        }
        // The name may also be that of a store within a folder that was backed up.
        return catalog.stores(path).stream()
                .anyMatch(each ->
                        !each.mark().path().isEmpty() && (isCopy || each.mark().id() != storeId));
    }

    /**
     * Returns whether a backup has no source id, and may be continued by the store with the given id. A named backup
     * qualifies even if it is of a former store, because retention never deletes it.
     */
    private boolean predatesIds(Manifest manifest, long storeId) throws IOException {
        if (!manifest.origin().id().isEmpty()) {
            return false;
        }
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
