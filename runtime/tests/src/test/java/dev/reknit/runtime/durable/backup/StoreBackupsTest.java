package dev.reknit.runtime.durable.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.backup.Backup;
import dev.reknit.runtime.backup.BackupKind;
import dev.reknit.runtime.backup.BackupOptions;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.durable.Backups;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.CommandStock;
import dev.reknit.runtime.durable.Depot;
import dev.reknit.runtime.durable.RestorePoint;
import dev.reknit.runtime.durable.RestorePoints;
import dev.reknit.runtime.durable.Stock;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.durable.history.Moment;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.durable.registry.Durables;
import dev.reknit.runtime.durable.restore.RestorePointsTest;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.event.StoreEvent;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.ReadOnlyFolder;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.StoreVerification;
import dev.reknit.runtime.store.Stores;
import dev.reknit.testkit.VirtualTime;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Backs up stores while they are in use, and restores them to any moment. */
@Timeout(value = 60, unit = TimeUnit.MINUTES)
@Tag("integration")
class StoreBackupsTest {

    private static final Instant LATEST = Instant.MAX;

    private final SimulatedDisk disk = new SimulatedDisk();
    private final BackupRepository backups = BackupRepository.open(new SimulatedDisk().open(), null);

    /** The state of the object at each of these backups. */
    private final Map<Backup, String> expected = new HashMap<>();

    private Function<String, Stock> constructor = Stock::new;

    private Backup backUp(World world, Stock north) {
        Backup backup = StoreBackups.backUp(backups, store(world), BackupOptions.DEFAULTS);
        expected.put(backup, north.toString());
        return backup;
    }

    @AfterEach
    void restoreAll() throws IOException {
        for (Backup each : backups.backups()) {
            assertThat(restored(backups, each)).as("backup %s", each.number()).isEqualTo(expected.get(each));
        }
    }

    private static void schedule(World world, Map<String, String> settings) {
        settings.forEach(
                (word, value) -> world.environment().configuration().set("reknit.store.default.backup." + word, value));
    }

    private static BackupRepository look(Path folder) {
        return BackupRepository.open(new ReadOnlyFolder(folder), null);
    }

    /** Returns the state of the object in each scheduled backup, by backup number, except for the given numbers. */
    private Map<Long, String> restored(Path folder, Set<Long> but) throws IOException {
        Map<Long, String> states = new TreeMap<>();
        try (BackupRepository scheduled = look(folder)) {
            for (Backup each : scheduled.backups()) {
                if (!but.contains(each.number())) {
                    states.put(each.number(), restored(scheduled, each));
                }
            }
        }
        return states;
    }

    private String restored(BackupRepository from, Backup backup) throws IOException {
        SimulatedDisk empty = new SimulatedDisk();
        try (Folder folder = empty.open()) {
            StoreBackups.restore(from, backup, folder);
        }
        return restored(empty);
    }

    private static Store store(World world) {
        return Stores.of(world.environment()).named(Stores.DEFAULT);
    }

    /** Returns the state of an object in a restored store. */
    private String restored(SimulatedDisk from) {
        try (World world = new World(from)) {
            return constructor.apply("north").toString();
        }
    }

    private static SimulatedDisk restore(BackupRepository backups, Backup any, Instant time, long position)
            throws Exception {
        SimulatedDisk empty = new SimulatedDisk();
        try (Folder folder = empty.open()) {
            long last = StoreBackups.restore(backups, any.source(), new Moment(time, position), folder, null);
            assertThat(last).isLessThanOrEqualTo(position);
            assertThat(StoreVerification.of(folder).flaws()).isEmpty();
        }
        return empty;
    }

    @Test
    void storeInUse_isRestoredToEachBackupPositionAndTime() throws Exception {
        List<String> states = new ArrayList<>();
        List<Instant> times = new ArrayList<>();
        List<Long> positions = new ArrayList<>();
        List<Backup> made = new ArrayList<>();
        try (World world = new World(disk)) {
            Stock stock = new Stock("north");
            for (int i = 0; i < 9; i++) {
                stock.add("tea", i + 1);
                states.add(stock.toString());
                positions.add(store(world).durable());
                awaitClock();
                times.add(Instant.now());
                awaitClock();
                if (i % 3 == 1) {
                    made.add(backUp(world, stock));
                }
            }
        }
        assertThat(made)
                .extracting(Backup::kind)
                .containsExactly(BackupKind.FULL, BackupKind.INCREMENTAL, BackupKind.INCREMENTAL);
        for (int i = 0; i < 8; i++) {
            assertThat(restored(restore(backups, made.get(0), LATEST, positions.get(i))))
                    .as("position %s", positions.get(i))
                    .isEqualTo(states.get(i));
            assertThat(restored(restore(backups, made.get(0), times.get(i), Long.MAX_VALUE)))
                    .as("time of call %s", i)
                    .isEqualTo(states.get(i));
        }
        assertThatThrownBy(() -> restore(backups, made.get(0), LATEST, positions.get(8)))
                .isInstanceOf(StoreException.class)
                .hasMessageContaining("Name another time or a backup");
    }

