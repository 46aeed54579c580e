package dev.reknit.runtime.backup;

import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.SharedFiles;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds the backups of a store whose place a new store may be taking. A store that does not exist yet has no id, so that
 * is any store of the repository that the application does not have.
 *
 * @hidden Internal; not part of the API.
 */
public final class Predecessor {
    private Predecessor() {}

    /**
     * The newest backups of the stores that a new store may succeed.
     *
     * @param here of a store at the same location; null if there is none
     */
    public record Found(@Nullable Backup here, List<Backup> elsewhere) {}

    /**
     * Returns the newest backup of a store at a location. If there is none, returns the newest backup of each other store
     * that is not known to have a reader.
     *
     * @param location the absolute path of a folder, which need not exist, or the place of a store in a database
     * @param isPerHost whether the backups from other hosts are those of other stores
     * @param inUse the ids of the application's other stores
     * @throws IOException also if there is none but a manifest is damaged or lost, since its store is then unknown
     */
    public static Found newestBackups(
            Folder repository, @Nullable KeyProvider keys, String location, boolean isPerHost, Set<Long> inUse)
            throws IOException {
        String path = recorded(location);
        List<String> ownHost = List.of("", SharedFiles.thisHost()); // Backups of early releases name no host.
        Catalog catalog = new Catalog(repository, keys);
        List<Manifest.StorePart> all = catalog.regular()
                .filter(each -> !isPerHost || ownHost.contains(each.origin().host()))
                .flatMap(Manifest::stores)
                .toList();
        Backup here = null;
        Map<String, Backup> elsewhere = new TreeMap<>();
        for (Manifest.StorePart each : all) {
            if (wasAt(each, path)) {
                here = each.backup();
            } else if (inUse.contains(each.mark().id())) {
                elsewhere.remove(each.backup().source());
            } else if (each.mark().isSourceItself() && !each.isOfSharedStore()) {
                elsewhere.put(each.backup().source(), each.backup());
            }
        }
        if (here == null && !catalog.damaged().isEmpty()) {
            throw new IOException("the backups " + catalog.damaged().keySet()
                    + " are damaged; if no store needs them, delete them with reknit forget");
        }
        return new Found(here, List.copyOf(elsewhere.values()));
    }

    /** Returns a location as {@link Sources#location} will record it once the store exists. */
    private static String recorded(String location) throws IOException {
        try {
            Path folder = Path.of(location);
            return folder.isAbsolute() ? FileNames.text(FileAttributes.real(folder)) : location;
        } catch (InvalidPathException url) {
            return location;
        }
    }

    /** A store that has moved is listed under its first path, so only its place id shows the later one. */
    private static boolean wasAt(Manifest.StorePart store, String path) {
        String copy = Objects.requireNonNullElse(store.info().copyId(), "");
        String owner = "store " + store.mark().id() + (copy.isEmpty() ? "" : " copy " + copy);
        return Origin.path(store.backup().source()).equals(path)
                || store.manifest().origin().placeId().equals(Origin.id(path, owner));
    }
}
