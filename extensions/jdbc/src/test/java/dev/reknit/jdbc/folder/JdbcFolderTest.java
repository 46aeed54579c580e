package dev.reknit.jdbc.folder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Durability;
import dev.reknit.jdbc.TestDatabase;
import dev.reknit.jdbc.connection.Database;
import dev.reknit.jdbc.lease.Leases;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.store.DataFile;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.StoreFailedException;
import dev.reknit.runtime.store.StoreLockedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A folder in a database: its files, its ownership, and broken connections.
 *
 * <p>A <i>message</i> is an exchange with the database, which the wire counts and can break. With {@code behind}, it
 * breaks after the database has received the message. {@code database.pass} advances the clock of the database, and
 * {@code database.time} is that of the process.
 */
@Tag("integration")
public class JdbcFolderTest {
    private final TestDatabase database = newDatabase();

    protected TestDatabase newDatabase() {
        return TestDatabase.inMemory();
    }

    /** The same test on another database. */
    protected JdbcFolderTest another() {
        return new JdbcFolderTest();
    }

    /** The interval between the messages at which a fault is injected. */
    protected int step() {
        return Boolean.getBoolean("reknit.slow") ? 1 : 3;
    }

    private static void append(Store store, int number) {
        long unused = store.append(1, buffer -> buffer.putInt(number), Durability.SYNC);
    }

    private static List<Integer> numbers(Store store) {
        List<Integer> numbers = new ArrayList<>();
        store.read(store.first(), (position, type, data) -> numbers.add(data.getInt()));
        return numbers;
    }

    private Store open() {
        return FolderStore.open(database.open(), JdbcStoreContractTest.PLAIN);
    }

    /** Compares the file with a byte array. */
    @Test
    void file_containsTheLastWrittenBytes() throws IOException {
        Random random = new Random(7);
        byte[] twin = new byte[1 << 20];
        int size = 0;
        try (Folder folder = database.open()) {
            DataFile file = folder.create("file");
            for (int i = 0; i < 60; i++) {
                int position = random.nextInt(600_000);
                byte[] data = new byte[random.nextInt(i % 10 == 0 ? 400_000 : 5_000)];
                if (i % 3 > 0) {
                    random.nextBytes(data);
                }
                if (i % 20 == 19) {
                    size = Math.min(size, position);
                    Arrays.fill(twin, size, twin.length, (byte) 0);
                    file.truncate(position);
                } else {
                    System.arraycopy(data, 0, twin, position, data.length);
                    size = data.length == 0 ? size : Math.max(size, position + data.length);
                    file.write(position, ByteBuffer.wrap(data));
                }
                file.force();
                assertThat(file.size()).isEqualTo(size);
            }
            assertThat(all(file)).isEqualTo(Arrays.copyOf(twin, size));
        }
        try (Folder folder = database.open()) {
            assertThat(all(folder.open("file"))).isEqualTo(Arrays.copyOf(twin, size));
        }
    }

    private static byte[] all(DataFile file) throws IOException {
        ByteBuffer all = ByteBuffer.allocate(2 << 20);
        int read = file.read(0, all);
        assertThat(all.position()).isEqualTo(read);
        return Arrays.copyOf(all.array(), read);
    }

    @Test
    void files_areCreatedRenamedAndDeletedByName() throws IOException {
        try (Folder folder = database.open()) {
            DataFile one = folder.create("one");
            one.write(0, ByteBuffer.wrap(new byte[] {1}));
            assertThatThrownBy(() -> folder.create("one")).isInstanceOf(FileAlreadyExistsException.class);
            DataFile two = folder.create("two");
            two.write(0, ByteBuffer.wrap(new byte[] {2}));
            folder.rename("two", "one");
            assertThat(folder.list()).containsExactly("one");
            assertThat(all(folder.open("one"))).containsExactly(2);
            assertThatThrownBy(() -> all(one)).isInstanceOf(NoSuchFileException.class);
            folder.delete("one");
            assertThatThrownBy(() -> folder.open("one")).isInstanceOf(NoSuchFileException.class);
            assertThatThrownBy(() -> folder.delete("one")).isInstanceOf(NoSuchFileException.class);
        }
        try (Folder folder = database.open()) {
            assertThat(folder.list()).isEmpty();
        }
    }

    @Test
    void openFolder_isRejectedForOthers() throws IOException {
        try (Folder folder = database.open()) {
            assertThatThrownBy(database::open)
                    .isInstanceOf(StoreLockedException.class)
                    .hasMessageContaining("jdbc:test#test is open already, by this process, process "
                            + ProcessHandle.current().pid());
        }
        database.open().close();
    }

    /** Makes the lease look as if a process on the host "moon" held it. */
    private void beAnother() {
        database.run("update reknit_lease set holder = 'process 1 on moon', process = 'moon 1 x y'");
    }

