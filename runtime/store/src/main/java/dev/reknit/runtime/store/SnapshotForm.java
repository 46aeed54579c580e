package dev.reknit.runtime.store;

/**
 * How the records of a snapshot are encoded.
 *
 * @param secrets the encryption keys
 * @param compression whether records are compressed if that makes them smaller
 */
record SnapshotForm(StoreEncryption secrets, boolean compression) {
    /** Neither encrypted nor compressed. */
    static final SnapshotForm PLAIN = new SnapshotForm(StoreEncryption.NONE, false);
}
