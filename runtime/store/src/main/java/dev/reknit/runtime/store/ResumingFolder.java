package dev.reknit.runtime.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/** The log writer's view of a {@link RemoteFolder}: operations wait out an outage of any length. */
final class ResumingFolder implements Folder {
    private final RemoteFolder folder;
    private final Outages outages;

    ResumingFolder(RemoteFolder folder, Outages outages) {
        this.folder = folder;
        this.outages = outages;
    }

    private <T> T call(IoThread.Task<T> operation) throws IOException {
        return outages.outlast(operation);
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