    @Test
    void liveHolder_isRecognizedByItsRenewal() throws IOException {
        database.open();
        beAnother();
        database.environment.scheduler().schedule(TimeUnit.SECONDS.toNanos(3), () -> {
            database.pass(Duration.ofSeconds(3));
            database.run("update reknit_lease set expires = expires + 3000");
        });
        assertThatThrownBy(database::open)
                .isInstanceOf(StoreLockedException.class)
                .hasMessageContaining("by process 1 on moon");
    }

    @Test
    void deadHolder_isWaitedFor() throws IOException {
        database.open();
        beAnother();
        Duration before = database.time.now();
        database.environment
                .scheduler()
                .schedule(TimeUnit.SECONDS.toNanos(9), () -> database.pass(Duration.ofSeconds(9)));
        database.run("update reknit_lease set token = token + 10");
        database.open().close();
        assertThat(database.time.now().minus(before)).isBetween(Duration.ofSeconds(9), Duration.ofSeconds(10));
    }

    @Test
    void lease_isRenewedAsLongAsTheFolderIsOpen() throws IOException {
        Folder folder = database.open();
        for (int i = 0; i < 10; i++) {
            database.pass(Duration.ofSeconds(3));
            database.time.advance(Duration.ofSeconds(3));
        }
        assertThatThrownBy(database::open).isInstanceOf(StoreLockedException.class);
        folder.close();
        assertThat(database.time.pending()).isEmpty();
    }

    /** Stores are open until the process is gone, so nobody closes them. */
    @Test
    void cleanlyExitedProcess_isNotWaitedForLong() {
        Database connected = database.connect();
        LeaseKeeper keeper = new LeaseKeeper(new Leases(connected), TestDatabase.LEASE_MILLIS);
        JdbcFolder ending = JdbcFolder.open(connected, keeper, JdbcFolder.prefixed("test"), "test");
        keeper.end();
        database.pass(Duration.ofSeconds(1));
        assertThatThrownBy(database::open).isInstanceOf(StoreLockedException.class);
        database.pass(Duration.ofSeconds(1));
        assertThat(database.open().list()).isEqualTo(ending.list());
    }

    /** As after SIGSTOP and SIGCONT. */
    @Test
    void holderThatWasPaused_writesNothingMore() {
        Store paused = open();
        append(paused, 1);
        database.pass(Duration.ofSeconds(10));
        try (Store next = open()) {
            append(next, 2);
            assertThatThrownBy(() -> append(paused, 3))
                    .isInstanceOf(StoreFailedException.class)
                    .hasMessageContaining("the store is open in another process now, process "
                            + ProcessHandle.current().pid());
            assertThatThrownBy(() -> paused.writeSnapshot(1, output -> {})).isInstanceOf(StoreException.class);
            append(next, 4);
            assertThat(numbers(next)).containsExactly(1, 2, 4);
        }
        try (Store next = open()) {
            assertThat(numbers(next)).containsExactly(1, 2, 4);
        }
        database.time.advance(Duration.ofSeconds(3));
        assertThat(database.events.codes()).contains("DATABASE_LEASE_LOST");
    }

