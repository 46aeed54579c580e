package dev.reknit.jdbc;

import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRun;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * The rows of {@code reknit_step}. With keys, payloads are encrypted by AES-GCM. Each has its own key, derived by
 * HMAC-SHA256 from its run and index, so a payload that is moved to another row fails authentication.
 */
record StepRows(@Nullable KeyProvider keys) {
    /** Appends a record to the run that the query {@code r} returns, if any. */
    static final String INSERT = "insert into reknit_step select id, ?, ?, ?, ?, ?, ?, ?, ?, ? from r";

    private static final int NONCE_BYTES = 12;
    private static final int TAG_BITS = 128;
    private static final SecureRandom RANDOM = new SecureRandom();

    /** Returns some parameters, followed by those of {@link #INSERT}. */
    Object[] parameters(StoredRun run, StoredRecord record, Object... first) {
        String keyId = keys == null ? "" : keys.currentId();
        byte[] payload = record.payload();
        if (keys != null) {
            byte[] nonce = new byte[NONCE_BYTES];
            RANDOM.nextBytes(nonce);
            byte[] encrypted = crypt(Cipher.ENCRYPT_MODE, run, record.index(), keyId, nonce, payload);
            payload = ByteBuffer.allocate(NONCE_BYTES + encrypted.length)
                    .put(nonce)
                    .put(encrypted)
                    .array();
        }
        List<Object> all = new ArrayList<>(Arrays.asList(first));
        Collections.addAll(all, record.index(), record.position(), record.kind().name(), record.name());
        Collections.addAll(all, record.time(), record.attempt(), record.error(), keyId, payload);
        return all.toArray();
    }

    List<StoredRecord> history(Connection connection, StoredRun run, int limit) throws SQLException {
        return Sql.list(
                connection,
                "select number, position, kind, name, written, attempt, error, key_id, payload from reknit_step"
                        + " where run = ? and number < ? order by number",
                row -> new StoredRecord(
                        row.getInt(1),
                        row.getInt(2),
                        StoredRecord.Kind.valueOf(row.getString(3)),
                        row.getString(4),
                        row.getLong(5),
                        row.getInt(6),
                        row.getString(7),
                        decrypt(run, row.getInt(1), row.getString(8), row.getBytes(9))),
                run.id(),
                limit);
    }

    private byte[] decrypt(StoredRun run, int index, String keyId, byte[] stored) {
        if (keyId.isEmpty()) {
            return stored;
        }
        byte[] encrypted = Arrays.copyOfRange(stored, NONCE_BYTES, stored.length);
        return crypt(Cipher.DECRYPT_MODE, run, index, keyId, Arrays.copyOf(stored, NONCE_BYTES), encrypted);
    }

    private byte[] crypt(int mode, StoredRun run, int index, String keyId, byte[] nonce, byte[] data) {
        SecretKey key = keys == null ? null : keys.key(keyId);
        if (key == null) {
            throw new StoreException(
                    "A run of " + run.name() + " needs the encryption key " + keyId + ". Add it to the store's keys.",
                    null);
        }
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(key);
            byte[] derived = mac.doFinal(("reknit step " + run.id() + " " + index).getBytes(StandardCharsets.UTF_8));
            Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
            cipher.init(mode, new SecretKeySpec(derived, "AES"), new GCMParameterSpec(TAG_BITS, nonce));
            return cipher.doFinal(data);
        } catch (GeneralSecurityException e) {
            throw new StoreException(
                    "The key " + keyId + " does not fit record " + index + " of a run of " + run.name()
                            + ". Check the key, or restore the record.",
                    e);
        }
    }
}
