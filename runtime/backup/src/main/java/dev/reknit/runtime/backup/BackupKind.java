package dev.reknit.runtime.backup;

/** Which files are read for a backup. Whatever the kind, each backup has all files, and each piece is stored once. */
public enum BackupKind {
    /** All. */
    FULL,

    /** Those that have changed since the last backup, by their size, times and file number; all, if there is none. */
    INCREMENTAL,

    /** Those that have changed since the last full backup. */
    DIFFERENTIAL
}
