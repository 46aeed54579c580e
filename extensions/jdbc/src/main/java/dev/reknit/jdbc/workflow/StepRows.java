package dev.reknit.jdbc.workflow;

import dev.reknit.jdbc.sql.Sql;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRun;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * The rows of {@code reknit_step}. With keys, payloads are encrypted by AES-GCM. Each has its own key, derived by
 * HMAC-SHA256 from its run and index, so a payload that is moved to another row fails authentication.
 *
 * @param fixedKeyId the key for new payloads, or empty for no encryption; null for the current key
 */
record StepRows(@Nullable KeyProvider keys, @Nullable String fixedKeyId) {
    /** Appends a record to the run that the query {@code r} returns, if any. */
    static final String INSERT = "insert into reknit_step select id, ?, ?, ?, ?, ?, ?, ?, ?, ? from r";

    private static final int NONCE_BYTES = 12;
    private static final int TAG_BITS = 128;
    private static final SecureRandom RANDOM = new SecureRandom();

    /**
     * The index under which the payload of a message is encrypted. The id of the message takes the place of the run's
     * id.
     */
    static final int MESSAGE = -1;

    /** The columns that {@link #record} reads, of the alias {@code s}. */
    static final String COLUMNS =
            "s.number, s.position, s.kind, s.name, s.written, s.attempt, s.error, s.key_id, s.payload";

    StepRows(@Nullable KeyProvider keys) {
        this(keys, null);
    }

    /** A payload as it is stored. */
    record Sealed(String keyId, byte[] bytes) {}

    /** Returns the parameters {@code first}, followed by those of {@link #INSERT}. */
    Object[] parameters(StoredRun run, StoredRecord given, Object... first) {
        StoredRecord record = given.toShared();
        Sealed payload = seal(run.name(), run.id(), record.index(), record.payload());
        List<Object> all = new ArrayList<>(Arrays.asList(first));
        Collections.addAll(all, record.index(), record.position(), record.kind().name(), record.name());
        Collections.addAll(all, record.time(), record.attempt(), record.error(), payload.keyId, payload.bytes);
        return all.toArray();
    }

    /**
     * Reads the first records of a run.
     *
     * @param needsKeys whether a missing encryption key is an error; otherwise the payload is empty
     */
    List<StoredRecord> history(Connection connection, StoredRun run, int limit, boolean needsKeys) throws SQLException {
        return Sql.list(
                connection,
                "select " + COLUMNS + " from reknit_step s where run = ? and number < ? order by number",
                row -> record(row, 1, run, needsKeys),
                run.id(),
                limit);
    }

    /** Reads the {@link #COLUMNS}, which begin at an index of the row. */
    StoredRecord record(ResultSet row, int first, StoredRun run, boolean needsKeys) throws SQLException {
        Sealed payload = new Sealed(row.getString(first + 7), row.getBytes(first + 8));
        boolean reads = needsKeys || payload.keyId.isEmpty() || hasKey(payload.keyId);
        StoredRecord stored = new StoredRecord(
                row.getInt(first),
                row.getInt(first + 1),
                StoredRecord.Kind.valueOf(row.getString(first + 2)),
                row.getString(first + 3),
                row.getLong(first + 4),
                row.getInt(first + 5),
                row.getString(first + 6),
                reads ? open(run.name(), run.id(), row.getInt(first), payload) : new byte[0]);
        return stored.fromShared();
    }

    private boolean hasKey(String id) {
        try {
            return keys != null && keys.key(id) != null;
        } catch (RuntimeException missing) {
            return false; // A provider may report a missing key by throwing an exception.
        }
    }

    Sealed seal(String workflow, UUID run, int index, byte[] payload) {
        if (keys == null || "".equals(fixedKeyId)) {
            return new Sealed("", payload);
        }
        String keyId = fixedKeyId != null ? fixedKeyId : keys.currentId();
        byte[] nonce = new byte[NONCE_BYTES];
        RANDOM.nextBytes(nonce);
        byte[] encrypted = crypt(Cipher.ENCRYPT_MODE, workflow, run, index, keyId, nonce, payload);
        return new Sealed(
                keyId,
                ByteBuffer.allocate(NONCE_BYTES + encrypted.length)
                        .put(nonce)
                        .put(encrypted)
                        .array());
    }

    byte[] open(String workflow, UUID run, int index, Sealed stored) {
        if (stored.keyId.isEmpty()) {
            return stored.bytes;
        }
        byte[] encrypted = Arrays.copyOfRange(stored.bytes, NONCE_BYTES, stored.bytes.length);
        byte[] nonce = Arrays.copyOf(stored.bytes, NONCE_BYTES);
        return crypt(Cipher.DECRYPT_MODE, workflow, run, index, stored.keyId, nonce, encrypted);
    }

    private byte[] crypt(int mode, String workflow, UUID run, int index, String keyId, byte[] nonce, byte[] data) {
        SecretKey key = keys == null ? null : keys.key(keyId);
        if (key == null) {
            throw new StoreException(
                    "A run of " + workflow + " needs the encryption key " + keyId + ". Add it to the store's keys.",
                    null);
        }
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(key);
            byte[] derived = mac.doFinal(("reknit step " + run + " " + index).getBytes(StandardCharsets.UTF_8));
            Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
            cipher.init(mode, new SecretKeySpec(derived, "AES"), new GCMParameterSpec(TAG_BITS, nonce));
            return cipher.doFinal(data);
        } catch (GeneralSecurityException e) {
            throw new StoreException(
                    "The key " + keyId + " does not fit record " + index + " of a run of " + workflow
                            + ". Check the key, or restore the record.",
                    e);
        }
    }
}
