package dev.reknit.runtime.store;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.zip.CRC32C;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts and decrypts the records of one file with AES-256 in Galois/Counter Mode (NIST SP 800-38D). The data of a
 * record becomes
 *
 * <pre>
 *  0 12  nonce, random
 * 12     the encrypted data
 *    16  tag, over the data, the file's id, and the record's number, type and form
 * </pre>
 *
 * <p>Nonces are random because a counter could repeat: after a crash has torn a record, another one is written with the
 * same number. Each file has its own key and at most 2^28 bytes, so fewer than 2^24 nonces are used with a key, and the
 * probability of a collision is below 2^-49. Not thread-safe.
 */
final class FileCipher {
    static final int NONCE = 12;
    static final int TAG = 16;

    /** The number of bytes that encryption adds to a record. */
    static final int OVERHEAD = NONCE + TAG;

    private static final SecureRandom RANDOM = new SecureRandom();
    private static final int NONCES_AT_ONCE = 256;

    /**
     * The number of bytes that are encrypted per cipher call. Small slices are used because the JVM uses the AES and
     * GCM instructions only after thousands of calls, regardless of their length.
     */
    private static final int SLICE = 512;

    private final SecretKeySpec key;
    private final long id;
    private final int salt;
    private final Cipher cipher;
    private final CRC32C scratch = new CRC32C();
    private final ByteBuffer bound = ByteBuffer.allocate(2 * Long.BYTES + 2);
    private final byte[] nonces = new byte[NONCE * NONCES_AT_ONCE];
    private int nextNonce = nonces.length;

    /** Scratch buffers, which grow to the longest record. */
    private byte[] from = new byte[1 << 10];

    private byte[] to = new byte[1 << 10];

    FileCipher(FileHeader header, byte[] key) {
        this.key = new SecretKeySpec(key, "AES");
        this.id = header.id();
        this.salt = Frame.salt(header.id());
        try {
            this.cipher = Cipher.getInstance("AES/GCM/NoPadding");
        } catch (GeneralSecurityException e) {
            throw new StoreException("This JVM cannot encrypt with AES/GCM: " + e.getMessage() + ".", e);
        }
    }

    /** Encrypts in place the records between a buffer's position and limit that are flagged for encryption. */
    void encrypt(ByteBuffer records) {
        int end = records.limit();
        int start = records.position();
        for (int at = start; at < end; at += Frame.size(Frame.length(records, at))) {
            if ((Frame.form(records, at) & Frame.ENCRYPTED) != 0) {
                encrypt(records, at);
                Frame.sealAgain(records, at, salt, scratch);
            }
        }
        records.limit(end).position(start);
    }

    /** Encrypts in place a record at the start of a buffer, which has a nonce from its encryption with another key. */
    void encryptWithItsNonce(ByteBuffer record) {
        byte[] nonce = new byte[NONCE];
        record.get(Frame.HEADER, nonce);
        encrypt(record, 0, nonce, 0);
        Frame.sealAgain(record, 0, salt, scratch);
    }

    private void encrypt(ByteBuffer records, int at) {
        if (nextNonce == nonces.length) {
            RANDOM.nextBytes(nonces);
            nextNonce = 0;
        }
        nextNonce += NONCE; // Also if the encryption fails, since no nonce may be used twice.
        encrypt(records, at, nonces, nextNonce - NONCE);
    }

    private void encrypt(ByteBuffer records, int at, byte[] nonce, int nonceOffset) {
        int length = Frame.length(records, at) - OVERHEAD;
        int start = at + Frame.HEADER + NONCE;
        ensureCapacity(length + TAG);
        records.get(start, from, 0, length);
        try {
            begin(Cipher.ENCRYPT_MODE, nonce, nonceOffset);
            bind(Frame.sequence(records, at), Frame.type(records, at), Frame.form(records, at));
            int read = 0;
            int written = 0;
            for (; length - read > SLICE; read += SLICE) {
                written += cipher.update(from, read, SLICE, to, written);
            }
            cipher.doFinal(from, read, length - read, to, written);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("Cannot encrypt by AES/GCM", e);
        }
        records.put(start - NONCE, nonce, nonceOffset, NONCE);
        records.put(start, to, 0, length + TAG);
    }

    /**
     * Decrypts a record.
     *
     * @param data the stored data, which is consumed
     * @return a buffer that is valid until the next call
     * @throws GeneralSecurityException if authentication fails
     */
    ByteBuffer decrypt(long number, int type, int form, ByteBuffer data) throws GeneralSecurityException {
        int length = data.remaining();
        if (length < OVERHEAD) {
            throw new GeneralSecurityException("it is too short");
        }
        ensureCapacity(length);
        data.get(from, 0, length);
        begin(Cipher.DECRYPT_MODE, from, 0);
        bind(number, type, form);
        int decrypted = cipher.doFinal(from, NONCE, length - NONCE, to, 0);
        return ByteBuffer.wrap(to, 0, decrypted).slice();
    }

    private void begin(int mode, byte[] nonce, int offset) throws GeneralSecurityException {
        cipher.init(mode, key, new GCMParameterSpec(TAG * Byte.SIZE, nonce, offset, NONCE));
    }

    /** Adds the file's id and the record's number, type and form to the data that the tag authenticates. */
    private void bind(long number, int type, int form) {
        bound.clear().putLong(id).putLong(number).put((byte) type).put((byte) form);
        cipher.updateAAD(bound.flip());
    }

    private void ensureCapacity(int bytes) {
        if (from.length < bytes) {
            int more = Math.max(bytes, 2 * from.length);
            to = new byte[more];
            from = new byte[more]; // Last, since its length stands for both.
        }
    }
}
