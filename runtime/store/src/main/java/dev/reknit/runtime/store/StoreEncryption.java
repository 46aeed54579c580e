package dev.reknit.runtime.store;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.SplittableRandom;
import javax.crypto.Mac;
import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;

/**
 * The encryption of a store, if any. Each file has its own key, derived from the master key that its header names, with
 * HMAC-SHA256 over the file's kind, id and number (NIST SP 800-108r1, section 4). So each key encrypts few records, and
 * a record that is moved to another file cannot be decrypted. Immutable.
 *
 * @param keys null for no encryption
 */
record StoreEncryption(@Nullable KeyProvider keys) {
    /** No encryption: new files are not encrypted, and encrypted files cannot be read. */
    static final StoreEncryption NONE = new StoreEncryption(null);

    static final int LONGEST_ID = 63;

    private static final String FILE_KEY = "reknit file key";
    private static final String KEY_CHECK = "reknit key check";

    /** Returns the number of bytes that encryption adds to a record's data. */
    int overhead() {
        return keys == null ? 0 : FileCipher.OVERHEAD;
    }

    boolean encrypt() {
        return keys != null;
    }

    /** The id of the key for new files; empty if they are not encrypted. */
    String currentId() {
        return keys == null ? "" : keys.currentId();
    }

    /** The header of a new file. */
    FileHeader header(FileHeader.Kind kind, long id, long number, long extent) {
        return withCurrentKey(new FileHeader(kind, id, number, extent, System.currentTimeMillis()));
    }

    /**
     * Returns a header for the same file that names the current key. If no keys are configured, returns the given
     * header.
     */
    FileHeader withCurrentKey(FileHeader plain) {
        String key = currentId();
        if (keys != null) {
            int length = key.getBytes(StandardCharsets.UTF_8).length;
            if (length == 0 || length > LONGEST_ID) {
                throw new StoreException(
                        "The id of the current key of " + keys + " has " + length + " bytes; allowed: 1 to "
                                + LONGEST_ID,
                        null);
            }
        }
        return key.isEmpty() ? plain : plain.with(key, check(plain, key(plain, key)));
    }

    /** Returns the header of a new file with a random id. */
    FileHeader header(FileHeader.Kind kind, long number, long extent) {
        return header(kind, randomId(), number, extent);
    }

    /**
     * Returns a random id. Avoids {@code RandomGenerator.getDefault()}, which needs a module that many runtime images
     * lack.
     */
    static long randomId() {
        return new SplittableRandom().nextLong();
    }

    /**
     * Returns the cipher for the records of a file; null if they are not encrypted.
     *
     * @throws StoreException if the file's key is missing or wrong
     */
    @Nullable
    FileCipher cipher(FileHeader header) {
        if (header.key().isEmpty()) {
            return null;
        }
        SecretKey key = key(header, header.key());
        if (check(header, key) != header.check()) {
            throw new StoreException(
                    "Cannot read " + header.file() + ": it is encrypted with key '" + header.key()
                            + "', and the key of that id in " + keys
                            + " is different. Supply the key that the store was written with.",
                    null);
        }
        return new FileCipher(header, derived(key, FILE_KEY, header));
    }

    private SecretKey key(FileHeader header, String id) {
        SecretKey key = keys == null ? null : keys.key(id);
        if (key == null) {
            throw new StoreException(
                    "Cannot read " + header.file() + ": it is encrypted with key '" + id + "', "
                            + (keys == null ? "and no keys were given" : "which is not in " + keys)
                            + ". Configure the key's location: reknit.store.<name>.encryption",
                    null);
        }
        return key;
    }

    /** Returns the value in a file's header by which a wrong master key is detected. */
    private static long check(FileHeader header, SecretKey key) {
        return ByteBuffer.wrap(derived(key, KEY_CHECK, header)).getLong();
    }

    private static byte[] derived(SecretKey key, String label, FileHeader header) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(key);
            mac.update(label.getBytes(StandardCharsets.US_ASCII));
            mac.update(header.identity());
            return mac.doFinal();
        } catch (GeneralSecurityException e) {
            throw new StoreException("Cannot derive a key for " + header.file() + ": " + e.getMessage() + ".", e);
        }
    }
}
