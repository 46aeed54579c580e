package dev.reknit.jdbc.shared;

import dev.reknit.jdbc.TestDatabase;
import dev.reknit.jdbc.folder.JdbcStoreContractTest;
import dev.reknit.runtime.store.SharedStore;
import dev.reknit.runtime.store.SharedStore.Member;
import dev.reknit.runtime.store.Store;
import dev.reknit.testkit.store.LogContract;
import dev.reknit.testkit.store.SnapshotContract;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** Runs the store contract on one object of a shared store. */
@Tag("integration")
class ObjectStoreContractTest {
    private final TestDatabase database = TestDatabase.inMemory();
    private final List<SharedStore> processes = new ArrayList<>();

    /** Takes the object over in a new process. */
    private Store takeOver() {
        database.pass(Duration.ofMillis(TestDatabase.LEASE_MILLIS + 1));
        SharedStore shared = JdbcSharedStore.open(
                database.connect(), "test", TestDatabase.LEASE_MILLIS, JdbcStoreContractTest.ENCRYPTED_AND_COMPRESSED);
        processes.add(shared);
        return shared.open(new Member("Cart", "ann"), List.of());
    }

    @AfterEach
    void endProcesses() {
        processes.forEach(SharedStore::close);
    }

    @Nested
    class Records extends LogContract {
        @Override
        protected Store open() {
            return takeOver();
        }

        @Override
        protected void kill(Store running) {}

        @Override
        protected boolean breakDown(Store running) {
            database.run("update reknit_object set owner = '', version = version + 1");
            return true;
        }
    }

    @Nested
    class Images extends SnapshotContract {
        @Override
        protected Store open() {
            return takeOver();
        }

        @Override
        protected void kill(Store running) {}
    }
}
