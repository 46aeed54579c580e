package dev.reknit.runtime.store;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * An open file of a {@link Folder}. Safe for use by several threads; an interrupt of the calling thread changes
 * nothing.
 *
 * @apiNote SPI, for authors of extensions.
 */
public interface DataFile extends AutoCloseable {
    /**
     * Writes all remaining bytes of the buffer. The file grows as needed; bytes that were never written read as 0.
     * After an exception, any part of the data may have been written.
     */
    void write(long position, ByteBuffer data) throws IOException;

    /**
     * Reads until the buffer is full or the file ends.
     *
     * @return the number of bytes read, 0 at the end of the file
     */
    int read(long position, ByteBuffer into) throws IOException;

    /**
     * Fsyncs the file. After an exception, the state of all writes since the last success is unknown, and a retry does
     * not help: the operating system may have dropped them and report success (Rebello et al., "Can Applications
     * Recover from fsync Failures?", USENIX ATC 2020).
     */
    void force() throws IOException;

    /**
     * Fsyncs the file. An implementation that has a few microseconds of work left after the fsync itself runs
     * {@code ending} before that work. This method may therefore still fail after {@code ending} has run.
     */
    default void force(Runnable ending) throws IOException {
        force();
    }

    /**
     * Prepares this journal segment to be written and fsynced by the application's threads, which saves a lone caller
     * the hand-off to the writer thread. Only a file whose operations need no other thread gains from that. After an
     * unchecked exception on such a thread, the writer thread writes and fsyncs again.
     *
     * <p>The first call precedes any rename of the open file. Later calls only ask for its result.
     *
     * @return false, as by default, if only the writer thread is to commit
     */
    default boolean prepareDirectCommits() {
        return false;
    }

    /** Truncates the file to {@code size} bytes; a shorter file is unchanged. */
    void truncate(long size) throws IOException;

    long size() throws IOException;

    @Override
    void close() throws IOException;
}
