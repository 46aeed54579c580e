package dev.reknit.runtime.backup;

/**
 * The progress of a backup, restore or verification.
 *
 * @param files the number of finished files
 * @param bytes the finished bytes
 * @param expected the estimated total of bytes; 0 if unknown
 * @param read the bytes read so far, including those read back for verification
 */
public record BackupProgress(long files, long bytes, long expected, long read) {
    /** Describes work that reads every byte. */
    public BackupProgress(long files, long bytes, long expected) {
        this(files, bytes, expected, bytes);
    }
}
