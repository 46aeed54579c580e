package dev.reknit.runtime.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.store.DiskFolder;
import dev.reknit.runtime.store.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Backup and restore of application folders. */
@Timeout(300)
@Tag("integration")
class FolderBackupTest {
    private final MadeBackups made = new MadeBackups();

    @TempDir
    Path above;

    private BackupRepository open() {
        return BackupRepository.open(DiskFolder.open(above.resolve("backups")), null);
    }

    private Path data() {
        return above.resolve("data");
    }

    /** Restores the backups that a test has made through {@code made}, and checks their contents. */
    @AfterEach
    void restoreAll() {
        try (BackupRepository backups = open()) {
            made.assertAllComeBack(backups);
        }
    }

    private void fill() throws IOException {
        Tree.write(data().resolve("a/one.txt"), "one");
        Tree.write(data().resolve("a.b"), "beside a folder whose name it begins with");
        Tree.write(data().resolve("empty"), "");
        Files.write(data().resolve("large"), Tree.random(1, 5_000_000));
        Files.createDirectory(data().resolve("nothing"));
        Files.createSymbolicLink(data().resolve("link"), Path.of("a/one.txt"));
        Files.createSymbolicLink(data().resolve("dangling"), Path.of("../nowhere"));
        Files.createLink(data().resolve("a/same"), data().resolve("large"));
        Files.setPosixFilePermissions(data().resolve("a/one.txt"), PosixFilePermissions.fromString("r-x--x---"));
        Files.setPosixFilePermissions(data().resolve("nothing"), PosixFilePermissions.fromString("r-x------"));
        Files.setLastModifiedTime(
                data().resolve("empty"), FileTime.from(Instant.parse("1999-12-31T23:59:59.123456789Z")));
        Files.setLastModifiedTime(data().resolve("a"), FileTime.from(Instant.parse("2001-01-01T00:00:00Z")));
    }

    @Test
    void folder_isRestoredWithLinksPermissionsAndTimes() throws IOException {
        fill();
        try (BackupRepository backups = open()) {
            Backup backup = made.backUp(backups, data(), BackupOptions.DEFAULTS);
            assertThat(backup.kind()).isEqualTo(BackupKind.FULL);
            // The sizes of "large", "a/one.txt" and "a.b". The hard link to "large" does not count again.
            assertThat(backup.bytes()).isEqualTo(5_000_000 + 3 + 41);
        }
    }

    @Test
    void unchangedFiles_areNotRead_andOnlyChangedChunksAreStored() throws IOException {
        fill();
        Tree.awaitClock();
        try (BackupRepository backups = open()) {
            Backup first = made.backUp(backups, data(), BackupOptions.DEFAULTS);
            Backup second = made.backUp(backups, data(), BackupOptions.DEFAULTS);
            assertThat(second.read()).isZero();
            assertThat(second.stored()).isZero();

            byte[] large = Files.readAllBytes(data().resolve("large"));
            Files.write(data().resolve("large"), "put before all else".getBytes());
            Files.write(data().resolve("large"), large, StandardOpenOption.APPEND);
            Backup third = made.backUp(backups, data(), BackupOptions.DEFAULTS);
            assertThat(third.read()).isEqualTo(5_000_019);
            assertThat(third.stored()).isLessThan(first.stored() / 2);
        }
    }

    @Test
    void backupKind_determinesWhichFilesAreRead() throws IOException {
        Tree.write(data().resolve("one"), "1");
        Tree.write(data().resolve("two"), "22");
        Tree.awaitClock();
        try (BackupRepository backups = open()) {
            made.backUp(backups, data(), BackupOptions.DEFAULTS);
            Tree.write(data().resolve("one"), "333");
            Tree.awaitClock();
            assertThat(made.backUp(backups, data(), BackupOptions.DEFAULTS).read())
                    .isEqualTo(3);
            assertThat(made.backUp(backups, data(), BackupOptions.DEFAULTS).read())
                    .isZero();
            assertThat(made.backUp(backups, data(), BackupOptions.DEFAULTS.withKind(BackupKind.DIFFERENTIAL))
                            .read())
                    .isEqualTo(3);
            assertThat(made.backUp(backups, data(), BackupOptions.DEFAULTS.withKind(BackupKind.FULL))
                            .read())
                    .isEqualTo(5);
            assertThat(backups.backups()).extracting(Backup::number).containsExactly(1L, 2L, 3L, 4L, 5L);
        }
    }

    @Test
    void oneFileAndOneFolder_areRestoredByTheirPaths() throws IOException {
        fill();
        try (BackupRepository backups = open()) {
            Backup backup = made.backUp(backups, data(), BackupOptions.DEFAULTS);
            backups.restore(backup, "a/one.txt", above.resolve("x/one-again.txt"), false, progress -> {});
            assertThat(above.resolve("x/one-again.txt")).hasContent("one");
            backups.restore(backup, "nothing", above.resolve("y"), false, progress -> {});
            assertThat(above.resolve("y")).isEmptyDirectory();
            assertThatThrownBy(() -> backups.restore(backup, "b", above.resolve("z"), false, progress -> {}))
                    .isInstanceOf(StoreException.class)
                    .hasMessageContaining("there is no b in it");
        }
    }

