package dev.reknit.runtime.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;

/**
 * Writes the records of one snapshot to its file, in blocks. While one block is filled, another thread writes the
 * previous one, and earlier blocks are fsynced. That avoids one long fsync at the end, which would also delay appends
 * to the journal.
 */
final class SnapshotBlocks implements DirectAccess.Output, AutoCloseable {
    /** The size of a block, chosen so that a block and the record that fills it usually fit in a buffer of 1 MiB. */
    private static final int BLOCK = 3 << 18;

    /** The number of bytes between fsyncs, large enough to amortize the fixed cost of each. */
    private static final int BYTES_PER_FSYNC = 8 << 20;

    private static final int READ_AHEAD = 256 << 10;

    private final DataFile file;
    private final FileHeader header;
    private final StoreEncryption secrets;
    private final @Nullable FileCipher cipher;
    private final @Nullable Packer packer;
    private Batch filling;
    private Batch other;

    /** The offset of the next block. */
    private long end = FileHeader.BYTES;

    /** The end of the bytes whose fsync has been started. */
    private long forced = end;

    /** The running write; null if there is none. */
    private @Nullable FutureTask<Boolean> writing;

    private @Nullable FutureTask<Boolean> forcing;

    SnapshotBlocks(DataFile file, FileHeader header, SnapshotForm form) {
        this.file = file;
        this.header = header;
        secrets = form.secrets();
        cipher = secrets.cipher(header);
        packer = form.compression() ? new Packer() : null;
        int salt = Frame.salt(header.id());
        filling = new Batch(salt, cipher != null, Contents.MAX_BYTES, BLOCK * 2, SpareBuffers.take());
        other = new Batch(salt, cipher != null, Contents.MAX_BYTES, BLOCK * 2, SpareBuffers.take());
        filling.begin(1);
    }

    @Override
    public long add(int type, RecordWriter data) {
        Frame.checkType(type);
        long number = packer == null ? filling.add(type, data) : add(type, packer, data);
        if (filling.bytes() >= BLOCK) {
            writeBehind();
        }
        return number;
    }

    /** Adds a record whose data is already encoded, and returns its offset in the file. */
    long add(int type, int form, ByteBuffer data) {
        long at = end + filling.bytes();
        long _ = filling.add(type, form, buffer -> buffer.put(data.duplicate()));
        if (filling.bytes() >= BLOCK) {
            writeBehind();
        }
        return at;
    }

    private long add(int type, Packer packer, RecordWriter data) {
        ByteBuffer plain = packer.written(data);
        ByteBuffer packed = packer.packed(plain);
        return packed == null
                ? filling.add(type, buffer -> buffer.put(plain.duplicate()))
                : filling.add(type, Frame.COMPRESSED, buffer -> buffer.put(packed.duplicate()));
    }

    @Override
    public long offset() {
        return end + filling.bytes();
    }

    @Override
    public DirectAccess.Records written() {
        if (filling.bytes() > 0) {
            writeBehind();
        }
        awaitWrite();
        RecordCursor cursor = new RecordCursor(SnapshotFile.TEMPORARY, file, end, header, secrets);
        return (offset, reader) -> {
            try {
                int at = cursor.require(offset, offset + READ_AHEAD);
                cursor.pass(at, reader);
                return offset + cursor.size(at);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        };
    }

    /**
     * Starts writing the full block in the background, after the previous write has ended, and begins the next block.
     */
    private void writeBehind() {
        awaitWrite();
        if (end - forced >= BYTES_PER_FSYNC && (forcing == null || forcing.isDone())) {
            awaitForce();
            forced = end;
            forcing = IoThread.begin(() -> {
                file.force();
                return true;
            });
        }
        Batch full = filling;
        long at = end;
        end += full.bytes();
        filling = other;
        filling.begin(full.next());
        other = full;
        writing = IoThread.begin(() -> {
            write(full, at);
            return true;
        });
    }

    private void write(Batch block, long at) throws IOException {
        block.beginWriting();
        ByteBuffer records = block.cut(Long.MAX_VALUE);
        if (cipher != null) {
            cipher.encrypt(records);
        }
        file.write(at, records);
    }

    private void awaitWrite() {
        FutureTask<Boolean> begun = writing;
        writing = null;
        await(begun);
    }

    /** Waits for the running fsync. If that fails, the durability of all earlier writes is unknown. */
    private void awaitForce() {
        FutureTask<Boolean> begun = forcing;
        forcing = null;
        await(begun);
    }

    private static void await(@Nullable FutureTask<Boolean> begun) {
        try {
            boolean _ = begun == null || IoThread.await(begun);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Appends the end marker that makes a snapshot complete, and returns the size of the file. The caller must fsync
     * it.
     */
    long end() {
        filling.add(Frame.CLOSED, buffer -> {});
        awaitWrite();
        int length = filling.bytes();
        try {
            write(filling, end);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        awaitForce();
        SpareBuffers.give(filling.release());
        SpareBuffers.give(other.release());
        return end + length;
    }

    /** Waits until no operation on the file is running. */
    @Override
    public void close() {
        try {
            awaitWrite();
        } finally {
            try {
                awaitForce();
            } finally {
                if (packer != null) {
                    packer.close();
                }
            }
        }
    }
}
