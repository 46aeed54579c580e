package dev.reknit.runtime.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Files in folders that several processes write to without a lock. To be used on an {@link IoThread}.
 *
 * @hidden Internal; not part of the API.
 */
public final class SharedFiles {
    private SharedFiles() {}

    /** Creates a folder for its owner alone, and those above it, so that they are there after a crash. */
    public static void createFolder(Path folder) throws IOException {
        try {
            DiskFolder.create(folder);
        } catch (FileAlreadyExistsException e) {
            if (!Files.isDirectory(Path.of(e.getFile()))) {
                throw new IOException(e.getFile() + " is a file; name a folder", e);
            }
            createFolder(folder); // Another process was quicker with a part of the path.
        }
    }

    /** Creates a file for its owner alone. Its bytes are safe when this returns, its name after {@link #sync}. */
    public static void create(Path file, byte[] bytes) throws IOException {
        try (FileChannel channel =
                DiskFolder.openOwners(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            ByteBuffer rest = ByteBuffer.wrap(bytes);
            while (rest.hasRemaining()) {
                channel.write(rest);
            }
            channel.force(false);
        }
    }

    /** As {@link Folder#sync}. */
    public static void sync(Path folder) throws IOException {
        boolean unused = DiskFolder.sync(folder);
    }

    /** The bytes of a file; null if there is none. */
    public static byte @Nullable [] read(Path file) throws IOException {
        try {
            return Files.readAllBytes(file);
        } catch (NoSuchFileException none) {
            return null;
        }
    }

    /** The names in a folder; none if it is not there. */
    public static List<String> list(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(each -> each.getFileName().toString()).toList();
        } catch (NoSuchFileException none) {
            return List.of();
        }
    }

    /** What went wrong and what can be done about it, as the end of a sentence. */
    public static String explain(Throwable failure) {
        boolean isOurs = failure instanceof StoreException || failure instanceof IllegalArgumentException;
        return isOurs ? String.valueOf(failure.getMessage()).replaceFirst("\\.$", "") : Advice.on(failure);
    }

    /** Which process on which machine this is, in words. */
    public static String thisProcess() {
        return FolderHolder.ofThisProcess(null).process();
    }

    /** Returns the name of this machine. */
    public static String thisHost() {
        return FolderHolder.host();
    }
}
