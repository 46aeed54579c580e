package dev.reknit.jdbc.shared;

import dev.reknit.jdbc.folder.FileRow;
import dev.reknit.jdbc.folder.JdbcFile;
import dev.reknit.jdbc.folder.Pieces;
import dev.reknit.jdbc.lease.JdbcLeaseStore;
import dev.reknit.jdbc.sql.Dialect;
import dev.reknit.jdbc.sql.Durations;
import dev.reknit.runtime.lock.LeaseStore;
import dev.reknit.runtime.store.DataFile;
import dev.reknit.runtime.store.IoThread;
import dev.reknit.runtime.store.RemoteFolder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The files of one object of a shared store, in the same rows as those of a {@link dev.reknit.jdbc.folder.JdbcFolder}.
 * The files are in memory from the start unless they are large, and all changes up to a sync commit together. Thread-safe.
 */
public final class ObjectFolder implements RemoteFolder {

    private static final int MAX_BUFFERED_BYTES = 1 << 20;

    private final FolderRows rows;

    /** Guards all mutable state, also that of the files. */
    private final ReentrantLock lock = new ReentrantLock();

    private final Map<String, BufferedFile> files = new TreeMap<>();
    private List<FolderRows.Write> buffered = new ArrayList<>();
    private int bufferedBytes;
    private long lastFile;

    ObjectFolder(FolderRows rows, ObjectFiles loaded) {
        this.rows = rows;
        for (FileRow each : loaded.rowsFrom(0)) {
            add(each).prefetched = loaded.hasContents() ? loaded.read(each.number(), 0, (int) each.size()) : null;
        }
    }

    private BufferedFile add(FileRow row) {
        BufferedFile file = new BufferedFile(row.number(), row.name(), row.size());
        file.saved = row;
        files.put(file.name, file);
        lastFile = Math.max(lastFile, file.number);
        return file;
    }

    /** Takes over the files that another process has appended to or created. */
    void continueWith(List<FileRow> changed) {
        lock.lock();
        try {
            for (FileRow each : changed) {
                BufferedFile file = files.get(each.name());
                file = file == null ? add(each) : file;
                file.written = file.size;
                file.prefetched = null;
            }
        } finally {
            lock.unlock();
        }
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
            rows.checkNotFailed();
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
            buffered.add(new FolderRows.DeletedFile(file));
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
            List<FolderRows.Write> writes = buffered;
            buffered = new ArrayList<>();
            bufferedBytes = 0;
            rows.submit(writes);
        });
    }

    @Override
    public @Nullable String outage() {
        return rows.outage();
    }

    @Override
    public void onFailure(Consumer<IOException> listener) {
        rows.onFailure(listener);
    }

    @Override
    public void failOnOutage() {
        rows.failOnOutage();
    }

    @Override
    public LeaseStore openLocks(Map<String, String> settings) {
        Duration length = Durations.lockLease(settings);
        return new JdbcLeaseStore(rows.database().retain(), length);
    }

    @Override
    public void close() throws IOException {
        try {
            if (rows.isWritable()) {
                sync();
            }
        } finally {
            rows.release(list().isEmpty());
        }
    }

    @Override
    public String toString() {
        return rows.toString();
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

        void saveRow() {
            if (saved == null || saved.size() != size || !saved.name().equals(name)) {
                FileRow row = new FileRow(number, name, size);
                buffered.add(new FolderRows.SavedFile(row, saved == null));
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
                long end = position + data.remaining();
                updatePrefetched(position, data);
                size = Math.max(size, end);
                if (position >= written && JdbcFile.isZero(data)) {
                    data.position(data.limit());
                }
                for (long at = position; data.hasRemaining(); at = end - data.remaining()) {
                    byte[] piece = new byte[Math.min(Pieces.MOST, data.remaining())];
                    data.get(piece);
                    buffered.add(new FolderRows.Piece(number, at, ByteBuffer.wrap(piece)));
                    bufferedBytes += piece.length;
                    written = Math.max(written, end);
                    syncIfFull();
                }
            });
        }

        /**
         * Applies a write to the prefetched contents, or drops them if the write goes beyond their end. This is needed
         * because recovery may append to a file that it has not read yet.
         */
        private void updatePrefetched(long position, ByteBuffer data) {
            if (prefetched != null && position + data.remaining() <= prefetched.length) {
                data.duplicate().get(prefetched, (int) position, data.remaining());
            } else {
                prefetched = null;
            }
        }

        private void syncIfFull() throws IOException {
            try {
                if (bufferedBytes >= MAX_BUFFERED_BYTES) {
                    sync();
                }
            } catch (UnavailableException queued) {
                // The caller's own sync reports the failure.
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
                    into.put(rows.read(number, position, length));
                }
                return length;
            });
        }

        /**
         * Syncs the folder, unless this is a temporary file. Such a file matters only once it is renamed, so it commits
         * together with its new name.
         */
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
                    Dialect dialect = rows.database().dialect();
                    buffered.add((updates, folder, _) -> new Pieces(folder).cut(updates, dialect, number, bytes));
                    size = bytes;
                    prefetched = null;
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
