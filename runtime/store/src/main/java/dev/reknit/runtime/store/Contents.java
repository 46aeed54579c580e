package dev.reknit.runtime.store;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;
import org.jspecify.annotations.Nullable;

/** Decrypts and decompresses the data of a file's records. Not thread-safe. */
final class Contents {
    /** The size of the prefix of a compressed record, which holds its original length. */
    static final int LENGTH = Integer.BYTES;

    static final int MAX_BYTES = 1 << 26;

    private final FileHeader header;
    private final StoreEncryption secrets;
    private @Nullable FileCipher cipher;
    private byte[] expanded = {};

    /** Thrown when a record differs from its written form in a way that no crash explains. The message is a clause. */
    static final class AlteredException extends Exception {
        private static final long serialVersionUID = 1;

        AlteredException(long number, Throwable cause) {
            super("record " + number + " was altered after it was written: " + cause.getMessage(), cause);
        }
    }

    /** Creates a decoder. Keys are requested when they are first needed. */
    Contents(FileHeader header, StoreEncryption secrets) {
        this.header = header;
        this.secrets = secrets;
    }

    /**
     * Returns the original data of a record.
     *
     * @param data the stored data, from position to limit
     * @return a buffer that is valid until the next call
     * @throws StoreException if the key is missing or wrong
     */
    ByteBuffer of(long number, int type, int form, ByteBuffer data) throws AlteredException {
        if (form == 0) {
            return data;
        }
        try {
            if ((form
                            & ~(Frame.ENCRYPTED
                                    | Frame.COMPRESSED
                                    | (header.kind() == FileHeader.Kind.PACK ? Frame.ZSTANDARD : 0)))
                    != 0) {
                throw new DataFormatException("unknown data encoding " + form);
            }
            ByteBuffer decrypted = (form & Frame.ENCRYPTED) == 0 ? data : decrypt(number, type, form, data);
            return form == Frame.ENCRYPTED ? decrypted : expand(decrypted, form);
        } catch (GeneralSecurityException | DataFormatException e) {
            throw new AlteredException(number, e);
        }
    }

    private ByteBuffer decrypt(long number, int type, int form, ByteBuffer data) throws GeneralSecurityException {
        FileCipher known = cipher == null ? secrets.cipher(header) : cipher;
        cipher = known;
        if (known == null) {
            throw new GeneralSecurityException("it is encrypted, and its file says that it is not");
        }
        return known.decrypt(number, type, form, data);
    }

    private ByteBuffer expand(ByteBuffer data, int form) throws DataFormatException {
        int length = data.remaining() < LENGTH ? -1 : data.getInt();
        if (length < 0 || length > MAX_BYTES) {
            throw new DataFormatException("its length is not valid");
        }
        if (expanded.length < length) {
            expanded = new byte[Math.max(length, Math.min(MAX_BYTES, 2 * expanded.length))];
        }
        if ((form & Frame.ZSTANDARD) != 0) {
            Zstandard.expand(data, expanded, length);
            return ByteBuffer.wrap(expanded, 0, length).slice();
        }
        Inflater inflater = new Inflater();
        try {
            inflater.setInput(data);
            int got = inflater.inflate(expanded, 0, length);
            if (got != length || inflater.getRemaining() > 0 || length > 0 && !isAtEnd(inflater)) {
                throw new DataFormatException("it does not decompress to its original length");
            }
        } finally {
            inflater.end();
        }
        return ByteBuffer.wrap(expanded, 0, length).slice();
    }

    /**
     * Returns whether the compressed data has ended. Requests one more byte if necessary, because an inflater detects
     * the end of its input only when more output is requested.
     */
    private static boolean isAtEnd(Inflater inflater) throws DataFormatException {
        return inflater.finished() || inflater.inflate(new byte[1]) == 0 && inflater.finished();
    }
}
