package dev.reknit.runtime.store;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.StoreCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileAlreadyExistsException;
import org.jspecify.annotations.Nullable;

/** Writes, reads and checks the file of one snapshot. */
final class SnapshotFile {
    /** The temporary name of a snapshot until it is durable. */
    static final String TEMPORARY = "snapshot.tmp";

    /** The number of bytes to read for the first record of a snapshot, which is usually enough. */
    private static final int HEAD_BYTES = 4 << 10;

    private SnapshotFile() {}

    /** Writes a snapshot. The file is fsynced before it is renamed, and the folder before this method returns. */
    static Snapshot write(Folder folder, long number, long position, SnapshotForm form, SnapshotWriter writer)
            throws IOException {
        FileHeader header = form.secrets().header(FileHeader.Kind.SNAPSHOT, number, position);
        long bytes = 0; // Stays 0 unless the file is complete and fsynced.
        try (DataFile file = create(folder)) {
            long end = fill(file, header, form, writer);
            file.force();
            bytes = end;
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } finally {
            if (bytes == 0) {
                discard(folder);
            }
        }
        Snapshot snapshot = Snapshot.of(header, bytes);
        folder.rename(TEMPORARY, snapshot.file());
        try {
            folder.sync();
        } catch (IOException unsynced) {
            if (!(unsynced instanceof RemoteFolder.UnavailableException)) {
                withdraw(folder, snapshot);
            }
            throw unsynced;
        }
        return snapshot;
    }

    /**
     * Deletes a snapshot after the fsync of its folder has failed. The caller never learns of the file, so the file
     * would otherwise remain even after its objects are removed.
     */
    private static void withdraw(Folder folder, Snapshot snapshot) {
        try {
            folder.delete(snapshot.file());
            folder.sync();
        } catch (IOException e) {
            Environment.current().publish(StoreCode.SNAPSHOT_CLEANUP_FAILED.at(folder, snapshot.file(), e));
        }
    }

    /** Creates the temporary file, and replaces one that an earlier failure left behind. */
    private static DataFile create(Folder folder) throws IOException {
        try {
            return folder.create(TEMPORARY);
        } catch (FileAlreadyExistsException left) {
            folder.delete(TEMPORARY);
            return folder.create(TEMPORARY);
        }
    }

    /** Deletes the temporary file after a failure, since the disk may be full. */
    private static void discard(Folder folder) {
        try {
            deleteTemporary(folder);
        } catch (IOException e) {
            Environment.current().publish(StoreCode.SNAPSHOT_CLEANUP_FAILED.at(folder, TEMPORARY, e));
        }
    }

    static void deleteTemporary(Folder folder) throws IOException {
        if (folder.list().contains(TEMPORARY)) {
            folder.delete(TEMPORARY);
        }
    }

    private static long fill(DataFile file, FileHeader header, SnapshotForm form, SnapshotWriter writer)
            throws IOException {
        file.write(0, header.bytes());
        try (SnapshotBlocks blocks = new SnapshotBlocks(file, header, form)) {
            writer.writeTo(blocks);
            return blocks.end();
        }
    }

    /** How much of a snapshot is read. */
    enum Extent {
        HEADER,
        FIRST_RECORD,
        ALL
    }

    /**
     * Reads a snapshot from its beginning.
     *
     * @return its description, or the first flaw found; the reader may already have received some records
     */
    static Read read(Folder folder, long number, Extent extent, RecordSelection recordSelection) throws IOException {
        return read(folder, FileHeader.Kind.SNAPSHOT, number, extent, recordSelection);
    }

    /** Reads any file that is written like a snapshot. */
    static Read read(Folder folder, FileHeader.Kind kind, long number, Extent extent, RecordSelection recordSelection)
            throws IOException {
        String name = Segments.name(number, kind.suffix);
        try (DataFile file = folder.open(name)) {
            FileHeader header = FileHeader.read(file, kind, number);
            if (header == null) {
                String flaw = "" + FileHeader.flaw(file, kind, number);
                return new Read(null, Flaw.damaged(name, 0, flaw));
            }
            long size = file.size();
            Flaw flaw = extent == Extent.HEADER ? null : readRecords(file, size, header, extent, recordSelection);
            return new Read(Snapshot.of(header, size), flaw);
        }
    }

    /**
     * Returns the first flaw, or null. A whole snapshot must end with a {@code CLOSED} record, at the end of its file.
     */
    private static @Nullable Flaw readRecords(
            DataFile file, long size, FileHeader header, Extent extent, RecordSelection recordSelection)
            throws IOException {
        Contents contents = new Contents(header, recordSelection.secrets());
        String name = header.file();
        int window = extent == Extent.FIRST_RECORD ? HEAD_BYTES : ReadAheadBuffer.BYTES;
        Frames frames = new Frames(file, size, header.id(), 1, window);
        // A reading that starts at the maximum position wants no records, so they are not decoded.
        boolean wantsRecords = recordSelection.from() < Long.MAX_VALUE;
        for (long offset = frames.nextOffset(); frames.next(); offset = frames.nextOffset()) {
            boolean isEndMarker = frames.type() == Frame.CLOSED;
            try {
                if (wantsRecords && !isEndMarker) {
                    recordSelection.reader().read(frames.nextSequence() - 1, frames.type(), frames.data(contents));
                }
            } catch (Contents.AlteredException e) {
                return Flaw.damaged(name, offset, "" + e.getMessage());
            }
            if (extent == Extent.FIRST_RECORD) {
                return null;
            }
            if (isEndMarker) {
                long end = frames.nextOffset();
                return end == size ? null : Flaw.damaged(name, end, "there is data after its end");
            }
        }
        return Flaw.damaged(name, frames.nextOffset(), "record " + frames.nextSequence() + " is not valid");
    }

    /**
     * The result of reading a snapshot.
     *
     * @param snapshot null if the header is not valid
     * @param flaw null if the snapshot is intact
     */
    record Read(@Nullable Snapshot snapshot, @Nullable Flaw flaw) {}
}