    @Test
    void nonEmptyTarget_isReplacedOnlyOnRequest() throws IOException {
        fill();
        Map<String, String> before = Tree.of(data());
        try (BackupRepository backups = open()) {
            Backup backup = made.backUp(backups, data(), BackupOptions.DEFAULTS);
            Files.delete(data().resolve("a/one.txt"));
            Files.delete(data().resolve("link"));
            Tree.write(data().resolve("link/in/the/way"), "x");
            Tree.write(data().resolve("new"), "x");
            Files.write(data().resolve("large"), new byte[] {1}, StandardOpenOption.WRITE);
            Map<String, String> destroyed = Tree.of(data());
            assertThatThrownBy(() -> backups.restore(backup, "", data(), false, progress -> {}))
                    .hasMessageContaining("the destination exists");
            assertThat(Tree.of(data())).isEqualTo(destroyed);
            backups.restore(backup, "", data(), true, progress -> {});
            assertThat(Tree.of(data())).isEqualTo(before);
        }
    }

    @Test
    void randomChanges_areRestoredAsOfEachBackup() throws IOException {
        Random random = new Random(24);
        Files.createDirectory(data());
        try (BackupRepository backups = BackupRepository.open(DiskFolder.open(above.resolve("history")), null)) {
            List<Map<String, String>> expected = new ArrayList<>();
            for (int i = 0; i < 30; i++) {
                change(random);
                expected.add(Tree.of(data()));
                backups.backUp(data(), BackupOptions.DEFAULTS.withKind(BackupKind.values()[random.nextInt(3)]));
            }
            List<Backup> all = backups.backups();
            for (int i = 0; i < 30; i++) {
                backups.restore(all.get(i), "", above.resolve("again"), true, progress -> {});
                assertThat(Tree.of(above.resolve("again"))).as("backup %s", i).isEqualTo(expected.get(i));
            }
        }
    }

    private void change(Random random) throws IOException {
        for (int i = 0; i < 5; i++) {
            Path file = data().resolve("" + (char) ('a' + random.nextInt(3))).resolve("" + random.nextInt(6));
            switch (random.nextInt(5)) {
                case 0 -> Files.deleteIfExists(file);
                case 1 -> {
                    if (!Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
                        Files.createDirectories(file.getParent());
                        Files.createSymbolicLink(file, Path.of("" + random.nextInt(9)));
                    }
                }
                default -> {
                    if (!Files.isSymbolicLink(file)) {
                        Files.createDirectories(file.getParent());
                        Files.write(file, Tree.random(random.nextInt(4), random.nextInt(200_000)));
                    }
                }
            }
        }
    }

    @Test
    void nestedRepositoryAndExcludedFiles_areSkipped() throws IOException {
        Tree.write(above.resolve("kept"), "x");
        Tree.write(above.resolve("sub/cache.tmp"), "x");
        try (BackupRepository backups = BackupRepository.open(DiskFolder.open(above.resolve("within")), null)) {
            BackupOptions options = new BackupOptions(
                    BackupKind.FULL,
                    "",
                    List.of("*.tmp"),
                    progress -> {},
                    problem -> assertThat(problem).isEmpty());
            Backup backup = backups.backUp(above, options);
            backups.restore(backup, "", above.resolve("again"), false, progress -> {});
        }
        try (Stream<Path> all = Files.walk(above.resolve("again"))) {
            assertThat(all.map(each -> above.resolve("again").relativize(each).toString()))
                    .containsExactlyInAnyOrder("", "kept", "sub");
        }
    }

    @Test
    void interruptedBackup_resumes() throws IOException {
        for (int i = 0; i < 10; i++) {
            Files.createDirectories(data());
            Files.write(data().resolve("" + i), Tree.random(i, 1_000_000));
        }
        Tree.awaitClock();
        Path folder = above.resolve("backups");
        try (BackupRepository backups =
                new BackupRepository(DiskFolder.open(folder), null, InstantSource.system(), 1_000_000)) {
            BackupOptions options = new BackupOptions(
                    BackupKind.INCREMENTAL,
                    "",
                    List.of(),
                    progress -> {
                        if (progress.bytes() >= 9_000_000) {
                            throw new IllegalStateException("interrupted");
                        }
                    },
                    problem -> {});
            assertThatThrownBy(() -> backups.backUp(data(), options)).hasMessage("interrupted");
        }
        try (BackupRepository backups = open()) {
            assertThat(backups.backups()).isEmpty();
            Backup backup = made.backUp(backups, data(), BackupOptions.DEFAULTS);
            assertThat(backup.number()).isEqualTo(1);
            assertThat(backup.read()).isLessThan(8_000_000);
            assertThat(backup.stored()).isLessThan(4_000_000);
            assertThat(backups.backups()).containsExactly(backup);
        }
    }

    @Test
    void damagedPack_isReported_andRepairedByTheNextFullBackup() throws IOException {
        Files.createDirectories(data());
        Files.write(data().resolve("file"), Tree.random(1, 100_000));
        Path pack = above.resolve("backups/00000000000000000001.pack");
        try (BackupRepository backups = open()) {
            made.backUp(backups, data(), BackupOptions.DEFAULTS);
            assertThat(backups.verify()).isEmpty();
            byte[] bytes = Files.readAllBytes(pack);
            bytes[50_000] ^= 1;
            Files.write(pack, bytes);
            assertThat(backups.verify())
                    .anySatisfy(
                            each -> assertThat(each).contains("backup 1 of ").contains("lacks part of file"));
            made.backUp(backups, data(), BackupOptions.DEFAULTS.withKind(BackupKind.FULL));
            assertThat(backups.verify()).isEmpty();
        }
    }
}
