package dev.reknit.runtime.durable.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.reknit.runtime.backup.BackupOptions;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.Depot;
import dev.reknit.runtime.durable.RestorePoints;
import dev.reknit.runtime.durable.Stock;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.durable.backup.StoreBackups;
import dev.reknit.runtime.durable.backup.StoreRestore;
import dev.reknit.runtime.durable.history.Moment;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreCorruptException;
import dev.reknit.runtime.store.Stores;
import dev.reknit.testkit.crash.Fault;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.io.IOException;
import java.lang.ref.Reference;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Crashes or fills the disk at each operation of a restore. The store is then unchanged, fully restored, or rejected
 * until the restore is repeated.
 */
@Timeout(value = 30, unit = TimeUnit.MINUTES)
@Tag("integration")
class RestoreCrashTest {
    private static final int STRIDE = Boolean.getBoolean("reknit.slow") ? 1 : 17;

    private final SimulatedDisk original = new SimulatedDisk();
    private final BackupRepository backups = BackupRepository.open(new SimulatedDisk().open(), null);
    private final StoreRestore restore;
    private final Moment moment;
    /** The state at {@link #moment}, which a restore must produce. {@link #now} is the state before the restore. */
    private final String then;

    private final String now;

    RestoreCrashTest() {
        try (World world = new World(original)) {
            Stores.of(world.environment()).keepLog(Stores.DEFAULT, 0);
            Store store = Stores.of(world.environment()).named(Stores.DEFAULT);
            Stock north = new Stock("north");
            Stock south = new Stock("south");
            north.add("tea", 5);
            south.count(1);
            Checkpoints.checkpointAll();
            north.add("rice", 1);
            moment = new Moment(RestorePointsTest.endOfMillisecond(), Long.MAX_VALUE);
            then = north + ", " + south;
            Depot.move(north, south, "tea", 2);
            Checkpoints.checkpointAll();
            now = north + ", " + south;
            restore = new StoreRestore(
                            backups,
                            StoreBackups.backUp(backups, store, BackupOptions.DEFAULTS)
                                    .source(),
                            null)
                    .replacing(true);
        }
    }

    @AfterEach
    void restoreTheBackupItself() throws IOException {
        SimulatedDisk empty = new SimulatedDisk();
        try (Folder folder = empty.open()) {
            restore.all(backups.backups().get(0), folder);
        }
        assertThat(state(empty)).isEqualTo(now);
    }

    @Test
    void restoreOfTheWholeStore_isAtomicOrResumable() throws IOException {
        assertThat(atEachOperation(folder -> restore.all(moment, folder))).isPositive();
    }

    @Test
    void restoreOfAnObjectWithItsPartner_isAtomicOrResumable() throws IOException {
        assertThat(atEachOperation(folder -> restore.one(each -> "north".equals(each.key()), moment, folder)))
                .isPositive();
    }

    @Test
    void restoreOfALiveObjectWithItsPartner_isAtomicOrResumable() throws IOException {
        assertThat(atEachOperation(folder -> {
                    try (World world = new World(folder)) {
                        Stores.of(world.environment()).keepLog(Stores.DEFAULT, 0);
                        Stock south = new Stock("south");
                        RestorePoints.restore(new Stock("north"), moment.time());
                        Reference.reachabilityFence(south);
                    }
                }))
                .isZero();
    }

    /**
     * Runs a restore on copies of the store, with a fault at one disk operation after another. Returns how often that
     * left a store which was rejected until the restore was repeated.
     */
    private int atEachOperation(Consumer<Folder> work) throws IOException {
        int refused = 0;
        int faults = 0;
        for (int at = 1; ; at += STRIDE) {
            for (boolean isFull : new boolean[] {false, true}) {
                SimulatedDisk disk = new SimulatedDisk();
                original.files().forEach(disk::put);
                Folder folder = disk.open();
                if (isFull) {
                    disk.failAt(at, Fault.ENOSPC);
                } else {
                    disk.crashAt(at);
                }
                Throwable failure = catchThrowable(() -> work.accept(folder));
                if (!disk.isStruck() && !isFull) {
                    assertThat(failure).isNull();
                    assertThat(faults).isPositive();
                    System.out.println(faults + " faults, " + refused + " left a store that is refused");
                    return refused;
                }
                faults++;
                disk.crash(at);
                try {
                    assertThat(state(disk))
                            .as("operation %s", at)
                            .isIn(failure == null ? List.of(then) : List.of(then, now));
                } catch (StoreCorruptException unfinished) {
                    assertThat(failure).isNotNull();
                    assertThat(unfinished).hasMessageContaining("run it again, with --replace");
                    refused++;
                    try (Folder again = disk.open()) {
                        work.accept(again);
                    }
                    assertThat(state(disk)).as("again after operation %s", at).isEqualTo(then);
                }
            }
        }
    }

    private static String state(SimulatedDisk disk) {
        try (World world = new World(disk)) {
            return new Stock("north") + ", " + new Stock("south");
        }
    }
}
