package dev.reknit.jdbc.shared;

import dev.reknit.jdbc.connection.Database;
import dev.reknit.jdbc.folder.FileRow;
import dev.reknit.jdbc.folder.Pieces;
import dev.reknit.jdbc.sql.Updates;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The rows behind an {@link ObjectFolder}: those of an {@link OwnedObject}, or an {@link ObjectImage} of them. */
interface FolderRows {
    /** A change of the rows. */
    @FunctionalInterface
    interface Write {
        /** @param number higher than that of all earlier writes to the folder */
        void addTo(Updates updates, long folder, long number) throws SQLException;

        /** Makes the same change in memory. Returns false if that is not supported. */
        default boolean applyTo(ObjectFiles files, long number) {
            return false;
        }
    }

    record Piece(long file, long position, ByteBuffer data) implements Write {
        @Override
        public void addTo(Updates updates, long folder, long number) throws SQLException {
            new Pieces(folder).insert(updates, file, position, number, data.array());
        }

        @Override
        public boolean applyTo(ObjectFiles files, long number) {
            files.add(file, position, number, data.array());
            return true;
        }
    }

    record SavedFile(FileRow row, boolean isNew) implements Write {
        @Override
        public void addTo(Updates updates, long folder, long number) throws SQLException {
            String sql = isNew
                    ? "insert into reknit_file (name, size, folder, file) values (?, ?, ?, ?)"
                    : "update reknit_file set name = ?, size = ? where folder = ? and file = ?";
            updates.add(sql, row.name(), row.size(), folder, row.number());
        }

        @Override
        public boolean applyTo(ObjectFiles files, long number) {
            files.save(row);
            return true;
        }
    }

    record DeletedFile(long file) implements Write {
        @Override
        public void addTo(Updates updates, long folder, long number) throws SQLException {
            new Pieces(folder).deleteFile(updates, file);
        }

        @Override
        public boolean applyTo(ObjectFiles files, long number) {
            files.delete(file);
            return true;
        }
    }

    /** Reads a part of a file, with all writes that were {@linkplain #submit submitted}. */
    byte[] read(long file, long position, int length) throws IOException;

    /** Accepts writes that have to commit together, after all writes submitted earlier. */
    void submit(List<Write> writes) throws IOException;

    void checkNotFailed() throws IOException;

    boolean isWritable();

    /** Returns why the database is unavailable, or null. */
    @Nullable
    String outage();

    /** As {@link dev.reknit.runtime.store.RemoteFolder#onFailure}. */
    default void onFailure(Consumer<IOException> listener) {}

    /** As {@link dev.reknit.runtime.store.RemoteFolder#failOnOutage}. */
    default void failOnOutage() {}

    /**
     * Called when the folder is closed.
     *
     * @param isEmpty whether the folder has no files, so that none of its rows has to remain
     */
    default void release(boolean isEmpty) throws IOException {}

    Database database();
}
