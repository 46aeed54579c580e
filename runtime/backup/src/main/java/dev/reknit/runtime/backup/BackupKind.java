package dev.reknit.runtime.backup;

/** Chooses the files that a backup reads. Every backup contains all files, and each chunk is stored once. */
public enum BackupKind {
    /** All. */
    FULL,

    /** Those that have changed since the last backup, by their size, times and file number; all, if there is none. */
    INCREMENTAL,

    /** Those that have changed since the last full backup. */
    DIFFERENTIAL
}
