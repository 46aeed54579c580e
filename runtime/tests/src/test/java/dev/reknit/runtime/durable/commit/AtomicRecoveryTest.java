package dev.reknit.runtime.durable.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Durability;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.Depot;
import dev.reknit.runtime.durable.PassedOn;
import dev.reknit.runtime.durable.Purse;
import dev.reknit.runtime.durable.Stock;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.event.AtomicEvent;
import dev.reknit.runtime.journal.records.RecordType;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.RecordWriter;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Recovery of transactions whose records are only partly written. */
@Timeout(value = 2, unit = TimeUnit.MINUTES)
class AtomicRecoveryTest {
    /** The seed of a crash that loses all data that was not fsynced. */
    private static final long NOTHING_UNSAFE_KEPT = 0;

    private final SimulatedDisk disk = new SimulatedDisk();

    /** Writes all records of the second transaction except its commit decision. */
    private static final class Undecided extends PassedOn {
        private long last;
        private int commits;
        private boolean ended;

        Undecided(Store store) {
            super(store);
        }

        @Override
        public long append(int type, RecordWriter data, Durability durability) {
            if (ended) {
                return last; // No rollback record is written either.
            }
            // Two journaled calls and the first transaction precede it.
            if (type == RecordType.COMMIT && ++commits == 4) {
                store.awaitDurable(last);
                ended = true;
                throw new StoreException("the process ends here", null);
            }
            last = store.append(type, data, durability);
            return last;
        }
    }

    @Test
    void checkpointsOfAUnitThatNothingDecides_countForNothing() {
        Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        Stores.of(environment).bind("default", new Undecided(World.open(disk.open())));
        String oneThen;
        try (Environment.Binding here = environment.bind()) {
            Stock one = new Stock("one");
            Stock other = new Stock("other");
            one.add("gear", 5);
            one.add("nut", 5);
            Depot.move(one, other, "nut", 1);
            oneThen = one.toString();
            assertThatThrownBy(() -> Depot.run(() -> {
                        Depot.move(one, other, "gear", 2);
                        other.add("too long for one record".repeat(1_000), 1);
                    }))
                    .isInstanceOf(StoreException.class)
                    .hasMessageStartingWith("Depot.run(Runnable) had no effect");
            assertThat(one).hasToString(oneThen);
        }
        disk.crash(NOTHING_UNSAFE_KEPT);
        World between = new World(disk);
        Stock one = new Stock("one");
        Stock other = new Stock("other");
        assertThat(one).hasToString(oneThen);
        assertThat(other.goods()).isEqualTo(Map.of("nut", 1L));
        Depot.move(one, other, "nut", 1);
        between.crash(disk, NOTHING_UNSAFE_KEPT);
        try (World after = new World(disk)) {
            assertThat(new Stock("one").goods()).isEqualTo(Map.of("gear", 5L, "nut", 3L));
            assertThat(new Stock("other").goods()).isEqualTo(Map.of("nut", 2L));
        }
    }

    private World open(Folder folder) {
        World world = new World(new SharedFolder(folder, "s"));
        Stores.of(world.environment()).bind("purses", World.open(new SharedFolder(folder, "p")));
        return world;
    }

    /** The deciding store continues alone until its journal is pruned past the decision. */
    @Test
    void storeThatWasNotTold_learnsItHoweverLateItAsks() throws IOException {
        World before = open(disk.open());
        Stock stock = new Stock("main");
        stock.add("nut", 5);
        Purse purse = new Purse("main");
        Depot.run(() -> {
            stock.take("nut", 2);
            purse.add(2);
        });
        before.crash(disk, NOTHING_UNSAFE_KEPT);
        World alone = open(disk.open());
        Stock again = new Stock("main");
        String first = disk.files().keySet().stream()
                .filter(each -> each.startsWith("s") && each.endsWith(".log"))
                .findFirst()
                .orElseThrow();
        for (int i = 0; i < 100; i++) {
            again.hurry("item " + i, 1);
            if (i % 20 == 19) {
                Checkpoints.checkpoint(again);
            }
        }
        assertThat(disk.files()).as("cut off").doesNotContainKey(first);
        alone.crash(disk, NOTHING_UNSAFE_KEPT);
        try (Folder folder = disk.open();
                World last = open(folder)) {
            assertThat(new Purse("main").coins()).isEqualTo(2);
            assertThat(last.events(AtomicEvent.Settled.class))
                    .singleElement()
                    .satisfies(each -> assertThat(each.kept()).isTrue());
        }
    }
}
