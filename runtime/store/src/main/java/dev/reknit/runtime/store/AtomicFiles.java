package dev.reknit.runtime.store;

import java.io.IOException;
import java.nio.ByteBuffer;

/** Replaces the small files that describe a store. */
final class AtomicFiles {
    private AtomicFiles() {}

    /** Replaces a file durably. After a crash, the file has either its old or its new contents. */
    static void replace(Folder folder, String name, byte[] bytes) throws IOException {
        String unfinished = name + ".tmp";
        if (folder.list().contains(unfinished)) {
            folder.delete(unfinished);
        }
        try (DataFile file = folder.create(unfinished)) {
            file.write(0, ByteBuffer.wrap(bytes));
            file.force();
        }
        folder.rename(unfinished, name);
        folder.sync();
    }
}
