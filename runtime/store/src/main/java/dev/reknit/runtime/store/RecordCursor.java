package dev.reknit.runtime.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** An open segment or snapshot whose records are read by their offsets. For one thread at a time. */
final class RecordCursor {
    private static final int KEPT_BYTES = 64 << 10;

    private final String place;
    private final DataFile file;
    private final FileHeader header;
    private final StoreEncryption secrets;
    private final long size;
    private final int salt;
    private final CRC32C scratch = new CRC32C();
    private Contents contents;
    private ByteBuffer window = ByteBuffer.allocate(0);

    /** The file offset at which the window begins. Its valid bytes end at the offset {@code loaded}. */
    private long start;

    private long loaded;

    RecordCursor(String place, DataFile file, long size, FileHeader header, StoreEncryption secrets) {
        this.place = place;
        this.file = file;
        this.header = header;
        this.secrets = secrets;
        this.size = size;
        this.salt = Frame.salt(header.id());
        this.contents = new Contents(header, secrets);
    }

    static RecordCursor open(Folder folder, FileHeader.Kind kind, long number, StoreEncryption secrets)
            throws IOException {
        String name = Segments.name(number, kind.suffix);
        DataFile file =
                folder instanceof DiskFolder disk ? new SeekingFile(disk.path().resolve(name)) : folder.open(name);
        return Segments.orClose(file, () -> {
            FileHeader header = FileHeader.read(file, kind, number);
            if (header == null) {
                throw new StoreCorruptException(
                        folder.toString(), Flaw.damaged(name, 0, "" + FileHeader.flaw(file, kind, number)));
            }
            return new RecordCursor(folder.toString(), file, file.size(), header, secrets);
        });
    }

    /**
     * Loads a range of the file if necessary, and returns its index in the window. If the file has to be read, the read
     * extends up to the offset {@code ahead}.
     */
    int load(long offset, int bytes, long ahead) throws IOException {
        if (offset < start || offset + bytes > loaded) {
            int length = (int) Math.max(bytes, Math.min(size, ahead) - offset);
            window = window.capacity() < length ? ByteBuffer.allocate(length) : window;
            start = offset;
            loaded = offset;
            loaded += file.read(offset, window.clear().limit(length));
            if (offset + bytes > loaded) {
                throw damaged(offset, "the file ends within a record");
            }
        }
        window.clear();
        return (int) (offset - start);
    }

    /** Returns the index in the window of the record at an offset; -1 unless it is intact. */
    int find(long offset, long ahead) throws IOException {
        if (offset + Frame.HEADER > size) {
            return -1;
        }
        int at = load(offset, Frame.HEADER, ahead);
        int length = Frame.length(window, at);
        // Check the header's plausibility first, so that a search does not compute checksums over arbitrary bytes.
        long index = Frame.sequence(window, at) - (header.kind() == FileHeader.Kind.SEGMENT ? header.number() : 1);
        if (index < 0
                || index > offset / Frame.HEADER
                || Frame.type(window, at) == 0
                || length < 0
                || length > size - offset - Frame.HEADER) {
            return -1;
        }
        at = load(offset, Frame.HEADER + length, ahead);
        return Frame.holds(window, at, salt, scratch) ? at : -1;
    }

    /** As {@link #find}, but throws for a damaged record. */
    int require(long offset, long ahead) throws IOException {
        int at = find(offset, ahead);
        if (at < 0) {
            throw damaged(offset, "the record is not valid");
        }
        return at;
    }

    long sequence(int at) {
        return Frame.sequence(window, at);
    }

    int size(int at) {
        return Frame.size(Frame.length(window, at));
    }

    /** Passes a record in the window to a reader, unless it is a clean-shutdown marker. */
    void pass(int at, RecordReader reader) {
        int type = Frame.type(window, at);
        if (type == Frame.CLOSED) {
            return;
        }
        try {
            ByteBuffer stored = window.slice(at + Frame.HEADER, Frame.length(window, at));
            reader.read(sequence(at), type, contents.of(sequence(at), type, Frame.form(window, at), stored));
        } catch (Contents.AlteredException e) {
            throw damaged(start + at, "" + e.getMessage());
        }
    }

    StoreCorruptException damaged(long offset, String text) {
        return new StoreCorruptException(place, Flaw.damaged(header.file(), offset, text));
    }

    /**
     * Discards the buffered bytes, since they may cover records that had not been written yet when the bytes were read.
     */
    void reset() {
        loaded = start;
        if (window.capacity() > KEPT_BYTES) {
            window = ByteBuffer.allocate(0);
            contents = new Contents(header, secrets);
        }
    }

    /** Closes the file. The window stays readable. */
    void close() {
        try {
            file.close();
        } catch (IOException onlyRead) {
            // Nothing was written, so nothing is lost.
        }
    }
}
