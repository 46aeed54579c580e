package dev.reknit.runtime.store;

import dev.reknit.runtime.internal.FileOperations;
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
 * Operations on folders that several processes write to without a lock. Call them on an {@link IoThread}.
 *
 * @hidden Internal; not part of the API.
 */
public final class SharedFiles {
    private SharedFiles() {}

    /** Durably creates a folder and its parents, accessible only to their owner. */
    public static void createFolder(Path folder) throws IOException {
        try {
            DiskFolder.create(folder);
        } catch (FileAlreadyExistsException e) {
            if (!Files.isDirectory(Path.of(e.getFile()))) {
                throw new IOException(e.getFile() + " is a file; name a folder", e);
            }
            createFolder(folder); // Another process has just created a part of the path.
        }
    }

    /**
     * Creates a file that only its owner can access. Its contents are durable on return, and its name after
     * {@link #sync}.
     */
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
        boolean _ = DiskFolder.sync(folder);
    }

    /** Returns the contents of a file, or null if it does not exist. */
    public static byte @Nullable [] read(Path file) throws IOException {
        try {
            return FileOperations.retryWhileInUse(file, () -> Files.readAllBytes(file));
        } catch (NoSuchFileException none) {
            return null;
        }
    }

    /** Returns the names in a folder; empty if the folder does not exist. */
    public static List<String> list(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(each -> each.getFileName().toString()).toList();
        } catch (NoSuchFileException none) {
            return List.of();
        }
    }

    /** Returns a failure and its remedy, without a final full stop. */
    public static String explain(Throwable failure) {
        boolean isOurs = failure instanceof StoreException || failure instanceof IllegalArgumentException;
        return isOurs ? String.valueOf(failure.getMessage()).replaceFirst("\\.$", "") : IoErrorAdvice.on(failure);
    }

    /** Returns a description of this process and its machine. */
    public static String thisProcess() {
        return FolderHolder.ofThisProcess(null).process();
    }

    /** Describes the process that the lock of a store's folder names; empty if there certainly is none. */
    public static String holder(Path folder) {
        FolderHolder holder = FolderHolder.of(folder);
        return holder.hasEnded() ? "" : holder.process();
    }

    /** Returns the id of the {@link #holder}; null unless it is another live process on this machine. */
    public static @Nullable Long holderPid(Path folder) {
        return FolderHolder.of(folder).otherLocalProcess();
    }

    /** Returns the name of this machine. */
    public static String thisHost() {
        return FolderHolder.host();
    }
}