    @Test
    void schedule_backsUpOnTimeAndAtShutdown_andCoversTheWholeLog(@TempDir Path folder) throws Exception {
        NavigableMap<Long, String> states = new TreeMap<>();
        Set<Long> checked = new HashSet<>();
        try (World world = new World(World.open(disk.open()), VirtualTime.manual())) {
            schedule(world, Map.of("to", folder.toString(), "every", "1h", "keep", "3 latest", "onShutdown", "on"));
            VirtualTime time = (VirtualTime) world.environment().clock();
            Stock stock = new Stock("north");
            for (int i = 0; i < 50; i++) {
                stock.add("tea", i + 1);
                states.put(store(world).durable(), stock.toString());
                Checkpoints.checkpoint(stock);
                time.advance(Duration.ofMinutes(10));
                restored(folder, checked).forEach((number, state) -> {
                    assertThat(stock).hasToString(state);
                    checked.add(number);
                });
            }
            assertThat(world.events(StoreEvent.Noticed.class)).isEmpty();
        }
        assertThat(checked).hasSize(9);
        assertThat(restored(folder, checked))
                .isEqualTo(Map.of(10L, states.lastEntry().getValue()));
        try (BackupRepository scheduled = look(folder)) {
            List<Backup> all = scheduled.backups();
            assertThat(all).hasSize(3);
            assertThat(Duration.between(all.get(0).ended(), all.get(1).ended()))
                    .isBetween(Duration.ofMinutes(59), Duration.ofMinutes(61));
            List<Long> since =
                    new ArrayList<>(states.tailMap(all.get(0).position()).keySet());
            assertThat(since).hasSizeGreaterThan(6);
            for (long position : since) {
                assertThat(restored(restore(scheduled, all.get(0), LATEST, position)))
                        .isEqualTo(states.get(position));
            }
        }
    }

    @Test
    void shortRunAfterTheStoreWasLost_keepsTheBackupOfTheLostStore(@TempDir Path folder) throws Exception {
        for (int calls : new int[] {9, 1}) {
            try (World world = new World(World.open(new SimulatedDisk().open()), VirtualTime.manual())) {
                schedule(world, Map.of("to", folder.toString(), "every", "1h", "keep", "1 daily"));
                Stock stock = new Stock("north");
                for (int i = 0; i < calls; i++) {
                    stock.add("tea", 1);
                }
            }
        }
        try (BackupRepository scheduled = look(folder)) {
            assertThat(scheduled.backups()).extracting(Backup::name).containsExactly("former-store", "");
        }
        assertThat(restored(folder, Set.of()).values())
                .satisfiesExactly(
                        former -> assertThat(former).contains("tea=9"),
                        now -> assertThat(now).contains("tea=1"));
    }

    @Test
    void invalidSchedule_isRejectedEachTime() {
        try (World world = new World(disk)) {
            schedule(world, Map.of("to", "backups", "keep", "7 days"));
            for (int i = 0; i < 2; i++) {
                assertThatThrownBy(() -> new Stock("north"))
                        .isInstanceOf(IllegalArgumentException.class)
                        .hasMessageContaining("allowed: rules such as 24 hourly, 7 daily, 12 monthly");
            }
            assertThat(world.events(StoreEvent.Ended.class)).isEmpty();
        }
    }

    /** Waits until the wall clock has advanced, so that calls have distinct times. */
    private static void awaitClock() {
        long begun = System.currentTimeMillis();
        while (System.currentTimeMillis() - begun < 2) {
            Thread.onSpinWait();
        }
    }

