package dev.reknit.runtime.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.store.DataFile;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.testkit.crash.CrashScenario;
import dev.reknit.testkit.crash.CrashSuite;
import dev.reknit.testkit.crash.Fault;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Crashes backups and restores at each file operation of the repository, which can also fail or fill up. */
@Timeout(value = 30, unit = TimeUnit.MINUTES)
@Tag("integration")
class BackupCrashTest {
    private static final boolean SLOW = Boolean.getBoolean("reknit.slow");
    private static final int VERSIONS = 4;

    /** Small enough that a backup has several packs. */
    private static final int PACK_BYTES = 2_000;

    @TempDir
    static Path above;

    /** The expected contents of each version of the folder. */
    private static final List<Map<String, String>> EXPECTED = new ArrayList<>();

    @BeforeAll
    static void makeVersions() throws IOException {
        for (int i = 0; i < VERSIONS; i++) {
            Path version = above.resolve("v" + i);
            Tree.write(version.resolve("same"), "the same in all");
            Files.write(version.resolve("random"), Tree.random(i, 1_500));
            Files.write(version.resolve("old"), Tree.random(i / 2, 3_000));
            Files.createSymbolicLink(version.resolve("link"), Path.of("" + i));
            EXPECTED.add(Tree.of(version));
        }
    }

    private static BackupRepository open(Folder folder) {
        return new BackupRepository(folder, null, () -> Instant.EPOCH, PACK_BYTES);
    }

    private static Backup backUp(BackupRepository backups, int version) throws IOException {
        BackupOptions options = BackupOptions.DEFAULTS.withName("v" + version);
        return backups.write("data", null, options, (known, writer) -> {
            new FolderBackup(above.resolve("v" + version), any -> false, options, known, writer).run();
            return 0L;
        });
    }

    private static void assertIsWhole(BackupRepository backups, Backup backup) {
        int version = Integer.parseInt(backup.name().substring(1));
        Path target = above.resolve("again");
        backups.restore(backup, "", target, true, progress -> {});
        assertThat(Tree.of(target)).as("backup of version %s", version).isEqualTo(EXPECTED.get(version));
    }

    /** Takes three backups, and deletes the oldest. */
    private static final class Scenario implements CrashScenario {
        private final Map<Long, String> acknowledged = new HashMap<>();

        @Override
        public void work(Folder folder) throws IOException {
            BackupRepository backups = open(folder);
            for (int i = 0; i < VERSIONS - 1; i++) {
                Backup backup = backUp(backups, i);
                acknowledged.put(backup.number(), backup.name());
            }
        }

        @Override
        public void recover(Folder folder) throws IOException {
            BackupRepository backups = open(folder);
            Map<Long, String> found = new HashMap<>();
            for (Backup each : backups.backups()) {
                found.put(each.number(), each.name());
                assertIsWhole(backups, each);
            }
            assertThat(found).containsAllEntriesOf(acknowledged);
            assertIsWhole(backups, backUp(backups, VERSIONS - 1));
        }
    }

    @Test
    void crashAtEachOperationOfABackup_leavesOlderBackupsIntact() {
        CrashSuite suite = CrashSuite.of(Scenario::new);
        CrashSuite.Report report = SLOW
                ? suite.seeds(0, 12).secondCrashes(4).run()
                : suite.operations(6).secondCrashes(100).run();
        assertThat(report.operations()).isGreaterThan(70);
        assertThat(report.crashes()).isGreaterThan(70);
    }

    /** Deletes most backups, so that the remaining chunks move to new packs. */
    private static final class Collecting implements CrashScenario {
        private long acknowledged;

        /** Whether a recovery may have deleted that backup in favour of a later, unacknowledged one. */
        private boolean mayBeReplaced;

        @Override
        public void work(Folder folder) throws IOException {
            BackupRepository backups = open(folder);
            for (int i = 0; i < VERSIONS; i++) {
                BackupOptions options = BackupOptions.DEFAULTS;
                int version = i;
                Backup backup = backups.write("data", null, options, (known, writer) -> {
                    new FolderBackup(above.resolve("v" + version), any -> false, options, known, writer).run();
                    return 0L;
                });
                acknowledged = backup.number();
            }
            backups.keep(Retention.of("1 latest"), "data");
        }

