package dev.reknit.runtime.journal.records;

import dev.reknit.Durability;
import dev.reknit.runtime.store.RecordReader;
import dev.reknit.runtime.store.Store;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * A decoded record of a journal. Recovery, compaction, restores and the tools all read records through this type. The
 * <i>number</i> of a durable object is its id in the journal.
 *
 * <p>A record is a view: it shares the bytes that it was read from, and is valid only as long as those bytes are valid,
 * which is usually until the {@link RecordReader} returns. Fields that are costly to decode are decoded on request.
 */
public sealed interface JournalRecord {
    /** Decodes a record. Neither this method nor the record changes the position of the buffer. */
    static JournalRecord read(long position, int type, ByteBuffer data) {
        int at = data.position();
        return switch (type) {
            case RecordType.DECLARATION -> new Declared(position, data);
            case RecordType.CALL, RecordType.RETURNED -> new Call(position, type == RecordType.RETURNED, data);
            case RecordType.ABORT -> new Abort(position, data.getLong(at), data.getLong(at + Long.BYTES));
            case RecordType.RUN ->
                new Run(position, data.get(at) != 0, data.getLong(at + 1), data.getLong(at + 1 + Long.BYTES));
            case RecordType.OBJECTS -> new Directory(position, data);
            case RecordType.CHECKPOINT -> {
                ByteBuffer rest = data.duplicate();
                yield new CheckpointPart(position, LoggedPart.read(rest), rest);
            }
            case RecordType.TRANSACTION -> new Transaction(position, TransactionRecord.read(data.duplicate()));
            case RecordType.COMMIT -> new Commit(position, CommitRecord.read(data));
            case RecordType.PACKS -> new NewestPack(position, data.getLong(at), data.getLong(at + Long.BYTES));
            case Erasure.TYPE -> Erasure.read(position, data.duplicate());
            default -> new Other(position, type);
        };
    }

    /** Returns a reader that decodes each record and passes it on. */
    static RecordReader reader(Consumer<JournalRecord> to) {
        return (position, type, data) -> to.accept(read(position, type, data));
    }

    long position();

    /** Returns the time of a call, commit or transaction, in ms since 1970-01-01T00:00Z; 0 for other records. */
    default long millis() {
        return 0;
    }

    /** Returns the numbers of the objects on which this record completes a journaled or atomic call. */
    default LongStream calledObjects() {
        return LongStream.empty();
    }

    /** A record that belongs to exactly one object. */
    sealed interface OfObject extends JournalRecord {
        /** Returns the number of that object. */
        long object();
    }

    /** Names an object, and the methods and classes that its later calls refer to by number. */
    record Declared(long position, ByteBuffer data) implements OfObject {
        @Override
        public long object() {
            long number = data.getLong(data.position());
            return number == 0 ? position : number;
        }

        /** Returns whether this is the first record of the object, whose position becomes its number. */
        public boolean isCreation() {
            return object() == position;
        }

        public Declaration declaration() {
            return Declaration.read(data.duplicate());
        }

        /** Returns the descriptions of the classes of arguments. */
        public byte[] classes() {
            ByteBuffer rest = data.duplicate();
            Declaration.read(rest); // Skips to the classes.
            return bytes(rest);
        }
    }

    /**
     * A call that was logged as a command.
     *
     * @param hasReturned false for the calls of older stores, which were logged before they ran
     */
    record Call(long position, boolean hasReturned, ByteBuffer data) implements OfObject {
        // The offsets of the fields in the data.
        private static final int METHOD = 8;
        private static final int MILLIS = 12;
        private static final int NANOS = 20;
        private static final int SEED = 28;
        private static final int HASH_BEFORE = 36;
        private static final int HASH_AFTER = 44;
        private static final int COLLECTIONS = 52;
        private static final int SECRET = 56;

        @Override
        public long object() {
            return longAt(0);
        }

        /** Returns the number of the method in the last declaration of the object. */
        public int method() {
            return intAt(METHOD) & ~RecordType.SECRET_FLAG;
        }

        @Override
        public long millis() {
            return longAt(MILLIS);
        }

        /** Returns the time of the call by {@link System#nanoTime}. */
        public long nanos() {
            return longAt(NANOS);
        }

        /** Returns the seed of the call's randomness. */
        public long seed() {
            return longAt(SEED);
        }

        /** Returns the hash of the effects of the earlier calls on the object. */
        public long hashBefore() {
            return longAt(HASH_BEFORE);
        }

        /**
         * Returns the hash of the effects of the calls up to and including this call, if that hash was known when the
         * call was logged.
         */
        public long hashAfter() {
            return longAt(hasReturned ? HASH_AFTER : HASH_BEFORE);
        }

        /** Returns the hash of the call's changes to collections; 0 if it is unknown. */
        public int collectionsHash() {
            return hasReturned ? intAt(COLLECTIONS) : 0;
        }

