package dev.reknit.runtime.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** The log writer's view of a {@link RemoteFolder}: operations wait out an outage of any length. */
final class ResumingFolder implements Folder {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final RemoteFolder folder;

    /** The task to run during an outage. Null while the log opens or closes, when an outage is an error. */
    private volatile @Nullable Runnable whileWaiting;

    ResumingFolder(RemoteFolder folder) {
        this.folder = folder;
    }

    /** Waits out outages from now on, and runs a task repeatedly during each. */
    void startWaiting(Runnable task) {
        whileWaiting = task;
    }

    void stopWaiting() {
        whileWaiting = null;
    }

    private <T> T call(IoThread.Task<T> operation) throws IOException {
        while (true) {
            try {
                return operation.run();
            } catch (RemoteFolder.UnavailableException e) {
                do {
                    Runnable task = whileWaiting;
                    if (task == null) {
                        throw e;
                    }
                    task.run();
                    LockSupport.parkNanos(POLL_NANOS);
                } while (folder.outage() != null);
            }
        }
    }

    private void run(IoThread.Action operation) throws IOException {
        call(() -> {
            operation.run();
            return true;
        });
    }

    @Override
    public DataFile create(String name) throws IOException {
        return new ResumingFile(call(() -> folder.create(name)));
    }

    @Override
    public DataFile open(String name) throws IOException {
        return new ResumingFile(call(() -> folder.open(name)));
    }

    @Override
    public void rename(String from, String to) throws IOException {
        run(() -> folder.rename(from, to));
    }

    @Override
    public void delete(String name) throws IOException {
        run(() -> folder.delete(name));
    }

    @Override
    public List<String> list() throws IOException {
        return call(folder::list);
    }

    @Override
    public void sync() throws IOException {
        run(folder::sync);
    }

    @Override
    public void close() throws IOException {
        folder.close();
    }

    @Override
    public String toString() {
        return folder.toString();
    }

    private final class ResumingFile implements DataFile {
        private final DataFile file;

        ResumingFile(DataFile file) {
            this.file = file;
        }

        @Override
        public void write(long position, ByteBuffer data) throws IOException {
            int start = data.position();
            run(() -> file.write(position, data.position(start)));
        }

        @Override
        public int read(long position, ByteBuffer into) throws IOException {
            return call(() -> file.read(position, into));
        }

        @Override
        public void force() throws IOException {
            run(file::force);
        }

        @Override
        public void truncate(long size) throws IOException {
            run(() -> file.truncate(size));
        }

        @Override
        public long size() throws IOException {
            return file.size();
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
