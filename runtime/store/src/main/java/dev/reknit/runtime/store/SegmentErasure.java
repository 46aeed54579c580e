package dev.reknit.runtime.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites one segment without some of its records. The copy is written under a temporary name and renamed once it is
 * durable, so a crash leaves either version. An erased record is replaced by a clean-shutdown marker, which keeps its
 * number and has no data. All other records are copied unchanged, so their statements about which earlier records were
 * durable still hold.
 *
 * <p>The segment is read twice: a dry run finds out whether any record changes, and only then is the copy written.
 */
final class SegmentErasure {
    /** The temporary name of the new segment. */
    static final String TEMPORARY = "segment.tmp";

    private static final int CHUNK = 1 << 20;

    private final Folder folder;
    private final FileHeader header;
    private final long following;
    private final StoreEncryption secrets;
    private final RecordEraser eraser;
    private final CRC32C scratch = new CRC32C();

    /** The bytes of the new segment that have yet to be written, at the offset {@link #written}. */
    private ByteBuffer out = ByteBuffer.allocate(0);

    private long written;

    private SegmentErasure(
            Folder folder, FileHeader header, long following, StoreEncryption secrets, RecordEraser eraser) {
        this.folder = folder;
        this.header = header;
        this.following = following;
        this.secrets = secrets;
        this.eraser = eraser;
    }

    /**
     * Erases records of a segment that is no longer written.
     *
     * @param first the number of its first record
     * @param following the number of the first record of the next segment
     * @param readers the access to the open log, whose offsets change; null if the log is closed
     */
    static void erase(
            Folder folder,
            long first,
            long following,
            StoreEncryption secrets,
            RecordEraser eraser,
            @Nullable FolderAccess readers)
            throws IOException {
        String name = Segments.name(first);
        SegmentErasure erasure;
        try (DataFile file = folder.open(name)) {
            FileHeader header = FileHeader.read(file, FileHeader.Kind.SEGMENT, first);
            if (header == null) {
                String flaw = "" + FileHeader.flaw(file, FileHeader.Kind.SEGMENT, first);
                throw new StoreCorruptException(folder.toString(), Flaw.damaged(name, 0, flaw));
            }
            erasure = new SegmentErasure(folder, header, following, secrets, eraser);
            if (!erasure.applyEraser(file, /* to= */ null)) {
                return;
            }
        }
        erasure.replace(readers);
    }

    static void deleteTemporary(Folder folder) throws IOException {
        if (folder.list().contains(TEMPORARY)) {
            folder.delete(TEMPORARY);
        }
    }

    private void replace(@Nullable FolderAccess readers) throws IOException {
        deleteTemporary(folder);
        out = ByteBuffer.allocate((int) Math.min(CHUNK, header.extent()));
        // Both files are closed before the rename, because Windows cannot replace an open file.
        try (DataFile file = folder.open(header.file());
                DataFile copy = folder.create(TEMPORARY)) {
            copy.write(0, header.bytes());
            written = FileHeader.BYTES;
            boolean _ = applyEraser(file, copy);
            flush(copy);
            Segments.zero(copy, written, header.extent());
            copy.force();
        }
        if (readers == null) {
            folder.rename(TEMPORARY, header.file());
        } else {
            readers.replaceSegment(header.number(), () -> folder.rename(TEMPORARY, header.file()));
        }
        folder.sync();
    }

    /**
     * Applies the eraser to each record.
     *
     * @param to receives the remaining records; null for a dry run
     * @return whether any record is erased or replaced
     */
    private boolean applyEraser(DataFile file, @Nullable DataFile to) throws IOException {
        Frames frames = new Frames(file, header.extent(), header.id(), header.number());
        Contents contents = new Contents(header, secrets);
        boolean isChanged = false;
        while (frames.nextSequence() < following) {
            long offset = frames.nextOffset();
            if (!frames.next()) {
                throw new StoreCorruptException(
                        folder.toString(), Flaw.damaged(header.file(), offset, "a record is not valid"));
            }
            ByteBuffer remains = frames.type() == Frame.CLOSED ? null : remains(frames, contents, offset);
            isChanged |= remains != null;
            if (to != null) {
                write(frames, remains, to);
            }
        }
        return isChanged;
    }

    /** Returns the record's new data: null if it is unchanged, and empty if it is erased. */
    private @Nullable ByteBuffer remains(Frames frames, Contents contents, long offset) {
        try {
            return eraser.remains(frames.nextSequence() - 1, frames.type(), frames.data(contents));
        } catch (Contents.AlteredException altered) {
            throw new StoreCorruptException(
                    folder.toString(), Flaw.damaged(header.file(), offset, "" + altered.getMessage()));
        }
    }

    /** Buffers the current record: as it is stored if {@code remains} is null, and otherwise with that data. */
    private void write(Frames frames, @Nullable ByteBuffer remains, DataFile to) throws IOException {
        ByteBuffer stored = frames.stored();
        int maxBytes = Frame.size(
                Math.max(stored.remaining(), remains == null ? 0 : remains.remaining()) + FileCipher.OVERHEAD);
        if (out.remaining() < maxBytes) {
            flush(to);
            if (out.capacity() < maxBytes) {
                out = ByteBuffer.allocate(maxBytes);
            }
        }
        int at = out.position();
        if (remains == null) {
            out.put(stored);
            while ((out.position() - at) % 8 != 0) {
                out.put((byte) 0);
            }
        } else {
            putReplacement(frames, remains, at);
        }
    }

    private void putReplacement(Frames frames, ByteBuffer remains, int at) {
        int type = remains.hasRemaining() ? frames.type() : Frame.CLOSED;
        FileCipher cipher = type == Frame.CLOSED ? null : secrets.cipher(header);
        out.position(at + Frame.HEADER + (cipher == null ? 0 : FileCipher.NONCE));
        out.put(remains);
        out.position(out.position() + (cipher == null ? 0 : FileCipher.TAG));
        int form = cipher == null ? 0 : Frame.ENCRYPTED;
        Frame.seal(out, at, frames.nextSequence() - 1, frames.place(), type, form, Frame.salt(header.id()), scratch);
        if (cipher != null) {
            int end = out.position();
            cipher.encrypt(out.limit(end).position(at));
            out.limit(out.capacity()).position(end);
        }
    }

    private void flush(DataFile to) throws IOException {
        int length = out.flip().remaining();
        to.write(written, out);
        written += length;
        out.clear();
    }
}
