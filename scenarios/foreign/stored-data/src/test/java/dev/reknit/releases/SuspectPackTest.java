package dev.reknit.releases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.backup.Backup;
import dev.reknit.runtime.backup.BackupOptions;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.store.DiskFolder;
import dev.reknit.runtime.store.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A backup of this build shares no damaged chunk of a pack that a release has marked as suspect. */
@Tag("integration")
class SuspectPackTest {
    private static final String PACK = "backups/00000000000000000001.pack";
    private static final String MARKER = PACK + ".suspect";

    /** All backups have one time, so that no chunk becomes due for its periodic verification. */
    private static final Instant NOW = Instant.parse("2027-01-01T00:00:00Z");

    @TempDir
    Path folder;

    /** Leaves a backup with a damaged file, and a later one without that file, which has found the damage. */
    static void write(Path folder) throws IOException {
        Path photo = writePhoto(folder);
        backUp(folder);
        byte[] pack = Files.readAllBytes(folder.resolve(PACK));
        pack[pack.length / 2] ^= 1;
        Files.write(folder.resolve(PACK), pack);
        Files.delete(photo);
        backUp(folder);
    }

    @Test
    void repositoryOfThisBuild_getsTheDamagedFileAgain() throws IOException {
        write(folder);
        check();
    }

    /** Shows that only the marker protects the next backup. */
    @Test
    void repositoryWithoutTheMarker_sharesTheDamage() throws IOException {
        write(folder);
        Files.delete(folder.resolve(MARKER));

        assertThatThrownBy(this::backUpAndRestore).isInstanceOf(StoreException.class);
    }

    @ParameterizedTest
    @MethodSource("dev.reknit.releases.Release#withSuspect")
    void repository_getsTheDamagedFileAgain(Release release) throws IOException {
        release.unpack("suspect", folder);
        check();
    }

    private void check() throws IOException {
        assertThat(folder.resolve(MARKER)).isEmptyFile();
        backUpAndRestore();
    }

    private void backUpAndRestore() throws IOException {
        Path photo = writePhoto(folder);
        Backup backup = backUp(folder);
        try (BackupRepository backups = BackupRepository.open(folder.resolve("backups"))) {
            backups.restore(backup, folder.resolve("restored"));
        }
        assertThat(folder.resolve("restored/photo")).hasSameBinaryContentAs(photo);
    }

    /** Writes bytes that cannot be compressed, so that they fill most of the pack. */
    private static Path writePhoto(Path folder) throws IOException {
        byte[] bytes = new byte[4096];
        new Random(1).nextBytes(bytes);
        return Files.write(Files.createDirectories(folder.resolve("files")).resolve("photo"), bytes);
    }

    private static Backup backUp(Path folder) throws IOException {
        try (BackupRepository backups =
                BackupRepository.open(DiskFolder.open(folder.resolve("backups")), null, () -> NOW)) {
            return backups.backUp(folder.resolve("files"), BackupOptions.DEFAULTS.withProblems(problem -> {}));
        }
    }
}
