package dev.reknit.runtime.journal.commands;

import dev.reknit.runtime.journal.records.JournalRecord;
import dev.reknit.runtime.journal.records.LocaleDefaults;
import dev.reknit.runtime.journal.records.RecordType;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/**
 * The fixed fields before the arguments in the record of a {@linkplain dev.reknit.runtime.durable command}.
 *
 * @param object the object's id in the journal
 * @param method the index of the method in the object's preceding declaration record
 * @param millis the time of the call, in ms since 1970-01-01T00:00Z
 * @param nanos that time by {@link System#nanoTime}
 * @param seed of the call's random numbers
 * @param before the hash of the object's earlier calls
 * @param after the hash including this call; equal to {@code before} if the entry was written before the body ran
 * @param collections a hash of this call's changes to collections; 0 if unknown
 * @param returned whether the call had returned when the entry was written
 * @param secret from which the call's UUIDs are derived; null if the entry has none
 * @hidden Internal; not part of the API.
 */
public record Entry(
        long object,
        int method,
        long millis,
        long nanos,
        long seed,
        long before,
        long after,
        int collections,
        boolean returned,
        @Nullable UuidSecret secret) {
    /** The length in a record of {@link RecordType#RETURNED}, without the secret. */
    public static final int BYTES = 2 * Integer.BYTES + 6 * Long.BYTES;

    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    /**
     * Writes an entry at the beginning of an array, as {@link JournalRecord.Call} reads it. The caller appends the
     * secret.
     */
    public static void write(
            byte[] to, long object, int method, RecordedInputs inputs, long before, long after, int collections) {
        LONGS.set(to, 0, object);
        INTS.set(to, 8, inputs.secretIfUsed() == null ? method : method | RecordType.SECRET_FLAG);
        LONGS.set(to, 12, inputs.millis());
        LONGS.set(to, 20, inputs.nanos());
        LONGS.set(to, 28, inputs.seed());
        LONGS.set(to, 36, before);
        LONGS.set(to, 44, after);
        INTS.set(to, 52, collections);
    }

    static Entry of(JournalRecord.Call call) {
        ByteBuffer secret = call.secret();
        return new Entry(
                call.object(),
                call.method(),
                call.millis(),
                call.nanos(),
                call.seed(),
                call.hashBefore(),
                call.hashAfter(),
                call.collectionsHash(),
                call.hasReturned(),
                secret == null ? null : UuidSecret.read(secret));
    }

    RecordedInputs inputs(@Nullable LocaleDefaults localeDefaults) {
        return new RecordedInputs(millis, nanos, seed, secret, localeDefaults);
    }
}
