package dev.reknit.runtime.store;

import java.io.IOException;
import java.util.List;

/**
 * The folder of one store: flat, and held exclusively from its opening to its {@linkplain #close() closing}. All file
 * operations of a store use this interface, so that tests can simulate crashes.
 *
 * <p>It gives only the guarantees of POSIX: a file's contents are durable after {@link DataFile#force}, and its name
 * after {@link #sync}. Until then, a crash may lose any part of either, in any order.
 *
 * <p>Safe for use by several threads. An interrupt of the calling thread changes nothing. {@code toString} says where
 * the folder is, for messages.
 *
 * @apiNote SPI, for authors of extensions.
 */
public interface Folder extends AutoCloseable {
    /**
     * Creates an empty file.
     *
     * @param name the file name, without any separator
     * @throws java.nio.file.FileAlreadyExistsException if a file of that name exists; that file is unchanged
     */
    DataFile create(String name) throws IOException;

    /**
     * Opens a file to be read and written.
     *
     * @throws java.nio.file.NoSuchFileException if there is none of that name
     */
    DataFile open(String name) throws IOException;

    /** Renames a file atomically, replacing any file with the new name. */
    void rename(String from, String to) throws IOException;

    /**
     * Deletes a file.
     *
     * @throws java.nio.file.NoSuchFileException if there is none of that name
     */
    void delete(String name) throws IOException;

    /** Returns a new, sorted list of the file names. */
    List<String> list() throws IOException;

    /** Fsyncs the folder, which makes all creations, renames and deletions durable. */
    void sync() throws IOException;

    /** Releases the lock. Does not close open files. */
    @Override
    void close() throws IOException;
}
