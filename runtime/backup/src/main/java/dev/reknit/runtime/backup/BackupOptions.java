package dev.reknit.runtime.backup;

import java.util.List;
import java.util.function.Consumer;

/**
 * How a backup is made.
 *
 * @param name by which it can be restored; empty for none
 * @param excluded what is left out: patterns as of {@link java.nio.file.FileSystem#getPathMatcher}, for a path from the folder or for a name
 * @param progress is told now and then, on the thread that makes the backup
 * @param problems is told of each file that cannot be read, or changes all the time
 */
public record BackupOptions(
        BackupKind kind,
        String name,
        List<String> excluded,
        Consumer<BackupProgress> progress,
        Consumer<String> problems) {
    /** Incremental, without a name, with all files; problems are passed over. */
    public static final BackupOptions DEFAULTS =
            new BackupOptions(BackupKind.INCREMENTAL, "", List.of(), progress -> {}, problem -> {});

    /** The same of another kind. */
    public BackupOptions withKind(BackupKind other) {
        return new BackupOptions(other, name, excluded, progress, problems);
    }

    /** The same with a name. */
    public BackupOptions withName(String other) {
        return new BackupOptions(kind, other, excluded, progress, problems);
    }

    /** The same, of which somebody else is told. */
    public BackupOptions withProgress(Consumer<BackupProgress> other) {
        return new BackupOptions(kind, name, excluded, other, problems);
    }
}
