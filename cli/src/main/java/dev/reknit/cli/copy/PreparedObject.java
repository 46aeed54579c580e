package dev.reknit.cli.copy;

import dev.reknit.runtime.durable.history.WholeObject;
import dev.reknit.runtime.lock.LeaseStore;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.InlineStore;
import dev.reknit.runtime.store.RemoteFolder;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.internal.MemoryFolder;
import java.io.IOException;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The files of one object, as a shared store would write them. */
final class PreparedObject extends MemoryFolder implements RemoteFolder {
    PreparedObject(WholeObject object, FolderStoreSettings settings) {
        super(object.identity().toString());
        try (Store store = new InlineStore(this, settings)) {
            store.awaitDurable(object.appendTo(store));
        }
    }

    @Override
    public @Nullable String outage() {
        return null;
    }

    @Override
    public void onFailure(Consumer<IOException> listener) {}

    @Override
    public void failOnOutage() {}

    @Override
    public LeaseStore openLocks(Map<String, String> settings) {
        throw new UnsupportedOperationException("A folder in memory has no locks");
    }
}
