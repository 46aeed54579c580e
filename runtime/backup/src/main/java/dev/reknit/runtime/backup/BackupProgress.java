package dev.reknit.runtime.backup;

/**
 * How far a backup or a restore has come.
 *
 * @param files that are done
 * @param bytes that are done
 * @param expected how many bytes there will be, as far as that is known; 0 if it is not
 * @param read how many bytes had to be read so far
 */
public record BackupProgress(long files, long bytes, long expected, long read) {
    /** Of work that reads every byte. */
    public BackupProgress(long files, long bytes, long expected) {
        this(files, bytes, expected, bytes);
    }
}
