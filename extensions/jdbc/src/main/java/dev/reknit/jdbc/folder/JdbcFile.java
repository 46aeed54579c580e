package dev.reknit.jdbc.folder;

import dev.reknit.jdbc.sql.Dialect;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.jdbc.sql.Updates;
import dev.reknit.runtime.store.DataFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;

/**
 * A file of a {@link JdbcFolder}. Each write is committed immediately, so that the log of a store needs only one
 * transaction for all waiting calls. Zeros beyond the end of the written data are not stored. The file size is
 * committed when the file is forced.
 */
public final class JdbcFile implements DataFile {
    private final JdbcFolder folder;
    private final long number;

    /** The end position of the written data, not counting zeros; -1 while it is unknown. */
    private long written;

    private long savedSize;
    private volatile long size;
    private volatile boolean deleted;

    JdbcFile(JdbcFolder folder, long number, long size, long written) {
        this.folder = folder;
        this.number = number;
        this.size = size;
        this.savedSize = size;
        this.written = written;
    }

    long number() {
        return number;
    }

    void setDeleted(boolean is) {
        deleted = is;
    }

    @Override
    public synchronized void write(long position, ByteBuffer data) throws IOException {
        checkThere();
        long end = position + data.remaining();
        if (written < 0) {
            written = folder.chain().read((connection, again) -> folder.pieces().end(connection, number));
        }
        if (position >= written && isZero(data)) {
            data.position(data.limit());
        } else {
            for (long at = position; data.hasRemaining(); at = end - data.remaining()) {
                byte[] piece = new byte[Math.min(Pieces.MOST, data.remaining())];
                data.get(piece);
                folder.write(number, at, piece, at >= written);
                written = Math.max(written, at + piece.length);
            }
        }
        size = Math.max(size, end);
    }

    public static boolean isZero(ByteBuffer data) {
        for (int i = data.position(); i < data.limit(); i++) {
            if (data.get(i) != 0) {
                return false;
            }
        }
        return true;
    }

    /**
     * Reads from the file. Fails if the file is deleted concurrently, because its contents would then read as zeros.
     */
    @Override
    public int read(long position, ByteBuffer into) throws IOException {
        int length = (int) Math.max(0, Math.min(into.remaining(), size - position));
        if (length > 0) {
            into.put(folder.chain()
                    .<byte[]>read((connection, again) -> folder.pieces().read(connection, number, position, length)));
        }
        checkThere();
        return length;
    }

    private void checkThere() throws NoSuchFileException {
        if (deleted) {
            throw new NoSuchFileException(folder + ": file " + number);
        }
    }

    @Override
    public synchronized void force() throws IOException {
        if (size != savedSize) {
            long now = size;
            folder.chain()
                    .change(connection -> Sql.update(
                            connection,
                            "update reknit_file set size = ? where folder = ? and file = ?",
                            now,
                            folder.pieces().folder(),
                            number));
            savedSize = now;
        }
        folder.sync();
    }

    @Override
    public synchronized void truncate(long bytes) throws IOException {
        if (bytes < size) {
            folder.chain()
                    .change(connection ->
                            folder.pieces().cut(Updates.on(connection), Dialect.of(connection), number, bytes));
            size = bytes;
            written = Math.min(written, bytes);
        }
    }

    @Override
    public long size() {
        return size;
    }

    /** Does nothing, because a file holds no resources. */
    @Override
    public void close() {}
}
