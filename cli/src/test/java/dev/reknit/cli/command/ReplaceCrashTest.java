package dev.reknit.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.reknit.cli.PackedStore;
import dev.reknit.cli.Shelf;
import dev.reknit.cli.Shops;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.backup.BackupOptions;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.durable.backup.StoreBackups;
import dev.reknit.runtime.durable.backup.StoreRestore;
import dev.reknit.runtime.durable.history.Moment;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreCorruptException;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.store.internal.History;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A restore that needs the journal of the store that it replaces loses none of it in a crash. */
@Tag("integration")
@Timeout(600)
class ReplaceCrashTest {
    private final BackupRepository backups = BackupRepository.open(new SimulatedDisk().open(), null);
    private final Shops shops = new Shops();

    /** The sales at {@code position}, to which the store is restored. */
    private final Map<String, Integer> then = new TreeMap<>();

    private long position;

    @Test
    void crashAtEachOperation_leavesEitherStore_andTheRestoreCanBeRepeated() throws IOException {
        SimulatedDisk original = new SimulatedDisk();
        run(original, () -> {
            Stores stores = Stores.of(Environment.current());
            Store store = stores.named("default");
            stores.keepLog("default", 0);
            shops.sell(1);
            StoreBackups.backUp(backups, store, BackupOptions.DEFAULTS);
            shops.sell(1, 2);
            then.putAll(shops.sales);
            position = store.durable();
            shops.sell(2, 3);
            PackedStore.compact();
        });
        int refused = 0;
        for (int at = 1; ; at++) {
            SimulatedDisk disk = new SimulatedDisk();
            original.files().forEach(disk::put);
            disk.crashAt(at);
            Throwable failure = catchThrowable(() -> restore(disk));
            if (!disk.isStruck()) {
                assertThat(failure).isNull();
                assertThat(sales(disk)).isEqualTo(then);
                assertThat(refused).isPositive();
                return;
            }
            disk.crash(at);
            refused += isRefused(disk) ? 1 : 0;
            restore(disk);
            assertThat(sales(disk)).as("again after operation %d", at).isEqualTo(then);
        }
    }

    /** Checks a copy of the disk, which has a new history exactly if it has the restored data. */
    private boolean isRefused(SimulatedDisk crashed) throws IOException {
        SimulatedDisk disk = new SimulatedDisk();
        crashed.files().forEach(disk::put);
        boolean isRestored;
        try (Folder folder = disk.open()) {
            isRestored = !History.of(folder).equals(History.ORIGINAL);
        }
        try {
            assertThat(sales(disk)).isEqualTo(isRestored ? then : shops.sales);
            return false;
        } catch (StoreCorruptException unfinished) {
            assertThat(unfinished).hasMessageContaining("run it again");
            return true;
        }
    }

    private void restore(SimulatedDisk disk) throws IOException {
        try (Folder folder = disk.open()) {
            new StoreRestore(backups, backups.backups().get(0).source(), null)
                    .replacing(true)
                    .all(new Moment(Instant.MAX, position), folder);
        }
    }

    private static Map<String, Integer> sales(SimulatedDisk disk) {
        Map<String, Integer> found = new TreeMap<>();
        run(disk, () -> found.putAll(PackedStore.load()));
        return found;
    }

    private static void run(SimulatedDisk disk, Runnable application) {
        PackedStore.run(() -> FolderStore.open(disk.open(), Shelf.SETTINGS), application);
    }
}
