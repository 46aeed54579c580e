package dev.reknit.runtime.backup;

import java.util.List;
import java.util.function.Consumer;

/**
 * The options of one backup.
 *
 * @param kind which files are read
 * @param name protects the backup from retention; empty for none
 * @param excluded glob patterns, as for {@link java.nio.file.FileSystem#getPathMatcher}, of names or of paths from the
 *     source
 * @param progress is called periodically, on the thread that makes the backup
 * @param problems receives a message for each unreadable or constantly changing file, for damage to a store or to the
 *     repository, and for a sudden loss of data
 */
public record BackupOptions(
        BackupKind kind,
        String name,
        List<String> excluded,
        Consumer<BackupProgress> progress,
        Consumer<String> problems) {
    /** Incremental, without a name, with all files; problems are ignored. */
    public static final BackupOptions DEFAULTS =
            new BackupOptions(BackupKind.INCREMENTAL, "", List.of(), progress -> {}, problem -> {});

    /** Returns a copy with another kind. */
    public BackupOptions withKind(BackupKind other) {
        return new BackupOptions(other, name, excluded, progress, problems);
    }

    /** Returns a copy with a name. */
    public BackupOptions withName(String other) {
        return new BackupOptions(kind, other, excluded, progress, problems);
    }

    /** Returns a copy with another progress listener. */
    public BackupOptions withProgress(Consumer<BackupProgress> other) {
        return new BackupOptions(kind, name, excluded, other, problems);
    }

    /** Returns a copy with another listener for problems. */
    public BackupOptions withProblems(Consumer<String> other) {
        return new BackupOptions(kind, name, excluded, progress, other);
    }
}
