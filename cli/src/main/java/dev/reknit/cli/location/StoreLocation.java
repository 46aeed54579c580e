package dev.reknit.cli.location;

import dev.reknit.cli.exit.CannotException;
import dev.reknit.cli.text.Texts;
import dev.reknit.runtime.Services;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.internal.Location;
import dev.reknit.runtime.internal.Locations;
import dev.reknit.runtime.shipping.SiteProvider;
import dev.reknit.runtime.store.DiskFolder;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.FolderLocator;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.ReadOnlyFolder;
import dev.reknit.runtime.store.SharedFiles;
import dev.reknit.runtime.store.SharedStore.Member;
import dev.reknit.runtime.store.StoreCopy;
import dev.reknit.runtime.store.StoreLayout;
import dev.reknit.runtime.store.StoreView;
import dev.reknit.runtime.store.internal.SharedStoreLocator;
import dev.reknit.workflow.internal.store.RunStore;
import dev.reknit.workflow.internal.store.RunStoreLocator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Where a store is: in a folder, or at a URL that an extension supports. {@code toString} has no password. */
public record StoreLocation(Location location) {

    public StoreLocation(String text) {
        this(Locations.parse(text));
    }

    public StoreLocation(Path folder) {
        this(new Location.Local(folder));
    }

    /** Returns the path or URL, including any password. */
    public String text() {
        return location.text();
    }

    /**
     * Returns the place for a suggested command: without a password, but with the store's name. Call it only for a
     * store that exists, since a {@code #} could otherwise be part of the password.
     */
    public String forCommand() {
        int mark = location instanceof Location.Remote ? text().indexOf('#') : -1;
        return mark < 0 ? toString() : new StoreLocation(text().substring(0, mark)) + text().substring(mark);
    }

    /** Returns this location, or throws if it is a URL that cannot hold a store. */
    StoreLocation supported() {
        locator();
        return this;
    }

    /** Returns whether this is the URL of a site, which can hold backups but no store. */
    boolean isSite() {
        return location instanceof Location.Remote url
                && Services.of(SiteProvider.class, StoreLocation.class.getClassLoader()).stream()
                        .anyMatch(each -> each.scheme().equals(url.scheme()));
    }

    /** Opens the existing store read-only; another process may have it open. */
    public Folder openToRead() {
        FolderLocator locator = locator();
        return locator == null ? new ReadOnlyFolder(existing()) : locator.openForReading(text());
    }

    /** Like {@link #openToRead}, but keeps a fixed view of the folder's current files until the result is closed. */
    public Folder pin() {
        return locator() == null ? StoreView.pin(openToRead()) : openToRead();
    }

    /**
     * Like {@link #pin}, but also fixes the files in a database, by a transaction that lasts until the result is
     * closed.
     */
    public Folder snapshot() {
        FolderLocator locator = locator();
        return locator == null ? pin() : locator.snapshot(text());
    }

