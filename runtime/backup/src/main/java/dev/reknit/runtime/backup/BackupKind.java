package dev.reknit.runtime.backup;

/** Chooses the files that a backup reads. Every backup contains all files, and each chunk is stored once. */
public enum BackupKind {
    /** Reads all files. */
    FULL,

    /** Reads the files whose size, times or inode changed since the last backup, or all if there is no backup. */
    INCREMENTAL,

    /** Reads the files that changed since the last full backup. */
    DIFFERENTIAL
}
