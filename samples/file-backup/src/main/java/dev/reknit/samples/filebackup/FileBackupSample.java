package dev.reknit.samples.filebackup;

import dev.reknit.runtime.backup.Backup;
import dev.reknit.runtime.backup.BackupKind;
import dev.reknit.runtime.backup.BackupOptions;
import dev.reknit.runtime.backup.BackupRepository;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * {@code java -jar file-backup.jar [FOLDER]}: makes full, incremental and differential backups of a folder, some while
 * it is changing. Then damages the folder in three ways, restores it to three points in time, and compares each byte
 * with a plain copy made at that time.
 */
public final class FileBackupSample {
    private final Path data;
    private final Path above;
    private final PrintStream out;

    /** Maps each plain copy to the backup made at the same time. */
    private final Map<Path, Backup> moments = new LinkedHashMap<>();

    private FileBackupSample(Path above, PrintStream out) {
        this.above = above;
        this.data = above.resolve("data");
        this.out = out;
    }

    /** Runs the sample. The exit code is 1 if any restored byte differs. */
    public static void main(String[] arguments) throws IOException {
        Path above = arguments.length == 0 ? Files.createTempDirectory("file-backup") : Path.of(arguments[0]);
        System.exit(run(above, System.out) ? 0 : 1);
    }

    /**
     * Runs the backups and restores.
     *
     * @param above an empty folder
     * @return whether every restore was correct
     */
    static boolean run(Path above, PrintStream out) throws IOException {
        FileBackupSample sample = new FileBackupSample(above, out);
        try (BackupRepository backups = BackupRepository.open(above.resolve("backups"))) {
            sample.backUp(backups);
            return sample.restore(backups);
        }
    }

    private void backUp(BackupRepository backups) throws IOException {
        try (ChangingFolder folder = new ChangingFolder(data)) {
            folder.still(() -> keep(backups, BackupKind.FULL));
            tell("while it changes", backups.backUp(data, BackupOptions.DEFAULTS));
            folder.still(() -> keep(backups, BackupKind.INCREMENTAL));
            tell("while it changes", backups.backUp(data, BackupOptions.DEFAULTS.withKind(BackupKind.FULL)));
            folder.still(() -> keep(backups, BackupKind.DIFFERENTIAL));
        }
    }

    private Backup keep(BackupRepository backups, BackupKind kind) throws IOException {
        Path copy = above.resolve("copy-" + moments.size());
        ChangingFolder.copy(data, copy);
        Backup backup = backups.backUp(data, BackupOptions.DEFAULTS.withKind(kind));
        moments.put(copy, backup);
        tell("while it stands still", backup);
        return backup;
    }

    private void tell(String when, Backup backup) {
        out.printf(
                "backup %d, %s, %s: %d files, %d KiB read, %d KiB new%n",
                backup.number(), backup.kind(), when, backup.files(), backup.read() >> 10, backup.stored() >> 10);
    }

    private boolean restore(BackupRepository backups) throws IOException {
        boolean isAll = true;
        // A backup made while the folder was changing has no plain copy to compare with. The restore verifies each
        // chunk by its hash instead.
        for (Backup each : backups.backups()) {
            if (!moments.containsValue(each)) {
                isAll &= backups.restore(each, above.resolve("hot-" + each.number()))
                                .bytes()
                        == each.bytes();
            }
        }
        int way = 0;
        for (Map.Entry<Path, Backup> each : moments.entrySet()) {
            destroy(way++);
            backups.restore(each.getValue(), "", data, true, progress -> {});
            boolean isSame = isSame(each.getKey(), data);
            out.println("restored to backup " + each.getValue().number() + ": "
                    + (isSame ? "each byte is as it was" : "NOT as it was"));
            isAll &= isSame;
        }
        return isAll;
    }

    /** Damages the folder. Way 0 deletes half of the files and adds others, 1 overwrites all, and 2 only adds files. */
    private void destroy(int way) throws IOException {
        List<Path> files = files(data);
        for (int i = 0; i < files.size(); i++) {
            Path file = data.resolve(files.get(i));
            if (way == 0 && i % 2 == 0) {
                Files.delete(file);
            } else if (way == 1) {
                Files.writeString(file, "destroyed");
            } else {
                Files.writeString(file.resolveSibling("new-" + i), "not there before");
            }
        }
    }

    private static boolean isSame(Path one, Path other) throws IOException {
        List<Path> files = files(one);
        if (!files.equals(files(other))) {
            return false;
        }
        for (Path each : files) {
            if (Files.mismatch(one.resolve(each), other.resolve(each)) >= 0) {
                return false;
            }
        }
        return true;
    }

    private static List<Path> files(Path folder) throws IOException {
        try (Stream<Path> all = Files.walk(folder)) {
            return new ArrayList<>(new TreeSet<>(
                    all.filter(Files::isRegularFile).map(folder::relativize).toList()));
        }
    }
}
