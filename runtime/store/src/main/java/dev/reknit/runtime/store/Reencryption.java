package dev.reknit.runtime.store;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Objects;

/**
 * The bytes of an encrypted segment or snapshot under the current key. Every intact record keeps its offset, so the
 * indexes of packs stay valid; all other bytes become 0. Not thread-safe.
 *
 * <p>Every record also keeps its nonce. Under the new file key, that nonce meets no other data, so this is as safe as a
 * new one. A file of the store and its copies in backups therefore get the same bytes, and still share their chunks.
 */
final class Reencryption extends InputStream {
    private final FileHeader header;
    private final Frames frames;
    private final FileCipher former;
    private final FileCipher current;

    /** The length of the stream. */
    private final long end;

    /** The unread part of the header or of a record. */
    private ByteBuffer part;

    /** The offset at which that part begins. The stream has zeros up to there. */
    private long partOffset;

    /** The number of bytes that have been read. */
    private long streamOffset;

    Reencryption(DataFile file, FileHeader header, long end, StoreEncryption secrets) {
        FileHeader changed = secrets.withCurrentKey(header);
        this.header = header;
        this.end = end;
        // A segment is named after its first record, and the records of a snapshot are numbered from 1.
        long firstRecord = header.kind() == FileHeader.Kind.SEGMENT ? header.number() : 1;
        frames = new Frames(file, end, header.id(), firstRecord);
        former = Objects.requireNonNull(secrets.cipher(header));
        current = Objects.requireNonNull(secrets.cipher(changed));
        part = changed.bytes();
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] into, int from, int length) throws IOException {
        if (streamOffset == end) {
            return -1;
        }
        if (!part.hasRemaining() && streamOffset >= partOffset) {
            advance();
        }
        int count = (int) Math.min(length, streamOffset < partOffset ? partOffset - streamOffset : part.remaining());
        if (streamOffset < partOffset) {
            Arrays.fill(into, from, from + count, (byte) 0);
        } else {
            part.get(into, from, count);
        }
        streamOffset += count;
        return count;
    }

    /** Makes the next intact record the current part, under the current key. After the last one, only zeros follow. */
    private void advance() throws IOException {
        if (!frames.nextIntact(Long.MAX_VALUE)) {
            partOffset = end;
            return;
        }
        ByteBuffer stored = frames.stored();
        int length = stored.remaining() - Frame.HEADER;
        partOffset = frames.nextOffset() - Frame.size(length); // The cursor is already behind the record.
        part = ByteBuffer.allocate(Frame.size(length)).put(stored).clear();
        int form = Frame.form(part, 0);
        if ((form & Frame.ENCRYPTED) != 0) {
            try {
                ByteBuffer plain = former.decrypt(
                        Frame.sequence(part, 0), Frame.type(part, 0), form, part.slice(Frame.HEADER, length));
                part.put(Frame.HEADER + FileCipher.NONCE, plain, 0, plain.remaining());
            } catch (GeneralSecurityException e) {
                throw new IOException(header.file() + " cannot be decrypted", e);
            }
            current.encryptWithItsNonce(part);
        }
        part.clear().limit((int) Math.min(part.capacity(), end - partOffset)); // The padding may exceed the end.
    }
}
