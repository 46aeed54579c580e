package dev.reknit.runtime.store;

import dev.reknit.runtime.internal.Locations;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;

/**
 * A read-only view of a folder on a disk. It takes no lock, so another process may have the folder open. A missing
 * folder appears empty. Thread-safe.
 *
 * @hidden Internal; not part of the API.
 */
public final class ReadOnlyFolder extends ReadFolder {
    private final Path path;

    /** Creates a view of a folder. */
    public ReadOnlyFolder(Path path) {
        this.path = Locations.path(path).toAbsolutePath().normalize();
    }

    @Override
    public List<String> list() throws IOException {
        return IoThread.call(() -> {
            if (!Files.exists(path)) {
                return List.of();
            }
            try (Stream<Path> files = Files.list(path)) {
                return files.filter(each -> !Files.isDirectory(each))
                        .map(each -> each.getFileName().toString())
                        .filter(each -> !each.equals(FolderLock.NAME))
                        .sorted()
                        .toList();
            }
        });
    }

    @Override
    public DataFile open(String name) throws IOException {
        FileChannel channel = IoThread.call(() -> FileChannel.open(path.resolve(name), StandardOpenOption.READ));
        return new ReadOnlyFile(new DiskFile(channel, null, name));
    }

    @Override
    public void close() {}

    @Override
    public String toString() {
        return path.toString();
    }

    private static final class ReadOnlyFile extends ReadFile {
        private final DataFile file;

        ReadOnlyFile(DataFile file) {
            this.file = file;
        }

        @Override
        public int read(long position, ByteBuffer into) throws IOException {
            return file.read(position, into);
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
