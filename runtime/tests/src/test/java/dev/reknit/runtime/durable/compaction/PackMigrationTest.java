package dev.reknit.runtime.durable.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.Tab;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.durable.lifecycle.DurableStore;
import dev.reknit.runtime.durable.registry.Durables;
import dev.reknit.runtime.event.CheckpointEvent;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.Stores;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A store with a checkpoint file for each key, as earlier versions wrote it, moves into a pack. */
class PackMigrationTest {
    /** Outside the slow tier, each seed crashes a different sample of the operations. */
    private static final int STRIDE = Boolean.getBoolean("reknit.slow") ? 1 : 19;

    private static final int FEW = 12;
    private static final int MANY = 1_001;

    @Test
    @Tag("integration")
    void storeWithManyFiles_migratesWhenItIsOpened() {
        SimulatedDisk disk = filePerKey(MANY);
        assertThat(disk.files()).hasSizeGreaterThan(MANY);
        try (World world = new World(disk)) {
            assertThat(Checkpoints.keys(Tab.class)).hasSize(MANY);
        }
        assertThat(disk.files()).hasSizeLessThan(10);
        check(disk, MANY, 0);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5})
    @Tag("integration")
    void crashAtEachOperation_losesNothing(int seed) {
        Map<String, byte[]> before = filePerKey(FEW).files();
        boolean isStruck = true;
        for (int operation = 1 + 2 * seed % STRIDE; isStruck; operation += STRIDE) {
            SimulatedDisk disk = new SimulatedDisk();
            before.forEach(disk::put);
            World world = new World(disk);
            disk.crashAt(disk.operations() + operation);
            try {
                assertThat(Checkpoints.keys(Tab.class)).hasSize(FEW);
                DurableStore store = Durables.of(world.environment()).known(Stores.DEFAULT);
                Checkpoints.join(store.submit(() -> Compactor.of(store).compact(FEW - 1)));
            } catch (StoreException crashed) {
                assertThat(disk.isStruck()).isTrue();
            }
            isStruck = disk.isStruck();
            if (!isStruck) {
                assertThat(disk.files().keySet()).hasSizeLessThan(FEW / 2);
            }
            world.crash(disk, seed);
            world.bury();

            check(disk, FEW, operation);
        }
    }

    private static void check(SimulatedDisk disk, int objects, int operation) {
        try (World world = new World(disk)) {
            for (int i = 0; i < objects; i++) {
                assertThat(Tab.of(i).count())
                        .as("after a crash in operation %d", operation)
                        .isEqualTo(1 + i % 2);
            }
            assertThat(world.events(CheckpointEvent.Damaged.class)).isEmpty();
        }
    }

    /** Returns a store with a checkpoint file for each object. Even keys have the count 1, and odd keys 2. */
    private static SimulatedDisk filePerKey(int objects) {
        SimulatedDisk disk = new SimulatedDisk();
        try (World world = new World(disk)) {
            assertThat(Checkpoints.keys(Tab.class)).isEmpty();
            Compactor.of(Durables.of(world.environment()).known(Stores.DEFAULT)).stopping();
            for (int i = 0; i < objects; i++) {
                Tab tab = new Tab(i);
                tab.add();
                Checkpoints.checkpoint(tab);
                if (i % 2 == 1) {
                    tab.add();
                }
                Checkpoints.release(tab);
            }
        }
        return disk;
    }
}