        /** Returns the secret from which the call's UUIDs are derived; null if it has none. */
        public @Nullable ByteBuffer secret() {
            return hasSecret() ? data.slice(data.position() + fixedBytes(), RecordType.SECRET_BYTES) : null;
        }

        /**
         * Returns the arguments. For a call that has returned, they are preceded by their references into the state.
         */
        public ByteBuffer arguments() {
            return data.duplicate()
                    .position(data.position() + fixedBytes() + (hasSecret() ? RecordType.SECRET_BYTES : 0));
        }

        @Override
        public LongStream calledObjects() {
            return LongStream.of(object());
        }

        private boolean hasSecret() {
            return (intAt(METHOD) & RecordType.SECRET_FLAG) != 0;
        }

        /** Returns the length of the fixed fields. Those of older stores end before {@link #HASH_AFTER}. */
        private int fixedBytes() {
            return hasReturned ? SECRET : HASH_AFTER;
        }

        private int intAt(int offset) {
            return data.getInt(data.position() + offset);
        }

        private long longAt(int offset) {
            return data.getLong(data.position() + offset);
        }
    }

    /**
     * Cancels an earlier record that was rolled back.
     *
     * @param target the position of a call, or of the last part of a checkpoint
     */
    record Abort(long position, long object, long target) implements OfObject {}

    /** A part of a checkpoint that was written to the journal. */
    record CheckpointPart(long position, LoggedPart part, ByteBuffer data) implements OfObject {
        @Override
        public long object() {
            return part.object();
        }

        /** Returns a copy of the data. */
        public byte[] bytes() {
            return JournalRecord.bytes(data);
        }
    }

    /** The changes of one call. */
    record Commit(long position, CommitRecord commit) implements JournalRecord {
        @Override
        public long millis() {
            return commit.millis();
        }

        @Override
        public LongStream calledObjects() {
            return commit.isOfCall()
                    ? commit.sections().stream().mapToLong(CommitRecord.Section::object)
                    : LongStream.empty();
        }
    }

    /** The outcome of a transaction whose changes are in earlier checkpoints. */
    record Transaction(long position, TransactionRecord transaction) implements JournalRecord {
        @Override
        public long millis() {
            return transaction.millis();
        }

        @Override
        public LongStream calledObjects() {
            return transaction.kind().isKept()
                    ? transaction.parts().stream()
                            .mapToLong(TransactionRecord.Part::object)
                            .distinct()
                    : LongStream.empty();
        }
    }

    /**
     * A list of the checkpoint files or tombstones (removals) of some objects. It is decoded by the layer that writes
     * those files.
     */
    record Directory(long position, ByteBuffer data) implements JournalRecord {}

    /**
     * The start or the clean end of a run of the application.
     *
     * @param failures how many earlier runs did not end cleanly
     * @param runMillis how long all runs have taken so far
     */
    record Run(long position, boolean isStart, long failures, long runMillis) implements JournalRecord {}

    /**
     * Identifies the newest pack, so that the loss of that pack is detected.
     *
     * @param number the number of the pack's snapshot; 0 for none
     * @param packedUpTo the position up to which the packs replace the journal
     */
    record NewestPack(long position, long number, long packedUpTo) implements JournalRecord {}

    /**
     * The only remaining trace of erased objects. It prevents a restore from bringing them back from an older copy.
     *
     * @param tombstones the position of each object's tombstone, by object number; the key 0 is used for an object that
     *     had no number
     * @param deletedMillis the time of the deletion, in milliseconds since the epoch; 0 if it is unknown
     */
    record Erasure(long position, Map<Long, Long> tombstones, long deletedMillis) implements JournalRecord {
        private static final int TYPE = 13;

        /**
         * The first long is this value minus the time. It must be negative, because releases that do not know this
         * record type read an object number there.
         */
        private static final long NO_OBJECT = -1;

        private static Erasure read(long position, ByteBuffer from) {
            Map<Long, Long> tombstones = new HashMap<>();
            long deletedMillis = NO_OBJECT - from.getLong();
            while (from.hasRemaining()) {
                tombstones.put(from.getLong(), from.getLong());
            }
            return new Erasure(position, tombstones, deletedMillis);
        }

        /** Appends an erasure record for one object, and returns its position. */
        public static long append(Store store, Collection<Long> numbers, long tombstone, long deletedMillis) {
            return store.append(
                    TYPE,
                    to -> {
                        to.putLong(NO_OBJECT - deletedMillis);
                        (numbers.isEmpty() ? List.of(0L) : numbers)
                                .forEach(each -> to.putLong(each).putLong(tombstone));
                    },
                    Durability.ASYNC);
        }
    }

    /** A record that does not concern objects. It was written by another part of the runtime, or by a later version. */
    record Other(long position, int type) implements JournalRecord {}

    /** Returns a copy of the remaining bytes, and does not advance the buffer. */
    static byte[] bytes(ByteBuffer data) {
        byte[] bytes = new byte[data.remaining()];
        data.get(data.position(), bytes);
        return bytes;
    }
}
