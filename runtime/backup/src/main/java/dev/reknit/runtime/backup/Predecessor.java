package dev.reknit.runtime.backup;

import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.SharedFiles;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Finds the backups of a store that was at a location. A store that does not exist yet has no id, so the location is
 * the only sign that it would take the place of another.
 *
 * @hidden Internal; not part of the API.
 */
public final class Predecessor {
    private Predecessor() {}

    /**
     * Returns the newest backup of a store at a location; null if there is none.
     *
     * @param location the absolute path of a folder, which need not exist, or the place of a store in a database
     * @param isPerHost whether the backups from other hosts are those of other stores
     * @throws IOException also if there is none but a manifest is damaged or lost, since its store is then unknown
     */
    public static @Nullable Backup newestBackup(
            Folder repository, @Nullable KeyProvider keys, String location, boolean isPerHost) throws IOException {
        String path = recorded(location);
        List<String> ownHost = List.of("", SharedFiles.thisHost()); // Backups of early releases name no host.
        Catalog catalog = new Catalog(repository, keys);
        Backup newest = catalog.regular()
                .filter(each -> !isPerHost || ownHost.contains(each.origin().host()))
                .flatMap(Manifest::stores)
                .filter(each -> wasAt(each, path))
                .map(Manifest.StorePart::backup)
                .reduce((one, later) -> later)
                .orElse(null);
        if (newest == null && !catalog.damaged().isEmpty()) {
            throw new IOException("the backups " + catalog.damaged().keySet()
                    + " are damaged; if no store needs them, delete them with reknit forget");
        }
        return newest;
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
