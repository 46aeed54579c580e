package dev.reknit.runtime.durable.commit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Retry;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.backup.BackupOptions;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.durable.Depot;
import dev.reknit.runtime.durable.Stock;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.durable.backup.StoreBackups;
import dev.reknit.runtime.event.ExtensionEvent;
import dev.reknit.runtime.event.Fields;
import dev.reknit.runtime.event.Severity;
import dev.reknit.runtime.scenario.Garbage;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.Stores;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.io.IOException;
import java.lang.ref.WeakReference;
import org.junit.jupiter.api.Test;

/** Finished work retains neither memory nor threads. */
class LeftBehindTest {
    private record Opened(String topic, Severity severity, String message) implements ExtensionEvent {
        @Override
        public void fields(Fields to) {}
    }

    static final class Door {
        private int knocks;

        @Retry(jitter = 0)
        void open() {
            if (++knocks == 1) {
                throw new IllegalStateException("closed");
            }
        }
    }

    private static WeakReference<Environment> used() {
        try (World world = new World(new SimulatedDisk())) {
            new Door().open();
            world.environment().publish(new Opened("door", Severity.DEBUG, "opened"));
            Stock north = new Stock("north");
            north.add("tea", 2);
            Depot.move(north, new Stock("south"), "tea", 1);
            return new WeakReference<>(world.environment());
        }
    }

    @Test
    void unreferencedEnvironment_isCollected() {
        WeakReference<Environment> environment = used();
        var unused = used(); // The gate of an atomic method caches the last environment that called it.
        Garbage.awaitCollected(environment);
    }

    @Test
    void backups_shareTheirThreads() throws IOException {
        int processors = Runtime.getRuntime().availableProcessors();
        try (World world = new World(new SimulatedDisk());
                BackupRepository backups = BackupRepository.open(new SimulatedDisk().open(), null)) {
            Stock stock = new Stock("north");
            for (int i = 0; i <= 2 * processors; i++) {
                stock.add("tea", 1);
                var backup = StoreBackups.backUp(
                        backups, Stores.of(world.environment()).named(Stores.DEFAULT), BackupOptions.DEFAULTS);
                SimulatedDisk restored = new SimulatedDisk();
                try (Folder folder = restored.open()) {
                    StoreBackups.restore(backups, backup, folder);
                }
                try (World after = new World(restored)) {
                    assertThat(new Stock("north")).hasToString(stock.toString());
                }
            }
        }
        assertThat(Thread.getAllStackTraces().keySet())
                .filteredOn(each -> each.getName().equals("reknit-backup"))
                .hasSizeLessThanOrEqualTo(processors);
    }
}
