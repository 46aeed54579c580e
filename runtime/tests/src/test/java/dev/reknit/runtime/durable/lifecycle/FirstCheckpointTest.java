package dev.reknit.runtime.durable.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.LentFolder;
import dev.reknit.runtime.durable.Stock;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.durable.checkpoint.LostCheckpointsTest;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.testkit.crash.CrashScenario;
import dev.reknit.testkit.crash.CrashSuite;
import dev.reknit.testkit.crash.Fault;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** After an unfinished first checkpoint, an object is either new or recovered from the journal. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class FirstCheckpointTest {
    /** The seed of a crash that loses everything that was not fsynced. */
    private static final long NOTHING_UNSAFE_KEPT = 0;

    private final SimulatedDisk disk = new SimulatedDisk();

    /** Objects without journaled calls, each with a checkpoint or two. */
    static final class Counting implements CrashScenario {
        private final Map<String, Long> acknowledged = new HashMap<>();
        private final Map<String, Long> begun = new HashMap<>();
        private final List<World> vanished = new ArrayList<>();

        @Override
        public void work(Folder folder) {
            run(folder, () -> {
                for (String each : new String[] {"a", "b", "c"}) {
                    Stock stock = open(each);
                    count(stock, each);
                    if (!each.equals("b")) {
                        count(stock, each);
                    }
                }
            });
        }

        @Override
        public void recover(Folder folder) {
            run(folder, () -> {
                for (String each : new String[] {"a", "b", "c"}) {
                    count(open(each), each);
                }
            });
            run(folder, () -> {
                Stock unused = open("a");
                unused = open("b");
                unused = open("c");
            });
        }

        private Stock open(String name) {
            Stock stock = new Stock(name);
            assertThat(stock.total()).isBetween(acknowledged.getOrDefault(name, 0L), begun.getOrDefault(name, 0L));
            begun.put(name, stock.total());
            acknowledged.put(name, stock.total());
            return stock;
        }

        private void count(Stock stock, String name) {
            stock.count(1);
            begun.put(name, stock.total());
            Checkpoints.checkpoint(stock);
            acknowledged.put(name, stock.total());
        }

        private void run(Folder folder, Runnable process) {
            // Their folders are closed by now. Without this, the long form keeps more than 10,000 threads.
            vanished.forEach(World::bury);
            vanished.clear();
            World world = new World(new LentFolder(folder));
            try {
                process.run();
            } catch (StoreException crashed) {
                world.vanish();
                vanished.add(world);
                throw crashed;
            }
            world.close();
        }
    }

    @Test
    @Tag("integration")
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void crashAtEachOperation_neverMakesAnObjectUnrecoverable() {
        CrashSuite suite = CrashSuite.of(Counting::new);
        CrashSuite.Report report = Boolean.getBoolean("reknit.slow")
                ? suite.seeds(0, 12).skipRepeatedStates().run()
                : suite.seeds(0, 2).operations(11).secondCrashes(120).run();
        assertThat(report.operations()).isGreaterThan(30);
    }

    /** The disk fills up at each operation of the checkpoint in turn; later calls are still acknowledged. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8})
    void failedFirstCheckpoint_keepsLaterCalls(int operation) {
        World world = new World(disk);
        Stock stock = new Stock("main");
        stock.add("nut", 1);
        disk.failAt(disk.operations() + operation, Fault.ENOSPC);
        boolean failed = false;
        try {
            Checkpoints.checkpoint(stock);
        } catch (StoreException full) {
            failed = true;
        }
        long acknowledged = stock.total();
        try {
            for (int i = 0; i < 5; i++) {
                stock.add("bolt", 1);
                acknowledged = stock.total();
            }
        } catch (StoreException ended) {
            assertThat(failed || operation > 1).isTrue();
        }
        long last = stock.total();
        world.crash(disk, NOTHING_UNSAFE_KEPT);
        try (World after = new World(disk)) {
            assertThat(new Stock("main").total()).isBetween(acknowledged, last);
        }
    }

    @Test
    void objectThatHadACheckpoint_isStillNotMistakenForANewOne() {
        World world = new World(disk);
        Stock stock = new Stock("main");
        stock.count(1);
        Checkpoints.checkpoint(stock);
        world.crash(disk, NOTHING_UNSAFE_KEPT);
        LostCheckpointsTest.Loss.FILE_MISSING.befall(disk, "00000000000000000001.snapshot");
        try (World after = new World(disk)) {
            assertThatThrownBy(() -> new Stock("main")).hasMessageContaining("reknit repair");
        }
    }
}
