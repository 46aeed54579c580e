package dev.reknit.jdbc.shared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Durability;
import dev.reknit.jdbc.Customer;
import dev.reknit.jdbc.TestDatabase;
import dev.reknit.jdbc.folder.JdbcFolder;
import dev.reknit.jdbc.lease.ProcessLease;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.RemoteFolder;
import dev.reknit.runtime.store.SharedStore.Member;
import dev.reknit.runtime.store.Store;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The background tasks of a database store continue after an error. */
@Timeout(60)
@Tag("integration")
class DatabaseTaskErrorsTest {
    private final TestDatabase database = TestDatabase.inMemory();
    private final AtomicInteger errors = new AtomicInteger();

    private void fail() {
        errors.incrementAndGet();
        throw new OutOfMemoryError("injected");
    }

    @Test
    void errorInTheRenewalOfAProcessLease_doesNotEndTheRenewals() throws Exception {
        open().close(); // Creates the tables.
        CountDownLatch renewals = new CountDownLatch(3);
        try (ProcessLease lease = new ProcessLease(database.connect(), 300, "test")) {
            lease.afterRenewals(() -> {
                if (errors.get() == 0) {
                    database.wire.before(database.wire.messages() + 1, this::fail);
                } else {
                    renewals.countDown();
                }
            });

            renewals.await();

            assertThat(lease.outage()).isNull();
        }
    }

    /** Opens the store only after the outage, since its writer thread could receive the error instead of the probe. */
    @Test
    void errorInTheProbeOfAnOutage_stillResumesTheStore() throws IOException {
        try (Environment.Binding here = database.environment.bind();
                JdbcFolder folder = database.open()) {
            database.wire.setDown(true);
            folder.create("pending").close();
            assertThatThrownBy(folder::sync).isInstanceOf(RemoteFolder.UnavailableException.class);
            database.wire.setDown(false);
            database.wire.before(database.wire.messages() + 1, this::fail);

            while (folder.outage() != null) {
                database.time.advance(Duration.ofMillis(100));
            }

            assertThat(errors).hasValue(1);
            assertThat(folder.list()).contains("pending");
            folder.delete("pending");
            try (Store store = FolderStore.open(folder, FolderStoreSettings.DEFAULTS)) {
                assertThat(store.append(1, data -> data.putInt(2), Durability.SYNC))
                        .isPositive();
            }
        }
    }

    @Test
    void errorInTheReleaseOfAnAbandonedObject_stillFreesIt() {
        Member cart = new Member("Cart", "ann");
        try (JdbcSharedStore one = open();
                JdbcSharedStore other = open()) {
            Store owned = one.open(cart, List.of());
            long unused = owned.append(1, data -> data.putInt(1), Durability.SYNC);
            database.wire.setDown(true);
            owned.close();
            database.wire.setDown(false);
            database.wire.before(database.wire.messages() + 1, this::fail);

            database.time.advance(Duration.ofSeconds(5));

            assertThat(errors).hasValue(1);
            other.open(cart, List.of()).close();
        }
    }

    private JdbcSharedStore open() {
        return JdbcSharedStore.open(
                database.connect(), "test", TimeUnit.HOURS.toMillis(1), FolderStoreSettings.DEFAULTS);
    }

    @Test
    void errorInTheCheckpointOfASharedObject_endsItsFuture() throws Exception {
        try (SharedNode node = new SharedNode(TestDatabase.emptyInMemory())) {
            Customer ann = node.customer(SharedNode.CUSTOMER, "ann");
            ann.open("Bath");
            node.wire.before(node.wire.messages() + 1, () -> {
                throw new UndescribedError();
            });

            assertThatThrownBy(
                            () -> Checkpoints.request(ann).toCompletableFuture().get(20, TimeUnit.SECONDS))
                    .hasCauseInstanceOf(UndescribedError.class);

            Checkpoints.checkpoint(ann);
        }
    }

    /** An error that cannot be described at first, as if the heap were still full. */
    private static final class UndescribedError extends OutOfMemoryError {
        private static final long serialVersionUID = 1;

        private final AtomicBoolean isHeapFull = new AtomicBoolean(true);

        @Override
        public String getMessage() {
            if (isHeapFull.getAndSet(false)) {
                throw new OutOfMemoryError("again");
            }
            return "injected";
        }
    }
}
