package dev.reknit.jdbc.folder;

import dev.reknit.jdbc.TestDatabase;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.LogSettings;
import dev.reknit.runtime.store.Store;
import dev.reknit.testkit.store.LogContract;
import dev.reknit.testkit.store.SnapshotContract;
import java.time.Duration;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Runs the store contract on database stores. */
@Tag("integration")
public class JdbcStoreContractTest {
    public static final FolderStoreSettings PLAIN =
            FolderStoreSettings.DEFAULTS.withLog(LogSettings.DEFAULTS.withSegmentBytes(8 << 10));
    public static final FolderStoreSettings ENCRYPTED_AND_COMPRESSED =
            PLAIN.withKeys(new OneKey()).withCompression(true);

    static final class OneKey implements KeyProvider {
        @Override
        public String currentId() {
            return "one";
        }

        @Override
        public SecretKey key(String id) {
            return new SecretKeySpec(new byte[32], "AES");
        }
    }

    /** A store that is killed leaves its lease, which expires. */
    static Store open(TestDatabase database, FolderStoreSettings settings) {
        database.wire.setDown(false);
        database.pass(Duration.ofMillis(TestDatabase.LEASE_MILLIS + 1));
        return FolderStore.open(database.open(), settings);
    }

    public abstract static class Log extends LogContract {
        private final TestDatabase database;
        private final FolderStoreSettings settings;

        public Log(TestDatabase database, FolderStoreSettings settings) {
            this.database = database;
            this.settings = settings;
        }

        @Override
        protected Store open() {
            return JdbcStoreContractTest.open(database, settings);
        }

        /** It stops all activity, and does not release the lease. */
        @Override
        protected void kill(Store running) {}

        @Override
        protected boolean breakDown(Store running) {
            database.run("update reknit_lease set token = token + 1");
            return true;
        }
    }

    public abstract static class Snapshots extends SnapshotContract {
        private final TestDatabase database;
        private final FolderStoreSettings settings;

        public Snapshots(TestDatabase database, FolderStoreSettings settings) {
            this.database = database;
            this.settings = settings;
        }

        @Override
        protected Store open() {
            return JdbcStoreContractTest.open(database, settings);
        }

        @Override
        protected void kill(Store running) {}
    }

    @Nested
    class PlainLog extends Log {
        PlainLog() {
            super(TestDatabase.inMemory(), PLAIN);
        }
    }

    @Nested
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true", disabledReason = "repeats PlainLog")
    class EncryptedLog extends Log {
        EncryptedLog() {
            super(TestDatabase.inMemory(), ENCRYPTED_AND_COMPRESSED);
        }
    }

    @Nested
    class PlainSnapshots extends Snapshots {
        PlainSnapshots() {
            super(TestDatabase.inMemory(), PLAIN);
        }
    }

    @Nested
    class EncryptedSnapshots extends Snapshots {
        EncryptedSnapshots() {
            super(TestDatabase.inMemory(), ENCRYPTED_AND_COMPRESSED);
        }
    }
}
