package dev.reknit.jdbc.shared;

import dev.reknit.jdbc.folder.FileRow;
import dev.reknit.jdbc.folder.JdbcFile;
import dev.reknit.jdbc.folder.Pieces;
import dev.reknit.jdbc.lease.JdbcLeaseStore;
import dev.reknit.jdbc.sql.Durations;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.runtime.lock.LeaseStore;
import dev.reknit.runtime.store.DataFile;
import dev.reknit.runtime.store.IoThread;
import dev.reknit.runtime.store.RemoteFolder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The files of one object of a shared store, in the same rows as those of a {@link JdbcFolder}. One query loads all small
 * files, and all changes up to a sync commit as one transaction. Thread-safe.
 */
public final class ObjectFolder implements RemoteFolder {
    private static final int PREFETCHED_FILE_BYTES = 64 << 10;
    private static final int MAX_BUFFERED_BYTES = 1 << 20;

    private final OwnedObject owned;
    private final Pieces pieces;

    /** Guards all mutable state, also that of the files. */
    private final ReentrantLock lock = new ReentrantLock();

    private final Map<String, BufferedFile> files = new TreeMap<>();
    private List<OwnedObject.Write> buffered = new ArrayList<>();
    private int bufferedBytes;
    private long lastFile;

    ObjectFolder(OwnedObject owned) throws IOException {
        this.owned = owned;
        this.pieces = new Pieces(owned.id());
        if (!owned.isNew()) {
            owned.read((connection, again) -> load(connection));
        }
    }

    private List<BufferedFile> load(Connection connection) throws SQLException {
        files.clear();
        return Sql.list(
                connection,
                "select f.file, f.name, f.size, p.position, p.data from reknit_file f left join reknit_piece p"
                        + " on p.folder = f.folder and p.file = f.file and f.size <= " + PREFETCHED_FILE_BYTES
                        + " where f.folder = ? order by p.number",
                this::load,
                owned.id());
    }

    private BufferedFile load(ResultSet row) throws SQLException {
        BufferedFile file = files.get(row.getString(2));
        if (file == null) {
            file = new BufferedFile(row.getLong(1), row.getString(2), row.getLong(3));
            file.saved = file.row();
            file.prefetched = file.size <= PREFETCHED_FILE_BYTES ? new byte[(int) file.size] : null;
            files.put(file.name, file);
            lastFile = Math.max(lastFile, file.number);
        }
        byte[] data = row.getBytes(5);
        if (data != null && file.prefetched != null) {
            Pieces.lay(data, row.getLong(4), file.prefetched);
        }
        return file;
    }

    void dropPrefetched() {
        lock.lock();
        try {
            files.values().forEach(each -> each.prefetched = null);
        } finally {
            lock.unlock();
        }
    }

    private <T> T locked(IoThread.Task<T> task) throws IOException {
        lock.lock();
        try {
            return task.run();
        } finally {
            lock.unlock();
        }
    }

    private interface Change {
        void run() throws IOException;
    }

    private void change(Change change) throws IOException {
        locked(() -> {
            owned.checkNotFailed();
            change.run();
            return true;
        });
    }

    @Override
    public DataFile create(String name) throws IOException {
        change(() -> {
            if (files.putIfAbsent(name, new BufferedFile(++lastFile, name, 0)) != null) {
                throw new FileAlreadyExistsException(name);
            }
        });
        return open(name);
    }

    @Override
    public DataFile open(String name) throws IOException {
        return locked(() -> existing(name));
    }

    private BufferedFile existing(String name) throws NoSuchFileException {
        BufferedFile file = files.get(name);
        if (file == null) {
            throw new NoSuchFileException(name);
        }
        return file;
    }

    @Override
    public void rename(String from, String to) throws IOException {
        change(() -> {
            BufferedFile file = existing(from);
            files.remove(from);
            if (files.containsKey(to)) {
                delete(to);
            }
            file.name = to;
            files.put(to, file);
        });
    }

    @Override
    public void delete(String name) throws IOException {
        change(() -> {
            long file = existing(name).number;
            files.remove(name);
            buffered.add((connection, folder, number) -> pieces.deleteFile(connection, file));
        });
    }

