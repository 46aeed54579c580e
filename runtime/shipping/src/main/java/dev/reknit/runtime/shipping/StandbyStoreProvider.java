package dev.reknit.runtime.shipping;

import dev.reknit.Durability;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.store.DiskFolder;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.FolderStoreProvider;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.ForwardingStore;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.RecordWriter;
import dev.reknit.runtime.store.Snapshot;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.StoreFailedException;
import dev.reknit.runtime.store.StoreProvider;
import dev.reknit.runtime.store.StoreSettings;
import dev.reknit.runtime.store.StoreView;
import java.io.IOException;
import java.util.Set;

/**
 * Opens the state that was shipped to a site, read-only. Objects have their last shipped state, and nothing is saved.
 *
 * @hidden Internal; not part of the API.
 */
public final class StandbyStoreProvider implements StoreProvider {
    /** Called by {@code Stores}. */
    public StandbyStoreProvider() {}

    @Override
    public String type() {
        return "standby";
    }

    @Override
    public Set<String> words() {
        return Set.of();
    }

    @Override
    public Store open(StoreSettings settings) {
        StoreSettings ship = ShippingDecorator.settings(settings);
        if (ship == null) {
            throw settings.refused(
                    "type",
                    "specify the site that the store is shipped to: reknit.store." + settings.name() + ".ship.to");
        }
        KeyProvider keys = FolderStoreSettings.of(settings).keys();
        try (Standby standby = new Standby(ShippingDecorator.site(ship), settings.loader())) {
            Folder folder = DiskFolder.open(FolderStoreProvider.folder(settings));
            try {
                update(standby, folder);
                return new StandbyStore(StoreView.of(folder, keys), folder);
            } catch (RuntimeException e) {
                close(folder);
                throw e;
            }
        }
    }

    /** Fetches the latest state. If the site is unavailable, the previously fetched state is used. */
    private static void update(Standby standby, Folder folder) {
        try {
            standby.update(folder);
        } catch (StoreException e) {
            if (!isWhole(folder)) {
                throw e;
            }
            Environment.current().publish(StoreCode.STANDBY_UPDATE_FAILED.at(folder, e.getMessage()));
        }
    }

    private static boolean isWhole(Folder folder) {
        try {
            return StandbyMark.in(folder).whole();
        } catch (IOException noStandby) {
            return false;
        }
    }

    private static void close(Folder folder) {
        try {
            folder.close();
        } catch (IOException e) {
            throw StoreException.on("Cannot close " + folder, e);
        }
    }

    /** A store that keeps its folder open, because objects are read from the files whenever they are constructed. */
    private static final class StandbyStore extends ForwardingStore {
        private final Folder folder;

        StandbyStore(StoreView view, Folder folder) {
            super(view);
            this.folder = folder;
        }

        @Override
        public boolean isStandby() {
            return true;
        }

        @Override
        public long append(int type, RecordWriter data, Durability durability) {
            throw failure();
        }

        /** Does nothing. The snapshot stays until the primary has deleted it. */
        @Override
        public void deleteSnapshot(Snapshot snapshot) {}

        @Override
        public StoreFailedException failure() {
            return new StoreFailedException(
                    "The store in " + folder
                            + " is a standby, and is read-only. Make the call at the primary site, or take over:"
                            + " reknit takeover",
                    null);
        }

        @Override
        public void close() {
            StandbyStoreProvider.close(folder);
        }
    }
}
