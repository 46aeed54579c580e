package dev.reknit.runtime.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.reknit.runtime.store.BackupFile;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.testkit.crash.Fault;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Manual deletion of backups. The first has two files in one pack; the others have only the larger file. */
@Timeout(120)
@Tag("integration")
class BackupDeletionTest {
    private final SimulatedDisk disk = new SimulatedDisk();
    private final Folder folder = disk.open();
    private final BackupRepository backups = new BackupRepository(folder, null, InstantSource.system(), 1 << 20);
    private final MadeBackups made = new MadeBackups();

    @TempDir
    Path above;

    @BeforeEach
    void backUpThreeTimes() throws IOException {
        Files.createDirectory(data());
        Files.write(data().resolve("large"), Tree.random(1, 80_000));
        Files.write(data().resolve("small"), Tree.random(2, 20_000));
        backUp("first");
        Files.delete(data().resolve("small"));
        backUp("nightly");
        backUp("nightly");
    }

    @AfterEach
    void restoreAll() {
        made.assertAllComeBack(backups);
    }

    private Path data() {
        return above.resolve("data");
    }

    private Backup backUp(String name) {
        return made.backUp(backups, data(), BackupOptions.DEFAULTS.withName(name));
    }

    private long bytes() {
        return disk.files().values().stream().mapToLong(each -> each.length).sum();
    }

    /** Flips one bit of a file, so a second call repairs it. */
    private void damage(String file, int at) {
        byte[] bytes = Objects.requireNonNull(disk.files().get(file));
        bytes[at] ^= 1;
        disk.put(file, bytes);
    }

    @Test
    void namedFullBackup_isDeletedWithItsUnsharedChunks() {
        long before = bytes();
        Deletion deletion = backups.delete(List.of(backups.numberOf("first")));
        assertThat(deletion.numbers()).containsExactly(1L);
        assertThat(deletion.freed()).isBetween(20_000L, before - bytes());
        assertThat(backups.backups()).extracting(Backup::number).containsExactly(2L, 3L);
    }

    @Test
    void backupNumbers_areNotReused() {
        backups.delete(List.of(1L, 3L));
        backups.delete(List.of(2L));
        assertThat(disk.files()).containsOnlyKeys("00000000000000000003.backup.deleted");
        assertThat(backUp("").number()).isEqualTo(4);
        assertThat(disk.files().keySet()).noneMatch(each -> each.endsWith(".deleted"));
    }

    @Test
    void missingOrAmbiguousBackup_isRejectedBeforeAnyIsDeleted() {
        assertThatThrownBy(() -> backups.delete(List.of(1L, 9L)))
                .isInstanceOf(StoreException.class)
                .hasMessage(
                        "There is no backup 9 in a simulated disk. To list them, run: reknit backups a simulated disk");
        assertThatThrownBy(() -> backups.numberOf("nightly"))
                .hasMessage("Several backups in a simulated disk are named nightly. Select one by its number: 2 3");
        backUp("");
        for (String each : List.of("", "last", "9".repeat(30))) {
            assertThatThrownBy(() -> backups.numberOf(each)).hasMessageStartingWith("There is no backup " + each);
        }
        assertThat(backups.backups()).hasSize(4);
    }

    @Test
    void damagedBackup_retainsAllChunksUntilItIsDeleted() {
        damage(BackupFile.BACKUP.name(2), 160);
        Deletion first = backups.delete(List.of(1L));
        assertThat(first.freed()).isZero();
        assertThat(first.damage()).singleElement().asString().contains(BackupFile.BACKUP.name(2));
        Deletion second = backups.delete(List.of(backups.numberOf("2")));
        assertThat(second.damage()).isEmpty();
        assertThat(second.freed()).isGreaterThan(20_000);
    }

    @Test
    void packWithANeededDamagedChunk_isRetained() {
        damage(BackupFile.PACK.name(1), 1_000);
        assertThat(backups.delete(List.of(1L)).freed()).isZero();
        damage(BackupFile.PACK.name(1), 1_000);
    }

    @Test
    void deletionOfWholePacks_writesNothing() throws IOException {
        Files.write(data().resolve("more"), Tree.random(3, 50_000));
        backUp("");
        List<Long> packs = BackupFile.PACK.in(folder);
        assertThat(backups.delete(List.of(4L)).freed()).isGreaterThan(50_000);
        assertThat(BackupFile.PACK.in(folder)).containsExactly(packs.get(0));
    }

    @Test
    void backupLeftByAKilledProcess_isMadeDurableBeforeOlderOnesAreDeleted() throws IOException {
        String newest = BackupFile.BACKUP.name(3);
        int ended = 0;
        for (int at = 1; ended == 0; at++) {
            for (int seed = 0; seed < 12; seed++) {
                SimulatedDisk copy = new SimulatedDisk();
                disk.files().forEach((name, bytes) -> copy.put(name.equals(newest) ? "unborn" : name, bytes));
                try (Folder killed = copy.open()) {
                    killed.rename("unborn", newest);
                }
                BackupRepository next = BackupRepository.open(copy.open(), null);
                copy.crashAt(at);
                ended += catchThrowable(() -> next.delete(List.of(1L, 2L))) == null ? 1 : 0;
                copy.crash(seed);
                assertThat(copy.files().keySet())
                        .as("operation %s, seed %s", at, seed)
                        .matches(names -> names.contains(newest) || names.contains(BackupFile.BACKUP.name(2)));
            }
        }
    }

    @Test
    void deletionThatFindsTheDiskFull_isFinishedByTheNext() {
        for (int at = 1; ; at++) {
            SimulatedDisk copy = new SimulatedDisk();
            disk.files().forEach(copy::put);
            try (BackupRepository full = BackupRepository.open(copy.open(), null)) {
                copy.failAt(at, Fault.ENOSPC);
                try {
                    full.delete(List.of(1L));
                } catch (StoreException e) {
                    assertThat(e).hasMessageContaining("Cannot delete");
                }
                if (!copy.isStruck()) {
                    assertThat(at).isGreaterThan(30);
                    copy.failAt(0, Fault.ENOSPC);
                    return;
                }
                full.delete(full.backups().size() == 3 ? List.of(1L) : List.of());
                assertThat(full.backups()).hasSize(2);
                assertThat(copy.files().values().stream()
                                .mapToLong(each -> each.length)
                                .sum())
                        .as("operation %s", at)
                        .isLessThan(90_000);
                made.assertAllComeBack(full);
            }
        }
    }
}