    @Override
    public List<String> list() throws IOException {
        return locked(() -> new ArrayList<>(files.keySet()));
    }

    @Override
    public void sync() throws IOException {
        change(() -> {
            files.values().forEach(BufferedFile::saveRow);
            List<OwnedObject.Write> writes = buffered;
            buffered = new ArrayList<>();
            bufferedBytes = 0;
            owned.commit(writes);
        });
    }

    @Override
    public @Nullable String outage() {
        return owned.outage();
    }

    @Override
    public void onFailure(Consumer<IOException> listener) {
        owned.onFailure(listener);
    }

    @Override
    public void failOnOutage() {
        owned.failOnOutage();
    }

    @Override
    public LeaseStore openLocks(Map<String, String> settings) {
        Duration length = Durations.lockLease(settings);
        return new JdbcLeaseStore(owned.database().retain(), length);
    }

    @Override
    public void close() throws IOException {
        try {
            if (owned.isWritable()) {
                sync();
            }
        } finally {
            owned.release(list().isEmpty());
        }
    }

    @Override
    public String toString() {
        return owned.toString();
    }

    private final class BufferedFile implements DataFile {
        private final long number;
        private String name;
        private volatile long size;

        /** No piece reaches beyond this position. */
        private long written;

        private @Nullable FileRow saved;
        private byte @Nullable [] prefetched;

        BufferedFile(long number, String name, long size) {
            this.number = number;
            this.name = name;
            this.size = size;
            this.written = size;
        }

        FileRow row() {
            return new FileRow(number, name, size);
        }

        void saveRow() {
            FileRow row = row();
            if (!row.equals(saved)) {
                String sql = saved == null
                        ? "insert into reknit_file (name, size, folder, file) values (?, ?, ?, ?)"
                        : "update reknit_file set name = ?, size = ? where folder = ? and file = ?";
                buffered.add((connection, folder, any) ->
                        Sql.update(connection, sql, row.name(), row.size(), folder, number));
                saved = row;
            }
        }

        private void checkExists() throws NoSuchFileException {
            if (files.get(name) != this) {
                throw new NoSuchFileException(name);
            }
        }

        @Override
        public void write(long position, ByteBuffer data) throws IOException {
            change(() -> {
                checkExists();
                prefetched = null;
                long end = position + data.remaining();
                size = Math.max(size, end);
                if (position >= written && JdbcFile.isZero(data)) {
                    data.position(data.limit());
                }
                for (long at = position; data.hasRemaining(); at = end - data.remaining()) {
                    byte[] piece = new byte[Math.min(Pieces.MOST, data.remaining())];
                    data.get(piece);
                    buffered.add(new OwnedObject.Piece(number, at, ByteBuffer.wrap(piece)));
                    bufferedBytes += piece.length;
                    written = Math.max(written, end);
                    syncIfFull();
                }
            });
        }

        private void syncIfFull() throws IOException {
            try {
                if (bufferedBytes >= MAX_BUFFERED_BYTES) {
                    sync();
                }
            } catch (UnavailableException queued) {
                // The caller's own sync reports it.
            }
        }

        @Override
        public int read(long position, ByteBuffer into) throws IOException {
            return locked(() -> {
                checkExists();
                int length = (int) Math.max(0, Math.min(into.remaining(), size - position));
                if (length > 0 && prefetched != null) {
                    into.put(prefetched, (int) position, length);
                } else if (length > 0) {
                    sync();
                    into.put(owned.<byte[]>read(
                            (connection, again) -> pieces.read(connection, number, position, length)));
                }
                return length;
            });
        }

        /** A temporary file counts only once it is renamed, so it commits together with its new name. */
        @Override
        public void force() throws IOException {
            change(() -> {
                if (!name.endsWith(".tmp")) {
                    sync();
                }
            });
        }

        @Override
        public void truncate(long bytes) throws IOException {
            change(() -> {
                if (bytes < size) {
                    buffered.add((connection, folder, any) -> pieces.cut(connection, number, bytes));
                    size = bytes;
                }
            });
        }

        @Override
        public long size() {
            return size;
        }

        @Override
        public void close() {}
    }
}
