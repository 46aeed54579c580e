package dev.reknit.runtime.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** Makes the backups of a test, and sees to it that each is restored and compared with what its folder was. */
final class MadeBackups {
    private final Map<Long, Map<String, String>> trees = new HashMap<>();

    /** Restores it at once, since the test may delete or damage it. */
    Backup backUp(BackupRepository backups, Path folder, BackupOptions options) {
        Map<String, String> tree = Tree.of(folder);
        Backup backup = backups.backUp(folder, options);
        trees.put(backup.number(), tree);
        assertComesBack(backups, backup);
        return backup;
    }

    /** For the end of a test; fails for one that was made in another way. */
    void assertAllComeBack(BackupRepository backups) {
        backups.backups().forEach(each -> assertComesBack(backups, each));
    }

    private void assertComesBack(BackupRepository backups, Backup backup) {
        assertThat(restored(backups, backup)).as("backup %s", backup.number()).isEqualTo(trees.get(backup.number()));
    }

    /** What a backup brings back, as {@link Tree#of} describes it. */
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