    /** Returns whether there are files of a store, in whatever state. */
    public boolean isStore() {
        Path folder = pathIfAny();
        if (folder == null) {
            return true;
        }
        try {
            return Files.isDirectory(folder) && isStore(folder);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the holders of the stores and locks in the store's database. */
    public List<FolderLocator.Held> held() {
        FolderLocator locator = locator();
        if (locator == null) {
            throw new CannotException(
                    this + " is a folder. The holder of a folder store is recorded in its file named lock.");
        }
        return locator.held(text());
    }

    /** Returns the objects of a shared store, each with its own location; empty for any other store. */
    public Map<Identity, StoreLocation> objects() {
        FolderLocator locator = locator();
        Map<Identity, StoreLocation> objects = new LinkedHashMap<>();
        if (locator != null) {
            locator.objects(text())
                    .forEach((object, place) ->
                            objects.put(new Identity(object.name(), object.key()), new StoreLocation(place)));
        }
        return objects;
    }

    /** Returns whether this is a whole shared store, even an empty one. */
    public boolean isShared() {
        return sharedLocator().filter(each -> each.isShared(text())).isPresent();
    }

    /** Returns the object of a shared store that this location names; null for any other location. */
    public @Nullable Member sharedObject() {
        return sharedLocator().map(each -> each.object(text())).orElse(null);
    }

    /** Returns whether this location names an object, as {@code URL#STORE/NAME} does, of a store that is not shared. */
    public boolean lacksSharedStore() {
        return sharedLocator().filter(each -> each.lacksStoreOfObject(text())).isPresent();
    }

    /** Begins to read this {@linkplain #isShared shared} store as of one moment. */
    public SharedStoreLocator.Transaction readShared() {
        return sharedLocator().orElseThrow().read(text());
    }

    /** As {@link SharedStoreLocator#write}, for a URL. */
    public SharedStoreLocator.@Nullable Transaction writeShared() {
        return sharedLocator().orElseThrow().write(text());
    }

    /** Describes a live process that uses the existing store; null if there is none. */
    public @Nullable String user() throws IOException {
        Path folder = pathIfAny();
        return folder != null
                ? StoreCopy.holder(folder)
                : sharedLocator().orElseThrow().user(text());
    }

    private Optional<SharedStoreLocator> sharedLocator() {
        return Services.of(SharedStoreLocator.class, StoreLocation.class.getClassLoader()).stream()
                .filter(each -> each.knows(text()))
                .findFirst();
    }

    public boolean hasSharedRuns(@Nullable KeyProvider keys) {
        try (RunStore runs = sharedRuns(keys)) {
            return runs != null;
        }
    }

    /** Opens the workflow runs of a store that several processes share; null for any other store. */
    @Nullable
    public RunStore sharedRuns(@Nullable KeyProvider keys) {
        for (RunStoreLocator each : Services.of(RunStoreLocator.class, StoreLocation.class.getClassLoader())) {
            RunStore runs = each.locate(text(), keys == null ? new GivenKeys(null) : keys);
            if (runs != null) {
                return runs;
            }
        }
        return null;
    }

    /** Opens the existing store for writing. */
    public Folder open() {
        FolderLocator locator = locator();
        if (locator == null) {
            return DiskFolder.open(existing());
        }
        try (Folder there = locator.openForReading(text())) {
            return locator.open(text());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Opens the location for writing, and creates it if necessary. */
    public Folder create() {
        FolderLocator locator = locator();
        return locator == null ? DiskFolder.open(path()) : locator.open(text());
    }

    /** Returns the folder; null if the store is not on a disk. */
    @Nullable
    public Path pathIfAny() {
        return locator() == null ? path() : null;
    }

    /** Returns the folder, or throws if this is a URL. */
    public Path path() {
        return location instanceof Location.Local folder ? folder.path() : Locations.path(location.text());
    }

    private @Nullable FolderLocator locator() {
        for (FolderLocator each : Services.of(FolderLocator.class, StoreLocation.class.getClassLoader())) {
            if (each.knows(text())) {
                return each;
            }
        }
        if (location instanceof Location.Remote url) {
            throw new CannotException(url + " cannot be opened: "
                    + switch (url.scheme()) {
                        case "jdbc" ->
                            "reknit.jar alone supports no database. Run the reknit launcher of reknit-distribution.";
                        case "s3", "sftp" ->
                            "a folder or a jdbc: URL is required. To fetch a shipped store, run: reknit standby SITE --to FOLDER. Backups there need the reknit launcher of reknit-distribution.";
                        default ->
                            "a folder or a URL such as jdbc:postgresql://localhost/shop is required. Put ./ before a folder that has a colon in its name.";
                    });
        }
        return null;
    }

    private Path existing() {
        Path folder = path();
        if (!Files.isDirectory(folder)) {
            throw new CannotException(
                    Files.exists(folder)
                            ? folder + " is a file. A store is a folder."
                            : "There is no folder " + folder + ".");
        }
        try {
            if (!isStore(folder)) {
                throw new CannotException(folder + " is not a store: " + instead(folder));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return folder;
    }

    private static boolean isStore(Path folder) throws IOException {
        return SharedFiles.list(folder).stream()
                .anyMatch(each -> StoreLayout.isData(each) || StoreLayout.isBounds(each));
    }

    /** Describes a folder that is not a store, and suggests any stores directly below it. */
    private static String instead(Path folder) throws IOException {
        String ofCluster = ClusterFiles.instead(folder);
        if (ofCluster != null) {
            return ofCluster;
        }
        List<Path> files;
        try (Stream<Path> all = Files.list(folder)) {
            files = all.sorted().toList();
        }
        if (files.stream().anyMatch(each -> each.getFileName().toString().matches("term-\\d+"))) {
            return "a store is shipped there. Check it with reknit takeover --dry-run, or fetch it with reknit standby.";
        }
        List<String> stores = new ArrayList<>();
        for (Path each : files) {
            if (Files.isDirectory(each) && Files.isReadable(each) && isStore(each)) {
                stores.add(Texts.argument(each.toString()));
            }
        }
        if (!stores.isEmpty()) {
            return "it has neither a journal nor checkpoints. There "
                    + (stores.size() == 1 ? "is one in " : "are some in ") + String.join(", ", stores) + ".";
        }
        return files.stream().allMatch(each -> each.endsWith("lock"))
                ? "it is empty."
                : "it has neither a journal nor checkpoints.";
    }

    @Override
    public String toString() {
        return location.toString();
    }
}
