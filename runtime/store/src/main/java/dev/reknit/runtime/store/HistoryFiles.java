package dev.reknit.runtime.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Maintains the two identical files that hold the {@linkplain StoreLayout#HISTORY history} of a store. */
final class HistoryFiles {
    /** A longer file is damaged. */
    private static final int MAX_BYTES = 1 << 20;

    private HistoryFiles() {}

    /** Rewrites a file that is damaged, missing or outdated, from the first intact one. */
    static void heal(Folder folder) throws IOException {
        List<String> names = folder.list();
        byte[] intact = null;
        for (String each : StoreLayout.HISTORY) {
            intact = intact == null && names.contains(each) ? readIfIntact(folder, each) : intact;
        }
        for (String each : StoreLayout.HISTORY) {
            if (intact != null && !(names.contains(each) && Arrays.equals(intact, readIfIntact(folder, each)))) {
                AtomicFiles.replace(folder, each, intact);
            }
        }
    }

    private static byte @Nullable [] readIfIntact(Folder folder, String name) throws IOException {
        ByteBuffer bytes;
        try (DataFile file = folder.open(name)) {
            bytes = ByteBuffer.allocate((int) Math.min(file.size(), MAX_BYTES));
            file.read(0, bytes);
        }
        try {
            var _ = Checksummed.read(bytes.array(), name);
            return bytes.array();
        } catch (IOException damaged) {
            return null;
        }
    }

    /** Deletes the files. The caller fsyncs the folder. */
    static void delete(Folder folder) throws IOException {
        for (String each : folder.list()) {
            if (StoreLayout.HISTORY.contains(each)) {
                folder.delete(each);
            }
        }
    }
}
