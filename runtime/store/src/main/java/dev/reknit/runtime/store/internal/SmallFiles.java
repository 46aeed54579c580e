package dev.reknit.runtime.store.internal;

import dev.reknit.runtime.store.DataFile;
import dev.reknit.runtime.store.Folder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import org.jspecify.annotations.Nullable;

/** Files in the folder of a store that are read and replaced as a whole. */
public final class SmallFiles {
    /** The suffix of a file that is being written. */
    public static final String UNFINISHED = ".tmp";

    private SmallFiles() {}

    /** Returns the content of a file, or null if it does not exist. */
    public static byte @Nullable [] read(Folder folder, String name) throws IOException {
        try (DataFile file = folder.open(name)) {
            ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(file.size()));
            file.read(0, bytes);
            return bytes.array();
        } catch (NoSuchFileException none) {
            return null;
        }
    }

    /** Replaces a file atomically. After a crash, the file has either its old or its new contents. */
    public static void replace(Folder folder, String name, byte[] bytes) throws IOException {
        if (folder.list().contains(name + UNFINISHED)) {
            folder.delete(name + UNFINISHED);
        }
        try (DataFile file = folder.create(name + UNFINISHED)) {
            file.write(0, ByteBuffer.wrap(bytes));
            file.force();
        }
        folder.rename(name + UNFINISHED, name);
        folder.sync();
    }
}
