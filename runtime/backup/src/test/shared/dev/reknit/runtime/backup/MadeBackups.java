package dev.reknit.runtime.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** Takes the backups of a test, and ensures that each is restored and compared with its source. */
final class MadeBackups {
    private final Map<Long, Map<String, String>> trees = new HashMap<>();

    /** Restores the backup immediately, because the test may delete or damage it. */
    Backup backUp(BackupRepository backups, Path folder, BackupOptions options) {
        Map<String, String> tree = Tree.of(folder);
        Backup backup = backups.backUp(folder, options);
        trees.put(backup.number(), tree);
        assertComesBack(backups, backup);
        return backup;
    }

    /** Call at the end of a test; fails if a backup was taken in another way. */
    void assertAllComeBack(BackupRepository backups) {
        backups.backups().forEach(each -> assertComesBack(backups, each));
    }

    private void assertComesBack(BackupRepository backups, Backup backup) {
        assertThat(restored(backups, backup)).as("backup %s", backup.number()).isEqualTo(trees.get(backup.number()));
    }

    /** Returns the restored contents of a backup, as {@link Tree#of} describes them. */
    static Map<String, String> restored(BackupRepository backups, Backup backup) {
        try {
            Path scratch = Files.createTempDirectory("restored");
            try {
                backups.restore(backup, "", scratch.resolve("all"), false, progress -> {});
                return Tree.of(scratch.resolve("all"));
            } finally {
                FolderRestore.delete(scratch, any -> false);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
