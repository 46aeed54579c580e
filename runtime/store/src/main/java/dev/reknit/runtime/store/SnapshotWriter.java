package dev.reknit.runtime.store;

/**
 * Writes a whole snapshot.
 *
 * @apiNote SPI, for authors of extensions.
 */
@FunctionalInterface
public interface SnapshotWriter {
    /**
     * Adds the records of the snapshot, on the calling thread. An exception reaches the caller, and no snapshot is
     * created.
     */
    void writeTo(SnapshotOutput output);
}