    @Test
    void vanishedTarget_isReportedAndCounted_andTheLogIsRetainedForIt(@TempDir Path above) throws Exception {
        Path mount = above.resolve("mount");
        VirtualTime time = VirtualTime.manual();
        try (World world = new World(World.open(disk.open()), time)) {
            schedule(world, Map.of("to", mount.resolve("backups").toString(), "every", "1h"));
            Stock stock = new Stock("north");
            stock.add("tea", 1);
            assertThat(Backups.now().number()).isEqualTo(1);
            assertThat(restored(mount.resolve("backups"), Set.of())).isEqualTo(Map.of(1L, stock.toString()));
            Files.move(mount, above.resolve("away"));
            Files.createFile(mount);
            stock.count(5);
            String good = stock.toString();
            RestorePoint point = RestorePoints.create(stock);
            time.advance(Duration.ofSeconds(10));
            assertThat(world.events(StoreEvent.Noticed.class))
                    .singleElement()
                    .returns(StoreCode.BACKUP_FAILED, StoreEvent::eventCode);
            for (int i = 0; i < 20; i++) {
                stock.add("tea", 1);
                Checkpoints.checkpoint(stock);
            }
            Files.delete(mount);
            Files.move(above.resolve("away"), mount);
            time.advance(Duration.ofMinutes(61));
            assertThat(String.valueOf(BackupExtension.scheduleOf(Objects.requireNonNull(
                                    Durables.of(world.environment()).known("default"))
                            .context())))
                    .contains("failed\"}=1", "written\"}=2", "ft.backup.age{store=\"default\"}=70");
            assertThat(restored(mount.resolve("backups"), Set.of(1L))).isEqualTo(Map.of(2L, stock.toString()));
            for (int i = 0; i < 5; i++) {
                stock.add("tea", 1);
                Checkpoints.checkpoint(stock);
            }
            assertThat(store(world).first()).as("only the backups have it").isGreaterThan(point.position());
            RestorePoints.restore(stock, point);
            assertThat(stock).hasToString(good);
        }
    }

    @Test
    void deletionOfOneObject_keepsTheRestorePointsOfTheOthers() throws Exception {
        Backup first;
        Instant time;
        String then;
        try (World world = new World(disk)) {
            Stores.of(world.environment()).keepLog(Stores.DEFAULT, 0);
            Stock north = new Stock("north");
            Stock south = new Stock("south");
            for (int i = 0; i < 12; i++) {
                north.add("tea", 1);
                south.add("tea", 1);
            }
            first = backUp(world, north);
            Checkpoints.delete(Stock.class, "south");
            north.add("tea", 1);
            then = north.toString();
            time = RestorePointsTest.endOfMillisecond();
            north.add("tea", 1);
            backUp(world, north);
        }
        assertThat(restored(restore(backups, first, time, Long.MAX_VALUE))).isEqualTo(then);
    }

    @Test
    void storeRestoredToABackup_hasTheRestorePointsOfItsSecondHistory() throws Exception {
        Map<Instant, String> states = new HashMap<>();
        for (int run = 0; run < 3; run++) {
            try (World world = new World(disk)) {
                Stores.of(world.environment()).keepLog(Stores.DEFAULT, 0);
                Stock north = new Stock("north");
                north.add("tea", 1);
                states.put(RestorePointsTest.endOfMillisecond(), north.toString());
                north.add("tea", 1);
                backUp(world, north);
            }
            try (Folder folder = disk.open()) {
                Backup first = backups.backups().get(0);
                new StoreRestore(backups, first.source(), null).replacing(true).all(first, folder);
            }
        }
        for (Map.Entry<Instant, String> each : states.entrySet()) {
            assertThat(restored(restore(backups, backups.backups().get(0), each.getKey(), Long.MAX_VALUE)))
                    .isEqualTo(each.getValue());
        }
    }

    @Test
    void checkpointInNoBackup_isReportedOrRejected() throws Exception {
        Backup first;
        long afterCall;
        long afterUnit;
        try (World world = new World(FolderStore.open(
                disk.open(), FolderStoreSettings.DEFAULTS.withLog(World.LOG.withSegmentBytes(64 << 10))))) {
            Stock north = new CommandStock("north");
            north.add("tea", 5);
            Checkpoints.checkpoint(north);
            first = backUp(world, north);
            north.count(1);
            Checkpoints.checkpoint(north);
            north.add("tea", 1);
            afterCall = store(world).durable();
            Depot.move(north, new CommandStock("south"), "tea", 1);
            afterUnit = store(world).durable();
            for (int i = 0; i < 6; i++) {
                north.add("tea", 1);
                Checkpoints.checkpoint(north);
            }
            backUp(world, north);
        }
        constructor = CommandStock::new;
        StoreRestore restore = new StoreRestore(backups, first.source(), null).replacing(true);
        restore.all(new Moment(LATEST, afterCall), new SimulatedDisk().open());
        assertThat(restore.uncertain()).containsExactly(new Identity("stock", "north"));
        Map<String, byte[]> before = disk.files();
        assertThatThrownBy(() -> restore.all(new Moment(LATEST, afterUnit), disk.open()))
                .hasMessageContaining("was written and pruned between two backups");
        assertThat(disk.files()).usingRecursiveComparison().isEqualTo(before);
    }
}
