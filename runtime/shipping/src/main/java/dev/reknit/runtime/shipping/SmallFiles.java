package dev.reknit.runtime.shipping;

import dev.reknit.runtime.store.DataFile;
import dev.reknit.runtime.store.Folder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import org.jspecify.annotations.Nullable;

/** Files in the folder of a store that are read and replaced as a whole. */
final class SmallFiles {
    static final String UNFINISHED = ".tmp";

    private SmallFiles() {}

    static byte @Nullable [] read(Folder folder, String name) throws IOException {
        try (DataFile file = folder.open(name)) {
            return Extent.read(file, 0, Math.toIntExact(file.size()));
        } catch (NoSuchFileException none) {
            return null;
        }
    }

    /** After a crash the file has the old bytes or the new ones. */
    static void replace(Folder folder, String name, byte[] bytes) throws IOException {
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
