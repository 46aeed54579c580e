package dev.reknit.runtime.backup;

import dev.reknit.runtime.store.DataFile;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.StoreFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.zip.CRC32C;

/** Backs up a store that may be in use. Its snapshots never change, so those that an earlier backup has are not read; the log is, each time. */
final class StoreBackup {
    private static final int HEADER = 128;

    private final Folder store;
    private final Map<String, Entry> known;
    private final BackupWriter writer;
    private final Map<String, Entry> taken = new HashMap<>();

    StoreBackup(Folder store, KnownFiles known, BackupWriter writer) {
        this.store = store;
        this.known = known.byPath();
        this.writer = writer;
    }

    /** Returns the last position of the log that the backup has. */
    long run() throws IOException {
        long size = StoreFiles.bytes(store);
        writer.expect(() -> size);
        List<Entry> entries = new ArrayList<>();
        long last = 0;
        for (StoreFiles.Part each : StoreFiles.read(store, this::take)) {
            entries.add(Objects.requireNonNull(taken.get(each.name())));
            last = Math.max(last, each.next() - 1);
        }
        entries.sort((one, other) -> Entry.compare(one.path(), other.path()));
        for (Entry each : entries) {
            writer.add(each);
        }
        return last;
    }

    /** The time of its last change says where its last record ends, its number which would be the next. */
    private void take(StoreFiles.Part part, DataFile file) throws IOException {
        boolean isSnapshot = part.next() == 0;
        long number = isSnapshot ? identity(file) : part.next();
        Entry entry = new Entry(
                part.name(),
                Entry.Kind.FILE,
                -1,
                0,
                0,
                part.end(),
                isSnapshot ? 1 : 0,
                number,
                part.bytes(),
                "",
                List.of());
        Entry before = known.get(part.name());
        if (before != null && entry.isAsIn(before)) {
            taken.put(part.name(), before);
            return;
        }
        long[] at = {0};
        ContentWriter.Stored stored = writer.store(
                (into, from, length) -> {
                    int most = (int) Math.min(length, part.end() - at[0]);
                    int read = most == 0 ? 0 : file.read(at[0], ByteBuffer.wrap(into, from, most));
                    at[0] += read;
                    return read == 0 ? -1 : read;
                },
                part.end());
        if (stored.bytes() < part.end()) {
            throw new IOException(part.name() + " became shorter while it was read");
        }
        taken.put(part.name(), entry.with(stored.pieces()));
    }

    /** Its header has a number that was drawn at random, and when it was written. */
    private static long identity(DataFile file) throws IOException {
        ByteBuffer header = ByteBuffer.allocate(HEADER);
        int unused = file.read(0, header);
        CRC32C checksum = new CRC32C();
        checksum.update(header.flip());
        return checksum.getValue();
    }
}