        @Override
        public void recover(Folder folder) {
            BackupRepository backups = open(folder);
            List<Backup> all = backups.backups();
            if (acknowledged > 0) {
                assertThat(all)
                        .extracting(Backup::number)
                        .anyMatch(each -> each == acknowledged || (mayBeReplaced && each > acknowledged));
            }
            for (Backup each : all) {
                backups.restore(each, "", above.resolve("again"), true, progress -> {});
                assertThat(Tree.of(above.resolve("again"))).isEqualTo(EXPECTED.get((int) each.number() - 1));
            }
            mayBeReplaced = true;
            backups.keep(Retention.of("1 latest"), "data");
            assertThat(backups.backups()).hasSizeLessThan(2);
            assertThat(backups.verify()).isEmpty();
        }
    }

    @Test
    void crashAtEachOperationOfRetention_leavesTheOtherBackupsIntact() {
        CrashSuite suite = CrashSuite.of(Collecting::new);
        CrashSuite.Report report = SLOW
                ? suite.seeds(0, 12).secondCrashes(4).run()
                : suite.operations(12).secondCrashes(200).run();
        assertThat(report.crashes()).isGreaterThan(50);
    }

    /** Manually deletes the oldest and the newest of four named backups. */
    private static final class Deleting implements CrashScenario {
        private static final List<Long> DELETED = List.of(1L, 4L);
        private static final List<Long> KEPT = List.of(2L, 3L);

        private final Map<String, byte[]> files;
        private boolean isBegun;
        private boolean isDone;

        Deleting(Map<String, byte[]> files) {
            this.files = files;
        }

        @Override
        public void work(Folder folder) throws IOException {
            for (Map.Entry<String, byte[]> each : files.entrySet()) {
                try (DataFile file = folder.create(each.getKey())) {
                    file.write(0, ByteBuffer.wrap(each.getValue()));
                    file.force();
                }
            }
            folder.sync();
            isBegun = true;
            open(folder).delete(DELETED);
            isDone = true;
        }

        @Override
        public void recover(Folder folder) throws IOException {
            if (!isBegun) {
                return;
            }
            BackupRepository backups = open(folder);
            List<Long> found = backups.backups().stream().map(Backup::number).toList();
            assertThat(found).containsAll(KEPT).noneMatch(each -> isDone && DELETED.contains(each));
            backups.backups().forEach(each -> assertIsWhole(backups, each));
            Deletion again = backups.delete(
                    found.stream().filter(each -> !KEPT.contains(each)).toList());
            assertThat(again.damage()).isEmpty();
            assertThat(ChunkIndex.of(folder, null).all())
                    .as("two files of each, and one of both")
                    .hasSize(5);
            Backup next = backUp(backups, 0);
            assertThat(next.number()).isGreaterThan(VERSIONS);
            assertIsWhole(backups, next);
        }
    }

    @Test
    void crashAtEachOperationOfAManualDeletion_leavesTheOthersIntact_andTheNextFreesTheSpace() throws IOException {
        SimulatedDisk disk = new SimulatedDisk();
        try (BackupRepository backups = open(disk.open())) {
            for (int i = 0; i < VERSIONS; i++) {
                assertIsWhole(backups, backUp(backups, i));
            }
        }
        CrashSuite suite = CrashSuite.of(() -> new Deleting(disk.files()));
        CrashSuite.Report report = SLOW
                ? suite.seeds(0, 12).secondCrashes(4).run()
                : suite.operations(6).secondCrashes(200).run();
        assertThat(report.crashes()).isGreaterThan(50);
    }

    @Test
    void restoreThatFailsAtAnyOperation_isCompletedByTheNext() throws IOException {
        SimulatedDisk disk = new SimulatedDisk();
        BackupRepository writing = open(disk.open());
        Backup backup = backUp(writing, 0);
        writing.close();
        int failures = 0;
        for (int at = 1; ; at++) {
            BackupRepository backups = open(disk.open());
            disk.failAt(at, Fault.EIO);
            Path target = above.resolve("restored" + at);
            try {
                backups.restore(backup, "", target, false, progress -> {});
            } catch (StoreException e) {
                failures++;
                backups.restore(backup, "", target, true, progress -> {});
            }
            assertThat(Tree.of(target)).isEqualTo(EXPECTED.get(0));
            boolean wasStruck = disk.isStruck();
            disk.failAt(0, Fault.EIO);
            backups.close();
            if (!wasStruck) {
                break;
            }
        }
        assertThat(failures).isGreaterThan(10);
    }
}
