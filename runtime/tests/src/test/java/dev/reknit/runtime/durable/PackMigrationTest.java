package dev.reknit.runtime.durable;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.durable.lifecycle.Durables;
import dev.reknit.runtime.event.CheckpointEvent;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.OneByOne;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.Stores;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A store with a checkpoint file for each key, as earlier versions wrote it, moves into a pack. */
@Timeout(value = 45, unit = TimeUnit.MINUTES)
class PackMigrationTest {
    private static final int OBJECTS = 1_001;
    private static final int STEP = Boolean.getBoolean("reknit.slow") ? 1 : 997;

    @Test
    void crashDuringMigration_losesNothing() {
        Map<String, byte[]> before = filePerKey();
        assertThat(before).hasSizeGreaterThan(OBJECTS);
        boolean isStruck = true;
        for (int operation = 1; isStruck; operation += STEP) {
            SimulatedDisk disk = new SimulatedDisk();
            before.forEach(disk::put);
            World world = open(disk);
            disk.crashAt(disk.operations() + operation);
            try {
                assertThat(Checkpoints.keys(Tab.class)).hasSize(OBJECTS);
                CompactionScenario.compact();
            } catch (StoreException crashed) {
                assertThat(disk.isStruck()).isTrue();
            }
            isStruck = disk.isStruck();
            world.crash(disk, operation);
            world.bury();
            assertThat(disk.files()).hasSizeLessThan(isStruck ? 2 * OBJECTS : 10);
            check(disk, operation);
        }
    }

    private static void check(SimulatedDisk disk, int operation) {
        try (World world = open(disk)) {
            for (int i = 0; i < OBJECTS; i++) {
                assertThat(Tab.of(i).count())
                        .as("after a crash in operation %d", operation)
                        .isEqualTo(1 + i % 2);
            }
            assertThat(world.events(CheckpointEvent.Damaged.class)).isEmpty();
        }
    }

    private static Map<String, byte[]> filePerKey() {
        SimulatedDisk disk = new SimulatedDisk();
        try (World world = open(disk)) {
            assertThat(Checkpoints.keys(Tab.class)).isEmpty();
            Durables.of(world.environment()).known(Stores.DEFAULT).compactor().stop();
            for (int i = 0; i < OBJECTS; i++) {
                Tab tab = new Tab(i);
                tab.add();
                Checkpoints.checkpoint(tab);
                if (i % 2 == 1) {
                    tab.add();
                }
                Checkpoints.release(tab);
            }
        }
        return disk.files();
    }

    private static World open(SimulatedDisk disk) {
        return new World(
                OneByOne.open(disk.open(), FolderStoreSettings.DEFAULTS.withLog(World.LOG.withSegmentBytes(64 << 10))));
    }
}
