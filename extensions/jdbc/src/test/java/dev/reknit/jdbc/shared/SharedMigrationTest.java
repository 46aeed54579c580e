package dev.reknit.jdbc.shared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Durability;
import dev.reknit.jdbc.TestDatabase;
import dev.reknit.jdbc.connection.Database;
import dev.reknit.jdbc.folder.JdbcFolder;
import dev.reknit.jdbc.folder.JdbcStoreContractTest;
import dev.reknit.jdbc.folder.LeaseKeeper;
import dev.reknit.jdbc.folder.ObjectName;
import dev.reknit.jdbc.lease.Holder;
import dev.reknit.jdbc.lease.Leases;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.RecordReader;
import dev.reknit.runtime.store.SharedStore;
import dev.reknit.runtime.store.SharedStore.Member;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.StoreFailedException;
import dev.reknit.runtime.store.StoreLockedException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A shared store takes over the objects of older versions, which had a lease for each object, and fences the
 * processes of such versions. {@code writeOld} stores a number as a record, and its negation as a snapshot.
 */
@Timeout(300)
@Tag("integration")
public class SharedMigrationTest {
    private final TestDatabase database = newDatabase();
    private String name = "carts";

    protected TestDatabase newDatabase() {
        return TestDatabase.inMemory();
    }

    private static Member cart(String key) {
        return new Member("Cart", key);
    }

    /** Opens an object by its own lease, as older versions do. */
    private Store openOld(String key) {
        Database own = database.connect();
        LeaseKeeper keeper = new LeaseKeeper(new Leases(own), TestDatabase.LEASE_MILLIS);
        return FolderStore.open(
                JdbcFolder.open(own, keeper, new ObjectName(name, cart(key)).ofLease(), key),
                JdbcStoreContractTest.PLAIN);
    }

    /** Encrypts, so that the log has to continue in a new segment, as after a change of format. */
    private JdbcSharedStore openNew() {
        return JdbcSharedStore.open(
                database.connect(), name, TestDatabase.LEASE_MILLIS, JdbcStoreContractTest.ENCRYPTED_AND_COMPRESSED);
    }

    private static long append(Store store, int number) {
        return store.append(1, to -> to.putInt(number), Durability.SYNC);
    }

    private void writeOld(String key, int number) {
        try (Store old = openOld(key)) {
            old.writeSnapshot(append(old, number), output -> output.add(1, to -> to.putInt(-number)));
        }
    }

    private static List<Integer> read(SharedStore shared, String key) {
        List<Integer> numbers = new ArrayList<>();
        try (Store store = shared.open(cart(key), List.of())) {
            RecordReader reader = (position, type, data) -> numbers.add(data.getInt());
            store.snapshots().forEach(each -> store.readSnapshot(each, reader));
            store.read(store.first(), reader);
        }
        return numbers;
    }

    private void expireLeases() {
        database.pass(Duration.ofMillis(TestDatabase.LEASE_MILLIS + 1));
    }

    /** A crash after a statement leaves the same as one before the next. */
    @Test
    void crashAtEachStatement_losesNothing() {
        AtomicBoolean crashed = new AtomicBoolean(true);
        int step = 0;
        while (crashed.getAndSet(false)) {
            step += Boolean.getBoolean("reknit.slow") ? 1 : 3;
            name = "carts " + step;
            writeOld("ann", 1);
            writeOld("bob", 2);
            database.run("drop table if exists reknit_object");
            database.wire.endAt(database.wire.messages() + step, false, () -> crashed.set(true));
            boolean acknowledged = false;
            try (SharedStore migrating = openNew();
                    Store ann = migrating.open(cart("ann"), List.of())) {
                append(ann, 3);
                acknowledged = true;
            } catch (StoreException expected) {
                assertThat(crashed).as("%s", expected).isTrue();
            }
            database.wire.setDown(false);
            expireLeases();
            try (SharedStore next = openNew()) {
                assertThat(next.keys("Cart", null, 9)).as(name).containsExactly("ann", "bob");
                assertThat(read(next, "ann"))
                        .as(name)
                        .isIn(List.of(-1, 1, 3), acknowledged ? List.of(-1, 1, 3) : List.of(-1, 1));
                assertThat(read(next, "bob")).as(name).containsExactly(-2, 2);
            }
        }
        assertThat(step).isGreaterThan(30);
    }

    @Test
    void oldProcess_keepsItsObjectWhileItIsAlive_andIsFencedThen() throws IOException {
        try (Store old = openOld("ann");
                SharedStore shared = openNew();
                Database direct = database.connect()) {
            assertThatThrownBy(() -> read(shared, "ann"))
                    .isInstanceOf(StoreLockedException.class)
                    .hasMessageContaining("older version");
            append(old, 1);
            assertThat(shared.undelivered("Cart", null, 9)).isEmpty();
            expireLeases();
            assertThat(shared.undelivered("Cart", null, 9)).containsExactly("ann");
            assertThat(read(shared, "ann")).containsExactly(1);
            assertThatThrownBy(() -> append(old, 2)).isInstanceOf(StoreFailedException.class);
            try (Store created = shared.open(cart("bob"), List.of())) {
                append(created, 3);
            }
            database.pass(Duration.ofDays(1_000));
            for (String each : List.of("ann", "bob")) {
                Holder older = Holder.ofThisProcess();
                assertThat(new Leases(direct)
                                .take(new ObjectName(name, cart(each)).ofLease(), older, 1_000, -1)
                                .holder())
                        .isNotEqualTo(older);
            }
        }
    }

    @Test
    void objectsThatAnOldProcessCreatesOrReplacesMeanwhile_areFound() {
        writeOld("ann", 1);
        try (SharedStore shared = openNew()) {
            database.run("delete from reknit_file where size > 0", "delete from reknit_lease where name like '%/ann'");
            writeOld("ann", 2);
            writeOld("bob", 3);
            writeOld("cy", 4);
            assertThat(read(shared, "ann")).containsExactly(-2, 2);
            assertThat(shared.contains(cart("bob"))).isTrue();
            assertThat(read(shared, "bob")).containsExactly(-3, 3);
        }
        try (SharedStore restarted = openNew()) {
            assertThat(restarted.keys("Cart", null, 9)).containsExactly("ann", "bob", "cy");
        }
    }

    @Test
    void renamedClass_continuesItsObjects() {
        writeOld("ann", 1);
        Member basket = new Member("Basket", "ann");
        try (SharedStore shared = openNew();
                Store store = shared.open(basket, List.of("Cart"))) {
            assertThat(store.snapshots()).hasSize(1);
            assertThat(shared.objects()).containsExactly(basket);
        }
    }
}
