package dev.reknit.runtime.durable.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.LentFolder;
import dev.reknit.runtime.durable.Stock;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.durable.history.Moment;
import dev.reknit.runtime.durable.history.Timeline;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.testkit.crash.CrashScenario;
import dev.reknit.testkit.crash.CrashSuite;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Permanent deletion leaves no trace of an object, whatever happens meanwhile, and other objects lose nothing. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class DeletionTest {
    /** The seed of a crash that loses everything that was not fsynced. */
    private static final long NOTHING_UNSAFE_KEPT = 0;

    private static final String KEY = "ann@example.org";
    private static final String ITEM = "a confession";

    private final SimulatedDisk disk = new SimulatedDisk();

    /** Returns the names of the files that contain data of the object. */
    private static List<String> traces(Folder folder) throws IOException {
        List<String> found = new ArrayList<>();
        for (String name : folder.list()) {
            try (var file = folder.open(name)) {
                ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
                int unused = file.read(0, bytes);
                String text = new String(bytes.array(), StandardCharsets.ISO_8859_1);
                if (text.contains(KEY) || text.contains(ITEM)) {
                    found.add(name);
                }
            }
        }
        return found;
    }

    private List<String> traces() {
        List<String> found = new ArrayList<>();
        disk.files().forEach((name, bytes) -> {
            String text = new String(bytes, StandardCharsets.ISO_8859_1);
            if (text.contains(KEY) || text.contains(ITEM)) {
                found.add(name);
            }
        });
        return found;
    }

    private static void use(Stock stock, Stock other, int rounds) {
        for (int i = 0; i < rounds; i++) {
            stock.add(ITEM, 1);
            other.add("nut", 1);
            if (i % 7 == 6) {
                Checkpoints.checkpoint(i % 2 == 0 ? stock : other);
            }
        }
    }

    @Test
    void deletedObject_isInNoFile_andOthersAreUnaffected() {
        World world = new World(disk);
        Stock stock = new Stock(KEY);
        Stock other = new Stock("bob");
        use(stock, other, 60);
        assertThat(traces()).hasSizeGreaterThan(2);
        Checkpoints.delete(Stock.class, KEY);
        assertThat(traces()).isEmpty();
        assertThat(Checkpoints.keys(Stock.class)).containsExactly("bob");
        assertThatThrownBy(() -> stock.add(ITEM, 1)).hasMessageContaining("was deleted; construct another object");
        assertThatThrownBy(() -> stock.count(1)).hasMessageContaining("was deleted; construct another object");
        Stock anew = new Stock(KEY);
        assertThat(anew.total()).isZero();
        anew.add("bolt", 5);
        other.add("nut", 1);
        String then = other.toString();
        world.crash(disk, NOTHING_UNSAFE_KEPT);
        try (World after = new World(disk)) {
            assertThat(new Stock("bob")).hasToString(then);
            assertThat(new Stock(KEY).total()).isEqualTo(5);
        }
    }

    @Test
    void objectsThatAreNotLoaded_canBeDeletedTogether() {
        try (World world = new World(disk)) {
            use(new Stock(KEY), new Stock("bob"), 30);
            use(new Stock("carl"), new Stock("dora"), 30);
        }
        try (World world = new World(disk)) {
            Checkpoints.delete(Stock.class, KEY, "carl", "nobody");
            assertThat(traces()).isEmpty();
            assertThat(Checkpoints.keys(Stock.class)).containsExactly("bob", "dora");
        }
        try (World world = new World(disk)) {
            assertThat(new Stock("bob").total()).isEqualTo(30);
            assertThat(new Stock("dora").total()).isEqualTo(30);
            assertThat(new Stock("carl").total()).isZero();
        }
    }

    @Test
    void unreadableFile_preventsDeletion() {
        try (World world = new World(disk)) {
            use(new Stock(KEY), new Stock("bob"), 10);
            disk.put("00000000000000000009.snapshot.damaged", KEY.getBytes(StandardCharsets.UTF_8));
            assertThatThrownBy(() -> Checkpoints.delete(Stock.class, KEY))
                    .isInstanceOf(StoreException.class)
                    .hasMessageContaining("Nothing was deleted")
                    .hasMessageContaining("00000000000000000009.snapshot.damaged");
        }
        try (World world = new World(disk)) {
            assertThat(new Stock(KEY).total()).isEqualTo(10);
        }
    }

    @Test
    @Tag("integration")
    void interruptedDeletion_isNoPartOfAnEarlierMoment() {
        int completedByOpening = 0;
        for (int operation = 0; ; operation++) {
            SimulatedDisk crashing = new SimulatedDisk();
            Store store = World.open(crashing.open());
            World world = new World(store);
            use(new Stock(KEY), new Stock("bob"), 3);
            Moment before = new Moment(passedMillisecond(), Long.MAX_VALUE);
            long lastCall = store.durable();
            crashing.crashAt(crashing.operations() + operation);
            boolean isInterrupted = catchThrowable(() -> Checkpoints.delete(Stock.class, KEY)) != null;
            world.crash(crashing, NOTHING_UNSAFE_KEPT);
            world.bury();
            if (!isInterrupted) {
                break;
            }
            assertThat(lastPosition(crashing, before)).isEqualTo(lastCall);
            boolean isDeleted;
            try (World reopened = new World(crashing)) {
                isDeleted = !Checkpoints.keys(Stock.class).contains(KEY);
            }
            if (isDeleted) {
                assertThat(lastPosition(crashing, before)).isEqualTo(lastCall);
                completedByOpening++;
            }
        }
        assertThat(completedByOpening).isPositive();
    }

    /** Returns the position up to which a restore to the moment uses the journal. */
    private static long lastPosition(SimulatedDisk disk, Moment moment) {
        try (Store store = World.open(disk.open())) {
            return new Timeline(List.of(store), moment, Set.of(), 0).last();
        }
    }

    /** Returns the current millisecond, once it is over. */
    private static Instant passedMillisecond() {
        long now = System.currentTimeMillis();
        while (System.currentTimeMillis() == now) {
            Thread.onSpinWait();
        }
        return Instant.ofEpochMilli(now);
    }

    /** Deletes one of two objects during the workload. Once the deletion is acknowledged, no file contains its data. */
    static final class Deleting implements CrashScenario {
        /**
         * The acknowledged additions to the object that stays. {@link #bobBegun} includes one that may be unfinished.
         */
        private long bob;

        private long bobBegun;
        private boolean begun;
        private boolean deleted;

        @Override
        public void work(Folder folder) {
            run(folder, () -> {
                Stock stock = new Stock(KEY);
                Stock other = new Stock("bob");
                for (int i = 0; i < 8; i++) {
                    stock.add(ITEM, 1);
                    add(other);
                    if (i == 3) {
                        Checkpoints.checkpoint(stock);
                    }
                    if (i == 5) {
                        Checkpoints.checkpoint(other);
                    }
                }
                begun = true;
                Checkpoints.delete(Stock.class, KEY);
                deleted = true;
                add(other);
            });
            check(folder);
        }

        @Override
        public void recover(Folder folder) {
            run(folder, () -> {
                Stock other = new Stock("bob");
                assertThat(other.total()).isBetween(bob, bobBegun);
                bob = other.total();
                bobBegun = bob;
                if (begun) {
                    long total = new Stock(KEY).total();
                    assertThat(total).isIn(0L, deleted ? 0L : 8L);
                    deleted = total == 0; // Opening the store has completed the deletion.
                    check(folder);
                    Checkpoints.delete(Stock.class, KEY);
                    deleted = true;
                }
                add(other);
            });
            check(folder);
        }

        private void add(Stock other) {
            bobBegun++;
            other.add("nut", 1);
            bob = bobBegun;
        }

        private void check(Folder folder) {
            try {
                assertThat(deleted ? traces(folder) : List.of()).isEmpty();
            } catch (IOException crashed) {
                throw new StoreException("crashed", crashed);
            }
        }

        private static void run(Folder folder, Runnable process) {
            World world = new World(new LentFolder(folder));
            try {
                process.run();
            } catch (StoreException crashed) {
                world.vanish();
                throw crashed;
            }
            world.close();
        }
    }

    @Test
    @Tag("integration")
    void crashAtEachOperation_deletesCompletelyOrNotAtAll() {
        CrashSuite suite = CrashSuite.of(Deleting::new);
        CrashSuite.Report report = Boolean.getBoolean("reknit.slow")
                ? suite.seeds(0, 6).secondCrashes(20).run()
                : suite.seeds(0, 2).operations(17).secondCrashes(500).run();
        assertThat(report.operations()).isGreaterThan(60);
    }
}
