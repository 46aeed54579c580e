package dev.reknit.runtime.store;

/**
 * The bytes of a log that are not durable yet, for a caller that writes them to a {@link RemoteFolder} in its own
 * transaction. Tails may overlap; the overlapping bytes are identical. If the transaction fails, nothing needs to be
 * done, because the log writes the bytes itself. Thread-safe.
 *
 * @hidden Internal; not part of the API.
 */
public final class LogTail {
    private final StagedRecords staged;
    private final String file;
    private final long offset;
    private final byte[] bytes;
    private final long position;

    LogTail(StagedRecords staged, String file, long offset, byte[] bytes, long position) {
        this.staged = staged;
        this.file = file;
        this.offset = offset;
        this.bytes = bytes;
        this.position = position;
    }

    /** Returns the name of the segment. */
    public String file() {
        return file;
    }

    /** Returns the offset of the bytes in the segment. Everything before it is durable. */
    public long offset() {
        return offset;
    }

    /** Returns the bytes, which the caller must not change. */
    public byte[] bytes() {
        return bytes;
    }

    /** Returns the position of the last record. */
    public long position() {
        return position;
    }

    /**
     * Acknowledges the records as durable.
     *
     * @param ifFirst runs before the acknowledgement, unless another write has already made all the records durable;
     *     must not block
     */
    public void committed(Runnable ifFirst) {
        staged.committed(this, ifFirst);
    }
}
