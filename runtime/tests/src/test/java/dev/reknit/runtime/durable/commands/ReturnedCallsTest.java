package dev.reknit.runtime.durable.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Durability;
import dev.reknit.StateCaptureException;
import dev.reknit.StateRecoveryException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.CommandStock;
import dev.reknit.runtime.durable.PassedOn;
import dev.reknit.runtime.durable.Stock;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.event.RecoveryEvent;
import dev.reknit.runtime.journal.records.RecordType;
import dev.reknit.runtime.store.RecordWriter;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreFailedException;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.testkit.crash.Fault;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Recovery does not guess: it replays each call that returned, or startup fails and nothing is lost. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class ReturnedCallsTest {
    /** The seed of a crash that loses all data that was not fsynced. */
    private static final long NOTHING_UNSAFE_KEPT = 0;

    /** The offset of the hash after the call in a call's record. The first version's records lack that hash. */
    private static final int HASH_AFTER_AT = Integer.BYTES + 5 * Long.BYTES;

    private final SimulatedDisk disk = new SimulatedDisk();

    /** Writes calls in the format of the first version, which logged them when they began. */
    private static final class Earlier extends PassedOn {
        Earlier(Store store) {
            super(store);
        }

        @Override
        public long append(int type, RecordWriter data, Durability durability) {
            if (type != RecordType.RETURNED) {
                return store.append(type, data, durability);
            }
            ByteBuffer record = ByteBuffer.allocate(1 << 10);
            data.writeTo(record);
            byte[] bytes = new byte[record.flip().remaining()];
            record.get(bytes);
            // Keep the secret, because the state has UUIDs that were derived from it.
            int secretAt = HASH_AFTER_AT + Long.BYTES + Integer.BYTES;
            int secret = (record.getInt(Long.BYTES) & RecordType.SECRET_FLAG) == 0 ? 0 : RecordType.SECRET_BYTES;
            int rest = secretAt + secret + Integer.BYTES; // No argument is a part of the state.
            return store.append(
                    RecordType.CALL,
                    to -> to.put(bytes, 0, HASH_AFTER_AT)
                            .put(bytes, secretAt, secret)
                            .put(bytes, rest, bytes.length - rest),
                    durability);
        }
    }

    @AfterEach
    void mend() {
        Stock.OUTSIDE.remove();
    }

    /**
     * Runs a process with several successful calls. A given number of them follow a call that depends on external
     * state.
     */
    private String afterCalls(int behind) {
        World before = new World(disk);
        String then = makeCalls(behind);
        before.crash(disk, NOTHING_UNSAFE_KEPT);
        return then;
    }

    private String afterCallsOfTheFirstVersion(int behind) {
        Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        Stores.of(environment).bind("default", new Earlier(World.open(disk.open())));
        String then;
        try (Environment.Binding here = environment.bind()) {
            then = makeCalls(behind);
        }
        disk.crash(NOTHING_UNSAFE_KEPT);
        return then;
    }

    private static String makeCalls(int behind) {
        Stock stock = new CommandStock("main");
        stock.add("nut", 3);
        stock.take("nut", 1);
        for (int i = 0; i < behind; i++) {
            stock.add("bolt", 1);
        }
        return stock.toString();
    }

    private static long positionIn(Throwable refused) {
        String message = String.valueOf(refused.getMessage());
        return Long.parseLong(message.replaceAll("(?s).*at position (\\d+) of the journal.*", "$1"));
    }

    /** Starts a process in which the replay of {@code take} throws, and returns the failure of its recovery. */
    private Throwable refused() {
        Stock.OUTSIDE.set(() -> true);
        try (World world = new World(disk)) {
            Throwable[] thrown = new Throwable[1];
            assertThatThrownBy(() -> new CommandStock("main"))
                    .isInstanceOf(StateRecoveryException.class)
                    .satisfies(each -> thrown[0] = each);
            assertThat(world.events(RecoveryEvent.GaveUp.class)).isEmpty();
            return thrown[0];
        } finally {
            Stock.OUTSIDE.remove();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 5})
    void returnedCallThatThrowsWhenMadeAgain_refusesEachStartUntilTheCauseIsMended(int behind) {
        String then = afterCalls(behind);
        for (int start = 0; start < 3; start++) {
            assertThat(refused())
                    .hasMessageContaining(
                            "Stock.take(String,long): it throws java.lang.IllegalStateException: the outside is not"
                                    + " there, unlike the original call")
                    .hasMessageContaining("Recover.MANUAL")
                    .hasRootCauseMessage("the outside is not there");
        }
        try (World world = new World(disk)) {
            assertThat(new CommandStock("main")).hasToString(then);
        }
    }

    @Test
    void lastCallOfAnEarlierVersion_needsTheUsersDecision() {
        String then = afterCallsOfTheFirstVersion(0);
        Throwable refused = refused();
        assertThat(refused).hasMessageContaining("Whether the original call did so is not known");
        try (World world = new World(disk)) {
            assertThat(new CommandStock("main")).as("it returned").hasToString(then);
        }
    }

    @Test
    void lastCallOfAnEarlierVersionSkippedByTheUser_isDroppedPermanently() {
        String unused = afterCallsOfTheFirstVersion(0);
        skip(positionIn(refused()));
        try (World world = new World(disk)) {
            assertThat(new CommandStock("main").goods()).hasToString("{nut=7}");
        }
    }

    @Test
    void callOfAnEarlierVersionWithSuccessors_countsAsReturned() {
        String then = afterCallsOfTheFirstVersion(2);
        assertThat(refused()).hasMessageContaining("unlike the original call");
        try (World world = new World(disk)) {
            assertThat(new CommandStock("main")).hasToString(then);
        }
    }

    @Test
    void lastCallOfAnEarlierVersionBeforeACleanShutdown_countsAsReturned() {
        String then = afterCallsOfTheFirstVersion(0);
        try (Store store = World.open(disk.open())) {
            long unused = store.append(
                    RecordType.RUN, to -> to.put((byte) 0).putLong(0).putLong(0), Durability.SYNC);
        }
        assertThat(refused()).hasMessageContaining("unlike the original call");
        try (World world = new World(disk)) {
            assertThat(new CommandStock("main")).hasToString(then);
        }
    }

    /** Starts such a process with a setting that discards the entry at a position, and then adds 4 nuts. */
    private void skip(long position) {
        Stock.OUTSIDE.set(() -> true);
        World world = new World(disk);
        world.environment().configuration().set("reknit.store.default.skipEntries", position + ", 999999");
        Stock stock = new CommandStock("main");
        assertThat(world.events(RecoveryEvent.GaveUp.class))
                .singleElement()
                .satisfies(each -> assertThat(each.position()).isEqualTo(position));
        stock.add("nut", 4);
        world.crash(disk, NOTHING_UNSAFE_KEPT);
        Stock.OUTSIDE.remove();
    }

    @Test
    void callSkippedByTheUser_isDroppedPermanently_andLaterCallsAreRecovered() {
        String unused = afterCalls(2);
        skip(positionIn(refused()));
        try (World world = new World(disk)) {
            assertThat(new CommandStock("main").goods()).isEqualTo(Map.of("nut", 7L, "bolt", 2L));
        }
    }

    /** The store fails while the body runs, so the call cannot be written. */
    @Test
    void callThatCannotBeWritten_isRolledBackAndFailsWithTheReason() {
        World world = new World(disk);
        Stock stock = new CommandStock("main");
        stock.add("nut", 3);
        String then = stock.toString();
        Stock.OUTSIDE.set(() -> {
            Store store = Stores.of(world.environment()).named("default");
            disk.failAt(disk.operations() + 1, Fault.EIO);
            assertThatThrownBy(() -> store.append(200, to -> to.put((byte) 1), Durability.SYNC))
                    .isInstanceOf(StoreFailedException.class);
            return false;
        });
        assertThatThrownBy(() -> stock.take("nut", 1))
                .isInstanceOf(StoreFailedException.class)
                .hasMessageStartingWith("Stock.take(String,long) on stock \"main\" had no effect");
        assertThat(stock).hasToString(then);
        Stock.OUTSIDE.remove();
        world.crash(disk, NOTHING_UNSAFE_KEPT);
        try (World after = new World(disk)) {
            assertThat(new CommandStock("main")).hasToString(then);
        }
    }

    @Test
    void callWithOversizedArguments_isRejectedBeforeItsBody() {
        try (World world = new World(disk)) {
            Stock stock = new CommandStock("main");
            assertThatThrownBy(() -> stock.add("n".repeat(5_000), 1))
                    .isInstanceOf(StateCaptureException.class)
                    .hasMessageContaining("segmentBytes");
            assertThat(stock.goods()).isEmpty();
        }
    }
}