    /** Uses a store, notes each acknowledged record, and returns the number of messages to the database. */
    private int use(List<Integer> acknowledged) {
        try (Store store = open()) {
            for (int i = 0; i < 4; i++) {
                append(store, i);
                acknowledged.add(i);
            }
            var unused = store.writeSnapshot(2, output -> output.add(1, buffer -> buffer.putInt(7)));
            store.deleteSnapshot(unused);
            append(store, 4);
            acknowledged.add(4);
        }
        return database.wire.messages();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void connectionThatBreaksAtAnyMessage_isTransparentToCallers(boolean behind) {
        int messages = another().use(new ArrayList<>());
        assertThat(messages).isGreaterThan(30);
        for (int message = 1; message <= messages; message += step()) {
            JdbcFolderTest again = another();
            again.database.wire.cutAt(message, behind);
            again.use(new ArrayList<>());
            try (Store store = again.open()) {
                assertThat(numbers(store)).as("message " + message).containsExactly(0, 1, 2, 3, 4);
                assertThat(store.snapshots()).isEmpty();
            }
        }
    }

    @Test
    void processThatEndsAtAnyMessage_losesNothingAcknowledged() {
        int messages = another().use(new ArrayList<>());
        for (int message = 1; message <= messages; message += step()) {
            JdbcFolderTest again = another();
            again.database.wire.endAt(message);
            List<Integer> acknowledged = new ArrayList<>();
            assertThatThrownBy(() -> {
                        again.use(acknowledged);
                        throw new StoreException("it closed its store, which no exception tells of", null);
                    })
                    .isInstanceOf(StoreException.class);
            again.database.wire.setDown(false);
            again.database.pass(Duration.ofSeconds(10));
            try (Store store = again.open()) {
                List<Integer> found = numbers(store);
                assertThat(found).as("message " + message).startsWith(acknowledged.toArray(new Integer[0]));
                assertThat(found).hasSizeLessThanOrEqualTo(acknowledged.size() + 1);
            }
        }
    }

    @Test
    void exhaustedPool_isWaitedFor() {
        try (Store store = open()) {
            database.wire.exhaust(5);
            append(store, 1);
            assertThat(numbers(store)).containsExactly(1);
        }
        assertThat(database.events.valuesOf(StoreCode.DATABASE_RETRYING).get("reason"))
                .asString()
                .contains("no connection is free");
    }

    @Test
    void longOutage_rejectsCalls_andTheStoreResumes() {
        try (Store store = open()) {
            append(store, 1);
            database.wire.setDown(true);
            assertThatThrownBy(() -> append(store, 2)).hasMessageContainingAll("connection refused", "is queued");
            database.time.advance(Duration.ofMinutes(2));
            database.pass(Duration.ofMinutes(2));
            assertThatThrownBy(() -> append(store, 3)).hasMessageContaining("try again later");
            assertThat(store.failure()).isNull();
            endOutage(store);
            append(store, 4);
        }
        try (Store store = open()) {
            assertThat(numbers(store)).containsExactly(1, 2, 4);
        }
        assertThat(database.events.codes()).containsSubsequence("DATABASE_UNAVAILABLE", "DATABASE_AVAILABLE");
    }

    private void endOutage(Store store) {
        database.wire.setDown(false);
        while (store.outage() != null) {
            database.time.advance(Duration.ofSeconds(1));
        }
    }

    /** The records fill several segments, so the outage also hits their preparation and pruning. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void outageAtAnyMessage_losesNothingAcknowledged(boolean behind) {
        for (int message = 1; message < 120; message += Boolean.getBoolean("reknit.slow") ? step() : 4 * step() + 1) {
            another().useThroughOutage(message, behind);
        }
    }

    private void useThroughOutage(int message, boolean behind) {
        List<Integer> acknowledged = new ArrayList<>();
        try (Store store = open()) {
            database.wire.endAt(database.wire.messages() + message, behind, () -> {});
            for (int i = 0; i < 6; i++) {
                int number = i;
                try {
                    long position = store.append(1, to -> to.putInt(number).put(new byte[3_000]), Durability.SYNC);
                    acknowledged.add(number);
                    var unused = store.writeSnapshot(position, output -> output.add(1, to -> to.putInt(number)));
                    store.prune(Math.min(position, 3));
                } catch (StoreException outage) {
                    endOutage(store);
                }
            }
            endOutage(store);
            assertThat(store.failure()).isNull();
        }
        try (Store store = open()) {
            acknowledged.removeIf(each -> each < 3);
            assertThat(numbers(store))
                    .as("message " + message)
                    .isSorted()
                    .doesNotHaveDuplicates()
                    .containsAll(acknowledged);
            store.snapshots().forEach(each -> store.readSnapshot(each, (position, type, data) -> {}));
        }
    }

    @Test
    void takeoverDuringAnOutage_failsTheStore() {
        try (Store store = open()) {
            database.wire.setDown(true);
            assertThatThrownBy(() -> append(store, 1)).isInstanceOf(StoreException.class);
            beAnother();
            endOutage(store);
            assertThatThrownBy(() -> append(store, 2))
                    .isInstanceOf(StoreFailedException.class)
                    .hasMessageContaining("moon");
        }
    }

    /** No connection breaks, as behind a proxy. */
    @ParameterizedTest
    @ValueSource(strings = {"write", "read", "renewal"})
    void lostCommits_stopTheStoreAtItsNextContact(String contact) {
        try (Store store = open()) {
            append(store, 1);
            database.run(
                    "create table old_lease as select * from reknit_lease",
                    "create table old_piece as select * from reknit_piece");
            append(store, 2);
            database.run(
                    "update reknit_lease set process = (select process from old_lease)",
                    "delete from reknit_piece where number not in (select number from old_piece)");
            switch (contact) {
                case "write" -> assertThatThrownBy(() -> append(store, 3)).isInstanceOf(StoreFailedException.class);
                case "read" -> assertThatThrownBy(() -> numbers(store)).isInstanceOf(StoreException.class);
                default -> database.time.advance(Duration.ofSeconds(3));
            }
            assertThat(store.failure()).hasMessageContaining("lost acknowledged writes");
        }
        assertThat(database.events.codes()).containsOnlyOnce("DATABASE_WRITES_LOST");
        try (Store store = open()) {
            assertThat(numbers(store)).containsExactly(1);
        }
    }
}
