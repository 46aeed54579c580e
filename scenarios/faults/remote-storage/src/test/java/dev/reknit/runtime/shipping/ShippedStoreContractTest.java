package dev.reknit.runtime.shipping;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.store.FolderStoreProvider;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreSettings;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.testkit.store.LogContract;
import dev.reknit.testkit.store.SnapshotContract;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.io.TempDir;

/** A shipped store fulfils the store contract. */
class ShippedStoreContractTest {
    @TempDir
    Path above;

    private Store shipped() {
        Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        environment
                .configuration()
                .set(Map.of(
                        "reknit.store.default.folder",
                        above.resolve("store").toString(),
                        "reknit.store.default.segmentBytes",
                        "65536",
                        "reknit.store.default.ship.to",
                        above.resolve("site").toString(),
                        "reknit.store.default.ship.every",
                        "10ms"));
        StoreSettings settings = Stores.of(environment).settings("default", null);
        return new ShippingDecorator().decorate(new FolderStoreProvider().open(settings), settings, environment);
    }

    @Nested
    class OfLog extends LogContract {
        @Override
        protected Store open() {
            return shipped();
        }
    }

    @Nested
    class OfSnapshots extends SnapshotContract {
        @Override
        protected Store open() {
            return shipped();
        }
    }
}
