package dev.reknit.runtime.store;

import dev.reknit.runtime.config.Configuration;
import java.io.File;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The other stores of an application, which may have the data that is missing in one store. Reads them without locking
 * or changing them. Clusters are left out.
 *
 * @hidden Internal; not part of the API.
 */
public final class Neighbours {
    private final Stores stores;
    private final Configuration configuration;
    private final String own;
    private final @Nullable ClassLoader loader;

    Neighbours(Stores stores, Configuration configuration, String own, @Nullable ClassLoader loader) {
        this.stores = stores;
        this.configuration = configuration;
        this.own = own;
        this.loader = loader;
    }

    /** Returns the names of the stores that are open, have a configured location, or may be in a default folder. */
    public Set<String> names() {
        Set<String> names = new TreeSet<>(stores.open().keySet());
        names.removeIf(each -> each.indexOf('/') >= 0); // The objects of shared stores.
        names.add(Stores.DEFAULT);
        for (String key : configuration.storeKeys(loader)) {
            for (String ending : List.of(".folder", "_folder", ".type", "_type")) {
                int start = "reknit.store.".length();
                if (key.endsWith(ending) && key.length() - ending.length() > start) {
                    names.add(key.substring(start, key.length() - ending.length()));
                }
            }
        }
        String prefix = FolderStoreProvider.defaultFolder("");
        for (String each : Objects.requireNonNullElse(new File(".").list(), new String[0])) {
            if (each.startsWith(prefix)) {
                names.add(each.substring(prefix.length()));
            }
        }
        names.remove(own);
        return names;
    }

    /** Returns a store if several processes share it; otherwise null. */
    public @Nullable SharedStore shared(String name) {
        StoreSettings settings = stores.unusedSettings(name, loader);
        return stores.provider(settings).isShared(settings) ? stores.shared(name, loader) : null;
    }

    /** Passes a read-only view of an unshared store to a reader, if the store exists. */
    public void read(String name, Consumer<Store> reader) {
        StoreSettings settings = stores.unusedSettings(name, loader);
        Folder files = stores.provider(settings).readIfExists(settings);
        if (files != null) {
            try (StoreView view =
                    StoreView.of(files, FolderStoreSettings.of(settings).keys())) {
                reader.accept(view);
            }
        }
    }

    /** Returns the ids of the unshared stores that exist. */
    public Set<Long> ids() throws IOException {
        Set<Long> ids = new HashSet<>();
        for (String each : names()) {
            StoreSettings settings = stores.unusedSettings(each, loader);
            try (Folder files = stores.provider(settings).readIfExists(settings)) {
                if (files != null) {
                    ids.add(StoreLayout.id(files));
                }
            }
        }
        return ids;
    }
}
